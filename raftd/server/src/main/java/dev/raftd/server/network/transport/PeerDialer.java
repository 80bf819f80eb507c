package dev.raftd.server.network.transport;

import dev.raftd.server.network.tls.HandshakeException;
import dev.raftd.server.network.tls.PortTls;
import dev.raftd.server.network.tls.TlsSession;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.stream.Stream;

/// Opens every connection to another member: streams, snapshots, forwarded calls, notices, hashes and probes. Thread-safe.
public class PeerDialer {
    /// Java reports the kernel's own timeout like a refusal. With one retry, that timeout is 3 s; a refusal takes one round trip.
    private static final long REFUSAL_MILLIS_MAX = 2_900;

    private final PortTls tls;
    private final PeerTimeouts timeouts;

    /// A dialer without a certificate.
    public PeerDialer() {
        this(PortTls.withoutOptions());
    }

    /// A dialer for the default election timeout.
    public PeerDialer(PortTls tls) {
        this(tls, PeerTimeouts.DEFAULT);
    }

    public PeerDialer(PortTls tls, PeerTimeouts timeouts) {
        this.tls = tls;
        this.timeouts = timeouts;
    }

    public PeerTimeouts timeouts() {
        return timeouts;
    }

    /// Connects to a peer port. Tries the addresses of its name in turn, each within the timeout.
    ///
    /// @throws ConnectException       if the peer's machine refuses the connection or cannot be reached
    /// @throws SocketTimeoutException if it does not answer
    /// @throws UnknownHostException   if the name has no address
    /// @throws HandshakeException     if TLS fails
    PeerSocket dial(PeerUrl url, int timeoutMillis) throws IOException {
        TlsSession session = url.isSecure() ? tls.dial(url.toString(), url.serverName()) : null;
        PeerSocket socket = new PeerSocket(connectToAny(resolve(url), timeoutMillis), session);
        try {
            socket.handshake(timeouts.handshakeMillis());
            return socket;
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /// Records that a peer port demands TLS, although its URL does not say so.
    HandshakeException clearTextRefused(PeerUrl url) {
        return tls.failures().wrongScheme(url.toString(), "the URL asks for clear text, but the other side accepts only TLS");
    }

    private static SocketChannel connectToAny(List<SocketAddress> addresses, int timeoutMillis) throws IOException {
        for (SocketAddress address : addresses.subList(0, addresses.size() - 1)) {
            try {
                return connect(address, timeoutMillis);
            } catch (IOException e) {
                // the error of the last address is reported
            }
        }
        return connect(addresses.getLast(), timeoutMillis);
    }

    /// The addresses of a peer; at least one.
    List<SocketAddress> resolve(PeerUrl url) throws UnknownHostException {
        if (url.isUnix()) {
            return List.of(UnixDomainSocketAddress.of(url.host()));
        }
        return Stream.of(InetAddress.getAllByName(url.host())).<SocketAddress>map(address -> new InetSocketAddress(address, url.port()))
                .toList();
    }

    /// Opens a connection and closes it without sending anything, which is no failed handshake to the peer. Its kernel accepts the
    /// connection even if the member is busy.
    void knock(SocketAddress address, int timeoutMillis) throws IOException {
        connect(address, timeoutMillis).close();
    }

    private static SocketChannel connect(SocketAddress address, int timeoutMillis) throws IOException {
        boolean isUnix = address instanceof UnixDomainSocketAddress;
        SocketChannel channel = isUnix ? SocketChannel.open(StandardProtocolFamily.UNIX) : SocketChannel.open();
        try {
            if (isUnix) {
                connectLocally(channel, address);
            } else {
                channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
                connectRemotely(channel, address, timeoutMillis);
                channel.configureBlocking(false);
            }
            return channel;
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static void connectRemotely(SocketChannel channel, SocketAddress address, int timeoutMillis) throws IOException {
        long startNanos = System.nanoTime();
        try {
            channel.socket().connect(address, timeoutMillis);
        } catch (ConnectException e) {
            if (PeerLink.millisSince(startNanos) > REFUSAL_MILLIS_MAX) {
                throw (SocketTimeoutException) new SocketTimeoutException(e.getMessage()).initCause(e);
            }
            throw e;
        }
    }

    /// A Unix domain socket accepts or refuses at once. A missing file is like a closed port.
    private static void connectLocally(SocketChannel channel, SocketAddress address) throws IOException {
        channel.configureBlocking(false);
        try {
            channel.connect(address);
        } catch (SocketException e) {
            throw (ConnectException) new ConnectException(e.getMessage()).initCause(e);
        }
    }
}
