package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.ELECTION_TICKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Limit;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.kv.LimitCommand;
import dev.raftd.server.kv.Write;
import dev.raftd.server.membership.MemberChange;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Result;
import dev.raftd.server.storage.SimDisks;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A cluster of three members that start at the base level.
final class LevelNegotiationTest {
    private static final ReplicaConfig.Features OLD = new ReplicaConfig.Features(FormatLevel.BASE, 5_000);

    private final TestCluster cluster = new TestCluster(1);
    /// The format of each command that was sent to a follower.
    private final List<Integer> formats = new ArrayList<>();

    @BeforeEach
    void start() {
        cluster.announcesLevels = true;
        cluster.drops = message -> {
            message.entries().stream().filter(e -> message.type() == MessageType.MSG_APP && e.type() == EntryType.NORMAL)
                    .filter(e -> e.data().length > 0).forEach(e -> formats.add((int) e.data()[0]));
            return false;
        };
        for (long id = 1; id <= 3; id++) {
            cluster.addNode(id, SimDisks.fresh());
            cluster.nodes.get(id).features = OLD;
        }
        cluster.bootstrap(3);
        TestCluster
                .ok(cluster.<CommandResult>ask(reply -> cluster.replica(1).requests().write(new Command.GrantLease(7, 600), null, reply)));
    }

    private void restart(long id, ReplicaConfig.Features features) {
        cluster.kill(id);
        cluster.nodes.get(id).features = features;
        cluster.start(id);
        cluster.tick(5 * ELECTION_TICKS);
    }

    private void assertBaseLevel() {
        cluster.tick(5 * ELECTION_TICKS);
        cluster.put(cluster.leader(), "k", "v");
        assertThat(cluster.store(cluster.leader()).level()).isEqualTo(FormatLevel.BASE);
        assertThat(formats).isNotEmpty().containsOnly(FormatLevel.BASE);
    }

    private void awaitAutomaticLevel() {
        cluster.until("the automatic level", () -> cluster.store(1).level() == FormatLevel.AUTOMATIC_MAX);
    }

    private void change(MemberChange change) {
        TestCluster.ok(cluster.<MembersResponse>ask(reply -> cluster.replica(cluster.leader()).requests().change(change, false, reply)));
    }

    @Test
    void theLevelRisesWithTheLastMember() {
        restart(1, ReplicaConfig.Features.DEFAULT);
        restart(2, ReplicaConfig.Features.DEFAULT);
        TestCluster.ok(cluster.<TransferResponse>ask(reply -> cluster.replica(cluster.leader()).requests().transfer(1, reply)));
        assertBaseLevel();
        restart(3, ReplicaConfig.Features.DEFAULT);
        awaitAutomaticLevel();
        assertThat(cluster.nodes.get(2L).levels).containsExactly(FormatLevel.AUTOMATIC_MAX);
    }

    @Test
    void anEntryThatOlderMembersCannotReceiveWaitsForTheLevel() {
        Write large = Write.put(Bytes.utf8("large"), Bytes.of(new byte[5 << 20]));
        assertThat(cluster.<CommandResult>ask(reply -> cluster.replica(1).requests().write(large, null, reply)))
                .isInstanceOfSatisfying(Result.Failed.class,
                        refused -> assertThat(refused.failure().detail()).endsWith("until all members are upgraded"));
        for (long id = 1; id <= 3; id++) {
            restart(id, ReplicaConfig.Features.DEFAULT);
        }
        awaitAutomaticLevel();
        TestCluster.ok(cluster.<CommandResult>ask(reply -> cluster.replica(1).requests().write(large, null, reply)));
    }

    @Test
    void aStoppedMemberHoldsTheLevelBecauseItMayBeRolledBack() {
        restart(1, ReplicaConfig.Features.DEFAULT);
        restart(2, ReplicaConfig.Features.DEFAULT);
        cluster.kill(2);
        cluster.tick(2 * ELECTION_TICKS);
        restart(3, ReplicaConfig.Features.DEFAULT);
        TestCluster.ok(cluster.<TransferResponse>ask(reply -> cluster.replica(cluster.leader()).requests().transfer(1, reply)));
        assertBaseLevel();
        cluster.nodes.get(2L).features = OLD;
        cluster.start(2);
        assertBaseLevel();
    }

