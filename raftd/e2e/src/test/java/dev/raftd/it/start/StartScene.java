package dev.raftd.it.start;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.Dist;
import dev.raftd.server.network.net.Listeners;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.store.log.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Starts a real member between two scripted peers, and describes the result. Relative Unix sockets make its ids the same in every run.
final class StartScene implements AutoCloseable {
    private static final String SMALL = " --segment-size=64KiB --reserve-size=0 --unsafe-no-fsync";
    private static final Pattern READY = Pattern.compile("raftd (\\d+) ready: cluster (\\w+)");
    private static final Pattern WAIT = Pattern.compile("self-repair: (\\w+: )?the data directory of \\S+ (is [^\"\\n]*)");
    private static final Pattern WARNING = Pattern
            .compile("(the settings list|--follow has no|data/member contains data of etcd|created a new cl)[^\"\\n]*");
    /// A wait counts as the result once it has lasted for this many rounds.
    private static final int ROUNDS = 3;
    private static final Duration POLL = Duration.ofMillis(20);

    private final Path root;
    private final List<Integer> ports = Dist.freePorts(3);
    private final OwnJvm source;

    /// The ids that follow from the list of all three members.
    record Ids(boolean byName) {
        long of(String name) {
            return byName ? DerivedIds.member(name, new Address(name, Listeners.UNIX_PORT), "etcd-cluster") : name.charAt(0) - 'a' + 1;
        }

        long cluster() {
            SortedMap<Long, Address> peers = new TreeMap<>();
            Stream.of("a", "b", "c").forEach(name -> peers.put(of(name), new Address(name, Listeners.UNIX_PORT)));
            return DerivedIds.cluster(peers, byName ? "etcd-cluster" : "raftd");
        }

        String options(String names) {
            return (byName ? "--name=b --initial-cluster=" : "--id=2 --peers=")
                    + Stream.of(names.split("")).map(name -> (byName ? name : of(name)) + "=unix://" + name)
                            .collect(Collectors.joining(","));
        }
    }

    StartScene(Path root) throws Exception {
        this.root = root;
        source = new OwnJvm(root);
        source.launch("start --id=1 --peers=1=unix://source --listen-client=" + url(0) + " --backup-to=archive" + SMALL);
        await(source, log -> log.contains("ready to serve"));
        shell(root, "raftctl --endpoints=" + url(0) + " put k v; raftctl --endpoints=" + url(0) + " snapshot save backup");
        await(source, log -> log.contains("archived a snapshot"));
    }

    private String url(int index) {
        return "http://127.0.0.1:" + ports.get(index);
    }

    /// A working directory for a [Launcher].
    Path newHome() throws IOException {
        return Files.createTempDirectory(root, "");
    }

    /// @param row the directory, the settings, and the answers of `a` and `c`
    String play(String row, Launcher member) throws Exception {
        String[] columns = row.split(" *\\| *", -1);
        Ids ids = new Ids(columns[1].startsWith("etcd"));
        Path home = member.home();
        // Only the end of its process ends a member's background work. So in a shared JVM, no row may delete or reuse another's files.
        Path files = Files.createTempDirectory(home, "row-");
        String prefix = files.getFileName() + "/";
        shell(home, "rm -f a b c client metrics; cp -a " + directory(columns[0], ids) + "/. " + prefix);
        String before = identity(files);
        String[] answers = columns[2].split(" ", -1);
        ScriptedPeer a = new ScriptedPeer(home.resolve("a"), answers[0], ids);
        String result;
        try (a; var _ = new ScriptedPeer(home.resolve("c"), answers[answers.length - 1], ids)) {
            member.launch(command(columns[1], ids).replaceAll("(--data-dir|--backup-to)=(?=\\w)", "$0" + prefix));
            result = outcome(member, a);
        }
        String after = identity(files);
        result += (after.equals(before) ? "" : " [identity changed]") + (Files.exists(files.resolve("data")) ? "" : " [no directory]")
                + (Files.exists(files.resolve("data/set-aside-1/wal")) && !after.equals(before) ? " [set aside]" : "")
                + (a.notices.isEmpty() ? "" : " [notice of " + String.join(", ", a.notices) + "]");
        member.end();
        return result.replace(prefix, "").replace(home + "/", "").replace(root + "/", "").replace(url(0), "SOURCE").replace(url(1), "DEAD")
                .replace(Identity.hex(ids.cluster()), "LISTED").replace(Identity.hex(ScriptedPeer.OTHER_CLUSTER), "OTHER")
                .replaceAll(new Ids(true).of("b") + "|" + Long.toHexString(new Ids(true).of("b")), "B")
                .replaceAll("\\b[0-9a-f]{16}\\b", "OWN");
    }

    private static String identity(Path files) throws IOException {
        Path file = files.resolve("data/identity");
        return Files.exists(file) ? Files.readString(file).replaceAll("format.*|checksum.*", "") : "";
    }

