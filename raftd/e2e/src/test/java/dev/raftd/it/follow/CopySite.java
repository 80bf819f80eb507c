package dev.raftd.it.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.it.Dist;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The processes and files of a test, on free ports of this machine. Closing it kills the processes.
final class CopySite implements AutoCloseable {
    /// The command line of a process.
    enum Launcher {
        ETCD,
        RAFTD_START,
        RAFTD_ETCD
    }

    /// Outlasts the stalls of a busy machine.
    private static final String ETCD_ELECTION = "--election-timeout=2000";
    private static final String COPY_ELECTION = "--election=2s";

    private final Path dir;
    private final List<StoreProcess> processes = new ArrayList<>();
    private final List<SourceProxy> proxies = new ArrayList<>();

    CopySite(Path dir) {
        this.dir = dir;
    }

    static void assumeEtcd() {
        for (String program : List.of("etcd", "etcdctl", "etcdutl")) {
            assumeTrue(Stream.of(System.getenv("PATH").split(":")).anyMatch(d -> Files.isExecutable(Path.of(d, program))),
                    program + " is not installed; run .ci/install-tools");
        }
    }

    /// A path that does not exist yet.
    Path newPath(String name) throws IOException {
        return Files.createTempDirectory(dir, name).resolve(name);
    }

    /// A process that is not started yet.
    StoreProcess create(Launcher launcher, int id) throws IOException {
        StoreProcess process = new StoreProcess(launcher, id, Files.createTempDirectory(dir, "member"));
        processes.add(process);
        return process;
    }

    StoreProcess etcd(String... flags) throws IOException {
        return create(Launcher.ETCD, 1).start(flags);
    }

    /// A cluster of one member that is no copy.
    StoreProcess raftd(String... flags) throws IOException {
        StoreProcess raftd = create(Launcher.RAFTD_START, 1);
        return raftd.start(flags(List.of("--peers=1=" + raftd.peerUrl()), flags));
    }

    StoreProcess copyOf(StoreProcess source, String... flags) throws IOException {
        return create(Launcher.RAFTD_START, 1).start(flags(List.of(follow(source)), flags));
    }

    /// A copy of one member that reaches its source only through the proxy.
    StoreProcess copyThrough(SourceProxy proxy) throws IOException {
        return create(Launcher.RAFTD_START, 1).start(proxy.follow());
    }

    SourceProxy proxyOf(List<StoreProcess> sources) throws IOException {
        SourceProxy proxy = new SourceProxy(sources);
        proxies.add(proxy);
        proxy.open();
        return proxy;
    }

    static String follow(StoreProcess... sources) {
        return "--follow=" + Stream.of(sources).map(StoreProcess::url).collect(Collectors.joining(","));
    }

    /// The flags with which a copy logs in.
    List<String> login(String user, String password) throws IOException {
        return List.of("--follow-user=" + user, "--follow-password-file=" + Files.writeString(newPath("password"), password + "\n"));
    }

    /// Appends flags to those of a list.
    static String[] flags(List<String> first, String... more) {
        return Stream.concat(first.stream(), Stream.of(more)).toArray(String[]::new);
    }

    List<StoreProcess> threeEtcds() throws IOException {
        return threeEtcdsWith(List.of(ETCD_ELECTION));
    }

    List<StoreProcess> threeEtcdsWith(List<String> flags) throws IOException {
        List<StoreProcess> etcds = three(Launcher.ETCD);
        String list = etcds.stream().map(etcd -> etcd.name() + "=" + etcd.peerUrl()).collect(Collectors.joining(","));
        return startAll(etcds, flags(flags, "--initial-cluster=" + list));
    }

    List<StoreProcess> threeCopiesOf(List<StoreProcess> sources) throws IOException {
        return threeCopiesWith(List.of(COPY_ELECTION, follow(sources.toArray(StoreProcess[]::new))));
    }

    List<StoreProcess> threeCopiesThrough(SourceProxy proxy, String... flags) throws IOException {
        return threeCopiesWith(List.of(flags(List.of(COPY_ELECTION, proxy.follow()), flags)));
    }

    /// Returns once all three vote.
    List<StoreProcess> threeCopiesWith(List<String> flags) throws IOException {
        List<StoreProcess> copies = three(Launcher.RAFTD_START);
        String list = IntStream.range(0, 3).mapToObj(i -> (i + 1) + "=" + copies.get(i).peerUrl()).collect(Collectors.joining(","));
        startAll(copies, flags(flags, "--self-repair", "--peers=" + list));
        for (StoreProcess copy : copies) {
            copy.await("three voters", () -> copy.member().status().config().voters().size() == 3);
        }
        return copies;
    }

    private List<StoreProcess> three(Launcher launcher) throws IOException {
        return List.of(create(launcher, 1), create(launcher, 2), create(launcher, 3));
    }

    private static List<StoreProcess> startAll(List<StoreProcess> members, String... flags) throws IOException {
        for (StoreProcess member : members) {
            member.launch(flags);
        }
        members.forEach(StoreProcess::awaitReady);
        return members;
    }

    /// Waits until a running member leads.
    static StoreProcess leaderOf(List<StoreProcess> members) {
        AtomicReference<StoreProcess> leader = new AtomicReference<>();
        members.getFirst().await("a leader", () -> {
            for (StoreProcess member : members) {
                if (member.isRunning() && member.leads()) {
                    leader.set(member);
                }
            }
            return leader.get() != null;
        });
        return leader.get();
    }

    static List<StoreProcess> followersOf(List<StoreProcess> members) {
        StoreProcess leader = leaderOf(members);
        return members.stream().filter(member -> !member.equals(leader)).toList();
    }

    Path snapshotOf(StoreProcess process) throws IOException, InterruptedException {
        Path file = newPath("snapshot");
        process.etcdctl("snapshot", "save", file.toString());
        return file;
    }

    /// Starts a new cluster of one member from a backup.
    StoreProcess restored(Launcher launcher, Path backup, String... options) throws IOException, InterruptedException {
        StoreProcess process = create(launcher, 1);
        process.restore(backup, options);
        return process.start();
    }

    /// Runs a program that must succeed, and returns its standard output.
    static String run(List<String> command, String... more) throws IOException, InterruptedException {
        List<String> words = Stream.concat(command.stream(), Stream.of(more)).toList();
        Dist.Result result = Dist.run("", words);
        assertThat(result.status()).as("%s%n%s%s", words, result.out(), result.err()).isZero();
        return result.out();
    }

    @Override
    public void close() {
        processes.forEach(StoreProcess::kill);
        proxies.forEach(SourceProxy::close);
    }
}
