package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The margin, `members can-stop` and `members drain` on real members.
@Tag("soak-faults")
final class PlannedStopIT {
    private static final String WARNING = "stopping this member takes the quorum away";

    @TempDir
    private Path dir;

    private static Dist.Result raftctl(Member at, String line) throws IOException, InterruptedException {
        return Dist.run("raftctl",
                Stream.concat(Stream.of("-e", at.clientUrl, "--timeout", "20s"), Stream.of(line.split(" "))).toArray(String[]::new));
    }

    private static String expect(int status, Member at, String line) throws IOException, InterruptedException {
        Dist.Result result = raftctl(at, line);
        assertThat(result.status()).as("%s: %s", line, result).isEqualTo(status);
        return result.out() + result.err();
    }

    private static List<Member> followers(RealCluster cluster, Member leader) {
        return cluster.members.stream().filter(member -> member != leader).toList();
    }

    private static void awaitMetric(RealCluster cluster, Member leader, int margin) {
        cluster.await("the margin " + margin, () -> leader.get("/metrics").body().contains("\nraftd_margin_voters " + margin + ".0\n"));
    }

    @Test
    void aMemberThatIsDownKeepsTheOthersFromStopping() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3); ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Member leader = cluster.awaitLeader();
            Member down = followers(cluster, leader).getFirst();
            Member other = followers(cluster, leader).getLast();
            expect(0, other, "members can-stop leader --wait 1m");
            assertThat(expect(0, other, "status")).contains("margin: 1 more voter may fail\n");
            awaitMetric(cluster, leader, 1);
            assertThat(expect(1, other, "members can-stop 1 member-2 --wait 1h")).contains("a quorum needs 2 of the voters {1,2,3}");
            assertThat(expect(6, other, "members can-stop 9")).contains("no member has the id or name '9'");

            assertThat(down.stop()).isZero();
            assertThat(down.output()).doesNotContain(WARNING);
            String absence = "member " + down.id + " is down";
            assertThat(expect(1, other, "members can-stop " + other.id)).contains("cannot stop now: " + absence);
            assertThat(expect(1, other, "members drain " + other.id)).contains(absence, "nothing was changed");
            assertThat(other.get("/readyz").statusCode()).isEqualTo(200);
            JsonNode answer = Member.JSON.readTree(expect(1, other, "-o json members can-stop leader"));
            assertThat(answer.get("verdict").asText()).isEqualTo("not_now");
            assertThat(answer.at("/obstacles/0/member").asLong()).isEqualTo(down.id);
            assertThat(expect(0, other, "members drain " + down.id)).contains("needs no drain");
            assertThat(expect(0, other, "why")).contains("margin: no more voter may fail; " + absence);
            assertThat(other.get("/v1/overview", JsonNode.class).at("/margin/failuresTolerated").asText()).isEqualTo("0");
            awaitMetric(cluster, leader, 0);

            Future<String> waiting = threads.submit(() -> expect(0, other, "members can-stop leader --wait 2m"));
            down.start();
            assertThat(waiting.get()).contains("member " + leader.id + " can stop");

            down.kill();
            expect(1, other, "members can-stop " + other.id);
            assertThat(other.stop()).isZero();
            assertThat(other.output()).containsPattern("WARN.*" + WARNING + ": member " + down.id + " is ");
            expect(3, other, "members can-stop 1");
        }
    }

    @Test
    void aDrainKeepsTheLeadershipAwayUntilItIsCancelledOrTheMemberRestarts() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3)) {
            Member drained = cluster.awaitLeader();
            Member other = followers(cluster, drained).getFirst();
            String line = "member " + drained.id + " is drained";
            for (String member : List.of("leader", Long.toString(drained.id))) {
                assertThat(expect(0, other, "members drain --wait 1m " + member)).contains(line + " until it restarts");
                assertThat(drained.status().raft().lead()).isNotEqualTo(drained.id);
            }
            assertThat(drained.get("/readyz").statusCode()).isEqualTo(503);
            assertThat(drained.put("key", "value", "first").statusCode()).isEqualTo(200);
            for (String command : List.of("status", "members", "why")) {
                assertThat(expect(0, other, command)).contains(line);
            }
            assertThat(expect(1, other, "members drain " + other.id)).contains("cannot stop now: " + line);

            raftctl(other, "transfer " + drained.id);
            cluster.await("another leader", () -> cluster.awaitLeader() != drained);

            assertThat(expect(0, other, "members drain --cancel " + other.id))
                    .contains("member " + other.id + " was not drained; still drained: member " + drained.id);
            assertThat(expect(0, other, "members drain --cancel " + drained.id)).contains("is no longer drained").doesNotContain("still");
            assertThat(drained.get("/readyz").statusCode()).isEqualTo(200);
            expect(0, other, "members drain --wait 1m " + other.id);
            assertThat(other.stop()).isZero();
            other.start();
            expect(0, drained, "members can-stop --wait 2m " + drained.id);
            assertThat(expect(0, drained, "status")).doesNotContain("drained");
        }
    }

    @Test
    void onlyOneOfTwoConcurrentDrainsSucceeds() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3); ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            Member leader = cluster.awaitLeader();
            List<Member> pair = followers(cluster, leader);
            for (int round = 0; round < 5; round++) {
                expect(0, leader, "members can-stop leader --wait 1m");
                List<Future<Dist.Result>> drains = pair.stream()
                        .map(member -> threads.submit(() -> raftctl(leader, "members drain --grace 0s " + member.id))).toList();
                List<Dist.Result> results = List.of(drains.getFirst().get(), drains.getLast().get());
                assertThat(results).extracting(Dist.Result::status).as("%s", results).containsExactlyInAnyOrder(0, 1);
                for (int i = 0; i < pair.size(); i++) {
                    assertThat(pair.get(i).get("/readyz").statusCode()).isEqualTo(results.get(i).status() == 0 ? 503 : 200);
                    assertThat(pair.get(i).delete("/v1/drain").statusCode()).isEqualTo(200);
                }
            }
        }
    }

    @Test
    void theOnlyMemberCannotStopWithoutAnOutageAndLogsNoWarning() throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 1)) {
            Member only = cluster.awaitLeader();
            assertThat(expect(1, only, "members drain 1 --wait 1h")).contains("the cluster has only one voter");
            assertThat(only.stop()).isZero();
            assertThat(only.output()).doesNotContain(WARNING);
        }
    }
}
