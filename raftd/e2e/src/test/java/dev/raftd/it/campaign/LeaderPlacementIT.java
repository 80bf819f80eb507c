package dev.raftd.it.campaign;

import static dev.raftd.it.campaign.Sites.EAST;
import static dev.raftd.it.campaign.Sites.FAR;
import static dev.raftd.it.campaign.Sites.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Placement;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two data centres and a third site 40 ms away, with TLS between the members.
@Tag("soak-faults")
final class LeaderPlacementIT {
    @TempDir
    Path dir;

    private static void await(RealCluster cluster, String what, RealCluster.Condition condition) {
        RealCluster.await(what, condition, () -> Member.outputs(cluster.members()));
    }

    private static Dist.Result raftctl(RealCluster cluster, String... args) throws IOException, InterruptedException {
        String endpoints = cluster.members().stream().map(member -> member.clientUrl).collect(Collectors.joining(","));
        return Dist.run("raftctl", Stream.concat(Stream.of("-e", endpoints), Stream.of(args)).toArray(String[]::new));
    }

    /// Waits until all members have the same log, and know each other's places.
    private static Member awaitSettledLeader(RealCluster cluster) {
        Member leader = cluster.awaitLeader();
        for (Member member : cluster.members()) {
            await(cluster, "placements", () -> member.status().log().lastIndex() == leader.status().log().lastIndex()
                    && member.status().placements().stream()
                            .filter(each -> each.availability() == Placement.Availability.READY && each.majorityMillis() >= 0)
                            .count() == 3);
        }
        return leader;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void withoutAFlagTheFarMemberLeadsOnlyIfAskedAndWhyNamesIt(int far) throws Exception {
        List<String> places = new ArrayList<>(List.of(EAST, WEST));
        places.add(far - 1, FAR);
        try (Sites sites = Sites.twoNearOneFar(); RealCluster cluster = sites.cluster(dir, places, true, _ -> List.of())) {
            // the far member may have won before the second near one had started
            await(cluster, "a near leader", () -> cluster.awaitLeader().id != far);
            for (int round = 0; round < 4; round++) {
                Member leader = awaitSettledLeader(cluster);
                List<Placement> known = leader.status().placements();
                // the crashes come last, because a handover avoids a member that has just crashed
                if (round < 2) {
                    assertThat(leader.stop()).isZero();
                } else {
                    leader.kill();
                }
                assertThat(cluster.awaitLeader().id).as("round %d, after %s\n%s", round, known, Member.outputs(cluster.members()))
                        .isNotEqualTo(far);
                leader.start();
                leader.awaitStartOrExit();
            }
            awaitSettledLeader(cluster);
            assertThat(raftctl(cluster, "transfer", Integer.toString(far)).status()).isZero();
            await(cluster, "the cause", () -> raftctl(cluster, "why").out().contains("leader_misplaced"));
            assertThat(raftctl(cluster, "why", "--check").status()).isEqualTo(1);
            assertThat(raftctl(cluster, "transfer").status()).isZero();
            assertThat(cluster.awaitLeader().id).isNotEqualTo(far);
            assertThat(raftctl(cluster, "why").out()).doesNotContain("leader_misplaced");
        }
    }

    @Test
    void theHighestPriorityReturnsWithoutAFailedWrite() throws Exception {
        try (Sites sites = Sites.twoNearOneFar();
                RealCluster cluster = sites.cluster(dir, List.of(FAR, EAST, WEST), true,
                        id -> id == 3 ? List.of("--leader-priority", "1", "--zone", WEST) : List.of())) {
            Member preferred = cluster.members().getLast();
            Member client = cluster.members().get(1);
            for (int round = 0; round < 3; round++) {
                await(cluster, "the return", () -> {
                    assertThat(client.put("k", "v", UUID.randomUUID().toString()).statusCode()).isEqualTo(200);
                    return client.status().raft().lead() == preferred.id;
                });
                assertThat(preferred.stop()).isZero();
                preferred.start();
            }
            await(cluster, "the return", () -> cluster.awaitLeader() == preferred);
            assertThat(client.status().placements()).extracting(Placement::zone).contains(WEST);
            assertThat(raftctl(cluster, "transfer").err()).contains("has a higher --leader-priority", "members drain 3");
        }
    }
}
