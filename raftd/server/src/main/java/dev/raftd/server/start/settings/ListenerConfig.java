package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;
import static dev.raftd.server.start.settings.SettingTable.*;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.network.net.HttpConfig;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The addresses of a member. The first one of a list stands for it in reports.
///
/// @param metrics    addresses that serve only metrics and health checks; may be empty
/// @param advertised client URLs to advertise
/// @param hosts      additional host names that the Host header may contain; `*` for any
/// @param origins    origins of the web pages that may use etcd's API; `*` for any
public record ListenerConfig(List<Address> clients, List<Address> peers, List<Address> metrics, List<Address> advertised,
        Set<String> hosts, Set<String> origins) {

    static ListenerConfig of(Sources sources) throws UsageException {
        boolean isEtcd = sources.dialect() == Dialect.ETCD;
        List<Address> clients = Stream.of(addresses(sources, LISTEN_CLIENT, isEtcd), addresses(sources, LISTEN_CLIENT_HTTP_URLS, isEtcd))
                .flatMap(List::stream).distinct().toList();
        check(!clients.isEmpty(), "--listen-client: the list is empty; write it as http://HOST:PORT");
        List<Address> peers = peerAddresses(sources);
        Set<String> hosts = Set.copyOf(sources.list(HOST_WHITELIST));
        for (Address client : clients) {
            check(client.port() == 0 || !hasSocket(peers, client),
                    "--listen-client and --listen-peer are both " + client.url() + "; use different ports");
            requireProtected(sources, "--listen-client", client);
            if (isEtcd && !client.isLoopback() && hosts.isEmpty()) {
                hosts = Set.of(HttpConfig.ANY);
            }
        }
        for (Address peer : peers) {
            requireProtected(sources, "--listen-peer", peer);
        }
        List<Address> metrics = addresses(sources, LISTEN_METRICS, isEtcd);
        for (Address address : metrics) {
            check(isEtcd || !(hasSocket(clients, address) || hasSocket(peers, address)),
                    "--listen-metrics: " + address.url() + " already serves clients or members; use another port");
        }
        List<Address> advertised = addresses(sources, ADVERTISE_CLIENT, isEtcd);
        // an address that serves clients already has the metrics
        return new ListenerConfig(clients, peers, metrics.stream().filter(address -> !hasSocket(clients, address)).toList(),
                advertised.isEmpty() ? List.of(clients.getFirst()) : advertised, hosts, Set.copyOf(sources.list(CORS)));
    }

    static List<Address> peerAddresses(Sources sources) throws UsageException {
        List<Address> given = addresses(sources, LISTEN_PEER, sources.dialect() == Dialect.ETCD);
        if (!given.isEmpty()) {
            return given;
        }
        Long id = sources.find(ID);
        Address local = new Address(id == null ? "localhost" : "127.0.0.1", 2380);
        return List.of(id == null ? local : ClusterConfig.byId(sources).getOrDefault(id, local));
    }

    /// @param allowsAnyPort whether port 0 stands for any free port, as in etcd
    static List<Address> addresses(Sources sources, Setting<List<String>> setting, boolean allowsAnyPort) throws UsageException {
        String flag = "--" + setting.name(sources.dialect());
        Set<Address> addresses = new LinkedHashSet<>();
        for (String url : sources.list(setting)) {
            addresses.add(allowsAnyPort ? Address.parseListening(flag, url) : Address.parse(flag, url));
        }
        return List.copyOf(addresses);
    }

    private static boolean hasSocket(List<Address> addresses, Address socket) {
        return addresses.stream().anyMatch(address -> address.clearText().equals(socket.clearText()));
    }

    private static void requireProtected(Sources sources, String flag, Address address) throws UsageException {
        check(sources.get(I_ACCEPT_PLAINTEXT) || address.isSecure() || address.isLoopback(),
                flag + ": " + address.url() + " can be reached from other machines, but connections are not encrypted; "
                        + "use https, listen on 127.0.0.1, or accept the risk with --i-accept-plaintext");
    }
}
