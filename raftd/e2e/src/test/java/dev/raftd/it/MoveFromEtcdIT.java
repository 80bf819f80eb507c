package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.it.Dist.Result;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Moves the data of a real etcd into raftd, and restores its backups.
@Timeout(900)
final class MoveFromEtcdIT {
    private static final List<String> ETCD = List.of("etcd");
    private static final List<String> RAFTD = Dist.command("raftd", "etcd");

    private final Path dir;
    private final List<Integer> ports = Dist.freePorts(6);
    private final List<Member> started = new ArrayList<>();

    MoveFromEtcdIT(@TempDir Path dir) {
        this.dir = dir;
    }

    @BeforeEach
    void requireEtcd() {
        Stream.of("etcd", "etcdctl").forEach(MoveFromEtcdIT::assumeInstalled);
    }

    private static void assumeInstalled(String program) {
        assumeTrue(Stream.of(System.getenv("PATH").split(":")).anyMatch(d -> Files.isExecutable(Path.of(d, program))),
                program + " is not installed");
    }

    @AfterEach
    void stopMembers() {
        started.forEach(Member::close);
    }

    private String peerUrl(int number) {
        return "http://127.0.0.1:" + ports.get(number);
    }

    private String cluster(int size) {
        return String.join(",", Stream.of(0, 1, 2).limit(size).map(i -> "m" + i + "=" + peerUrl(i)).toList());
    }

    /// The name needs quotes in a shell.
    private Path data(int number) {
        return dir.resolve("it's m" + number);
    }

    private Member member(List<String> program, int number, int size, String... flags) {
        String client = "http://127.0.0.1:" + ports.get(3 + number);
        List<String> command = new ArrayList<>(program);
        command.addAll(List.of("--name=m" + number, "--data-dir=" + data(number), "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client, "--listen-peer-urls=" + peerUrl(number),
                "--initial-advertise-peer-urls=" + peerUrl(number), "--initial-cluster=" + cluster(size), "--heartbeat-interval=50",
                // several members must keep their leader on a busy machine
                "--election-timeout=" + (size == 1 ? 500 : 3_000)));
        command.addAll(List.of(flags));
        Member member = new Member(number, client, dir.resolve(started.size() + ".log"), command, Map.of());
        started.add(member);
        return member;
    }

    private static Member ready(Member member) {
        RealCluster.await("member " + member.id + " to be ready", () -> member.output().contains("ready to serve client requests")
                && member.post("/v3/kv/range", "{\"key\":\"YQ==\"}").statusCode() == 200, member::output);
        return member;
    }

    private Member single(List<String> program, String... flags) throws IOException {
        Member member = member(program, 0, 1, flags);
        member.start();
        return ready(member);
    }

    private List<Member> three(List<String> program) throws IOException {
        List<Member> members = Stream.of(0, 1, 2).map(number -> member(program, number, 3)).toList();
        for (Member member : members) {
            member.start();
        }
        members.forEach(MoveFromEtcdIT::ready);
        return members;
    }

    /// Runs shell commands in the test's directory, with raftd on the path.
    private Result shell(String script) throws IOException, InterruptedException {
        return Dist.run("",
                List.of("env", "-C", dir.toString(), "PATH=" + Dist.HOME.resolve("bin") + ":" + System.getenv("PATH"),
                        "ETCDCTL_COMMAND_TIMEOUT=60s", "ETCDCTL_DIAL_TIMEOUT=60s", "sh",
                        "-ec", script));
    }

    private String succeed(String script) throws IOException, InterruptedException {
        Result result = shell(script);
        assertThat(result.status()).as("%s%n%s", script, result.err()).isZero();
        return result.out() + result.err();
    }

    private String etcdctl(Member member, String words) throws IOException, InterruptedException {
        return succeed("etcdctl --endpoints=" + member.clientUrl + " " + words);
    }

