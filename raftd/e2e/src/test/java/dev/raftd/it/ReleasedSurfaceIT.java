package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/// A real cluster offers the routes, JSON fields, statuses and metrics of the last release.
@Tag("full")
@Tag("soak-releases")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReleasedSurfaceIT {
    /// The release answered these after a member had been unreachable.
    private static final List<String> WITH_AN_ENDED_INCIDENT = List.of("raftctl history", "raftctl why --since 1h", "GET /v1/incidents");

    /// This list is empty unless an election was contested, and its fields can only be compared then.
    private static final String REFUSALS = ".election.refusals[]";
    /// On a busy machine, one of these can be the right diagnosis of a cluster without a fault.
    private static final Set<String> CAUSES_OF_LOAD = Set.of("cpu_starved", "paused", "disk_stalled", "log_writer_queue", "slow_network",
            "apply_stuck", "apply_behind", "behind", "leader_unstable", "link_unstable", "backup_behind");

    private static RealCluster cluster;
    private static Member leader;

    /// The file describes a cluster whose leader is member 3, and that has an archive, has elected a leader and has sampled its links and load.
    @BeforeAll
    static void start(@TempDir Path dir) throws IOException {
        cluster = RealCluster.steady(dir, 3, "--auto-compaction-retention", "0", "--backup-to", dir.resolve("archive").toString());
        leader = cluster.members().getLast();
        cluster.await("member 3 to lead", () -> leader.post("/v1/transfer", "{\"to\": 3}").statusCode() == 200);
        cluster.await("a sample", () -> leader.get("/v1/incidents").body().contains("roundTripMillis"));
        cluster.await("a sample of the load", () -> leader.get("/v1/incidents").body().contains("writesPerSecond"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    @Tag("gate")
    void requestsAndCommandsReturnWhatTheReleaseReturned() throws IOException, InterruptedException {
        Map<String, Set<String>> released = Surface.observed();
        List<String> missing = new ArrayList<>();
        try (SurfaceProbe probe = new SurfaceProbe(leader)) {
            for (String request : released.keySet()) {
                missing.addAll(missing(request, released, probe.facts(prepare(request))));
            }
            endAnIncident();
            for (String request : WITH_AN_ENDED_INCIDENT) {
                probe.facts(request).forEach(fact -> missing.remove(request + " " + fact));
            }
        }
        assertThat(missing).isEmpty();
    }

    private static void endAnIncident() throws IOException {
        Member follower = cluster.members().getFirst();
        follower.kill();
        cluster.await("an incident", () -> leader.get("/v1/why").body().contains("connection_refused")
                && leader.get("/v1/incidents").body().contains("unreachable"));
        follower.start();
        follower.awaitStartOrExit();
        follower.warmUp();
        cluster.await("its end", () -> leader.get("/v1/incidents").body().contains("endedAfterSeconds"));
    }

    private static List<String> missing(String request, Map<String, Set<String>> release, Set<String> facts) {
        List<String> expected = new ArrayList<>(release.get(request));
        expected.removeAll(facts);
        if (facts.stream().noneMatch(fact -> fact.startsWith(REFUSALS))) {
            expected.removeIf(fact -> fact.startsWith(REFUSALS));
        }
        if (request.equals("raftctl why --check") && CAUSES_OF_LOAD.stream().anyMatch(code -> facts.contains("code=" + code))) {
            expected.removeAll(List.of("exit=0", "code=healthy"));
        }
        return expected.stream().map(fact -> request + " " + fact).toList();
    }

    /// Recreates the state in which the release answered, independently of time, and returns the request to send.
    private static String prepare(String request) throws IOException, InterruptedException {
        long applied = leader.status().log().applied();
        if (request.equals("GET /v1/why")) {
            for (String sampled : List.of("/space/growth/prefixes", "/clients/hotKeys", "/hour/hotKeys")) {
                cluster.await(sampled, () -> !leader.get("/v1/why", JsonNode.class).at("/usage" + sampled).isEmpty());
            }
        } else if (request.equals("raftctl clients") || request.equals("GET /v1/clients")) {
            // they show the failed compares and the errors of the last minute
            try (SurfaceProbe probe = new SurfaceProbe(leader)) {
                assertThat(probe.facts("PUT /v1/kv/o?ifRevision=0 {\"value\": \"1\"}")).doesNotContain("status=200");
                assertThat(probe.facts("PUT /v1/kv/o?lease=987654321 {\"value\": \"1\"}")).contains("code=lease_not_found");
            }
        } else if (request.equals("raftctl backup list")) {
            cluster.await("the archive", () -> leader.get("/v1/status", JsonNode.class).at("/backup/index").asLong() >= applied);
        }
        return request.replace("index=9", "index=" + applied).replace("\"ttlSeconds\": 60", "\"ttlSeconds\": 3600");
    }

    @Test
    @Tag("gate")
    void everyRouteIsServed() throws IOException, InterruptedException {
        try (SurfaceProbe probe = new SurfaceProbe(leader)) {
            assertThat(probe.facts("GET /v1/nothing")).contains("code=not_found");
            for (String route : Surface.section("routes").stream().flatMap(ReleasedSurfaceIT::expand).toList()) {
                String request = (route.startsWith("/") ? "GET " + route : route).replaceAll("=(I|J|N|R|MILLIS)\\b", "=1");
                Set<String> facts = probe.facts(request.startsWith("P") ? request + " {}" : request);
                assertThat(facts).as(route).doesNotContain("code=not_found", "code=method_not_allowed", "code=internal");
                if (request.contains("?")) {
                    assertThat(facts).as("the parameters of %s", route).doesNotContain("code=invalid_argument");
                }
            }
        }
    }

    /// The file names some routes only by their prefix.
    private static Stream<String> expand(String route) {
        String paths = switch (route) {
            case "POST /v1/auth/...", "POST /v1/auth/" -> "authenticate enable disable status user/add user/changepw user/get user/delete "
                    + "user/list user/grant user/revoke role/add role/get role/delete role/list role/grant role/revoke";
            case "POST /v1/etcd/" -> "kv/range kv/put kv/deleterange kv/txn lease/grant lease/timetolive lease/leases "
                    + "cluster/member/list maintenance/status";
            case "POST /v1/follow/" -> "finish forward promote switch verify";
            case "POST /v1/members/" -> "1/replace 4/promote";
            case "DELETE /v1/members/" -> "4";
            case "PUT /v1/kv" -> "/KEY";
            default -> "";
        };
        return Stream.of(paths.split(" ")).map(path -> route.replace("...", "") + path);
    }

    /// During a rolling upgrade, an operator's raftctl may be older than the members. It gives each member a second to answer.
    @Test
    @Tag("alone")
    void raftctlOfTheLastReleaseReadsTheResponses() throws IOException, InterruptedException {
        Path raftctl = Dist.release(Surface.COMMIT).resolve("bin/raftctl");
        for (String command : List.of("status", "why", "members", "ls")) {
            Dist.Result result = Dist.run("", List.of(raftctl.toString(), "-e", leader.clientUrl, "-o", "json", command));
            assertThat(result.status()).as("%s: %s", command, result).isZero();
            assertThat(Member.JSON.readTree(result.out()).path(command.equals("why") ? "silent" : "unreachable")).as(command).isEmpty();
        }
    }

    @Test
    @Tag("gate")
    void devOpensDirectoriesThatAreNamedAfterNodes(@TempDir Path dir) throws IOException, InterruptedException {
        assertThat(Dist.run("raftctl", "dev", "--members", "1", "--data-dir", dir.toString(), "--", "put", "--timeout", "2m", "a", "kept")
                .status()).isZero();
        Files.move(dir.resolve("member-1"), dir.resolve("node-1"));
        assertThat(Dist.run("raftctl", "dev", "--data-dir", dir.toString(), "--", "get", "--timeout", "2m", "a").out()).contains("kept");
    }
}
