package dev.raftd.it.campaign;

import static dev.raftd.it.campaign.Sites.EAST;
import static dev.raftd.it.campaign.Sites.FAR;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Members on links with little bandwidth or a long round trip. The leader always needs that link for its quorum.
@Tag("soak-faults")
final class SlowLinksIT {
    private static final String VALUE = "x".repeat(1_000_000);
    /// One value takes 10 s, which is more than two steady election timeouts.
    private static final int NARROW_KILOBITS = 800;

    @TempDir
    private Path dir;

    private static List<String> steady(String... more) {
        return Stream.concat(RealCluster.STEADY.stream(), Stream.of(more)).toList();
    }

    private static Member other(RealCluster cluster, Member member) {
        return cluster.members().stream().filter(m -> m != member).findFirst().orElseThrow();
    }

    private static double sentBytes(Member member) throws IOException, InterruptedException {
        return member.metric("raftd_peer_bytes_total{direction=\"out\"}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLargeWriteInEitherDirectionKeepsTheTermAndLetsReadsPass(boolean hasTls) throws Exception {
        try (Sites sites = new Sites(EAST, FAR); RealCluster cluster = sites.cluster(dir, List.of(EAST, FAR), hasTls, _ -> steady())) {
            Member leader = cluster.awaitLeader();
            Member follower = other(cluster, leader);
            assertThat(leader.put("small", "v", "small").statusCode()).isEqualTo(200);
            long term = leader.status().raft().term();
            sites.link(EAST, FAR, Sites.FAR_ROUND_TRIP, NARROW_KILOBITS);

            for (Member writer : List.of(leader, follower)) {
                double sentBefore = sentBytes(writer);
                FutureTask<HttpResponse<String>> write = new FutureTask<>(() -> writer.put("large", VALUE, "large" + writer.id));
                Thread.ofVirtual().start(write);
                RealCluster.await("the value to leave", () -> sentBytes(writer) - sentBefore > VALUE.length(), writer::output);
                for (Member reader : cluster.members()) {
                    assertThat(reader.get("/v1/kv/small").statusCode()).isEqualTo(200);
                }
                assertThat(write.isDone()).as("the reads have waited for the write").isFalse();
                assertThat(write.get().statusCode()).as(write.get().body()).isEqualTo(200);
                assertThat(sentBytes(writer) - sentBefore).as("the value was sent once").isLessThan(2.0 * VALUE.length());
            }
            assertThat(cluster.awaitLeader().status().raft().term()).isEqualTo(term);
            assertThat(Member.outputs(cluster.members())).doesNotContain("nothing received", "accepted no data");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberCatchesUpOverASlowLinkWithoutAnElection(boolean bySnapshot) throws Exception {
        List<String> options = bySnapshot ? steady("--snapshot-log-size", "4MiB", "--retain", "0") : steady();
        try (Sites sites = new Sites(EAST, FAR); RealCluster cluster = sites.cluster(dir, List.of(EAST, EAST, FAR), true, _ -> options)) {
            Member far = cluster.members().getLast();
            far.stop();
            Member leader = cluster.awaitLeader();
            for (int i = 0; i < 16; i++) {
                assertThat(leader.put("key" + i, VALUE, "key" + i).statusCode()).isEqualTo(200);
            }
            if (bySnapshot) {
                RealCluster.await("a snapshot", () -> leader.status().log().firstIndex() > 10, leader::output);
            }
            long term = leader.status().raft().term();
            long applied = leader.status().log().applied();
            sites.link(EAST, FAR, Sites.FAR_ROUND_TRIP, 10_000);
            far.start();
            far.awaitStartOrExit();
            RealCluster.await("both links", () -> isConnected(far, leader) && isConnected(leader, far), far::output);
            other(cluster, leader).kill();

            RealCluster.await("the catch-up", () -> far.status().log().applied() >= applied, leader::output);
            assertThat(leader.put("last", "v", "last").statusCode()).isEqualTo(200);
            assertThat(leader.status().raft().term()).isEqualTo(term);
            assertThat(leader.output().contains("sent the snapshot")).isEqualTo(bySnapshot);
        }
    }

    /// The peer still has the old stream, so it admits the new process only after a probe of its URL has succeeded.
    @ParameterizedTest
    @ValueSource(ints = {600, 1_200})
    void aDistantMemberConnectsAgainAfterItsMachineHasVanished(int roundTripMillis) throws Exception {
        try (Sites sites = new Sites(EAST, FAR); RealCluster cluster = sites.cluster(dir, List.of(EAST, FAR), true, _ -> steady())) {
            Member near = cluster.members().getFirst();
            Member far = cluster.members().getLast();
            sites.isolate(FAR);
            // the kernel must give up before the network returns, or it would still deliver the end of the stream
            assertThat(succeeds(sites, "echo 1 > /proc/sys/net/ipv4/tcp_orphan_retries")).isTrue();
            far.kill();
            RealCluster.await("the sockets to end", () -> succeeds(sites, "test -z \"$(ss -Htn state fin-wait-1)\""), far::output);
            sites.link(EAST, FAR, Duration.ofMillis(roundTripMillis), 0);
            sites.reconnect(FAR);
            far.start();
            far.awaitStartOrExit();
            RealCluster.await("both links", () -> isConnected(far, near) && isConnected(near, far), far::output);
            assertThat(cluster.awaitLeader().put("key", "v", "key").statusCode()).isEqualTo(200);
        }
    }

    private static boolean succeeds(Sites sites, String script) throws IOException, InterruptedException {
        return new ProcessBuilder(sites.command(FAR, List.of("sh", "-ec", script))).start().waitFor() == 0;
    }

    private static boolean isConnected(Member from, Member to) throws IOException, InterruptedException {
        return from.get("/v1/why", Evidence.class).links().stream().anyMatch(link -> link.peer() == to.id && link.connected());
    }
}
