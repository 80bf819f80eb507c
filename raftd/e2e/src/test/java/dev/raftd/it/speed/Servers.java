package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.Dist;
import dev.raftd.server.protocol.etcd.EtcdApi;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A cluster of one program on this machine. Apart from the [Limits], its members have their default options.
final class Servers implements AutoCloseable {
    /// @param quotaBytes 0 for the default
    /// @param heap       raftd's largest heap, such as `512m`; empty for the default
    record Limits(long quotaBytes, String heap) {
        static final Limits DEFAULT = new Limits(0, "");
    }

    final Program program;
    final List<Server> members = new ArrayList<>();
    private final Path dir;
    private final Limits limits;
    private final List<String> peerUrls = new ArrayList<>();
    private @Nullable SecondClient secondClient;

    private Servers(Program program, Path dir, Limits limits) {
        this.program = program;
        this.dir = dir;
        this.limits = limits;
    }

    /// Starts a new cluster, and returns once it has served a put.
    static Servers start(Program program, int count, Limits limits, Path parent) throws IOException, InterruptedException {
        return start(program, count, limits, parent, first -> first.client.call(Client.PUT, H2load.PUT).hasHeader());
    }

    /// Starts a new cluster, and returns once its first member has logged that it is ready. Sends no request.
    static Servers startUnused(Program program, int count, Path parent) throws IOException, InterruptedException {
        return start(program, count, Limits.DEFAULT, parent, first -> first.log().contains("ready to serve client requests"));
    }

    private static Servers start(Program program, int count, Limits limits, Path parent, Predicate<Server> isUp)
            throws IOException, InterruptedException {
        Servers servers = new Servers(program, Files.createTempDirectory(parent, program.name()), limits);
        Dist.freePorts(count).forEach(port -> servers.peerUrls.add(url(port)));
        try {
            for (int i = 0; i < count; i++) {
                servers.startMember(program.isRaftd() ? List.of("--peers", servers.peers()) : List.of());
            }
            Wait.until("the first member", () -> isUp.test(servers.members.getFirst()));
            return servers;
        } catch (IOException | InterruptedException | AssertionError e) {
            servers.close();
            throw e;
        }
    }

    /// Connects the second client to the leader. It runs until the cluster is closed.
    void startSecondClient() throws InterruptedException {
        secondClient = new SecondClient(leader());
    }

    /// Adds a learner, and starts it.
    Server join() throws IOException, InterruptedException {
        Server leader = leader();
        String peerUrl = url(Dist.freePorts(1).getFirst());
        peerUrls.add(peerUrl);
        if (program.isRaftd()) {
            Dist.Result added = Dist.run("",
                    List.of(program.commandLine(), "-e", leader.clientUrl, "members", "add", "--learner", peerUrls.size() + "=" + peerUrl));
            assertThat(added.status()).as(added.err()).isZero();
            return startMember(List.of("--join", peerUrls.get(members.indexOf(leader)), "--listen-peer", peerUrl));
        }
        // etcd rejects the change until all members have been connected for five seconds
        EtcdApi.MemberAddRequest add = EtcdApi.MemberAddRequest.newBuilder().addPeerURLs(peerUrl).setIsLearner(true).build();
        Wait.until("the new member to be added", () -> leader.client.call(Client.MEMBER_ADD, add).hasMember());
        return startMember(List.of("--initial-cluster-state", "existing"));
    }

    private Server startMember(List<String> options) throws IOException {
        String name = "" + (members.size() + 1);
        String peerUrl = peerUrls.get(members.size());
        int port = Dist.freePorts(1).getFirst();
        Path data = dir.resolve(name);
        List<String> command = new ArrayList<>(program.isRaftd()
                ? List.of(program.daemon(), "start", "--id", name, "--listen-client", url(port))
                : List.of(program.daemon(), "--name", name, "--listen-client-urls", url(port), "--advertise-client-urls", url(port),
                        "--listen-peer-urls", peerUrl, "--initial-advertise-peer-urls", peerUrl, "--initial-cluster", peers()));
        command.addAll(List.of("--data-dir", data.toString()));
        command.addAll(options);
        if (limits.quotaBytes > 0) {
            command.add(program.isRaftd() ? "--quota=" + limits.quotaBytes + "B" : "--quota-backend-bytes=" + limits.quotaBytes);
        }
        ProcessBuilder builder = new ProcessBuilder(command);
        if (!limits.heap.isEmpty()) {
            builder.environment().merge("RAFTD_JAVA_OPTS", "-Xmx" + limits.heap, (given, heap) -> given + " " + heap);
        }
        members.add(new Server(builder, port, data));
        return members.getLast();
    }

    private String peers() {
        List<String> peers = new ArrayList<>();
        peerUrls.forEach(url -> peers.add((peers.size() + 1) + "=" + url));
        return String.join(",", peers);
    }

    static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    Server leader() throws InterruptedException {
        return leader(members);
    }

    static Server leader(List<Server> members) throws InterruptedException {
        List<Server> leaders = new ArrayList<>();
        Wait.until("a leader", () -> leaders.addAll(members.stream().filter(Servers::leads).limit(1).toList()));
        return leaders.getFirst();
    }

    static boolean leads(Server member) {
        EtcdApi.StatusResponse status = member.client.status();
        return status.getLeader() == status.getHeader().getMemberId();
    }

    /// A follower, or the only member.
    Server follower() throws InterruptedException {
        Server leader = leader();
        return members.stream().filter(member -> !member.equals(leader)).findFirst().orElse(leader);
    }

    /// Of all members together.
    double cpuSeconds() {
        return members.stream().mapToDouble(Server::cpuSeconds).sum();
    }

    @Override
    public void close() throws IOException {
        if (secondClient != null) {
            secondClient.close();
        }
        for (Server member : members) {
            member.close();
        }
    }
}
