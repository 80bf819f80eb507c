package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.ELECTION_TICKS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.WriteResponse;
import dev.raftd.condition.Effects;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.loop.RaftLoop;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.TimelineCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The leader finds that the archive has the revisions 3 to 13, which the store lacks.
final class RollbackTest {
    private static final List<Ancestry.LostChanges> LOSSES = List.of(new Ancestry.LostChanges(7, 2, 13, false));

    private final TestCluster cluster = new TestCluster(1);

    RollbackTest() {
        cluster.bootstrap(3);
        cluster.tick(ELECTION_TICKS);
        cluster.put(1, "k", "old");
    }

    private Result<CommandResult> propose(TimelineCommand command) {
        return cluster.ask(reply -> cluster.replica(cluster.leader()).requests().write(command, null, reply));
    }

    private void storeTheLoss() {
        TestCluster.ok(propose(new TimelineCommand.BeginTenure(8, 9, cluster.replica(cluster.leader()).term(), 0, LOSSES)));
        cluster.converge();
    }

    private Result<WriteResponse> put(long at) {
        return cluster.ask(reply -> cluster.replica(at).requests().write(TestCluster.put("k", "new"), null, reply));
    }

    private void restart(long id, int levelMax) {
        cluster.kill(id);
        cluster.nodes.get(id).features = new ReplicaConfig.Features(levelMax, 5_000);
        cluster.start(id);
        cluster.tick(5 * ELECTION_TICKS);
    }

    @Test
    void allMembersRefuseWritesUntilAnAcceptancePassesTheLostRevisions() {
        storeTheLoss();
        restart(2, FormatLevel.NEWEST);
        assertThat(cluster.nodes.keySet()).allMatch(id -> TestCluster.failure(put(id)).code() == ErrorCode.ROLLED_BACK);
        cluster.kill(cluster.follower());

        TestCluster.ok(propose(new TimelineCommand.ClearLosses()));

        assertThat(cluster.store(cluster.leader()).position().compacted()).isEqualTo(13 + Ancestry.REVISION_STEP);
        assertThat(TestCluster.ok(put(cluster.leader())).revision()).isEqualTo(14 + Ancestry.REVISION_STEP);
    }

    @Test
    void anAcceptanceWaitsForTheUpgradeOfARunningMember() {
        restart(3, FormatLevel.FREE_TOMBSTONES);
        storeTheLoss();

        assertThat(TestCluster.failure(propose(new TimelineCommand.ClearLosses())).code()).isEqualTo(ErrorCode.UPGRADE_PENDING);

        restart(3, FormatLevel.NEWEST);
        TestCluster.ok(propose(new TimelineCommand.ClearLosses()));
        assertThat(TestCluster.ok(put(3)).revision()).isGreaterThan(Ancestry.REVISION_STEP);
    }

    @Test
    void aLossThatTheLeaderCannotStoreStopsTheWritesOfAllMembers() {
        RaftLoop loop = cluster.replica(cluster.leader()).loop;
        loop.foundLosses(LOSSES);
        cluster.tick(1);

        assertThat(cluster.nodes.keySet()).allMatch(id -> put(id) instanceof Result.Failed<WriteResponse>);

        assertThat(cluster.store(cluster.leader()).revision()).isEqualTo(2);
        loop.foundLosses(List.of());
        cluster.tick(1);
        assertThat(cluster.replica(cluster.leader()).conditions().has(Effects.ROLLED_BACK)).isFalse();
        assertThat(put(cluster.follower())).isInstanceOf(Result.Ok.class);
    }
}
