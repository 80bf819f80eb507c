package dev.raftd.it.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What `raftctl import` previews, writes and deletes in a real store.
@Tag("gate")
final class ImportIT {
    private static final String CONFIG = line("c/same", "1") + line("c/changed", "new") + line("c/created", "3");

    @TempDir
    static Path dir;

    private static RealCluster cluster;

    private String before;

    @BeforeAll
    static void start() throws IOException {
        cluster = RealCluster.steady(dir, 1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void reset() {
        script("del --from-key ''\nput c/same 1\nput c/changed old\nput c/extra 4\nput c0 outside\n");
        before = export("");
    }

    private static Ctl ctl() {
        return Ctl.at(cluster.members().getFirst().clientUrl).patient();
    }

    private static void script(String lines) {
        assertThat(ctl().input(lines).run()).extracting(Run::status, Run::err).containsExactly(0, "");
    }

    private static String export(String prefix) {
        return ctl().run("export", prefix).out();
    }

    private static String line(String key, String value) {
        return "{\"key\":\"" + key + "\",\"value\":\"" + value + "\"}\n";
    }

    private static String lines(int count) {
        return IntStream.range(0, count).mapToObj(i -> line("n/%05d".formatted(i), "v")).collect(Collectors.joining());
    }

    private static String file(String content) throws IOException {
        return Files.writeString(dir.resolve("keys.jsonl"), content).toString();
    }

    /// Input that arrives after another client has run the commands.
    private static InputStream after(String commands, String content) {
        return new FilterInputStream(new ByteArrayInputStream(content.getBytes(UTF_8))) {
            private boolean hasRun;

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (!hasRun) {
                    hasRun = true;
                    script(commands);
                }
                return super.read(bytes, offset, length);
            }
        };
    }

    @Test
    void aDryRunShowsWhatThePruningImportThenDoes() throws IOException {
        String file = file(CONFIG);

        assertThat(ctl().run("import", file, "--prefix", "c/", "--prune", "--dry-run")).isEqualTo(new Run(0, """
                change c/changed = new
                create c/created = 3
                delete c/extra
                1 to create, 1 to change, 1 to delete, 1 unchanged
                nothing was changed
                """, ""));
        JsonNode json = Member.JSON.readTree(ctl().run("import", file, "--prefix=c/", "--prune", "--dry-run", "-o", "json").out());
        assertThat(json.path("keys").findValuesAsText("action")).containsExactly("change", "create", "delete");
        assertThat(export("")).isEqualTo(before);

        Run run = ctl().run("import", file, "--prefix", "c/", "--prune");
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.out()).startsWith("wrote 2 keys, 1 were unchanged, deleted 1  revision ");
        assertThat(export("")).isEqualTo(line("c/changed", "new") + line("c/created", "3") + line("c/same", "1") + line("c0", "outside"));
        assertThat(ctl().run("import", file, "--prefix", "c/", "--prune").out())
                .isEqualTo("wrote 0 keys, 3 were unchanged, deleted 0" + run.out().substring(run.out().indexOf("  revision")));
    }

