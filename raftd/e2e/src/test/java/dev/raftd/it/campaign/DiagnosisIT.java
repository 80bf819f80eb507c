package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.it.campaign.DiagnosisSite.FirstDiagnosis;
import dev.raftd.it.campaign.OperatorFaults.OperatorFault;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/// Injects faults whose diagnosis does not depend on the speed of the machine. The first cause of the first answer of `raftctl why` must
/// be the right one, and its advice must repair the cluster. [DiagnosisRate] measures the answers to all other faults.
@Tag("full")
@Tag("soak-diagnosis")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(600)
@Tag("alone")
final class DiagnosisIT {
    /// These faults last until they are repaired, and their causes rank above a lack of CPU time.
    private static final Set<String> STABLE = Set.of("the leader is killed", "a follower is paused",
            "a follower is cut off from the others", "a follower's disk fails", "a follower's data directory is lost");

    private Workspace workspace;
    private DiagnosisSites sites;

    @BeforeAll
    void start() throws IOException {
        workspace = new Workspace();
        // one cluster at a time, because the start of another one can stall a member, which `raftctl why` would report
        sites = new DiagnosisSites(workspace, 1, _ -> false);
    }

    @AfterAll
    void stop() throws IOException, InterruptedException {
        try (Workspace _ = workspace) {
            if (sites != null) {
                sites.stop();
            }
        }
    }

    /// Each fault gets a new cluster, because `raftctl why` would also report the restarts and elections of earlier faults.
    @TestFactory
    List<DynamicTest> theFirstDiagnosisIsRightAndTheAdviceRepairsTheCluster() {
        List<OperatorFault> faults = OperatorFaults.all().filter(fault -> STABLE.contains(fault.name())).toList();
        assertThat(faults).hasSameSizeAs(STABLE);
        return sites.start(faults, (site, fault) -> {
            try (site) {
                site.test(fault);
                FirstDiagnosis first = site.firstDiagnoses().getLast();
                assertThat(first.isRight()).as("%s, but %s was expected", first, fault.expected()).isTrue();
            }
        });
    }

    /// The member never took part in its cluster, so it can start again with an empty data directory, as `raftctl why` advises.
    @Test
    void memberStartedWithOtherPeersIsReported() throws IOException {
        try (DiagnosisSite site = sites.newSite("peers", "")) {
            requireWrongPeersReported(site);
        }
    }

    private static void requireWrongPeersReported(DiagnosisSite site) throws IOException {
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
}
