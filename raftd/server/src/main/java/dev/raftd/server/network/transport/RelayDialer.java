package dev.raftd.server.network.transport;

import dev.raftd.api.DevProtocol;
import dev.raftd.server.network.tls.PortTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Reaches the other members of `raftctl dev` through its relays. Each member has its own relays, so raftctl knows both ends of a
/// connection even with TLS, and the peer URLs stay as they are.
public final class RelayDialer extends PeerDialer {
    private final InetAddress relay;
    private final Map<Integer, Integer> relayPorts;

    private RelayDialer(PortTls tls, PeerTimeouts timeouts, List<String> setting) {
        super(tls, timeouts);
        relay = InetAddress.ofLiteral(setting.getFirst());
        relayPorts = setting.stream().skip(1).map(ports -> List.of(ports.split(":")))
                .collect(Collectors.toMap(ports -> Integer.valueOf(ports.getFirst()), ports -> Integer.valueOf(ports.getLast())));
    }

    /// An ordinary dialer, unless the process was started with [DevProtocol#PROPERTY].
    public static PeerDialer ifEnabled(PortTls tls, PeerTimeouts timeouts) {
        String setting = System.getProperty(DevProtocol.PROPERTY);
        return setting == null ? new PeerDialer(tls, timeouts) : new RelayDialer(tls, timeouts, List.of(setting.split(",")));
    }

    @Override
    List<SocketAddress> resolve(PeerUrl url) throws UnknownHostException {
        Integer port = url.host().equals("127.0.0.1") ? relayPorts.get(url.port()) : null;
        return port != null ? List.of(new InetSocketAddress(relay, port)) : super.resolve(url);
    }
}