    @Test
    void keysOutsideThePrefixAreReportedAndNotWritten() throws IOException {
        Run run = ctl().run("import", file(line("c/same", "1") + line("c0", "other")), "--prefix", "c/");

        assertThat(run.status()).isZero();
        assertThat(run.err()).contains("1 keys, such as c0, are outside --prefix");
        assertThat(export("")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                                               | c/ | 8 | no key with the prefix
            {"key":"d/same","value":"1"}                                                     | c/ | 8 | no key with the prefix
            {"key":"c/same","value":"1"}                                                     | x/ | 8 | no key with the prefix
            {"key":"c/same","value":"1"} {"key":"c/cha                                       | c/ | 2 | 0 keys were written and 0 deleted
            [{"key":"c/same","value":"1"}                                                    | c/ | 2 | end-of-input
            {"header":{"revision":3},"kvs":[{"key":"Yy9zYW1l","value":"MQ=="}],"more":true}  | c/ | 8 | --limit
            {"header":{"revision":3},"kvs":[{"key":"Yy9zYW1l","value":"MQ=="}],"count":3}    | c/ | 8 | --limit
            {"key":"c/same","value":"1"}                                                     | '' | 2 | --prefix is empty
            """)
    void pruningDeletesNothingIfTheFileMayBeIncomplete(String content, String prefix, int status, String reason) throws IOException {
        Run run = ctl().run("import", file(content), "--prune", "--prefix", prefix);

        assertThat(run.status()).as(run.toString()).isEqualTo(status);
        assertThat(run.err()).contains(reason);
        assertThat(export("")).isEqualTo(before);
    }

    @Test
    void pruningNeedsAPrefix() throws IOException {
        assertThat(ctl().run("import", file(CONFIG), "--prune").err()).contains("--prune needs --prefix");
        assertThat(ctl().run("import", file(CONFIG), "--prefix", "--prune").err()).contains("--prefix has no value");
        assertThat(export("")).isEqualTo(before);
    }

    @Test
    void pruningTrustsAPipeOnlyIfItsEndIsMarked() {
        Run lines = ctl().input(line("c/same", "1")).run("import", "--prefix", "c/", "--prune");
        assertThat(lines.status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(lines.err()).contains("from a pipe");
        assertThat(export("")).isEqualTo(before);

        assertThat(ctl().input("[" + line("c/same", "1") + "]").run("import", "--prefix", "c/", "--prune").status()).isZero();
        assertThat(export("c/")).isEqualTo(line("c/same", "1"));
    }

    @Test
    void pruningTrustsAFileOnStandardInput() throws Exception {
        ProcessBuilder command = new ProcessBuilder(
                Dist.command("raftctl", "-e", cluster.members().getFirst().clientUrl, "--timeout=60s", "import", "--prefix=c/", "--prune"));
        Process process = command.redirectInput(Path.of(file(CONFIG)).toFile()).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        assertThat(export("c/")).doesNotContain("c/extra");
    }

    @Test
    void pruningLeavesTheObjectsOfKubernetesAlone() throws IOException {
        script("put /registry/pods/a 1\nput /regular 1\n");
        Run run = ctl().run("import", file(line("/regular", "1")), "--prune", "--prefix", "/reg");
        assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(run.err()).contains("bypasses the Kubernetes API server");
        assertThat(export("/registry/")).isEqualTo(line("/registry/pods/a", "1"));
    }

    @Test
    void pruningKeepsKeysWithALeaseAndKeysThatChangeMeanwhile() {
        script("put c/lock me --lease " + ctl().run("lease", "grant", "600").out().split(" ", -1)[1] + "\n");

        Run run = ctl().input(after("put c/extra mine\nput c/late mine\n", "[" + line("c/same", "1") + "]")).run("import", "--prefix", "c/",
                "--prune");

        assertThat(run.status()).as(run.toString()).isEqualTo(ExitCode.COMPARE_FAILED);
        assertThat(run.err()).contains("such as c/lock, were not deleted", "such as c/extra, were left");
        assertThat(ctl().run("get", "c/", "--prefix", "--print-value-only").out()).isEqualTo("mine\nmine\nme\n1\n");
    }

    @Test
    void existingKeysAreNoticedAfterABatchOfNewOnes() {
        script("put n/01500 v\nput n/01501 other\n");

        assertThat(ctl().input(lines(2_500)).run("import").out()).startsWith("wrote 2499 keys, 1 were unchanged");
        assertThat(export("n/")).isEqualTo(lines(2_500));
    }

    @Test
    void everyKeyGetsItsOwnLease() {
        String leased = IntStream.range(0, 1_100)
                .mapToObj(i -> "{\"key\":\"n/%05d\",\"value\":\"v\",\"lease\":\"%x\",\"ttlSeconds\":%d}\n".formatted(i, i + 1, i + 600))
                .collect(Collectors.joining());

        assertThat(ctl().input(leased).run("import", "--dry-run").out()).contains("1100 to create");
        assertThat(ctl().run("lease", "timetolive", "1").out()).doesNotContain("600");
        assertThat(ctl().input(leased).run("import").out()).startsWith("wrote 1100 keys");
        assertThat(export("n/")).isEqualTo(leased);
    }

    @Test
    void aRefusalNamesTheLineAndTheKeyAndWhatWasWritten() {
        Run run = ctl().input(lines(150) + line("large", "x".repeat(1_600_000))).run("import");

        assertThat(run.status()).isEqualTo(ExitCode.REFUSED);
        assertThat(run.err()).hasLineCount(1).contains("too_large", "line 151 (key large)", "150 keys were written");
        assertThat(export("n/")).isEqualTo(lines(150));
    }

    @Test
    void aValueThatFillsAWholeRequestIsWritten() {
        String largest = line("large", "x".repeat((3 << 19) - "large".length() - 6));

        assertThat(ctl().input(lines(1) + largest).run("import").out()).startsWith("wrote 2 keys");
        assertThat(export("large")).hasSameSizeAs(largest);
    }
}
