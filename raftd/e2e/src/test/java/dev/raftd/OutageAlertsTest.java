package dev.raftd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the cases in `src/test/resources/alerts` with promtool. They cover the rules that fire when no member reports metrics.
@Tag("full")
class OutageAlertsTest {
    private static final Path TOP = Path.of(System.getProperty("top.dir"));

    @TempDir
    private Path dir;

    @Test
    @Tag("gate")
    void rulesFireForEachSilentClusterAndForNoOther() throws Exception {
        check(Files.readString(TOP.resolve("raftd/dist/alerts.yml")), "outages.yml");
    }

    @Test
    @Tag("gate")
    void aLastingLossOfTheMarginFiresUnlessTheClusterNeverHadOne() throws Exception {
        check(Files.readString(TOP.resolve("raftd/dist/alerts.yml")), "margin.yml");
    }

    @Test
    @Tag("soak-chart")
    void rulesOfTheChartFireForAClusterThatHasNeverRun() throws Exception {
        String object = run("helm", "template", TOP.resolve("raftd/dist/chart/raftd").toString(), "--namespace=db",
                "--show-only=templates/monitoring.yaml",
                "--set=fullnameOverride=store,monitoring.prometheusRule=true,monitoring.serviceMonitor=true");
        check(object.substring(object.indexOf("  groups:")), "chart-outages.yml");
    }

    private void check(String rules, String cases) throws Exception {
        Files.writeString(dir.resolve("rules.yml"), rules);
        Path test = Files.copy(TOP.resolve("raftd/e2e/src/test/resources/alerts").resolve(cases), dir.resolve(cases));
        assertThat(run("promtool", "test", "rules", test.toString())).contains("SUCCESS");
    }

    private static String run(String... command) throws Exception {
        assumeTrue(Stream.of(System.getenv("PATH").split(File.pathSeparator)).anyMatch(bin -> Files.isExecutable(Path.of(bin, command[0]))),
                "needs " + command[0]);
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
