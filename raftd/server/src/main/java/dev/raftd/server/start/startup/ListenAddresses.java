package dev.raftd.server.start.startup;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.network.net.ListenerTls;
import dev.raftd.server.network.net.SecurablePort;
import dev.raftd.server.network.tls.MemberTls;
import dev.raftd.server.network.tls.PortTls;
import dev.raftd.server.network.tls.TlsSettings;
import dev.raftd.server.network.tls.TlsSetupException;
import dev.raftd.server.network.transport.HttpTransport;
import dev.raftd.server.protocol.http.ClientServer;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.MemberConfig;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Binds the addresses in the options, and explains why one is not available.
public record ListenAddresses(MemberConfig config, MemberTls tls) {
    private static final Logger LOG = LoggerFactory.getLogger(ListenAddresses.class);

    /// Test suites look for etcd's words.
    private static final String ETCD_METRICS_TEXT = " (client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url)";

    /// The addresses of one option.
    private record AddressGroup(String option, List<Address> addresses, PortTls tls, ListenerRole role) {
        /// One address for each socket. A socket that is listed with and without TLS serves both.
        List<Address> sockets() {
            return addresses.stream().distinct().filter(address -> address.isSecure() || address.port() == 0
                    || !addresses.contains(new Address(address.host(), address.port(), true))).toList();
        }

        @Nullable
        ListenerTls security(Address socket) {
            return socket.isSecure()
                    ? new ListenerTls(tls, socket.port() != 0 && addresses.contains(socket.clearText()), role != ListenerRole.CLIENTS)
                    : null;
        }
    }

    private List<AddressGroup> groups() {
        return List.of(new AddressGroup("--listen-peer", config.listeners().peers(), tls.peer(), ListenerRole.PEERS),
                new AddressGroup("--listen-client", config.listeners().clients(), tls.client(), ListenerRole.CLIENTS),
                new AddressGroup("--listen-metrics", config.listeners().metrics(), tls.client(), ListenerRole.METRICS));
    }

    /// Checked before anything is opened, so that accidentally starting a member twice has no side effects.
    public void requireUsable() throws UnavailableException, UsageException {
        requireCertificates();
        for (AddressGroup group : groups()) {
            for (Address address : group.sockets()) {
                if (!address.isUnix()) {
                    requireFree(group.option, address);
                }
            }
        }
    }

    public void requireCertificates() throws UsageException {
        for (AddressGroup group : groups()) {
            TlsSettings.TlsPort port = group.tls.settings().port();
            for (Address address : group.sockets()) {
                if (address.isSecure() && !group.tls.settings().canServe()) {
                    throw new UsageException(
                            group.option + ": " + address.url() + " needs a certificate; add " + port.flag("cert-file") + " and "
                                    + port.flag("key-file") + ", which 'raftd certs' can create"
                                    + (group.role == ListenerRole.METRICS ? ETCD_METRICS_TEXT : ""));
                }
            }
        }
    }

    /// Creates the certificates of `--auto-tls` and `--peer-auto-tls`.
    public void selfSign(Disk dataDir) throws UsageException {
        for (PortTls port : List.of(tls.client(), tls.peer())) {
            List<String> hosts = groups().stream().filter(group -> group.tls.equals(port)).flatMap(group -> group.addresses.stream())
                    .filter(Address::isSecure)
                    .map(address -> address.isUnix() ? "localhost" : address.host().replaceAll("[\\[\\]]|%.*", ""))
                    .distinct().toList();
            try {
                if (!hosts.isEmpty()) {
                    MemberTls.selfSign(port, dataDir, hosts);
                }
            } catch (TlsSetupException e) {
                throw new UsageException(String.valueOf(e.getMessage()));
            }
        }
    }

    public void listen(HttpTransport transport, ClientServer clients) throws UnavailableException {
        for (AddressGroup group : groups()) {
            SecurablePort port = group.role == ListenerRole.PEERS ? transport::listen : clients.port(group.role);
            for (Address address : group.sockets()) {
                int bound = bind(group.option, address, () -> port.bind(address.host(), address.port(), group.security(address)));
                String where = address.isUnix() ? address.host() : address.host() + ":" + bound;
                switch (group.role) {
                    case CLIENTS -> LOG.info("listening for client requests on {}", where);
                    case METRICS -> LOG.info("serving metrics on {}", where);
                    case PEERS -> LOG.debug("listening for peers on {}", where);
                }
            }
            group.addresses.forEach(address -> warnIfUnprotected(group, address));
        }
    }

    /// Binds all addresses to ports that stand in for the real ones.
    void bind(Function<ListenerRole, SecurablePort> ports) throws UnavailableException {
        for (AddressGroup group : groups()) {
            for (Address address : group.sockets()) {
                bind(group.option, address, () -> ports.apply(group.role).bind(address.host(), address.port(), group.security(address)));
            }
        }
    }

    void bindPeers(SecurablePort port) throws UnavailableException {
        bind(role -> role == ListenerRole.PEERS ? port : (_, unbound, _) -> unbound);
    }

    private static void warnIfUnprotected(AddressGroup group, Address address) {
        TlsSettings settings = group.tls.settings();
        if (!address.isSecure() && group.role != ListenerRole.METRICS && (settings.canServe() || settings.demandsCertificate())) {
            LOG.warn("{} has no TLS, so no certificate is checked there", address.url());
        } else if (address.isSecure() && group.role == ListenerRole.PEERS && !settings.demandsCertificate()) {
            LOG.warn("{} accepts peers without a certificate, so anybody who reaches it controls the cluster; use --peer-cert-file, "
                    + "--peer-key-file and --peer-trusted-ca-file", address.url());
        }
    }

    private interface Binding {
        int bind() throws IOException;
    }

    private static int bind(String option, Address address, Binding binding) throws UnavailableException {
        try {
            return binding.bind();
        } catch (IOException e) {
            if (!address.isUnix() && !canListenOn(address.host())) {
                throw new UnavailableException("address_not_local", option + ": cannot listen on " + address.url()
                        + ", because this machine does not have that address; use one of its own addresses");
            }
            throw new UnavailableException("address_in_use", option + ": cannot listen on " + address.url() + " (" + e.getMessage()
                    + "); stop the process that uses this port, or choose another port");
        }
    }

    @SuppressWarnings("AddressSelection") // a listener binds the first address of a name, too
    private static boolean canListenOn(String host) {
        try (ServerSocket _ = new ServerSocket(0, 1, InetAddress.getByName(host))) {
            return true;
        } catch (BindException | UnknownHostException e) {
            return false;
        } catch (IOException e) {
            return true; // the address is not the problem
        }
    }

    @SuppressWarnings("AddressSelection") // a listener binds the first address of a name, too
    private static void requireFree(String option, Address address) throws UnavailableException {
        bind(option, address, () -> {
            try (ServerSocket probe = new ServerSocket(address.port(), 1, InetAddress.getByName(address.host()))) {
                return probe.getLocalPort();
            }
        });
    }
}