    private static void put(Member member, int value) throws IOException, InterruptedException {
        String encoded = Base64.getEncoder().encodeToString(Integer.toString(value).getBytes(StandardCharsets.UTF_8));
        assertThat(member.post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + encoded + "\"}").statusCode()).isEqualTo(200);
    }

    private JsonNode header(Member member) throws IOException, InterruptedException {
        return Member.JSON.readTree(etcdctl(member, "get a -w json")).get("header");
    }

    private void assertWatchIsCompacted(Member member, long revision) throws IOException, InterruptedException {
        assertThat(shell("etcdctl --endpoints=" + member.clientUrl + " watch a --rev=" + revision).err()).contains("has been compacted");
    }

    /// Starts raftd on etcd's directory, and returns the commands that it prints.
    private String refusal(int number, int size, String... flags) throws IOException, InterruptedException {
        String listing = "find \"" + data(number) + "\" -printf '%p %s %T@\\n'";
        String before = succeed(listing);
        Member member = member(RAFTD, number, size, flags);
        member.start();
        assertThat(member.awaitExit()).as(member.output()).isEqualTo(76);
        assertThat(succeed(listing)).isEqualTo(before);
        return String.join("\n", member.output().lines().filter(line -> line.startsWith("  ")).toList());
    }

    @Test
    @Tag("gate")
    void thePrintedCommandsMoveAStoppedEtcdWithItsHistory() throws Exception {
        Member etcd = single(ETCD);
        put(etcd, 1);
        put(etcd, 2);
        etcd.stop();
        succeed(refusal(0, 1));
        Member raftd = single(RAFTD);
        assertThat(etcdctl(raftd, "get a --rev=2")).isEqualTo("a\n1\n");
        assertThat(header(raftd).get("revision").asLong()).isEqualTo(3);
        succeed("umask 0; raftctl --timeout 60s -e " + raftd.clientUrl + " snapshot save backup");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve("backup")))).isEqualTo("rw-------");
    }

    @Test
    @Tag("full")
    @Tag("soak-etcd")
    void thePrintedCommandsMoveAClusterWhoseFlagsAreOutdated() throws Exception {
        List<Member> etcds = three(ETCD);
        put(etcds.getFirst(), 1);
        for (Member etcd : etcds) {
            assertThat(etcdctl(etcd, "get a")).isEqualTo("a\n1\n");
        }
        for (Member etcd : etcds) {
            etcd.stop();
        }
        for (int number = 0; number < 3; number++) {
            // as with kubeadm, each member lists only those that existed when it was added
            succeed(refusal(number, number + 1));
        }
        List<Member> members = three(RAFTD);
        put(members.getFirst(), 2);
        assertThat(etcdctl(members.getLast(), "get a")).isEqualTo("a\n2\n");
        assertThat(etcdctl(members.getLast(), "get a --rev=2")).isEqualTo("a\n1\n");
    }

    @Test
    @Tag("full")
    @Tag("soak-etcd")
    void aDatabaseThatLacksAcknowledgedWritesIsRefused() throws Exception {
        String[] flags = {"--wal-dir=" + data(0).resolve("wal"), "--backend-batch-interval=1h"};
        Member etcd = single(ETCD, flags);
        put(etcd, 1);
        assertThat(shell("raftd restore \"" + data(0) + "/member/snap/db\" --skip-hash-check \"" + flags[0] + "\"").err())
                .contains("etcd is running");
        etcd.kill();
        assertThat(shell(refusal(0, 1, flags)).err()).contains("lacks the last 1 of the writes");
        Files.move(data(0).resolve("wal.etcd"), data(0).resolve("wal"));

        List<String> alternative = refusal(0, 1, flags).lines().filter(line -> line.startsWith("  #   ")).map(line -> line.substring(6))
                .toList();
        assertThat(alternative.getFirst()).startsWith("etcdctl --endpoints=" + etcd.clientUrl + " ");
        etcd = single(ETCD, flags);
        succeed(alternative.getFirst());
        etcd.stop();
        succeed(String.join("\n", alternative.subList(1, alternative.size())));
        assertThat(etcdctl(single(RAFTD, flags), "get a")).isEqualTo("a\n1\n");
    }

    @Test
    @Tag("full")
    @Tag("soak-etcd")
    void aRestoreOnEachMemberGivesOneClusterWhoseWatchersNoticeIt() throws Exception {
        Member etcd = single(ETCD);
        put(etcd, 1);
        etcdctl(etcd, "snapshot save backup");
        etcd.stop();
        long revision = 2;
        for (String format : List.of("etcd", "raftd")) {
            for (int number = 0; number < 3; number++) {
                succeed("rm -rf \"" + data(number) + "\"; raftd restore backup --name m" + number + " --data-dir \"" + data(number)
                        + "\" --initial-cluster " + cluster(3) + " --initial-advertise-peer-urls " + peerUrl(number));
            }
            List<Member> members = three(RAFTD);
            assertWatchIsCompacted(members.get(1), revision + 1);
            revision += 1_000_000_000;
            assertThat(etcdctl(members.get(2), "snapshot save " + format + ".db && etcdctl snapshot status -w json " + format + ".db"))
                    .contains("\"revision\":" + revision + ",");
            put(members.get(0), 2);
            revision++;
            assertThat(header(members.get(2)).get("revision").asLong()).isEqualTo(revision);
            assertThat(etcdctl(members.get(2), "member list").lines()).hasSize(3);
            succeed("rm backup; raftctl -e " + members.get(2).clientUrl + " snapshot save backup");
            members.forEach(Member::kill);
        }
        Member alone = member(RAFTD, 0, 3, "--force-new-cluster");
        alone.start();
        assertWatchIsCompacted(ready(alone), revision + 1);
        assertThat(etcdctl(alone, "get a")).isEqualTo("a\n2\n");
    }

    @Test
    @Tag("full")
    @Tag("soak-etcd")
    void backupsDuringACompactionAndAfterABumpAreRead() throws Exception {
        assumeInstalled("etcdutl");
        // the compaction deletes ten revisions, and then pauses
        Member etcd = single(ETCD, "--experimental-compaction-batch-limit=10", "--experimental-compaction-sleep-interval=1h");
        for (int revision = 2; revision <= 40; revision++) {
            put(etcd, revision);
        }
        etcdctl(etcd, "compaction 30");
        etcdctl(etcd, "snapshot save compacting.db");
        etcd.kill();
        String restore = "rm -rf \"" + data(0) + "\"; %s --data-dir \"" + data(0) + "\" --name m0 --initial-cluster " + cluster(1)
                + " --initial-advertise-peer-urls " + peerUrl(0);

        succeed(restore.replace("%s", "raftd restore compacting.db --bump-revision 500 --mark-compacted=false"));
        Member raftd = single(RAFTD);
        assertWatchIsCompacted(raftd, 29);
        assertThat(etcdctl(raftd, "get a --rev=30")).isEqualTo("a\n30\n");
        etcdctl(raftd, "snapshot save advanced.db");
        raftd.kill();

        succeed(restore.replace("%s", "etcdutl snapshot restore advanced.db --bump-revision 1000 --mark-compacted"));
        etcd = single(ETCD);
        assertThat(header(etcd).get("revision").asLong()).isEqualTo(1_540);
        assertThat(etcdctl(etcd, "get --prefix ''")).isEqualTo("a\n40\n");
        etcdctl(etcd, "snapshot save bumped.db");
        etcd.kill();

        assertThat(succeed("raftd restore bumped.db --bump-revision 0 --data-dir bumped")).contains("revision 1540, 1 keys")
                .doesNotContain("authentication");
    }

    /// What the clients of a cluster can find out about the users of [#usersMoveToRaftdAndBackInBothFormats].
    private String usersOf(Member member) throws IOException, InterruptedException {
        return succeed("export ETCDCTL_ENDPOINTS=" + member.clientUrl + "\n" + """
                for words in 'auth status' 'user list' 'role list' 'user get ann' 'user get cert' 'role get app' 'role get zone'; do
                    etcdctl --user root:secret $words
                done
                etcdctl --user ann:a-password put app/a 1
                etcdctl --user ann:a-password get zone/ --prefix
                for words in 'put app/a 2' '--user ann:a-password put zone/a 2' '--user ann:wrong get a' '--user cert:any get a'; do
                    etcdctl $words 2>&1 | grep ^Error
                done
                """);
    }

    private static Member healthy(Member member) throws IOException {
        member.start();
        RealCluster.await("a healthy member",
                () -> member.output().contains("ready to serve client requests") && member.get("/health").statusCode() == 200,
                member::output);
        return member;
    }

    @Test
    @Tag("full")
    @Tag("soak-etcd")
    void usersMoveToRaftdAndBackInBothFormats() throws Exception {
        assumeInstalled("etcdutl");
        // the limit prevents KnownDifference.OUTDATED_USER
        Member etcd = single(ETCD, "--bcrypt-cost=4", "--backend-batch-limit=1");
        for (String words : List.of("user add root:secret", "user add ann:a-password", "user add cert --no-password", "role add zone",
                "role add app", "role grant-permission app readwrite app/ --prefix", "role grant-permission app write a",
                "role grant-permission zone read zone/ --from-key", "user grant-role ann zone", "user grant-role ann app",
                "role add x" + "x".repeat(5_000), "role add y" + "y".repeat(5_000), "auth enable")) {
            etcdctl(etcd, words);
        }
        String expected = usersOf(etcd);
        assertThat(expected).contains("Authentication Status: true", "Roles: app zone", "user name is empty", "permission denied",
                "invalid user ID or password", "no password user");
        etcd.stop();

        assertThat(succeed(refusal(0, 1))).contains("authentication: enabled; users: 3, roles: 5");
        Member raftd = healthy(member(RAFTD, 0, 1));
        assertThat(usersOf(raftd)).isEqualTo(expected);
        assertThat(
                succeed("curl -sSf -u root:secret -o users.snap " + raftd.clientUrl + "/v1/snapshot; raftctl snapshot status users.snap"))
                .contains("users 3  roles 5");
        raftd.kill();

        String restore = "umask 0; rm -rf \"" + data(0) + "\"; %s --data-dir \"" + data(0) + "\" --name m0 --initial-cluster " + cluster(1)
                + " --initial-advertise-peer-urls " + peerUrl(0);
        succeed(restore.replace("%s", "raftd restore users.snap"));
        raftd = healthy(member(Stream.concat(Stream.of("sh", "-c", "umask 0; exec \"$@\"", "sh"), RAFTD.stream()).toList(), 0, 1));
        assertThat(usersOf(raftd)).isEqualTo(expected);
        etcdctl(raftd, "--user root:secret snapshot save users.db");
        raftd.stop();
        assertThat(succeed("find \"" + data(0) + "\" -perm /077")).as("files that others can read").isEmpty();
        assertThat(shell("grep -r -l -e a-password -e secret \"" + data(0) + "\"").out()).as("files with a password").isEmpty();

        succeed(restore.replace("%s", "etcdutl snapshot restore users.db"));
        etcd = healthy(member(ETCD, 0, 1));
        assertThat(usersOf(etcd)).isEqualTo(expected);
        // etcd finds roles and permissions by bisection
        etcdctl(etcd, "--user root:secret role grant-permission app read app/ --prefix");
        assertThat(shell("etcdctl --endpoints=" + etcd.clientUrl + " --user ann:a-password put app/a 3").err())
                .contains("permission denied");
    }

    @Test
    @Tag("full")
    @Tag("soak-etcd")
    void aDatabaseThatLacksAChangeOfRolesIsRefused() throws Exception {
        String[] flags = {"--backend-batch-interval=1h"};
        Member etcd = single(ETCD, flags);
        etcdctl(etcd, "role add app");
        etcd.kill();
        assertThat(shell(refusal(0, 1, flags)).err()).contains("lacks the last 1 of the writes");
    }

    @Test
    @Tag("full")
    @Tag("soak-etcd")
    void aMountPointInAReadOnlyDirectoryKeepsTheData() throws Exception {
        assumeTrue(shell("unshare -rm true").status() == 0, "unshare cannot create a mount namespace");
        Member etcd = single(ETCD);
        put(etcd, 1);
        etcdctl(etcd, "snapshot save backup");
        etcd.kill();
        Files.createDirectories(dir.resolve("volume/lost+found"));
        Files.createDirectories(dir.resolve("root/data"));
        Files.writeString(dir.resolve("mounted"), """
                cd "$(dirname "$0")"
                mount -o bind,ro root root
                mount --bind volume root/data
                exec "$@"
                """);
        List<String> mounted = List.of("unshare", "-rm", "sh", "-e", dir.resolve("mounted").toString());
        succeed(String.join(" ", mounted) + " raftd restore backup --data-dir root/data --name m0 --initial-cluster " + cluster(3));
        Member raftd = single(Stream.concat(mounted.stream(), RAFTD.stream()).toList(), "--data-dir=root/data", "--force-new-cluster");
        assertThat(etcdctl(raftd, "get a")).isEqualTo("a\n1\n");
        assertThat(dir.resolve("root/data")).isEmptyDirectory();
        assertThat(dir.resolve("volume")).isDirectoryContaining("glob:**/identity").isDirectoryContaining("glob:**/cluster-*");
    }
}