    private String command(String settings, Ids ids) {
        return settings.replace("three", ids.options("abc")).replace("alone", ids.options("b"))
                .replace("others", ids.options("ac")).replace("existing", "--initial-cluster-state=existing").replace("SOURCE", url(0))
                .replace("DEAD", url(1)) + " --data-dir=data --listen-peer=unix://b --listen-client=unix://client"
                + " --advertise-client-urls=unix://client" + SMALL;
    }

    private static String outcome(Launcher member, ScriptedPeer a) throws Exception {
        Map<String, Integer> since = new HashMap<>();
        String log = await(member, text -> (text.contains("serving HTTP requests") && READY.matcher(text).find())
                || (isLasting(text) && a.surveys.get() >= since.computeIfAbsent(text, _ -> a.surveys.get()) + ROUNDS));
        OptionalInt status = member.status();
        if (status.isPresent()) {
            log = Files.readString(member.home().resolve("log"));
            return "exits " + status.getAsInt() + " " + log.substring(log.lastIndexOf("raftd: ") + "raftd: ".length()).strip();
        }
        Matcher ready = READY.matcher(log);
        return ready.find()
                ? "runs as " + ready.group(1) + " in " + ready.group(2)
                        + WARNING.matcher(log).results().map(warning -> "\nwarns: " + warning.group()).collect(Collectors.joining())
                : "waits: " + lastWait(log);
    }

    private static boolean isLasting(String log) {
        return !lastWait(log).matches("|.*(first listens|not answered yet).*");
    }

    /// Without the reasons for the silence of the peers.
    private static String lastWait(String log) {
        return WAIT.matcher(log).results().map(wait -> wait.group(2).replaceAll(" \\(unix://.: .*", "")).reduce("", (_, last) -> last);
    }

    /// Creates a directory by its steps, once.
    private synchronized Path directory(String steps, Ids ids) throws Exception {
        Path home = root.resolve((ids.byName ? "named-" : "numbered-") + steps.replace(' ', '+'));
        if (!Files.exists(home)) {
            Files.createDirectory(home);
            int last = steps.lastIndexOf(' ');
            if (last > 0) {
                shell(home, "cp -a " + directory(steps.substring(0, last), ids) + "/. .");
            }
            take(steps.substring(last + 1), home, ids);
        }
        return home;
    }

    private void take(String step, Path home, Ids ids) throws Exception {
        String start = ids.byName ? "etcd " : "start ";
        switch (step) {
            case "founder" -> runUntil(home, command(start + "three", ids), "serving HTTP requests", ":");
            case "single" -> runUntil(home, command(start + "alone", ids), "ready to serve", ":");
            case "copy" -> runUntil(home, command(start + "alone --follow=SOURCE", ids), "ready to serve", ":");
            case "promoted" ->
                runUntil(home, command(start + "alone --follow=DEAD", ids).replace("unix://client", url(2)), "ready to serve",
                        "raftctl --endpoints=" + url(2) + " follow promote --yes");
            default -> shell(home, switch (step) {
                case "missing" -> ":";
                case "empty" -> "mkdir data";
                case "file" -> "touch data";
                case "restored" -> "raftd restore ../backup --data-dir=data " + ids.options("abc");
                case "restored-alone" -> "raftd restore ../backup --data-dir=data " + ids.options("b");
                case "etcd" -> "mkdir -p data/member/snap; touch -t 209901010000 data/member/snap/db";
                case "old-etcd" -> "mkdir -p data/member/snap; touch -t 200001010000 data/member/snap/db";
                case "removed" -> "touch data/removed";
                case "rolled-back" -> "touch data/wal/rolled-back";
                case "bad-identity" -> "echo damaged > data/identity";
                case "no-identity" -> "rm data/identity";
                case "no-log" -> "rm data/wal/*";
                case "unfinished" -> "touch data/unfinished";
                case "half-forced" -> "echo cluster-old > data/unfinished";
                case "set-aside" -> "raftd recover set-aside data";
                case "start-empty" -> "raftd recover start-empty data";
                case "no-note" -> "rm data/self-repair";
                default -> throw new IllegalArgumentException(step);
            });
        }
    }

    private static void runUntil(Path home, String command, String line, String script) throws Exception {
        try (OwnJvm member = new OwnJvm(home)) {
            member.launch(command);
            assertThat(await(member, log -> log.contains(line))).contains(line);
            shell(home, script);
            member.stop();
        }
    }

    private static void shell(Path home, String script) throws Exception {
        Dist.Result result = Dist.run("",
                List.of("sh", "-ec", "cd \"$0\"; PATH=$1/bin:$PATH; " + script, home.toString(), Dist.HOME.toString()));
        assertThat(result.status()).as("%s: %s", script, result).isZero();
    }

    /// Returns the log once it meets the condition, or the member has exited.
    private static String await(Launcher member, Predicate<String> condition) throws Exception {
        long endNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (true) {
            boolean hasEnded = member.status().isPresent();
            String log = Files.readString(member.home().resolve("log"));
            if (hasEnded || condition.test(log)) {
                return log;
            }
            assertThat(endNanos - System.nanoTime()).as("no result in: %s", log).isPositive();
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    @Override
    public void close() {
        source.close();
    }
}