    @Test
    void aLearnerHoldsTheLevelBeforeAndAfterItStarts() {
        change(new MemberChange.Add(4, TestCluster.peerUrl(4), true, false));
        for (long id = 1; id <= 3; id++) {
            restart(id, ReplicaConfig.Features.DEFAULT);
        }
        assertBaseLevel();
        cluster.addNode(4, SimDisks.fresh());
        cluster.nodes.get(4L).features = OLD;
        cluster.join(4);
        assertBaseLevel();
        change(new MemberChange.Remove(4));
        awaitAutomaticLevel();
    }

    @Test
    void aLowerMaximumDoesNotLowerTheLevel() {
        for (long id = 1; id <= 3; id++) {
            restart(id, ReplicaConfig.Features.DEFAULT);
        }
        awaitAutomaticLevel();
        restart(1, OLD);
        cluster.put(1, "k", "v");
        assertThat(cluster.store(1).level()).isEqualTo(FormatLevel.AUTOMATIC_MAX);
    }

    private Result<CommandResult> setLimit() {
        Command command = new LimitCommand.SetLimit(Limit.ofPrefix(Bytes.utf8("jobs/")).allowing(null, null, 0L));
        return cluster.ask(reply -> cluster.replica(cluster.leader()).requests().write(command, null, reply));
    }

    private void assertLimitRefused(String reason) {
        assertThat(setLimit()).isEqualTo(new Result.Failed<>(
                Failure.notApplied(ErrorCode.UPGRADE_PENDING, "the first limit needs format level 4 on all members, but " + reason)));
        assertThat(formats).doesNotContain(FormatLevel.LIMITS);
    }

    @Test
    void theFirstLimitRaisesTheLevelOnceAllMembersSupportIt() {
        restart(1, ReplicaConfig.Features.DEFAULT);
        restart(2, ReplicaConfig.Features.DEFAULT);
        restart(3, new ReplicaConfig.Features(FormatLevel.AUTOMATIC_MAX, 5_000));
        assertLimitRefused("member 3 supports only level 3");
        TestCluster.ok(cluster.<TransferResponse>ask(reply -> cluster.replica(cluster.leader()).requests().transfer(3, reply)));
        cluster.tick(ELECTION_TICKS);
        assertThat(cluster.replica(1).requests().unsupportedReason(FormatLevel.LIMITS).detail()).endsWith("member 3 supports only level 3");
        assertThat(cluster.replica(1).requests().unsupportedReason(FormatLevel.SWITCH).detail()).contains("a switch needs format level 7");

        restart(3, ReplicaConfig.Features.DEFAULT);
        assertThat(cluster.store(1).level()).isEqualTo(FormatLevel.AUTOMATIC_MAX);
        long stopped = cluster.follower();
        cluster.kill(stopped);
        cluster.tick(5 * ELECTION_TICKS);
        assertLimitRefused("member " + stopped + " is not running");

        cluster.start(stopped);
        cluster.tick(5 * ELECTION_TICKS);
        TestCluster.ok(setLimit());
        cluster.until("the limit on a follower", () -> cluster.replica(stopped).requests().limits().size() == 1);
        assertThat(cluster.store(stopped).level()).isEqualTo(FormatLevel.LIMITS);
        cluster.kill(stopped);
        cluster.tick(5 * ELECTION_TICKS);
        TestCluster.ok(setLimit());
    }

    @Test
    void aCommittedCommandOfAnUnknownKindStopsTheMember() {
        long follower = cluster.follower();
        cluster.tick(ELECTION_TICKS);
        long last = cluster.status(follower).log().lastIndex();
        long term = cluster.replica(follower).term();
        cluster.replica(follower).received(Message.builder(MessageType.MSG_APP).from(cluster.leader()).to(follower).term(term).logTerm(term)
                .index(last).commit(last + 1).entries(List.of(new Entry(term, last + 1, EntryType.NORMAL, new byte[]{2, 77}))).build());
        assertThatThrownBy(cluster::settle).isInstanceOf(NewerFormatException.class).hasMessage(
                "entry " + (last + 1) + " has command kind 77 in format 2, which this version does not support; use a newer raftd");
    }
}
