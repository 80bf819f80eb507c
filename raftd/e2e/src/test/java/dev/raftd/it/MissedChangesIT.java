package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Paths;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member returns after the others have changed the membership without it.
@Tag("soak-membership")
final class MissedChangesIT {
    @Test
    void aMajorityWhoseMembersDoNotKnowEachOtherElectsALeader(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3)) {
            Member first = cluster.awaitLeader();
            List<Member> followers = cluster.members().stream().filter(member -> member.id != first.id).toList();
            Member replaced = followers.getFirst();
            Member absent = followers.getLast();
            absent.kill();
            Member added = cluster.joining(4);
            String body = "{\"id\":4,\"peerUrl\":\"" + cluster.peerUrl(added) + "\"}";
            assertThat(first.post(Paths.MEMBERS + "/" + replaced.id + "/" + Paths.REPLACE, body).statusCode()).isEqualTo(200);
            added.start();
            replaced.awaitExit();
            assertThat(added.put("before", "kept", "1").statusCode()).isEqualTo(200);

            first.kill();
            absent.start();
            absent.awaitStartOrExit();
            cluster.await("a write through the member that was absent", () -> absent.put("after", "x", "2").statusCode() == 200);
            assertThat(absent.get(Paths.KV + "/before").body()).contains("kept");
        }
    }

    @Test
    @Tag("full")
    void aMemberCatchesUpAfterAllOthersWereReplaced(@TempDir Path dir) throws Exception {
        try (RealCluster cluster = RealCluster.steady(dir, 3)) {
            Member absent = cluster.members().get(2);
            absent.stop();
            for (Member replaced : List.copyOf(cluster.members().subList(0, 2))) {
                Member added = cluster.joining(replaced.id + 3);
                String body = "{\"id\":" + added.id + ",\"peerUrl\":\"" + cluster.peerUrl(added) + "\"}";
                cluster.await("a leader to accept the replacement",
                        () -> replaced.post(Paths.MEMBERS + "/" + replaced.id + "/" + Paths.REPLACE, body).statusCode() == 200);
                added.start();
                replaced.awaitExit();
            }
            absent.start();
            absent.awaitStartOrExit();
            cluster.await("a write through the member that was absent", () -> absent.put("after", "x", "1").statusCode() == 200);
            assertThat(absent.status().config().voters()).containsExactly(3L, 4L, 5L);
        }
    }
}
