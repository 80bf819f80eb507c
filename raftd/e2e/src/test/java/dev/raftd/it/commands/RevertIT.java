package dev.raftd.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `raftctl revert` against a real member that has users and no archive.
@Tag("gate")
final class RevertIT {
    @TempDir
    static Path dir;

    private static Member member;

    @BeforeAll
    static void start() throws Exception {
        List<Integer> ports = Dist.freePorts(2);
        String url = "http://127.0.0.1:" + ports.get(0);
        String peerUrl = "http://127.0.0.1:" + ports.get(1);
        member = new Member(1, url, dir.resolve("log"),
                Dist.command("raftd", "etcd", "--data-dir=" + dir.resolve("data"), "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url, "--listen-peer-urls=" + peerUrl, "--initial-advertise-peer-urls=" + peerUrl,
                        "--initial-cluster=default=" + peerUrl, "--bcrypt-cost=4"),
                Map.of());
        member.start();
        member.awaitStartOrExit();
        assertThat(Ctl.at(url).patient().input("""
                user add root:secret
                user add alice:wonder
                role add app
                role grant-permission app readwrite app/ --prefix
                role grant-permission app read shared/ --prefix
                user grant-role alice app
                auth enable
                """).run()).extracting(Run::status, Run::err).containsExactly(0, "");
    }

    @AfterAll
    static void stop() {
        member.close();
    }

    private static Ctl as(String login) {
        return Ctl.at(member.clientUrl).patient().environment(Map.of("RAFTCTL_USER", login));
    }

    private static Ctl root() {
        return as("root:secret");
    }

    private static String succeeded(Run run) {
        assertThat(run.status()).as(run.toString()).isZero();
        return run.out();
    }

    /// Runs the commands, and returns the store's revision after them.
    private static String script(String lines) throws IOException {
        succeeded(root().input(lines).run());
        return Member.JSON.readTree(succeeded(root().run("get", "none", "-w", "json"))).path("header").path("revision").asText();
    }

    private static String export(String prefix) {
        return succeeded(root().run("export", prefix));
    }

    /// An answer that the user gives after other clients have run the commands.
    @SuppressWarnings("InputStreamSlowMultibyteRead") // the stream has two bytes
    private static InputStream yesAfter(String lines) {
        return new InputStream() {
            private final InputStream answer = new ByteArrayInputStream(new byte[]{'y', '\n'});

            @Override
            public int read() throws IOException {
                if (answer.available() == 2) {
                    script(lines);
                }
                return answer.read();
            }
        };
    }

    @Test
    void showsTheChangesAndMakesThemOnlyAfterConfirmation() throws IOException {
        String revision = script("put a/deleted 1\nput a/changed 2\nput a/same 3\nput a0 outside\n");
        String before = export("a/");
        script("del a/deleted\nput a/changed 4\nput a/new 5\nput a/same 3\nput a0 later\n");
        String after = export("a/");
        String preview = "change a/changed = 2\ncreate a/deleted = 1\ndelete a/new\nback to revision " + revision
                + ", from the history: 1 to create, 1 to change, 1 to delete\n";
        String[] revert = {"revert", "--prefix", "a/", "--to", revision};
        String advice = "to continue with the same target, run: raftctl -e " + member.clientUrl + " --timeout 180s "
                + String.join(" ", revert);

        assertThat(succeeded(root().run("revert", "--prefix", "a/", "--to", revision, "--dry-run", "--yes")))
                .isEqualTo(preview + "nothing was changed\n");
        assertThat(root().input("y\n").run(revert)).isEqualTo(new Run(1, preview,
                "raftctl: not_confirmed: nothing was changed, because there is no terminal to ask on; use --yes to revert 3 keys; "
                        + advice + " --yes\n"));
        Run declined = root().onTerminal().input("n\n").run(revert);
        assertThat(declined.status()).isEqualTo(1);
        assertThat(declined.err()).endsWith(advice + "\n");
        assertThat(Ctl.at(member.clientUrl).patient().input(String.join(" ", revert)).run("--user", "root:secret").err())
                .contains("raftctl -e " + member.clientUrl + " --user root --timeout 180s revert").doesNotContain("secret");
        assertThat(export("a/")).isEqualTo(after);

        assertThat(succeeded(root().onTerminal().input("y\n").run(revert))).startsWith(preview + "reverted 3 keys");
        assertThat(export("a/")).isEqualTo(before);
        assertThat(export("a0")).contains("later");
        assertThat(succeeded(root().input(String.join(" ", revert)).run())).endsWith("nothing was changed\n");
    }

