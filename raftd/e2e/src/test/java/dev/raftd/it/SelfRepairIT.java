package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Members with `--self-repair` always start with the same command line, whatever has happened to their data.
@Tag("full")
@Tag("soak-backup")
class SelfRepairIT {
    private static final String READY = "ready to serve client requests";
    /// An answer that arrives too late costs an id.
    private static final String LIMIT = "--self-repair-limit=20";

    @TempDir
    private Path dir;
    private final List<Integer> ports = Dist.freePorts(8);
    private final List<Member> members = new ArrayList<>();

    @AfterEach
    void stopMembers() {
        members.forEach(Member::close);
    }

    @Test
    @Tag("gate")
    void membersReplaceThemselvesAndANewOneJoins() throws Exception {
        for (int n = 1; n <= 3; n++) {
            addMember(n, startCommand(n, 3));
        }
        Member one = members.get(0);
        Member two = members.get(1);
        Member three = members.get(2);
        one.start();
        two.start();
        awaitOutput(one, "a new cluster is created only if all of them are empty");
        assertThat(one.get("/livez").statusCode()).isEqualTo(200);
        assertThat(one.get("/readyz").statusCode()).isEqualTo(503);
        assertThat(data(one).resolve("identity")).doesNotExist();
        three.start();
        members.forEach(this::awaitReady);
        put(one, "first", "the-first-value");
        String cluster = membership(one).clusterId();

        // a lost volume
        one.kill();
        loseVolume(one);
        restartAndAwaitNewId(one, 1);

        // a damaged log
        put(two, "second", "the-second-value");
        assertThat(two.stop()).isZero();
        Path segment = damage(two, "the-first-value");
        byte[] damaged = Files.readAllBytes(segment);
        restartAndAwaitNewId(two, 2);
        assertThat(data(two).resolve("set-aside-1").resolve(data(two).relativize(segment))).hasBinaryContent(damaged);

        // a copy from before the previous start
        assertThat(three.stop()).isZero();
        copy(data(three), dir.resolve("copy"));
        start(three);
        put(three, "third", "the-third-value");
        three.kill();
        loseVolume(three);
        Files.move(dir.resolve("copy"), data(three));
        restartAndAwaitNewId(three, 3);
        assertThat(three.output()).contains("was rolled back");

        // a repaired member keeps its id
        long repairedId = one.status().self().id();
        assertThat(one.stop()).isZero();
        start(one);
        assertThat(one.status().self().id()).isEqualTo(repairedId);

        start(addMember(4, startCommand(4, 4)));
        for (Member member : members) {
            awaitVoters(member, 4);
            assertThat(membership(member).clusterId()).isEqualTo(cluster);
            for (String key : List.of("first", "second", "third")) {
                assertThat(member.awaitRead(Paths.KV + "/" + key, JsonNode.class).toString()).contains("the-" + key + "-value");
            }
        }
    }

    @Test
    void aSecuredClusterRepairsOneMemberAndWaitsIfTheMajorityIsLost() throws Exception {
        assertThat(Dist.run("raftd", "certs", "--dir", pki(""), "--member", "m=127.0.0.1", "--client", "root").status()).isZero();
        for (int n = 1; n <= 3; n++) {
            addMember(n, etcdCommand(n)).start();
        }
        members.forEach(this::awaitReady);
        Member one = members.get(0);
        Member two = members.get(1);
        Member three = members.get(2);
        awaitCtl("", "put", "greeting", "hello");
        await("the user root",
                () -> ctl("user", "add", "root", "--no-password").status() == 0 || ctl("user", "list").out().contains("root"));
        awaitCtl("", "auth", "enable");

        three.kill();
        loseVolume(three);
        start(three);
        assertThat(three.output()).contains("the data directory of m3 was empty; joining as");
        awaitSecuredVoters();

        two.kill();
        three.kill();
        loseVolume(two);
        loseVolume(three);
        two.start();
        three.start();
        await("why to report the lost majority",
                () -> ctl("why").out().matches("(?s).*cause +majority_lost: .*continue with the log of member m1.*raftd recover apply.*"));
        assertThat(data(two).resolve("identity")).doesNotExist();
        assertThat(data(three).resolve("identity")).doesNotExist();

        one.kill();
        Member survivor = one.withCommand(command -> Stream.concat(command.stream(), Stream.of("--force-new-cluster")).toList(), Map.of());
        members.set(0, survivor);
        survivor.start();
        awaitSecuredVoters();
        awaitCtl("hello", "get", "greeting");
        awaitCtl("Authentication Status: true", "auth", "status");
    }

