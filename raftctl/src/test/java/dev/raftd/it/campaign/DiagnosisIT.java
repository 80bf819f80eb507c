package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.it.campaign.DiagnosisSite.FirstDiagnosis;
import dev.raftd.it.campaign.OperatorFaults.FaultTier;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import dev.raftd.why.CauseCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks what `raftctl why` reports with and without faults. By default, this tests the quick faults of [OperatorFaults].
/// `-Ddiagnosis=all` tests all faults, and `most` all but the lengthy ones. Any other value is a comma-separated list of texts, and selects
/// the faults whose names contain one of them.
///
/// Faults spend most of their time waiting, so several clusters are tested at the same time.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
final class DiagnosisIT {
    private static final String SELECTION = System.getProperty("diagnosis", "");
    private static final int SITES = 3;
    /// Calls on healthy members, half of them without load and half of them under full load.
    private static final int HEALTHY_CALLS = 200;
    /// These runs need a quiet machine, so the limits apply exactly.
    private static final boolean IS_COMPLETE = SELECTION.equals("all") || SELECTION.equals("most");
    /// How many members may be blamed. A shared disk may stall, and is then named for up to ten seconds.
    private static final int BLAMED_MAX = IS_COMPLETE ? 0 : 2;
    /// A few faults do not prove a percentage, so one more wrong diagnosis must not fail the build.
    private static final int WRONG_PERCENT_MAX = IS_COMPLETE ? 4 : 12;
    /// Members restart so often that the optimizing compiler would use a fifth of the CPU time.
    private static final String NO_OPTIMIZING_COMPILER = "-XX:TieredStopAtLevel=1";
    private static final Path LOGS = Path.of(System.getProperty("top.dir"), "raftctl/target/campaign/diagnosis");

    private final List<DiagnosisSite> sites = new ArrayList<>();
    private final BlockingQueue<DiagnosisSite> idle = new LinkedBlockingQueue<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(SITES);
    private final Map<String, Future<Void>> tests = new HashMap<>();
    private Workspace workspace;
    private MachineLoad load;
    /// Its members have no faults, and run with the default JVM options.
    private DiagnosisSite healthySite;

    @BeforeAll
    void start() throws IOException {
        workspace = new Workspace();
        load = new MachineLoad(workspace.dir());
        String missing = Namespaces.missing(workspace);
        assumeTrue(missing == null, "network namespaces: " + missing);
        String noCompiler = Machine.missing(false, "gcc");
        assumeTrue(noCompiler == null, "the library that injects faults: " + noCompiler);
        Path library = Preload.compile(workspace);
        for (int i = 1; i <= SITES; i++) {
            sites.add(new DiagnosisSite(library, LOGS.resolve("site-" + i), load, NO_OPTIMIZING_COMPILER));
        }
        idle.addAll(sites);
        healthySite = new DiagnosisSite(library, LOGS.resolve("healthy"), load, "");
        sites.add(healthySite);
    }

    @AfterAll
    void stop() throws IOException, InterruptedException {
        threads.shutdownNow();
        boolean isTerminated = threads.awaitTermination(1, TimeUnit.MINUTES);
        load.close();
        for (DiagnosisSite site : sites) {
            site.close();
        }
        sites.forEach(DiagnosisSite::clean);
        workspace.close();
        assertThat(isTerminated).as("all tests of faults ended").isTrue();
    }

    @Test
    @Order(1)
    void healthyMembersAreNotBlamed() throws IOException {
        try (DiagnosisSite site = healthySite) {
            requireNoProblems(site.awaitHealthyCluster("healthy"));
        }
    }

    private void requireNoProblems(CampaignCluster cluster) throws IOException {
        List<String> explained = new ArrayList<>();
        Map<String, String> problems = problems(cluster, explained);
        assertThat(problems).as("idle").isEmpty();
        try (WriteLoad _ = WriteLoad.full(cluster.hosts())) {
            problems = problems(cluster, explained);
        }
        System.out.println(
                HEALTHY_CALLS + " diagnoses of healthy members named the problems " + problems.keySet() + ", and " + explained.size()
                        + " that the load of this machine explains: " + explained.stream().distinct().toList());
        if (IS_COMPLETE) {
            assertThat(explained).as("problems attributed to the load on this machine").isEmpty();
        }
        assertThat(problems.keySet()).as("under full load: %s", problems).hasSizeLessThanOrEqualTo(BLAMED_MAX);
    }

