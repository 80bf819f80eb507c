package dev.raftd.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Paths;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.kubernetes.StoredSamples;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.it.BackgroundProcess;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `get --at`, `--decode` and `--diff` against a real member that has users and an archive. The keys under `old/` are deleted and compacted.
@Tag("gate")
final class PastKeysIT {
    @TempDir
    static Path dir;

    private static Member member;
    private static String oldRevision;
    private static Instant oldTime;

    @BeforeAll
    static void start() throws Exception {
        member = Member.alone(dir, Map.of(), "--backup-to", dir.resolve("archive").toString(), "--bcrypt-cost", "4");
        member.start();
        member.awaitStartOrExit();
        RealCluster.await("the archive", () -> member.get(Paths.BACKUP_VERIFY).body().contains("\"ok\":true"), member::output);
        succeeded(Ctl.at(member.clientUrl).patient().input("""
                user add root:secret
                user add alice:wonder
                role add app
                role grant-permission app read new/ --prefix
                role grant-permission app read old/ --prefix
                user grant-role alice app
                auth enable
                """).run());
        put("old/plain", "text");
        oldRevision = putSample("old/secret", "Secret");
        oldTime = Instant.now().plusMillis(1);
        RealCluster.await("a later time", () -> Instant.now().isAfter(oldTime.plusMillis(1)), member::output);
        succeeded(root().run("del", "--prefix", "old/"));
        succeeded(root().run("compact", put("other", "1")));
        member.logIn("root", "secret");
        RealCluster.await("the keys in the archive",
                () -> member.get(Paths.BACKUP_KEYS + "?revision=" + (Long.parseLong(oldRevision) + 1)).body().contains("\"done\":true"),
                member::output);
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

    private static String put(String key, String value) throws IOException {
        return Member.JSON.readTree(succeeded(root().run("put", key, value, "-o", "json"))).get("revision").asText();
    }

    private static String putSample(String key, String name) throws IOException {
        Run run = root().input(StoredSamples.stored(name).array()).run("put", key, "-", "-o", "json");
        return Member.JSON.readTree(succeeded(run)).get("revision").asText();
    }

    private static String old(String words) {
        return succeeded(root().run(("get --at " + oldRevision + " " + words).split(" ", -1)));
    }

    @Test
    void bringsADeletedObjectBackFromTheArchive() {
        assertThat(root().run("get", "old/secret", "--rev", oldRevision, "--decode", "yaml").err())
                .startsWith("raftctl: revision_compacted: ").contains("use --at");
        Run run = root().run("get", "old/secret", "--at", oldTime.toString(), "--decode", "yaml", "--for-apply");
        assertThat(run.err()).startsWith("--at is ").contains("revision " + oldRevision);
        assertThat(succeeded(run)).isEqualTo("""
                apiVersion: v1
                data:
                  empty: ""
                  key: AP8QgP7/+w==
                  password: Y29ycmVjdC1ob3JzZS1iYXR0ZXJ5
                kind: Secret
                metadata:
                  name: credentials
                  namespace: shop
                type: Opaque
                """);
    }

    @Test
    void theArchiveServesEveryFormOfOutput() throws IOException {
        assertThat(old("old/plain")).isEqualTo("text\n");
        assertThat(old("old/plain --raw")).isEqualTo("text");
        assertThat(old("old/ --prefix --keys-only")).isEqualTo("old/plain\nold/secret\n");
        assertThat(old("old/ --prefix --limit 1")).isEqualTo("old/plain text\n");
        assertThat(old("old/ --prefix --count")).isEqualTo("2\n");
        assertThat(Member.JSON.readTree(old("old/ --prefix -o json")).get("kvs")).hasSize(2);
        assertThat(old("old/secret --decode json")).contains("\"resourceVersion\": \"" + oldRevision + "\"");
    }

    @Test
    void lsAndExportReadTheArchive() {
        assertThat(succeeded(root().run("export", "--prefix", "old/p", "--at", oldTime.toString())))
                .isEqualTo("{\"key\":\"old/plain\",\"value\":\"text\"}\n");
        assertThat(succeeded(root().run("ls", "old/", "--at", oldRevision))).contains("old/plain", "old/secret")
                .doesNotContain("more keys");
        assertThat(succeeded(root().run("ls", "old/", "--at", oldRevision, "--limit", "1"))).contains("old/plain", "more keys exist");
        assertThat(succeeded(root().run("ls", "old/none", "--at", oldRevision, "-o", "json"))).endsWith("\"kvs\":[],\"next\":null}\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"old/none", "old/sec"})
    void aKeyThatDidNotExistIsNotFound(String key) {
        Run run = root().run("get", key, "--at", oldRevision);
        assertThat(run.status()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(run.err()).contains("\"" + key + "\" did not exist at revision " + oldRevision);
    }

    @Test
    void theHistoryNeedsPermissionToReadAndTheArchiveNeedsRoot() throws IOException {
        Ctl alice = as("alice:wonder");
        String revision = put("new/a", "1");
        put("new/a", "2");
        assertThat(succeeded(alice.run("get", "new/a", "--at", revision))).isEqualTo("1\n");
        for (Run run : List.of(alice.run("get", "other", "--at", revision), alice.run("get", "old/secret", "--at", oldRevision))) {
            assertThat(run.out()).isEmpty();
            assertThat(run.err()).startsWith("raftctl: permission_denied: ");
        }
    }

    @Test
    void theChangesOfAPrefixNeedThePermissionsOfAPastRead() throws IOException {
        JsonNode changes = Member.JSON.readTree(succeeded(root().run("history", "--prefix", "old/", "--since", "1d", "-o", "json")))
                .get("changes");
        assertThat(changes)
                .extracting(change -> change.get("key").asText() + " " + change.get("version") + " " + change.get("user").asText())
                .containsExactly("old/plain 1 root", "old/secret 1 root", "old/plain 0 root", "old/secret 0 root");
        Ctl alice = as("alice:wonder");
        Run archived = alice.run("history", "--prefix", "old/", "--since", oldRevision);
        assertThat(archived).extracting(Run::status, Run::out).containsExactly(ExitCode.INCOMPLETE, "");
        assertThat(archived.err()).contains("only root can ask for an archive");
        assertThat(alice.run("history", "--prefix", "other").err()).startsWith("raftctl: permission_denied: ");
        assertThat(alice.run("get", "old/", "--prefix", "--at=before-deletion", "--since", oldRevision))
                .extracting(Run::status, Run::out).containsExactly(ExitCode.REFUSED, "");
    }

    @Test
    void aKeyThatExistsAgainDoesNotComeBackWithItsOldValue() throws IOException {
        String since = put("rotated/a", "first");
        put("rotated/b", "first");
        put("rotated/b", "second");
        succeeded(root().run("del", "--prefix", "rotated/"));
        put("rotated/a", "third");
        assertThat(root().run("get", "--prefix=rotated/", "--at=before-deletion", "--since", since))
                .isEqualTo(new Run(0, "rotated/b second\n", "warning: \"rotated/a\" exists again, so it is left out\n"));
        assertThat(root().run("get", "rotated/a", "--at=before-deletion").err()).startsWith("raftctl: key_exists: ");
        assertThat(succeeded(root().run("get", "rotated/b", "--at=before-deletion"))).isEqualTo("second\n");
        assertThat(succeeded(root().run("get", "old/plain", "--at=before-deletion"))).isEqualTo("text\n");
        assertThat(root().run("get", "old/none", "--at=before-deletion").status()).isEqualTo(ExitCode.NOT_FOUND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--prefix P --since T", "P --prefix --from T", "--since T --prefix=P -- printenv RAFTCTL_KEY",
            "--from T --prefix P -- printenv RAFTCTL_KEY"})
    void aWatchStartsAtATime(String words) throws Exception {
        String prefix = "timed" + words.length() + "/";
        put(prefix + "before", "1");
        Instant time = Instant.now().plusMillis(1);
        RealCluster.await("a later time", () -> Instant.now().isAfter(time.plusMillis(1)), member::output);
        put(prefix + "after", "1");
        String line = "-e " + member.clientUrl + " --user root:secret watch "
                + words.replaceAll("\\bP\\b", prefix).replaceAll("\\bT\\b", time.toString());
        try (BackgroundProcess watch = new BackgroundProcess(Dist.command("raftctl", line.split(" ", -1)))) {
            assertThat(watch.awaitOut(prefix + "after").out()).doesNotContain("before");
        }
    }

    @Test
    void aPrefixIsAListWithoutTheValuesThatCannotBeDecoded() throws IOException {
        put("list/a", "k8s:enc:aescbc:v1:key1:abc");
        String revision = putSample("list/b", "Lease");
        putSample("list/c", "Role");
        Run run = root().run("get", "list/", "--prefix", "--rev", revision, "--decode", "json");

        assertThat(run.status()).isEqualTo(ExitCode.DAMAGED);
        assertThat(run.err()).startsWith("raftctl: undecodable: the value of \"list/a\" is encrypted with aescbc v1, key key1; ");
        JsonNode items = Member.JSON.readTree(run.out()).get("items");
        assertThat(items).singleElement().extracting(item -> item.get("kind").asText()).isEqualTo("Lease");
    }

    @Test
    void historyAndWatchShowWhatChanged() throws Exception {
        String first = putSample("diff", "Deployment");
        putSample("diff", "Deployment-scaled");
        put("diff", "k8s:enc:aescbc:v1:key1:abc");
        String[] expected = {"manager kubectl (scale)", "\n  spec.replicas: 2 → 5\n", "cannot compare: the value is encrypted"};
        Run history = root().run("history", "diff", "--diff");
        assertThat(history.out()).startsWith("created  revision " + first).contains(" by root").contains(expected);
        assertThat(history.status()).isEqualTo(ExitCode.DAMAGED);

        try (BackgroundProcess watch = new BackgroundProcess(
                Dist.command("raftctl", "-e", member.clientUrl, "--user", "root:secret", "watch", "diff", "--diff", "--from", first))) {
            RealCluster.await("the last change", () -> watch.out().contains("cannot compare"), watch::err);
            assertThat(watch.out()).startsWith("created diff  revision " + first).contains(expected);
        }
    }

    @Test
    void aWatchDoesNotCallAnExistingKeyCreated() throws Exception {
        String revision = putSample("initial", "Lease");
        try (BackgroundProcess watch = new BackgroundProcess(
                Dist.command("raftctl", "-e", member.clientUrl, "--user", "root:secret", "watch", "initial", "--diff", "--initial"))) {
            RealCluster.await("the key", () -> watch.out().endsWith("\n"), watch::err);
            assertThat(watch.out()).isEqualTo("exists initial  revision " + revision + "\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"get k --decode xml", "get k --for-apply", "get k --decode json --raw", "get k --at 2 --rev 2", "get k --at 0",
            "get k --at soon", "get a b --at 2", "get a b --decode json", "get k --at 2 -w json", "history --diff",
            "history k --show-secrets", "get k --since 2", "get --prefix k --at before-deletion", "watch k --since 2 --from 2",
            "watch k --diff -- true"})
    void refusesOptionsThatDoNotFit(String line) {
        assertThat(root().run(line.split(" ", -1))).extracting(Run::status, Run::out).containsExactly(ExitCode.USAGE, "");
    }

    @Test
    void otherCommandsLoadNoDecoder() throws Exception {
        putSample("plain", "Lease");
        Path classes = dir.resolve("classes.txt");
        Dist.Result result = Dist.run(
                "get plain -o json\nget plain --keys-only\nget plain --describe\nhistory plain\nget old/plain --at " + oldRevision + "\n",
                List.of("env", "RAFTCTL_JAVA_OPTS=-Xlog:class+load:file=" + classes, Dist.HOME + "/bin/raftctl", "-e", member.clientUrl,
                        "--user", "root:secret"));
        assertThat(result.status()).as(result.err()).isZero();
        assertThat(Files.readAllLines(classes)).anyMatch(line -> line.contains(" dev.raftd.ctl.kv.KeyReader "))
                .filteredOn(line -> line.matches(".*] \\S*\\.(kubernetes|dataformat|snakeyaml)\\..*")).isEmpty();
    }
}