    @Test
    void originalVolumesSurviveAClusterThatStartedWithoutThem() throws Exception {
        for (int n = 1; n <= 3; n++) {
            addMember(n, startCommand(n, 3)).start();
        }
        members.forEach(this::awaitReady);
        Member one = members.getFirst();
        put(one, "key", "the-original-value");
        members.forEach(Member::kill);
        for (Member member : members) {
            Files.move(data(member), dir.resolve("original-" + member.id));
        }
        for (Member member : members) {
            member.start();
        }
        for (Member member : members) {
            await("the empty cluster", () -> member.output().indexOf(READY) < member.output().lastIndexOf(READY));
        }

        one.kill();
        attachOriginal(one);
        one.start();
        await("the member to refuse the empty cluster", () -> {
            if (Integer.valueOf(75).equals(one.exitStatus())) {
                one.start();
            }
            return one.output().contains("the cluster was created twice");
        });
        members.forEach(Member::kill);
        attachOriginal(members.get(1));
        attachOriginal(members.get(2));
        for (Member member : members) {
            member.start();
        }
        await("the original cluster", () -> one.output().lastIndexOf(READY) > one.output().indexOf("the cluster was created twice"));
        assertThat(one.awaitRead(Paths.KV + "/key", JsonNode.class).toString()).contains("the-original-value");
        assertThat(data(one).resolve("set-aside-1")).doesNotExist();
    }

    @Test
    void anArchivePreventsASecondFounding() throws Exception {
        Path archive = dir.resolve("archive");
        Member only = addMember(1, Stream.concat(startCommand(1, 1).stream(), Stream.of("--backup-to", archive.toString())).toList());
        start(only);
        await("the archive", () -> Files.exists(archive.resolve("owner")));
        only.kill();
        loseVolume(only);
        only.start();
        awaitOutput(only, "shows that a cluster existed");
        assertThat(data(only).resolve("identity")).doesNotExist();
    }

    private void attachOriginal(Member member) throws IOException {
        Files.move(data(member), dir.resolve("unwanted-" + member.id));
        Files.move(dir.resolve("original-" + member.id), data(member));
    }

    private List<String> startCommand(int n, int size) {
        String peers = IntStream.rangeClosed(1, size).mapToObj(i -> i + "=" + peerUrl("http", i)).collect(Collectors.joining(","));
        return Dist.command("raftd", "start", "--self-repair", LIMIT, "--id", Integer.toString(n), "--peers", peers, "--listen-client",
                clientUrl("http", n), "--data-dir", dir.resolve("data-" + n).toString(), "--segment-size", "64KiB", "--reserve-size", "0B");
    }

    private List<String> etcdCommand(int n) {
        String peers = IntStream.rangeClosed(1, 3).mapToObj(i -> "m" + i + "=" + peerUrl("https", i)).collect(Collectors.joining(","));
        return Dist.command("raftd", "etcd", "--self-repair", LIMIT, "--name", "m" + n, "--initial-cluster", peers, "--listen-peer-urls",
                peerUrl("https", n), "--listen-client-urls", clientUrl("https", n), "--data-dir", dir.resolve("data-" + n).toString(),
                "--wait-cluster-ready-timeout=0s", "--client-cert-auth", "--cert-file", pki("m.crt"), "--key-file", pki("m.key"),
                "--trusted-ca-file", pki("ca.crt"), "--peer-client-cert-auth", "--peer-cert-file", pki("m.crt"), "--peer-key-file",
                pki("m.key"), "--peer-trusted-ca-file", pki("ca.crt"));
    }

    private String peerUrl(String scheme, int n) {
        return scheme + "://127.0.0.1:" + ports.get(n - 1);
    }

    private String clientUrl(String scheme, int n) {
        return scheme + "://127.0.0.1:" + ports.get(n + 3);
    }

    private String pki(String file) {
        return dir.resolve("pki").resolve(file).toString();
    }

