package dev.raftd.ci;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The last line of a test run, which `.ci/summarize` prints.
final class SummaryLineTest {
    private static final String COMMAND = ".ci/summarize --line --since 2020-01-01T00:00:00Z";

    private Checkout checkout;

    @BeforeEach
    void copyTheScript(@TempDir Path dir) throws IOException {
        checkout = Checkout.withScript(dir, "summarize");
    }

    private Path report(String name, String outcome) throws IOException {
        return checkout.write("raftd/target/surefire-reports/TEST-" + name + ".xml", """
                <testsuite name="%s" time="1">
                  <testcase name="test">
                    %s
                  </testcase>
                </testsuite>
                """.formatted(name, outcome));
    }

    @Test
    void countsTheSkippedTestsAndNamesEachMissingToolOnce() throws Exception {
        report("A", "");
        report("B", "<skipped message=\"Assumption failed: etcd is not installed; run .ci/install-tools\"/>");
        report("C", "<skipped><![CDATA[org.opentest4j.TestAbortedException: Assumption failed: etcd is not installed\n]]></skipped>");
        report("D", "<skipped message=\"release 5376a700 is not built\"/>");
        assertThat(checkout.run(COMMAND)).isEqualTo(new Checkout.Result(0,
                "Tests: 1 passed, 0 failed, 3 skipped; missing: etcd, release 5376a700 (see Tools in docs/testing.md)"));
        assertThat(checkout.run(".ci/summarize */target/*/*.xml").status()).as("in the gate").isEqualTo(1);
    }

    @Test
    void ignoresTheReportsOfEarlierRuns() throws Exception {
        Files.setLastModifiedTime(report("A", ""), FileTime.fromMillis(0));
        assertThat(checkout.run(COMMAND)).isEqualTo(new Checkout.Result(1, "Tests: 0 passed, 0 failed, 0 skipped"));
    }

    @Test
    void theStartIsExactToTheSecondInEveryTimeZone() throws Exception {
        Files.setLastModifiedTime(report("A", "<failure/>"), FileTime.from(Instant.parse("2021-02-03T04:05:05Z")));
        Files.setLastModifiedTime(report("B", ""), FileTime.from(Instant.parse("2021-02-03T04:05:07Z")));
        assertThat(checkout.run(".ci/summarize --line --since 2021-02-03T04:05:06Z", Map.of("TZ", "JST-9")))
                .isEqualTo(new Checkout.Result(0, "Tests: 1 passed, 0 failed, 0 skipped"));
    }

    @Test
    void failsIfATestHasFailed() throws Exception {
        report("A", "");
        report("B", "<failure message=\"wrong\"/>");
        assertThat(checkout.run(COMMAND)).isEqualTo(new Checkout.Result(1, "Tests: 1 passed, 1 failed, 0 skipped"));
    }
}