    @Test
    void leavesKeysThatChangeAfterThePreview() throws IOException {
        String lease = grant();
        String revision = script("put b/1 old\nput b/2 old\nput b/3 old\nput b/5 old --lease " + lease + "\n");
        script("del b/1\nput b/2 new\ndel b/3\nput b/4 new\ndel b/5\n");

        Run run = root().onTerminal().input(yesAfter("put b/1 mine\nput b/2 mine\nput b/4 mine\nlease revoke " + lease + "\n"))
                .run("revert", "--prefix", "b/", "--to", revision);

        assertThat(run.status()).as(run.toString()).isEqualTo(5);
        assertThat(run.out()).contains("left b/1: it has changed", "left b/2: it has changed", "left b/4: it has changed",
                "left b/5: its lease has ended", "reverted 1 key, left 4");
        assertThat(run.err()).endsWith("revert --prefix b/ --to " + revision + "\n");
        assertThat(succeeded(root().run("get", "b/", "--prefix", "--print-value-only"))).isEqualTo("mine\nmine\nold\nmine\n");
    }

    @Test
    void anUnfinishedRevertIsFinishedFromItsPlanAfterACompaction(@TempDir Path state) throws IOException {
        Map<String, String> environment = Map.of("RAFTCTL_USER", "root:secret", "XDG_STATE_HOME", state.toString());
        String revision = script("put p/1 old\nput p/2 old\nput p/3 old\n");
        String before = export("p/");
        script("del p/1\nput p/2 new\ndel p/3\nput p/4 new\n");
        String[] revert = {"revert", "--prefix", "p/", "--to", revision};
        Run first = root().environment(environment).onTerminal().input(yesAfter("put p/1 mine\nput p/4 mine\n")).run(revert);
        assertThat(first.out()).contains("reverted 2 keys, left 2");
        script("compact " + script("put q 1\n") + "\n");

        Run second = root().environment(environment).onTerminal().input("y\n").run(revert);

        assertThat(succeeded(second)).contains("from the plan", "reverted 2 keys");
        assertThat(export("p/")).isEqualTo(before);
        assertThat(state.resolve("raftctl")).isEmptyDirectory();
    }

    @Test
    void writesNothingIfThePlanCannotBeKept() throws IOException {
        String revision = script("put r/1 old\n");
        script("del r/1\n");

        Run run = root().environment(Map.of("RAFTCTL_USER", "root:secret", "XDG_STATE_HOME", dir.resolve("log").toString()))
                .run("revert", "--prefix", "r/", "--to", revision, "-y");

        assertThat(run.err()).contains("nothing was changed", "XDG_STATE_HOME");
        assertThat(root().run("get", "r/1").err()).contains("key_not_found");
    }

    @Test
    void canPutBackOnlyTheDeletedKeys() throws IOException {
        String revision = script("put f/1 old\nput f/2 old\n");
        script("del f/ --prefix\nput f/2 again\nput f/3 new\n");

        succeeded(root().run("revert", "--prefix", "f/", "--to", revision, "--deleted-only", "-y"));

        assertThat(succeeded(root().run("get", "f/", "--prefix", "--print-value-only"))).isEqualTo("old\nagain\nnew\n");
    }