    private Path data(Member member) {
        return dir.resolve("data-" + member.id);
    }

    private Member addMember(int n, List<String> command) {
        members.add(new Member(n, clientUrl("http", n), dir.resolve(n + ".log"), command, Map.of()));
        return members.getLast();
    }

    /// Runs `raftctl` as the user root of the secured cluster.
    private Dist.Result ctl(String... words) throws IOException, InterruptedException {
        String endpoints = IntStream.rangeClosed(1, 3).mapToObj(n -> clientUrl("https", n)).collect(Collectors.joining(","));
        return Dist.run("raftctl",
                Stream.concat(Stream.of("-e", endpoints, "--cacert", pki("ca.crt"), "--cert", pki("root.crt"), "--key", pki("root.key")),
                        Stream.of(words)).toArray(String[]::new));
    }

    /// A command can fail while the leader changes.
    private void awaitCtl(String output, String... words) {
        await(String.join(" ", words), () -> {
            Dist.Result result = ctl(words);
            return result.status() == 0 && result.out().contains(output);
        });
    }

    private void put(Member member, String key, String value) {
        await("the put of " + key, () -> member.put(key, value, key).statusCode() / 100 == 2);
    }

    /// Starts a member, and waits until it is a voter. Like a service manager, it restarts a member that asks for it with status 75: this
    /// happens if the others answer too late to reveal a loss at the start.
    private void start(Member member) throws IOException {
        int earlier = member.output().length();
        member.start();
        await("member " + member.id + " to be ready", () -> {
            if (Integer.valueOf(75).equals(member.exitStatus())) {
                member.start();
            }
            assertThat(member.exitStatus()).as(member.output()).isIn(null, 75);
            return member.output().indexOf(READY, earlier) >= 0;
        });
    }

    private void restartAndAwaitNewId(Member member, long oldId) throws IOException, InterruptedException {
        start(member);
        for (Member other : members) {
            await("the end of the replacement", () -> membership(other).members().stream().noneMatch(m -> m.id() == oldId));
            awaitVoters(other, 3);
        }
        long newId = member.status().self().id();
        assertThat(newId).isNotEqualTo(oldId);
        assertThat(membership(member).members()).filteredOn(m -> m.id() == newId).singleElement()
                .satisfies(m -> assertThat(m.name() + " " + m.peerUrl()).isEqualTo("member-" + oldId + " " + peerUrl("http", (int) oldId)));
    }

    private void awaitVoters(Member member, int count) {
        await(count + " voters", () -> hasVoters(membership(member), count));
    }

    private static MembersResponse membership(Member member) throws IOException {
        return member.awaitRead(Paths.MEMBERS, MembersResponse.class);
    }

    private void awaitSecuredVoters() {
        await("three voters", () -> {
            Dist.Result listed = ctl("members", "-o", "json");
            return listed.status() == 0 && hasVoters(Member.JSON.readValue(listed.out(), MembersResponse.class), 3);
        });
    }

    private static boolean hasVoters(MembersResponse response, int count) {
        return response.members().size() == count && response.members().stream().noneMatch(m -> m.learner() || m.clientUrl() == null);
    }

    private void awaitReady(Member member) {
        awaitOutput(member, READY);
    }

    private void awaitOutput(Member member, String text) {
        await("'" + text + "' from member " + member.id, () -> member.output().contains(text));
    }

    private void await(String what, RealCluster.Condition condition) {
        RealCluster.await(what, condition, () -> Member.outputs(members));
    }

    private void loseVolume(Member member) throws IOException {
        Files.move(data(member), Files.createTempDirectory(dir, "lost").resolve("data"));
    }

    /// Changes a byte of a value in the log, and returns its segment.
    private Path damage(Member member, String value) throws IOException {
        try (Stream<Path> segments = Files.list(data(member).resolve("wal"))) {
            for (Path segment : segments.sorted().toList()) {
                byte[] bytes = Files.readAllBytes(segment);
                int offset = new String(bytes, StandardCharsets.ISO_8859_1).indexOf(value);
                if (offset >= 0) {
                    bytes[offset] ^= 1;
                    return Files.write(segment, bytes);
                }
            }
        }
        throw new AssertionError("no segment contains " + value);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