    /// Returns the last problem of each kind and member.
    ///
    /// @param explained receives those that the load of this machine explains
    private Map<String, String> problems(CampaignCluster cluster, List<String> explained) throws IOException {
        Map<String, String> problems = new HashMap<>();
        for (int i = 0; i < HEALTHY_CALLS / 2; i++) {
            JsonNode diagnosis = Raftctl.why(DiagnosisSite.urls(cluster.hosts()));
            if (!diagnosis.get("healthy").asBoolean()) {
                for (JsonNode cause : diagnosis.get("causes")) {
                    CauseCode code = DiagnosisSite.code(cause);
                    if (code == CauseCode.IN_FLIGHT) {
                        continue; // a write that is on its way is not a problem
                    }
                    String explanation = load.explanation(code);
                    if (explanation == null) {
                        problems.put(DiagnosisSite.name(cause), cause.toString());
                    } else {
                        explained.add(cause.get("code").asText() + ": " + explanation);
                    }
                }
            }
        }
        return problems;
    }

    /// The member never took part in its cluster, so it can start again with an empty data directory, as `raftctl why` advises.
    @Test
    @Order(2)
    void memberStartedWithOtherPeersIsReported() throws IOException {
        DiagnosisSite site = sites.getFirst();
        CampaignCluster cluster = site.awaitHealthyCluster("peers");
        Environment environment = site.environment();
        List<String> urls = new ArrayList<>();
        for (long id : new long[]{11, 12, 13}) {
            urls.add(id + "=" + environment.network().location(id).advertisedPeerUrl());
        }
        List<String> right = List.of("--peers", String.join(",", urls));
        List<String> wrong = List.of("--peers", String.join(",", urls).replace(".12:", ".14:"));
        try (Host first = new Host(11, environment, right, List.of());
                Host second = new Host(12, environment, right, List.of());
                Host corrected = new Host(13, environment, right, List.of())) {
            first.start();
            second.start();
            try (Host third = new Host(13, environment, wrong, List.of())) {
                third.start();
                cluster.await("the wrong peers to be reported", () -> {
                    JsonNode cause = whyOrNull(List.of(first, second, third));
                    return cause != null && cause.get("code").asText().equals("peers_differ") && cause.get("member").asLong() == 13
                            && cause.get("evidence").toString().contains(".14:")
                            && cause.get("next").asText().contains("a new data directory");
                });
            }
            corrected.start();
            cluster.awaitServing(corrected, "corrected");
            site.awaitHealthy(cluster, List.of(first, second, corrected));
        }
    }

    private static JsonNode whyOrNull(List<Host> hosts) {
        try {
            return Raftctl.why(DiagnosisSite.urls(hosts)).get("causes").get(0);
        } catch (IOException e) {
            return null; // no member responds yet
        }
    }

    static Stream<OperatorFault> faults() {
        return OperatorFaults.all().filter(fault -> switch (SELECTION) {
            case "" -> fault.tier() == FaultTier.QUICK;
            case "most" -> fault.tier() != FaultTier.LENGTHY;
            case "all" -> true;
            default -> Stream.of(SELECTION.split(",")).anyMatch(fault.name()::contains);
        });
    }

    @ParameterizedTest
    @MethodSource("faults")
    @Order(3)
    void theFaultIsDiagnosedAndTheAdviceRepairsTheCluster(OperatorFault fault) throws Throwable {
        if (tests.isEmpty()) {
            faults().forEach(f -> tests.put(f.name(), threads.submit(() -> test(f))));
        }
        try {
            tests.get(fault.name()).get();
        } catch (ExecutionException e) {
            throw e.getCause();
        }
    }

    private Void test(OperatorFault fault) throws IOException, InterruptedException {
        DiagnosisSite site = idle.take();
        long startNanos = System.nanoTime();
        try {
            site.test(fault);
        } finally {
            idle.add(site);
            System.out.println("'" + fault.name() + "' took " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s");
        }
        return null;
    }

    /// In a normal build, a wrong diagnosis does not count if the machine was busy. Even then, a later one must be right.
    @Test
    @Order(4)
    void mostFirstDiagnosesAreRight() {
        List<FirstDiagnosis> all = sites.stream().flatMap(site -> site.firstDiagnoses().stream()).toList();
        List<FirstDiagnosis> wrong = all.stream().filter(d -> !d.isRight()).toList();
        String summary = (all.size() - wrong.size()) + " of " + all.size() + " first diagnoses were right; wrong: " + wrong;
        System.out.println(summary);
        all.stream().filter(d -> !d.printedFirst().equals(d.cause()))
                .forEach(d -> System.out.println("ignored " + d.printedFirst() + " before " + d));
        assertThat(wrong.stream().filter(d -> IS_COMPLETE || d.load() == null).count()).as(summary)
                .isLessThanOrEqualTo(all.size() * WRONG_PERCENT_MAX / 100);
    }
}