    @Test
    void changesTheObjectsOfKubernetesOnlyIfToldTo() throws IOException {
        String revision = script("put /registry/pods/a 1\nput /registry/secrets/b 1\nput /registry2 1\n");
        script("put /registry/pods/a 2\ndel /registry/secrets/b\nput /registry2 2\n");
        String after = export("/");

        for (String keys : List.of("--prefix=/registry/pods/", "--prefix=/registry/", "--prefix=/reg", "--all")) {
            Run refused = root().run("revert", keys, "--to", revision, "-y");
            assertThat(refused.status()).as(refused.toString()).isEqualTo(ExitCode.REFUSED);
            assertThat(refused.err()).hasLineCount(1).contains("raftctl history --prefix /registry/", "--since " + revision,
                    "--at before-deletion", "--bypass-api-server").doesNotContain("to continue");
        }
        Run preview = root().run("revert", "/registry/", "--at", revision, "--dry-run");
        assertThat(succeeded(preview)).contains("1 to create, 1 to change");
        assertThat(preview.err()).contains("this revert is refused").doesNotContain("run: ");
        assertThat(export("/")).isEqualTo(after);

        assertThat(succeeded(root().run("revert", "/registry/", "--prefix", "--to", revision, "-y", "--deleted-only")))
                .contains("reverted 1 key ");
        assertThat(succeeded(root().run("revert", "--prefix", "/registry/", "--to", revision, "-y", "--bypass-api-server")))
                .contains("change /registry/pods/a = 1", "reverted 1 key ");
        assertThat(succeeded(root().run("revert", "--prefix", "/reg", "--to", revision, "-y"))).contains("change /registry2 = 1");
    }

    @Test
    void aLeaseIsFoundEvenIfTheUserMayNotReadItsOtherKeys() throws IOException {
        String lease = grant();
        String revision = script("put app/leased 1 --lease " + lease + "\nput secret/leased 1 --lease " + lease + "\n");
        script("del app/leased\n");

        assertThat(succeeded(as("alice:wonder").run("revert", "--prefix", "app/leased", "--to", revision, "--dry-run")))
                .startsWith("create app/leased");
    }

    @Test
    void anImportNamesTheKeyThatTheUserMayNotReadOrWrite() {
        for (String key : List.of("shared/import", "secret/import")) {
            Run run = as("alice:wonder").input("{\"key\":\"app/import\",\"value\":\"1\"}\n{\"key\":\"" + key + "\",\"value\":\"1\"}")
                    .run("import");
            assertThat(run.err()).contains("permission_denied", "line 2 (key " + key + ")");
        }
    }

    @Test
    void revertsToATimeSinceTheMembersStart() throws IOException {
        String revision = script("put g/k 1\n");
        Instant time = Instant.now();
        RealCluster.await("the clock", () -> System.currentTimeMillis() > time.toEpochMilli(), () -> "");
        script("del g/k\n");

        assertThat(succeeded(root().run("revert", "--prefix", "g/", "--to", time.toString(), "-y")))
                .contains("back to revision " + revision + ", from the history", "reverted 1 key");
    }

    private static String grant() throws IOException {
        return Member.JSON.readTree(succeeded(root().run("lease", "grant", "3600", "-o", "json"))).path("id").asText();
    }

