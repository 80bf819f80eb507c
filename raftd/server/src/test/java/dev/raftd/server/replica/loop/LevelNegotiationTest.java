package dev.raftd.server.replica.loop;

import static dev.raftd.server.replica.TestCluster.ELECTION_TICKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.replica.host.NewerFormatException;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.TimelineCommand;
import dev.raftd.server.store.log.SimDisks;
import dev.raftd.server.store.members.MemberChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The levels at which a cluster of three writes.
final class LevelNegotiationTest {
    private static final ReplicaConfig.Features HELD = new ReplicaConfig.Features(FormatLevel.WRITTEN_MIN, 5_000);

    private final TestCluster cluster = new TestCluster(1);
    /// The format of each command that was sent to a follower.
    private final List<Integer> formats = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster.drops = message -> {
            message.entries().stream().filter(e -> message.type() == MessageType.MSG_APP && e.type() == EntryType.NORMAL)
                    .filter(e -> e.data().length > 0).forEach(e -> formats.add((int) e.data()[0]));
            return false;
        };
        cluster.bootstrap(3);
        cluster.tick(ELECTION_TICKS);
    }

    private void restart(long id, ReplicaConfig.Features features) {
        cluster.kill(id);
        cluster.nodes.get(id).features = features;
        cluster.start(id);
        cluster.tick(5 * ELECTION_TICKS);
    }

    private Result<CommandResult> proposeAtNewestLevel(long at) {
        return cluster.ask(reply -> cluster.replica(at).requests().write(new TimelineCommand.ClearLosses(), null, reply));
    }

    private void assertRefused(String reason) {
        assertThat(proposeAtNewestLevel(cluster.leader())).isEqualTo(new Result.Failed<>(
                Failure.notApplied(ErrorCode.UPGRADE_PENDING, "this request needs format level 9 on all members, but " + reason)));
        assertThat(formats).containsOnly(FormatLevel.WRITTEN_MIN);
    }

    @Test
    void aNewClusterWritesOneLevelFromItsFirstCommandOn() {
        cluster.put(cluster.follower(), "k", "v");
        cluster.tick(5 * ELECTION_TICKS);
        assertThat(formats).hasSizeGreaterThan(3).containsOnly(FormatLevel.WRITTEN_MIN);
        assertThat(cluster.nodes.values()).allSatisfy(node -> assertThat(node.levels).containsExactly(FormatLevel.WRITTEN_MIN));
    }

    @Test
    void aRunningMemberHoldsTheLevelAsAFollowerAndAsTheLeader() {
        restart(3, HELD);
        TestCluster.ok(cluster.<TransferResponse>ask(reply -> cluster.replica(cluster.leader()).requests().transfer(1, reply)));
        cluster.tick(ELECTION_TICKS);
        assertRefused("member 3 supports only level 8");
        assertThat(cluster.replica(2).requests().unsupportedReason(FormatLevel.NEWEST)).isNull();

        TestCluster.ok(cluster.<TransferResponse>ask(reply -> cluster.replica(1).requests().transfer(3, reply)));
        cluster.tick(ELECTION_TICKS);
        assertRefused("member 3 supports only level 8");
        assertThat(cluster.replica(2).requests().unsupportedReason(FormatLevel.NEWEST).detail()).endsWith("member 3 supports only level 8");
    }

    @Test
    void aLearnerHoldsTheLevel() {
        MemberChange add = new MemberChange.Add(4, TestCluster.peerUrl(4), true, false);
        TestCluster.ok(cluster.<MembersResponse>ask(reply -> cluster.replica(cluster.leader()).requests().change(add, false, reply)));
        cluster.addNode(4, SimDisks.fresh());
        cluster.nodes.get(4L).features = HELD;
        cluster.join(4);
        cluster.tick(ELECTION_TICKS);
        assertRefused("member 4 supports only level 8");
    }

    @Test
    void onlyTheLeaderRaisesTheLevelAndALowerMaximumDoesNotLowerIt() {
        assertThat(TestCluster.failure(proposeAtNewestLevel(cluster.follower())).code()).isEqualTo(ErrorCode.LEADER_CHANGED);
        TestCluster.ok(proposeAtNewestLevel(cluster.leader()));
        restart(1, HELD);
        cluster.put(1, "k", "v");
        assertThat(cluster.store(1).level()).isEqualTo(FormatLevel.NEWEST);
        assertThat(formats.getLast()).isEqualTo(FormatLevel.NEWEST);
    }

    @Test
    void aCommittedCommandOfAnUnknownKindStopsTheMember() {
        long follower = cluster.follower();
        long last = cluster.status(follower).log().lastIndex();
        long term = cluster.replica(follower).term();
        cluster.replica(follower).received(Message.builder(MessageType.MSG_APP).from(cluster.leader()).to(follower).term(term).logTerm(term)
                .index(last).commit(last + 1).entries(List.of(new Entry(term, last + 1, EntryType.NORMAL, new byte[]{2, 77}))).build());
        assertThatThrownBy(cluster::settle).isInstanceOf(NewerFormatException.class).hasMessage(
                "entry " + (last + 1) + " has command kind 77 in format 2, which this version does not support; use a newer raftd");
    }
}
