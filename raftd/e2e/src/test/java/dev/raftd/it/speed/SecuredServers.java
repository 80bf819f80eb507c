package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.Dist;
import dev.raftd.server.protocol.etcd.EtcdApi;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// A cluster as kubeadm sets it up: etcd's flags, mutual TLS with RSA keys on both ports, and health checks on a port of their own.
final class SecuredServers implements AutoCloseable {
    private static final String CERTIFICATES = """
            new='openssl req -x509 -newkey rsa:2048 -nodes -days 365'
            cd "$0"
            $new -subj /CN=authority -keyout ca.key -out ca.crt
            $new -subj /CN=member -keyout member.key -out member.crt -CA ca.crt -CAkey ca.key \
                -addext basicConstraints=CA:FALSE -addext subjectAltName="$1"
            """;
    private static final int MEMBERS_MAX = 6;

    /// Where the members run. They are numbered from 0.
    interface Hosts {
        Hosts LOOPBACK = new Hosts() {};

        default String address(int member) {
            return "127.0.0.1";
        }

        default List<String> command(int member, List<String> command) throws IOException {
            return command;
        }
    }

    final List<Server> members = new ArrayList<>();
    /// Has the certificates.
    final Path dir;
    private final Program program;
    private final Hosts hosts;
    private final List<String> options;
    /// The client ports, then the peer ports, then those for health checks.
    private final List<Integer> ports = Dist.freePorts(3 * MEMBERS_MAX);

    SecuredServers(Program program, Path parent, String... options) throws IOException, InterruptedException {
        this(program, parent, Hosts.LOOPBACK, options);
    }

    SecuredServers(Program program, Path parent, Hosts hosts, String... options) throws IOException, InterruptedException {
        this.program = program;
        this.hosts = hosts;
        this.options = List.of(options);
        dir = Files.createTempDirectory(parent, program.name());
        String names = IntStream.range(0, MEMBERS_MAX).mapToObj(i -> "IP:" + hosts.address(i)).distinct().collect(Collectors.joining(","));
        Dist.Result created = Dist.run("", List.of("sh", "-ec", CERTIFICATES, dir.toString(), names));
        assertThat(created.status()).as(created.err()).isZero();
    }

    void found(int count) throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            startMember(count, "new");
        }
        for (Server member : members) {
            awaitHealth(member);
        }
    }

    Server addLearner() throws IOException, InterruptedException {
        var add = EtcdApi.MemberAddRequest.newBuilder().addPeerURLs(peerUrl(members.size())).setIsLearner(true).build();
        // the change is rejected until all members have been connected for five seconds
        Wait.until("the learner to be added", () -> members.getFirst().client.call(Client.MEMBER_ADD, add).hasMember());
        startMember(members.size() + 1, "existing");
        return members.getLast();
    }

    private void startMember(int count, String state) throws IOException {
        int i = members.size();
        String clientUrl = "https://" + endpoint(i);
        String cluster = IntStream.range(0, count).mapToObj(each -> "m" + each + "=" + peerUrl(each)).collect(Collectors.joining(","));
        List<String> command = new ArrayList<>(program.isRaftd() ? List.of(program.daemon(), "etcd") : List.of(program.daemon()));
        command.addAll(List.of("--name=m" + i, "--data-dir=m" + i, "--initial-cluster=" + cluster, "--initial-cluster-state=" + state,
                "--listen-client-urls=" + clientUrl, "--advertise-client-urls=" + clientUrl, "--listen-peer-urls=" + peerUrl(i),
                "--initial-advertise-peer-urls=" + peerUrl(i), "--listen-metrics-urls=" + healthUrl(i), "--snapshot-count=10000"));
        for (String flag : List.of("cert-file=member.crt", "key-file=member.key", "trusted-ca-file=ca.crt", "client-cert-auth=true")) {
            command.addAll(List.of("--" + flag, "--peer-" + flag));
        }
        command.addAll(options);
        Client client = secured(NettyChannelBuilder.forAddress(hosts.address(i), ports.get(i)));
        ProcessBuilder builder = new ProcessBuilder(hosts.command(i, command)).directory(dir.toFile());
        members.add(new Server(builder, ports.get(i), dir.resolve("m" + i), client));
    }

    private String endpoint(int i) {
        return hosts.address(i) + ":" + ports.get(i);
    }

    private String peerUrl(int i) {
        return "https://" + hosts.address(i) + ":" + ports.get(MEMBERS_MAX + i);
    }

    private String healthUrl(int i) {
        return "http://" + hosts.address(i) + ":" + ports.get(2 * MEMBERS_MAX + i);
    }

    /// A client that takes turns among those of the members that have accepted its connection, as etcd's clients do.
    Client balanced(List<Server> among) throws IOException {
        // jetcd resolves this scheme
        String target = among.stream().map(member -> endpoint(members.indexOf(member))).collect(Collectors.joining(",", "ip:///", ""));
        return secured(NettyChannelBuilder.forTarget(target).overrideAuthority(hosts.address(0)).defaultLoadBalancingPolicy("round_robin"));
    }

    private Client secured(NettyChannelBuilder builder) throws IOException {
        return new Client(builder.sslContext(GrpcSslContexts.forClient().trustManager(dir.resolve("ca.crt").toFile())
                .keyManager(dir.resolve("member.crt").toFile(), dir.resolve("member.key").toFile()).build()));
    }

    void awaitHealth(Server member) throws InterruptedException {
        URI health = URI.create(healthUrl(members.indexOf(member)) + "/health");
        Wait.until(health.toString(), () -> {
            try (InputStream _ = health.toURL().openStream()) {
                return true;
            } catch (IOException e) {
                return false;
            }
        });
    }

    /// Waits for the connection, which may be in its backoff after a restart.
    long term() throws InterruptedException {
        long term = 0;
        for (Server member : members) {
            member.client.connect();
            term = Math.max(term, member.client.status().getRaftTerm());
        }
        return term;
    }

    @Override
    public void close() throws IOException {
        for (Server member : members) {
            member.close();
        }
    }
}