    @Test
    void keysKeepTheirLeasesAndAreSkippedIfTheLeaseHasEnded() throws IOException {
        String alive = grant();
        String ended = grant();
        String revision = script("put c/alive 1 --lease " + alive + "\nput c/ended 2 --lease " + ended + "\n");
        script("del c/alive\nlease revoke " + ended + "\n");

        Run partial = root().run("revert", "--prefix", "c/", "--to", revision, "-y");
        assertThat(partial.status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(partial.err()).contains("1 skipped (see --detach-ended-leases)");
        assertThat(partial.out()).contains("skip c/ended: its lease " + ended + " has ended", "reverted 1 key ");
        assertThat(export("c/")).contains(alive).hasLineCount(1);
        succeeded(root().run("revert", "--prefix", "c/", "--to", revision, "-y", "--detach-ended-leases"));
        assertThat(export("c/ended")).isEqualTo("{\"key\":\"c/ended\",\"value\":\"2\"}\n");
    }

    @Test
    void aKeyOfALiveLeaseIsKeptAndIsRevertedOnceThatHasEnded(@TempDir Path state) throws IOException {
        Ctl ctl = root().environment(Map.of("RAFTCTL_USER", "root:secret", "XDG_STATE_HOME", state.toString()));
        String lease = grant();
        String revision = script("put held/config good\nput held/owner none\n");
        script("put held/config bad\nput held/owner me --lease " + lease + "\nput held/lock/1 me --lease " + lease + "\n");
        String[] revert = {"revert", "--prefix", "held/", "--to", revision, "-y"};

        assertThat(ctl.run(revert).out()).contains("keep held/lock/1: ", "keep held/owner: ", "2 kept for a live lease", "reverted 1 key ");
        assertThat(export("held/")).contains("good").hasLineCount(3);
        script("lease revoke " + lease + "\n");
        succeeded(ctl.run(revert));
        assertThat(export("held/owner")).contains("none");
    }

    @Test
    void revertsManyKeysBinaryKeysAndLargeValues() throws IOException {
        StringBuilder lines = new StringBuilder("{\"key\":{\"base64\":\"ZC//AA==\"},\"value\":{\"base64\":\"/wA=\"}}\n");
        byte[] large = new byte[1_400_000];
        large[0] = (byte) 0xff;
        lines.append("{\"key\":\"d/large\",\"value\":{\"base64\":\"").append(Bytes.of(large).toBase64()).append("\"}}\n");
        for (int i = 0; i < 2_500; i++) {
            lines.append("{\"key\":\"d/").append(i).append("\",\"value\":\"v").append(i).append("\"}\n");
        }
        succeeded(root().input(lines.toString()).run("import"));
        String revision = script("put d/text " + "x".repeat(1_000) + "\n");
        String before = export("d/");
        script("del d/ --prefix\n");

        JsonNode summary = Member.JSON.readTree(succeeded(root().run("revert", "--prefix", "d/", "--to", revision, "-y", "-o", "json")));

        assertThat(summary.path("written").asLong()).isEqualTo(2_503);
        assertThat(export("d/")).isEqualTo(before);
    }

    @Test
    void aUserRevertsOnlyKeysThatTheUserMayWrite() throws IOException {
        String revision = script("put app/k 1\nput shared/k 1\nput secret/k 1\n");
        script("del app/k\ndel shared/k\n");
        Ctl alice = as("alice:wonder");

        assertThat(succeeded(alice.run("revert", "--prefix", "app/", "--to", revision, "-y"))).contains("reverted 1 key");
        assertThat(alice.run("revert", "--prefix", "shared/", "--to", revision, "-y").err()).contains("permission_denied", "0 of 1 key");
        assertThat(alice.run("revert", "--prefix", "secret/", "--to", revision, "-y").err()).contains("permission_denied");
        assertThat(alice.run("revert", "--prefix", "app/", "--to", "10m").err()).contains("the revision at that time is unknown",
                "lacks role root");
        assertThat(alice.run("backup", "list").err()).contains("permission_denied");
        assertThat(alice.run("backup", "verify").err()).contains("permission_denied");
    }

    @Test
    void saysWhatToDoIfTheTargetIsNotAvailable() throws IOException {
        String old = script("put e/k 1\n");
        succeeded(root().run("compact", script("put e/k 2\n")));

        assertThat(root().run("revert", "--prefix", "e/", "--to", old).err()).contains("the store has revisions", "without --backup-to");
        assertThat(root().run("revert", "--prefix", "e/", "--to", "1d").err()).contains("without --backup-to", "use --to REVISION");
        assertThat(root().run("revert", "--prefix", "e/", "--to", "2999-01-01").err()).contains("is in the future");
        assertThat(root().run("revert", "--prefix", "e/", "--to", "99999999").err()).contains("revision_in_future");
        assertThat(root().run("revert", "--prefix", "e/", "--to", "0").err()).contains("0 is not a revision");
        assertThat(root().run("revert", "--prefix", "e/", "--to", "noon").err()).contains("'noon' is not a time");
        assertThat(root().run("revert", "--prefix", "", "--to", old).err()).contains("use --all");
    }
}
