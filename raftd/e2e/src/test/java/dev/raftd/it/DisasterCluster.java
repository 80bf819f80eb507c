package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.RangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three members with an archive in a directory, whose command lines never change. Records the writes that they acknowledge.
final class DisasterCluster implements AutoCloseable {
    static final int[] ALL = {1, 2, 3};
    private static final int NEEDS_REPAIR = 75;

    enum Launcher {
        START,
        ETCD
    }

    final Path archive;
    private final boolean hasArchive;
    final Map<String, String> acknowledged = new TreeMap<>();
    private final Path dir;
    private final List<Integer> ports = Dist.freePorts(6);
    private final List<Member> members = new ArrayList<>();
    private int writes;

    DisasterCluster(Path parent, Launcher launcher, boolean hasSelfRepair) throws IOException {
        this(parent, launcher, hasSelfRepair, true);
    }

    DisasterCluster(Path parent, Launcher launcher, boolean hasSelfRepair, boolean hasArchive) throws IOException {
        this.hasArchive = hasArchive;
        // the printed commands must quote this name
        dir = Files.createDirectory(parent.resolve("bad day's $data"));
        archive = dir.resolve("archive");
        for (int n : ALL) {
            List<String> command = command(launcher, n);
            command.addAll(List.of("--data-dir", data(n).toString(), "--self-repair=" + hasSelfRepair,
                    "--self-repair-limit=20"));
            command.addAll(hasArchive ? List.of("--backup-to", archive.toString()) : List.of());
            members.add(new Member(n, url(n + 3), dir.resolve(n + ".log"), command, Map.of()));
        }
    }

    private List<String> command(Launcher launcher, int n) {
        return switch (launcher) {
            case START -> Dist.command("raftd", "start", "--id", Integer.toString(n), "--peers", peers(""), "--cluster-token=drill",
                    "--listen-client", url(n + 3), "--segment-size", "64KiB", "--reserve-size", "0B");
            case ETCD -> Dist.command("raftd", "etcd", "--name", "m" + n, "--initial-cluster", peers("m"), "--initial-cluster-token=drill",
                    "--listen-peer-urls", url(n), "--listen-client-urls", url(n + 3));
        };
    }

    private String peers(String prefix) {
        return IntStream.of(ALL).mapToObj(n -> prefix + n + "=" + url(n)).collect(Collectors.joining(","));
    }

    private String url(int number) {
        return "http://127.0.0.1:" + ports.get(number - 1);
    }

    Member member(int n) {
        return members.get(n - 1);
    }

    Path data(int n) {
        return dir.resolve("data-" + n);
    }

    void start(int... numbers) throws IOException {
        for (int n : numbers) {
            member(n).start();
        }
    }

    /// Kills the members, and takes their volumes away.
    void lose(int... numbers) throws IOException {
        IntStream.of(numbers).forEach(n -> member(n).close());
        for (int n : numbers) {
            var _ = moveAway(data(n));
        }
    }

    /// Kills the members, copies their volumes, and starts them again. Returns the directory with the copies.
    Path copyVolumes() throws IOException, InterruptedException {
        close();
        Path copies = Files.createTempDirectory(dir, "copies");
        for (int n : ALL) {
            assertThat(Dist.run("", List.of("cp", "-a", data(n).toString(), copies.toString())).status()).isZero();
        }
        start(ALL);
        return copies;
    }

    void rollBackTo(Path copies) throws IOException {
        lose(ALL);
        for (int n : ALL) {
            Files.move(copies.resolve(data(n).getFileName()), data(n));
        }
        start(ALL);
    }

    Dist.Result ctl(String... arguments) throws IOException, InterruptedException {
        return Dist.run("raftctl",
                Stream.concat(Stream.of("-e", member(1).clientUrl, "--timeout", "2m"), Stream.of(arguments)).toArray(String[]::new));
    }

    /// Returns the new path.
    Path moveAway(Path path) throws IOException {
        return Files.move(path, Files.createTempDirectory(dir, "lost").resolve(path.getFileName()));
    }

    /// Writes new keys through a member.
    void write(int n, int count) {
        for (int i = 0; i < count; i++) {
            String key = "key-" + ++writes;
            await("the put of " + key, () -> member(n).hasStarted() && member(n).put(key, "value of " + key, key).statusCode() / 100 == 2);
            acknowledged.put(key, "value of " + key);
        }
    }

