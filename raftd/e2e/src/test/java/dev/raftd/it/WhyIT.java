package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.raftd.api.Evidence;
import dev.raftd.api.Paths;
import dev.raftd.it.Dist.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// `raftctl why` for a cluster whose members are paused, killed or replaced by members of another cluster.
@Tag("full")
@Tag("soak-diagnosis")
@Tag("alone")
final class WhyIT {
    private static JsonNode why(Member asked, String... question) throws IOException, InterruptedException {
        String[] words = new String[question.length + 7];
        System.arraycopy(new String[]{"why", "-e", asked.clientUrl, "-o", "json", "--timeout", "30s"}, 0, words, 0, 7);
        System.arraycopy(question, 0, words, 7, question.length);
        Result result = Dist.run("raftctl", words);
        assertThat(result.status()).as(result.err()).isZero();
        return Member.JSON.readTree(result.out());
    }

    private static String first(JsonNode diagnosis) {
        return diagnosis.get("causes").get(0).get("code").asText();
    }

    /// Members that have just started or resumed may have been short of CPU time in the last ten seconds.
    private static void awaitHealthy(RealCluster cluster) {
        cluster.await("a diagnosis without problems", () -> why(cluster.members.getFirst()).get("healthy").asBoolean());
    }

    private static void signal(String name, List<Member> members) throws IOException, InterruptedException {
        for (Member member : members) {
            assertThat(Dist.run("", List.of("kill", "-" + name, Long.toString(member.pid()))).status()).isZero();
        }
    }

    @Test
    @Timeout(900)
    void pausedKilledAndForeignMembersAreReported(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 3)) {
            cluster.await("the leader to report its write load", () -> {
                Member leader = cluster.awaitLeader();
                leader.put("load", "x".repeat(10_000), "load-" + System.nanoTime());
                Evidence.LeaderEvidence leading = leader.get(Paths.WHY, Evidence.class).leading();
                Evidence.RecentWrites writes = leading == null ? Evidence.RecentWrites.NONE : leading.writes();
                return writes.entriesPerSecond() > 0 && writes.bytesPerSecond() > 5_000 * writes.entriesPerSecond();
            });
            awaitHealthy(cluster);

            Member leader = cluster.awaitLeader();
            List<Member> others = cluster.members.stream().filter(m -> m != leader).toList();
            signal("STOP", others);
            cluster.await("the lost quorum to be reported", () -> first(why(leader)).equals("quorum_lost"));
            JsonNode stopped = why(leader, "--read");
            assertThat(stopped.get("voters")).filteredOn(v -> v.get("id").asLong() != leader.id).extracting(v -> v.get("code").asText())
                    .containsOnly("paused");
            signal("CONT", others);
            awaitHealthy(cluster);

            Member gone = others.getFirst();
            gone.kill();
            Member asked = others.getLast();
            cluster.await("the killed member to be reported", () -> first(why(asked)).equals("unreachable"));
            Member foreign = new Member(gone.id, cluster.peerUrl(gone), Dist.freePorts(1).getFirst(), dir.resolve("foreign"), "--peers",
                    gone.id + "=" + cluster.peerUrl(gone) + ",9=" + Machines.urls(1).getFirst(), "--cluster-token", "another");
            cluster.members.add(foreign);
            assertThat(dir.resolve("foreign").toFile().mkdir()).isTrue();
            foreign.start();
            cluster.await("the foreign member to be reported", () -> first(why(asked)).equals("wrong_cluster"));
        }
    }

    private static void limitOpenFiles(Member member, String soft) throws IOException, InterruptedException {
        assertThat(Dist.run("", List.of("prlimit", "--pid", Long.toString(member.pid()), "--nofile=" + soft + ":")).status()).isZero();
    }

    /// The connections to other members stay open, so the leader still commits writes.
    @Test
    @Timeout(900)
    void leaderWithoutFileDescriptorsIsReportedByItsFollowers(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = new RealCluster(dir, 3)) {
            awaitHealthy(cluster);
            Member leader = cluster.awaitLeader();
            Member follower = cluster.members.stream().filter(m -> m != leader).findFirst().orElseThrow();
            cluster.await("the leader to report its descriptors",
                    () -> follower.get(Paths.WHY, Evidence.class).links().stream().allMatch(link -> link.path().descriptors() != null));
            limitOpenFiles(leader, "3");
            cluster.await("the leader's lack of descriptors to be reported", () -> first(why(follower)).equals("descriptors_short"));
            assertThat(why(follower).get("headline").asText()).startsWith("member " + leader.id + " is out of file descriptors")
                    .endsWith("the limit is 3");
            assertThat(Dist.run("raftctl", "put", "-e", follower.clientUrl, "k", "v").status()).isZero();
            assertThat(why(follower).get("answer").asText()).startsWith("member " + leader.id + " leads, as members ")
                    .contains(" but does not answer at " + leader.clientUrl);
            assertThat(Dist.run("raftctl", "status", "-e", follower.clientUrl).out())
                    .contains("member " + leader.id + " leads, as members ")
                    .doesNotContain("no leader");
            limitOpenFiles(leader, "4096");
            awaitHealthy(cluster);
        }
    }
}
