package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.it.Dist;
import dev.raftd.it.RealCluster;
import dev.raftd.it.campaign.DiagnosisSite.FirstDiagnosis;
import dev.raftd.it.campaign.OperatorFaults.FaultTier;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Measures how often `raftctl why` blames healthy members, and how often its first answer to one of the [OperatorFaults] is right. The
/// rates depend on the machine, so they are only printed. Unsafe advice, or advice that does not repair the cluster, fails the run.
///
///     mvn -Pdiagnosis verify
///
/// `-Ddiagnosis=quick` selects the quick faults, `most` all but the lengthy ones, and `all` all of them. Any other value is a
/// comma-separated list of texts, and selects the faults whose names contain one of them.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("alone")
@Timeout(3_600)
final class DiagnosisRate {
    private static final String SELECTION = System.getProperty("diagnosis", "most");
    /// Faults spend most of their time waiting, so several clusters run at the same time.
    private static final int SITES = 3;
    private static final int HEALTHY_CALLS = 100;
    private static final int FLOOD_SECONDS = 30;

    private Workspace workspace;
    private MachineLoad load;
    private DiagnosisSites sites;

    @BeforeAll
    void start() throws IOException {
        workspace = new Workspace();
        load = new MachineLoad(workspace.dir());
        sites = new DiagnosisSites(workspace, SITES,
                code -> DiagnosisSite.OF_EARLIER_FAULTS.contains(code) || load.explanation(code) != null);
    }

    @AfterAll
    void stop() throws IOException, InterruptedException {
        try (Workspace _ = workspace; MachineLoad _ = load) {
            if (sites != null) {
                sites.stop();
                printRate(sites.firstDiagnoses());
            }
        }
    }

    private static void printRate(List<FirstDiagnosis> all) {
        if (all.isEmpty()) {
            return;
        }
        List<FirstDiagnosis> wrong = all.stream().filter(d -> !d.isRight()).toList();
        List<FirstDiagnosis> preceded = all.stream().filter(d -> d.isRight() && !d.printedFirst().equals(d.cause())).toList();
        int right = all.size() - wrong.size();
        wrong.forEach(d -> System.out.println("wrong: " + d));
        preceded.forEach(d -> System.out.println("right after ignoring " + d.printedFirst() + ": " + d));
        System.out.printf(Locale.ROOT, "%d of %d first diagnoses were right (%.1f %%), %d of them after ignoring another cause%n", right,
                all.size(), 100.0 * right / all.size(), preceded.size());
    }

    /// These members run with the default JVM options.
    @Test
    @Order(1)
    void falseAlarms() throws IOException {
        try (DiagnosisSite site = sites.newSite("healthy", "")) {
            CampaignCluster cluster = site.awaitHealthyCluster("healthy");
            printProblems(cluster, "idle");
            try (WriteLoad _ = WriteLoad.full(cluster.hosts())) {
                printProblems(cluster, "fully loaded");
            }
        }
    }

    private void printProblems(CampaignCluster cluster, String state) throws IOException {
        Map<String, Integer> problems = new TreeMap<>();
        for (int i = 0; i < HEALTHY_CALLS; i++) {
            JsonNode diagnosis = Raftctl.why(DiagnosisSite.urls(cluster.hosts()));
            if (!diagnosis.get("healthy").asBoolean()) {
                problems.merge(DiagnosisSite.name(diagnosis.get("causes").get(0)), 1, Integer::sum);
            }
        }
        System.out.println(HEALTHY_CALLS + " diagnoses of healthy, " + state + " members named the problems " + problems + "; " + load);
    }

    /// Whether a load is too high depends on the machine. It would slow down the other clusters, so it is not in the table of faults.
    @Test
    @Order(2)
    void floodOfLargeWrites(@TempDir Path dir) throws IOException {
        try (RealCluster cluster = new RealCluster(dir, 3)) {
            String url = cluster.awaitLeader().clientUrl;
            Path output = dir.resolve("bench.txt");
            Process flood = new ProcessBuilder(Dist.command("raftctl", "bench", "put", "--grpc", "-e", url, "--clients", "256", "--size",
                    "500000", "--keys", "8", "--duration", FLOOD_SECONDS + "s")).redirectErrorStream(true).redirectOutput(output.toFile())
                    .start();
            Map<String, Integer> causes = new TreeMap<>();
            try {
                while (flood.isAlive()) {
                    Raftctl.why(List.of(url)).get("causes").findValuesAsText("code").stream().distinct()
                            .forEach(code -> causes.merge(code, 1, Integer::sum));
                }
            } finally {
                flood.destroyForcibly().onExit().join();
            }
            System.out.println(Files.readString(output) + "diagnoses during this flood, which should name too_many_writes: " + causes);
        }
    }

    @TestFactory
    @Order(3)
    List<DynamicTest> theAdviceIsSafeAndRepairsTheCluster() {
        List<OperatorFault> faults = OperatorFaults.all().filter(fault -> switch (SELECTION) {
            case "quick" -> fault.tier() == FaultTier.QUICK;
            case "most" -> fault.tier() != FaultTier.LENGTHY;
            case "all" -> true;
            default -> Stream.of(SELECTION.split(",")).anyMatch(fault.name()::contains);
        }).toList();
        assertThat(faults).as("faults that -Ddiagnosis=%s selects", SELECTION).isNotEmpty();
        return sites.start(faults, DiagnosisSite::test);
    }
}