    /// Waits until the archive has all acknowledged writes.
    void awaitArchived() throws IOException {
        List<Member> running = members.stream().filter(Member::isRunning).toList();
        running.forEach(Member::awaitStartOrExit);
        long revision = running.getFirst().awaitRead(Paths.KV, RangeResponse.class).revision();
        await("revision " + revision + " in the archive", () -> {
            for (Member member : running) {
                if (member.status().backup().revision() >= revision) {
                    return true;
                }
            }
            return false;
        });
    }

    /// Waits until all members are voters, and checks that each has exactly the acknowledged writes.
    void assertComplete() throws IOException {
        for (Member member : members) {
            await("member " + member.id + " to be one of three voters", () -> member.hasStarted() && isVoterOfThree(member));
        }
        for (Member member : members) {
            Map<String, String> stored = member.awaitRead(Paths.KV, RangeResponse.class).kvs().stream()
                    .collect(Collectors.toMap(kv -> kv.key().asUtf8(), kv -> kv.value().asUtf8()));
            assertThat(stored).as("the keys of member %d", member.id).isEqualTo(acknowledged);
        }
    }

    private static boolean isVoterOfThree(Member member) throws IOException, InterruptedException {
        var listed = member.awaitRead(Paths.MEMBERS, MembersResponse.class).members();
        long id = member.status().self().id();
        return listed.size() == 3 && listed.stream().noneMatch(m -> m.learner() || m.clientUrl() == null)
                && listed.stream().anyMatch(m -> m.id() == id);
    }

    /// Waits until `raftctl why` at one member's URL prints a text, and returns its output. If that refers to a member's log, the advice
    /// from there follows.
    String awaitWhy(int n, String text) {
        String[] output = {""};
        RealCluster.await("why to print '" + text + "'", () -> {
            output[0] = Dist.run("raftctl", "-e", member(n).clientUrl, "why").out();
            int waiting = LoggedAdvice.memberIn(output[0]);
            for (String line : waiting == 0 ? List.<String>of() : LoggedAdvice.lines(member(waiting).output())) {
                output[0] += "    " + line + "\n";
            }
            return output[0].contains(text);
        }, () -> output[0] + logs());
        return output[0];
    }

    /// The lines of the script in the output of `why`.
    static List<String> script(String why) {
        return why.lines().filter(line -> line.matches(" {4}(#|raftd) .*")).map(String::strip).toList();
    }

    /// The commands that the script has only as comments.
    static List<String> alternatives(String why) {
        return script(why).stream().filter(line -> line.matches("# +raftd .*")).map(line -> line.substring(1)).toList();
    }

    /// The output of `why` after an operator has accepted the loss, and removed the comment signs. No command may be ready before.
    static String accepted(String why) {
        assertThat(script(why)).allMatch(line -> line.startsWith("#"));
        return why.replace("    #   ", "    ");
    }

    /// Does what `why` has printed: stops all members, runs the script, and starts them. They must have exactly the acknowledged
    /// writes, and continue the backup.
    void carryOut(String why) throws IOException, InterruptedException {
        assertThat(script(why)).containsSubsequence("# Stop all members.", "# Start all members with their usual options.");
        for (Member member : members) {
            if (member.isRunning()) {
                member.stop();
            }
        }
        var _ = sh(script(why));
        start(ALL);
        assertComplete();
        write(1, 1);
        if (hasArchive) {
            awaitArchived();
        }
    }

    /// Runs lines that must succeed, and returns their output.
    static String sh(List<String> lines) throws IOException, InterruptedException {
        String path = "PATH=" + Dist.HOME.resolve("bin") + ":" + System.getenv("PATH");
        Dist.Result result = Dist.run("", List.of("env", path, "sh", "-ec", String.join("\n", lines)));
        assertThat(result.status()).as("%s%n%s", lines, result).isZero();
        return result.out();
    }

    /// Meanwhile, restarts members that ask for it, as a service manager does.
    void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what, () -> {
            for (Member member : members) {
                Integer status = member.exitStatus();
                if (status != null) {
                    assertThat(status).as(member.output()).isEqualTo(NEEDS_REPAIR);
                    member.start();
                }
            }
            return condition.holds();
        }, this::logs);
    }

    private String logs() {
        return Member.outputs(members);
    }

    @Override
    public void close() {
        members.forEach(Member::close);
    }
}
