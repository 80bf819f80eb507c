package dev.raftd.it.campaign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.api.Paths;
import dev.raftd.it.Member;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Elections and leases depend only on the monotonic clock. The election timeout is so long that a busy machine causes no election, and
/// the jumps are much longer still.
@Tag("full")
@Tag("soak-faults")
@Timeout(600)
final class ClockJumpIT {
    private static final Duration JUMP = Duration.ofDays(1);
    private static final List<String> OPTIONS = List.of("--election", "4s");
    private static final Path LOGS = Path.of(System.getProperty("top.dir"), "raftd/e2e/target/campaign/clock");

    @Test
    void jumpsOfTheWallClockCauseNoElectionAndDoNotAffectLeases() throws Exception {
        String noCompiler = Machine.missing(false, "gcc");
        assumeTrue(noCompiler == null, "the library that changes the clock: " + noCompiler);
        try (Workspace workspace = new Workspace();
                Network network = new Proxies();
                CampaignCluster cluster = new CampaignCluster(new Environment(workspace, network, PlainVolume::new,
                        Preload.compile(workspace), false, Files.createDirectories(LOGS), ""), 3, OPTIONS)) {
            cluster.awaitServing("start");
            Host leader = cluster.awaitLeader();
            long term = leader.member.status().raft().term();
            String longLease = grant(leader, Duration.ofHours(1));

            for (Duration jump : List.of(JUMP, JUMP.negated())) {
                // The cluster raises this TTL to 1.5 election timeouts, so the wait for its end gives an election time to start.
                String shortLease = grant(leader, Duration.ofSeconds(1));
                for (Host host : cluster.hosts()) {
                    boolean isLeader = host.id == leader.id;
                    host.clock((isLeader ? jump : jump.negated()).toMillis(), isLeader ? 50 : 200);
                }
                cluster.await("the short lease to expire", () -> leader.member.get(shortLease).statusCode() == 404);
                cluster.awaitServing("jump" + jump.toDays());
                assertThat(leader.member.get(longLease).statusCode()).as("the long lease after a jump by %s", jump).isEqualTo(200);
                for (Host host : cluster.hosts()) {
                    assertThat(host.member.status().raft().term()).as("term of %s after a jump by %s", host, jump).isEqualTo(term);
                }
            }
            assertThat(wallClock(cluster, leader)).as("the member saw the jump").isCloseTo(OffsetDateTime.now(ZoneOffset.UTC).minus(JUMP),
                    within(1, ChronoUnit.HOURS));
        }
    }

    /// Returns the path of a new lease.
    private static String grant(Host leader, Duration ttl) throws IOException, InterruptedException {
        HttpResponse<String> response = leader.member.post(Paths.LEASES, "{\"ttlSeconds\":" + ttl.toSeconds() + "}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return Paths.LEASES + "/" + Member.JSON.readTree(response.body()).get("id").asText();
    }

    /// The time of a new line in the leader's output. A leadership transfer makes it write one.
    private static OffsetDateTime wallClock(CampaignCluster cluster, Host leader) throws IOException, InterruptedException {
        Host next = cluster.hosts().stream().filter(host -> host.id != leader.id).findFirst().orElseThrow();
        int written = leader.output().length();
        HttpResponse<String> response = leader.member.post(Paths.TRANSFER, "{\"to\":" + next.id + "}");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        cluster.await(leader + " to report the transfer", () -> leader.output().indexOf("is the leader in term", written) >= 0);
        String line = leader.output().lines().filter(l -> l.contains("is the leader in term")).toList().getLast();
        return OffsetDateTime.parse(line.substring(0, line.indexOf(' ')));
    }
}
