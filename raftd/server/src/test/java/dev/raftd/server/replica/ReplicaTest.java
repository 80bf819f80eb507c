package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.begin;
import static dev.raftd.server.replica.TestCluster.clientUrl;
import static dev.raftd.server.replica.TestCluster.failure;
import static dev.raftd.server.replica.TestCluster.ok;
import static dev.raftd.server.replica.TestCluster.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.LogResponse;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Outcome;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.StatusResponse.ActivityStatus;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.TestCluster.PendingReply;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaTest {
    private final TestCluster cluster = TestCluster.of(3, 1);

    @Test
    void aWriteThroughAnyMemberIsReadThroughEveryMember() {
        for (long id = 1; id <= 3; id++) {
            WriteResponse written = cluster.put(id, "key" + id, "value" + id);
            assertThat(written.index()).isPositive();
            for (long reader = 1; reader <= 3; reader++) {
                assertThat(cluster.get(reader, "key" + id)).isEqualTo("value" + id);
            }
        }
        cluster.converge();
        assertThat(cluster.store(1).revision()).isEqualTo(4);
    }

    @Test
    void aLargeResultIsReadableAlthoughACompactionFollowsInTheSameBatch() {
        long leader = cluster.leader();
        long revision = cluster.put(leader, "a", "x".repeat(70_000)).revision();
        Requests requests = cluster.replica(leader).requests();
        Write delete = new Write(List.of(), List.of(new Operation.Delete(KeyRange.ALL, true)), List.of());
        List<WriteResult> results = new ArrayList<>();
        requests.write(delete, null, answer -> {
            try (StoreView view = requests.store()) {
                results.add(view.read((WriteResult.DeferredRead) TestCluster.ok(answer).result()));
            }
        });
        CommandResult compacted = TestCluster.ok(cluster.ask(reply -> requests.write(new Command.Compact(revision + 1), null, reply)));
        assertThat(compacted.result()).isInstanceOf(WriteResult.Applied.class);
        assertThat(results).singleElement().isInstanceOf(WriteResult.Applied.class);
    }

    @Test
    void responsesContainIndexTermRevisionAndWhetherTheKeyExisted() {
        long leader = cluster.leader();
        WriteResponse first = cluster.put(leader, "a", "1");
        WriteResponse second = cluster.put(leader, "a", "2");
        assertThat(first.existed()).isFalse();
        assertThat(second.existed()).isTrue();
        assertThat(second.index()).isEqualTo(first.index() + 1);
        assertThat(second.revision()).isEqualTo(first.revision() + 1);
        assertThat(second.term()).isEqualTo(cluster.status(leader).raft().term());
    }

    @Test
    void statusReportsActivityAndWaitingRequests() {
        long leader = cluster.leader();
        ActivityStatus before = cluster.status(leader).activity();
        for (int i = 0; i < 5; i++) {
            cluster.put(leader, "a", "1");
        }
        cluster.get(leader, "a");
        ActivityStatus after = cluster.status(leader).activity();
        assertThat(after.totals().writes() - before.totals().writes()).isEqualTo(5);
        assertThat(after.totals().reads() - before.totals().reads()).isEqualTo(1);
        assertThat(after.totals().entriesAppended() - before.totals().entriesAppended()).isEqualTo(5);
        assertThat(after.totals().entriesApplied() - before.totals().entriesApplied()).isEqualTo(5);
        assertThat(after.disk().batches() - before.disk().batches()).isBetween(1L, 5L);
        assertThat(after.disk().syncs() - before.disk().syncs()).isBetween(1L, 5L);
        assertThat(after.messages().messagesSent()).isGreaterThan(before.messages().messagesSent());
        assertThat(after.messages().messagesReceived()).isGreaterThan(before.messages().messagesReceived());
        assertThat(after.totals().elections()).isPositive();
        assertThat(after.queues().writesWaiting()).isZero();
        assertThat(after.queues().readsWaiting()).isZero();
    }

    @Test
    void statusReportsTheLeadersUncommittedBytes() {
        long leader = cluster.leader();
        cluster.drops = m -> m.from() == leader;
        PendingReply<WriteResponse> write = begin(reply -> cluster.replica(leader).requests().write(put("a", "1"), null, reply));
        cluster.settle();
        assertThat(write.answer()).isNull();
        assertThat(cluster.status(leader).activity().uncommittedBytes()).isPositive();
        assertThat(cluster.status(leader).activity().queues().writesWaiting()).isEqualTo(1);
        assertThat(cluster.status(cluster.follower()).activity().uncommittedBytes()).isZero();
    }

    @Test
    void aFollowerDoesNotSyncANewCommitIndexAlone() {
        long leader = cluster.leader();
        long follower = cluster.follower();
        cluster.put(leader, "a", "1");
        long before = cluster.replica(follower).instruments().counters().syncs.count();
        for (int i = 0; i < 5; i++) {
            cluster.put(leader, "a", "2");
        }
        assertThat(cluster.replica(follower).instruments().counters().syncs.count() - before).isLessThanOrEqualTo(5);
    }

    @Test
    void heartbeatsOfANewTermAreAnsweredOnceTheTermIsDurable() {
        long leader = cluster.leader();
        long slow = cluster.follower();
        long third = 6 - leader - slow;
        long before = cluster.status(slow).raft().term();
        long[] answered = new long[1];
        cluster.drops = m -> {
            boolean answer = m.from() == slow && m.type() == MessageType.MSG_HEARTBEAT_RESP;
            answered[0] = answer ? Math.max(answered[0], m.term()) : answered[0];
            return false;
        };
        cluster.nodes.get(slow).diskStalled = true;
        ok(cluster.<TransferResponse>ask(reply -> cluster.replica(leader).requests().transfer(third, reply)));
        cluster.tick(5);
        assertThat(cluster.status(slow).raft().term()).isGreaterThan(before);
        assertThat(answered[0]).isLessThanOrEqualTo(before);
        cluster.nodes.get(slow).diskStalled = false;
        cluster.tick(5);
        assertThat(answered[0]).isGreaterThan(before);
    }

    @Test
    void aFailedCompareIsReportedAsNotApplied() {
        cluster.put(1, "a", "1");
        Result<WriteResponse> answer = cluster.ask(
                reply -> cluster.replica(2).requests().write(KeyWrite.put(Bytes.utf8("a"), Bytes.utf8("2"), KeyWrite.ABSENT), null, reply));
        assertThat(failure(answer).code()).isEqualTo(ErrorCode.COMPARE_FAILED);
        assertThat(failure(answer).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void aWriteRepeatedOnAnotherMemberWithItsIdempotencyKeyIsAppliedOnce() {
        RequestId key = new RequestId.IdempotencyKey(Bytes.utf8("once"));
        WriteResponse first = ok(cluster.ask(reply -> cluster.replica(1).requests().write(put("a", "1"), key, reply)));
        cluster.put(3, "a", "between");
        WriteResponse again = ok(cluster.ask(reply -> cluster.replica(2).requests().write(put("a", "1"), key, reply)));
        assertThat(again).isEqualTo(first);
        assertThat(cluster.get(1, "a")).isEqualTo("between");
        Result<WriteResponse> other = cluster.ask(reply -> cluster.replica(2).requests().write(put("a", "2"), key, reply));
        assertThat(failure(other).code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }

    @Test
    void aForwardedProposalDeliveredTwiceIsAppliedOnce() {
        long follower = cluster.follower();
        long before = cluster.store(follower).revision();
        cluster.repeats = message -> message.type() == MessageType.MSG_PROP;
        cluster.put(follower, "a", "1");
        cluster.tick(5);
        assertThat(cluster.store(follower).revision()).isEqualTo(before + 1);
    }

    @Test
    void writesOfOneTurnShareAProposal() {
        long leader = cluster.leader();
        cluster.tick(5);
        long seq = cluster.status(leader).readySeq();
        List<PendingReply<WriteResponse>> all = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            String key = "k" + i;
            all.add(begin(reply -> cluster.replica(leader).requests().write(put(key, "v"), null, reply)));
        }
        cluster.settle();
        List<Long> indexes = all.stream().map(asked -> ok(asked.answer()).index()).toList();
        assertThat(indexes).doesNotHaveDuplicates().isSorted();
        assertThat(cluster.status(leader).readySeq() - seq).isLessThan(20);
    }

    @Test
    void aWriteWaitsForALeader() {
        long leader = cluster.leader();
        long follower = cluster.follower();
        cluster.kill(leader);
        PendingReply<WriteResponse> asked = begin(reply -> cluster.replica(follower).requests().write(put("a", "1"), null, reply));
        cluster.until("an answer", () -> asked.answer() != null);
        // it was sent to the stopped leader, or waited for the next one
        if (asked.answer() instanceof Result.Failed<WriteResponse> failed) {
            assertThat(failed.failure().outcome()).isEqualTo(Outcome.UNKNOWN);
        }
        WriteResponse next = cluster.put(follower, "b", "2");
        assertThat(next.index()).isPositive();
    }

    @Test
    void aForwardedWriteThatWasLostIsSentToTheNextLeader() {
        long old = cluster.leader();
        long follower = cluster.follower();
        boolean[] lost = {false};
        cluster.drops = message -> message.type() == MessageType.MSG_PROP && !lost[0] && (lost[0] = true);
        PendingReply<WriteResponse> write = begin(reply -> cluster.replica(follower).requests().write(put("a", "1"), null, reply));
        cluster.settle();
        assertThat(lost[0]).isTrue();
        cluster.kill(old);
        cluster.until("an answer", () -> write.answer() != null);
        assertThat(ok(write.answer()).index()).isPositive();
    }

    @Test
    void aForwardedWriteIsSentAgainIfTheSameLeaderIsReelected() {
        cluster.until("all client URLs", () -> cluster.store(1).members().values().stream().allMatch(m -> m.clientUrl() != null));
        long leader = cluster.leader();
        long follower = cluster.follower();
        long other = 6 - leader - follower;
        long term = cluster.status(follower).raft().term();
        cluster.drops = message -> message.type() == MessageType.MSG_PROP;
        PendingReply<WriteResponse> write = begin(reply -> cluster.replica(follower).requests().write(put("a", "1"), null, reply));
        cluster.settle();
        cluster.drops = message -> false;
        cluster.isolate(follower);
        ok(cluster.<TransferResponse>ask(reply -> cluster.replica(leader).requests().transfer(other, reply)));
        ok(cluster.<TransferResponse>ask(reply -> cluster.replica(other).requests().transfer(leader, reply)));
        cluster.heal();
        cluster.tick(2);
        assertThat(cluster.status(follower).raft().term()).isEqualTo(term + 2);
        assertThat(ok(write.answer()).index()).isPositive();
    }

    @Test
    void aForwardedWriteReplicatedByAStoppedLeaderIsAppliedOnce() {
        long old = cluster.leader();
        long follower = cluster.follower();
        long revision = cluster.store(follower).revision();
        // no follower learns that the new entry is committed
        cluster.drops = message -> message.from() == old && message.type() == MessageType.MSG_APP && message.entries().isEmpty();
        PendingReply<WriteResponse> write = begin(reply -> cluster.replica(follower).requests().write(put("a", "1"), null, reply));
        cluster.settle();
        assertThat(write.answer()).isNull();
        cluster.drops = message -> false;
        cluster.kill(old);
        cluster.until("an answer", () -> write.answer() != null);
        assertThat(ok(write.answer()).existed()).isFalse();
        cluster.tick(5);
        assertThat(cluster.store(follower).revision()).isEqualTo(revision + 1);
    }

    @Test
    void aWriteWithoutALeaderTimesOutAsNotApplied() {
        long leader = cluster.leader();
        long follower = cluster.follower();
        cluster.isolate(follower);
        cluster.until("the follower has no leader", () -> cluster.replica(follower).leader() == 0);
        PendingReply<WriteResponse> write = begin(reply -> cluster.replica(follower).requests().write(put("a", "lost"), null, reply));
        PendingReply<StoreView> read = begin(reply -> cluster.replica(follower).requests().read(false, reply));
        cluster.tick(ReplicaConfig.ReplicaLimits.DEFAULT.requestTimeoutTicks() + 1);
        assertThat(failure(write.answer()).code()).isEqualTo(ErrorCode.NO_LEADER);
        assertThat(failure(write.answer()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(failure(read.answer()).code()).isEqualTo(ErrorCode.NO_LEADER);
        cluster.heal();
        assertThat(cluster.get(leader, "a")).isNull();
    }

    @Test
    void aWriteAtAnIsolatedLeaderTimesOutWithAnUnknownOutcome() {
        long old = cluster.leader();
        cluster.isolate(old);
        PendingReply<WriteResponse> write = begin(reply -> cluster.replica(old).requests().write(put("a", "isolated"), null, reply));
        cluster.tick(ReplicaConfig.ReplicaLimits.DEFAULT.requestTimeoutTicks() + 1);
        assertThat(failure(write.answer()).outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(failure(write.answer()).code()).isEqualTo(ErrorCode.NO_QUORUM);
    }

    @Test
    void aWriteOverwrittenByTheNextLeaderIsNotApplied() {
        long old = cluster.leader();
        cluster.isolate(old);
        PendingReply<WriteResponse> write = begin(reply -> cluster.replica(old).requests().write(put("a", "old"), null, reply));
        cluster.settle();
        long other = cluster.nodes.keySet().stream().filter(id -> id != old).findFirst().orElseThrow();
        cluster.until("another leader", () -> cluster.replica(other).leader() != old && cluster.replica(other).leader() != 0);
        cluster.put(cluster.replica(other).leader(), "a", "new");
        cluster.heal();
        cluster.until("an answer", () -> write.answer() != null);
        assertThat(failure(write.answer()).code()).isEqualTo(ErrorCode.LEADER_CHANGED);
        assertThat(failure(write.answer()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(cluster.get(old, "a")).isEqualTo("new");
    }

    @Test
    void anIsolatedLeaderServesOnlySerializableReads() {
        long old = cluster.leader();
        cluster.put(old, "a", "1");
        cluster.isolate(old);
        PendingReply<StoreView> read = begin(reply -> cluster.replica(old).requests().read(false, reply));
        cluster.settle();
        assertThat(read.answer()).isNull();
        long other = cluster.nodes.keySet().stream().filter(id -> id != old).findFirst().orElseThrow();
        cluster.until("another leader", () -> cluster.replica(other).leader() != old && cluster.replica(other).leader() != 0);
        cluster.put(other, "a", "2");
        assertThat(read.answer()).isNull();
        assertThat(cluster.view(old).get(Bytes.utf8("a")).value()).isEqualTo(Bytes.utf8("1"));
        cluster.heal();
        cluster.until("an answer", () -> read.answer() != null);
        assertThat(ok(read.answer()).get(Bytes.utf8("a")).value()).as("the read index request was repeated at the new leader")
                .isEqualTo(Bytes.utf8("2"));
    }

    @Test
    void aLostReadIndexRequestIsRepeated() {
        long follower = cluster.follower();
        cluster.put(follower, "a", "1");
        int[] lost = {0};
        cluster.drops = message -> message.type() == MessageType.MSG_READ_INDEX && lost[0]++ == 0;
        assertThat(cluster.get(follower, "a")).isEqualTo("1");
        assertThat(lost[0]).isGreaterThan(1);
    }

    @Test
    void aLeaderWithAStalledDiskCommitsThroughItsFollowers() {
        long leader = cluster.leader();
        cluster.nodes.get(leader).diskStalled = true;
        PendingReply<WriteResponse> write = begin(reply -> cluster.replica(leader).requests().write(put("a", "1"), null, reply));
        cluster.settle();
        long follower = cluster.follower();
        cluster.tick(2);
        assertThat(cluster.status(leader).log().committed()).as("a quorum of disks, not the leader's own")
                .isEqualTo(cluster.status(follower).log().lastIndex());
        assertThat(write.answer()).as("the leader applies an entry only once it is durable locally").isNull();
        cluster.nodes.get(leader).diskStalled = false;
        cluster.settle();
        assertThat(ok(write.answer()).index()).isPositive();
    }

    @Test
    void aWriteIsAcknowledgedOnlyWhenAQuorumHasItOnDisk() {
        long leader = cluster.leader();
        cluster.nodes.values().forEach(node -> node.diskStalled = true);
        PendingReply<WriteResponse> write = begin(reply -> cluster.replica(leader).requests().write(put("a", "1"), null, reply));
        cluster.tick(3);
        assertThat(write.answer()).isNull();
        assertThat(cluster.status(leader).log().committed()).isLessThan(cluster.status(leader).log().lastIndex());
        cluster.nodes.values().forEach(node -> node.diskStalled = false);
        cluster.settle();
        assertThat(write.answer()).isInstanceOf(Result.Ok.class);
    }

    @Test
    void acknowledgedWritesSurviveARestartOfAllMembers() {
        for (int i = 0; i < 20; i++) {
            cluster.put(1 + i % 3, "k" + i, "v" + i);
        }
        long term = cluster.status(1).raft().term();
        for (long id = 1; id <= 3; id++) {
            cluster.kill(id);
        }
        for (long id = 1; id <= 3; id++) {
            cluster.start(id);
        }
        cluster.leader();
        assertThat(cluster.status(1).raft().term()).isGreaterThanOrEqualTo(term);
        for (int i = 0; i < 20; i++) {
            assertThat(cluster.get(1 + i % 3, "k" + i)).isEqualTo("v" + i);
        }
        assertThat(ok(cluster.ask(cluster.replica(2).requests()::members)).members()).hasSize(3);
    }

    @Test
    void aSingleMemberServesRequests() {
        TestCluster one = TestCluster.of(1, 5);
        one.put(1, "a", "1");
        assertThat(one.get(1, "a")).isEqualTo("1");
        one.kill(1);
        one.start(1);
        one.leader();
        assertThat(one.get(1, "a")).isEqualTo("1");
    }

    @Test
    void aSingleVoterLeadsWithoutWaitingForAnElectionTimeout() {
        TestCluster one = new TestCluster(5);
        one.bootstrap(1);
        one.put(1, "a", "1");
        one.kill(1);
        Replica restarted = one.start(1);
        assertThat(restarted.recovered()).isNotDone();
        one.settle();
        assertThat(restarted.recovered()).isCompleted();
        assertThat(restarted.leader()).isEqualTo(1);
    }

    @Test
    void recoveryEndsWhenAllCommittedEntriesAreAppliedEvenWithoutALeader() {
        long follower = cluster.follower();
        cluster.put(cluster.leader(), "a", "1");
        cluster.tick(3);
        cluster.kill(follower);
        cluster.isolate(follower);
        Replica restarted = cluster.start(follower);
        assertThat(restarted.membersNow().members()).isEmpty();
        cluster.settle();
        assertThat(restarted.recovered()).isCompleted();
        assertThat(restarted.leader()).isZero();
        assertThat(restarted.membersNow().members()).hasSize(3);
    }

    @Test
    void aMemberCampaignsOnlyAfterItHasReplayedItsLog() {
        TestCluster two = TestCluster.of(2, 5);
        long leader = two.leader();
        for (int i = 0; i < 90; i++) {
            two.put(leader, "large", "x".repeat(600_000));
        }
        two.kill(leader);
        Replica restarted = two.start(leader);
        restarted.raft.setRandomizedElectionTimeout(4);
        long nowNanos = 1;
        while (!restarted.recovered().isDone()) {
            assertThat(restarted.view().state()).isEqualTo(StateType.FOLLOWER);
            restarted.runOnce(nowNanos += 10_000_000_000L);
        }
        assertThat(restarted.loop.tick()).as("ticks during the replay").isGreaterThan(4);
        for (int i = 0; i < TestCluster.ELECTION_TICKS; i++) {
            restarted.runOnce(nowNanos += 10_000_000_000L);
        }
        assertThat(restarted.view().state()).isEqualTo(StateType.PRE_CANDIDATE);
    }

    @Test
    void membersAnnounceTheirClientUrls() {
        cluster.until("all client URLs", () -> cluster.store(1).members().values().stream().allMatch(m -> m.clientUrl() != null));
        MembersResponse members = ok(cluster.ask(cluster.replica(1).requests()::members));
        long leader = cluster.leader();
        assertThat(members.clusterId()).isEqualTo("000000000000002a");
        assertThat(members.members()).containsExactly(member(1, leader), member(2, leader), member(3, leader));
        assertThat(cluster.replica(1).requests().leaderPeerUrl()).isEqualTo(TestCluster.peerUrl(leader));
    }

    private static Member member(long id, long leader) {
        return new Member(id, TestCluster.peerUrl(id), clientUrl(id), false, id == leader, null, "member-" + id, List.of());
    }

    @Test
    void statusReportsTheLeadersProgressOfEachPeer() {
        long leader = cluster.leader();
        cluster.put(leader, "a", "1");
        cluster.tick(3);
        StatusResponse status = cluster.status(leader);
        assertThat(status.raft().role()).isEqualTo("StateLeader");
        assertThat(status.raft().lead()).isEqualTo(leader);
        assertThat(status.peers()).hasSize(3).allSatisfy(peer -> {
            assertThat(peer.state()).isEqualTo("StateReplicate");
            assertThat(peer.match()).isEqualTo(status.log().lastIndex());
        });
        assertThat(status.store().keys()).isEqualTo(1);
        assertThat(status.log().applied()).isEqualTo(status.log().committed()).isEqualTo(status.log().lastIndex());
        assertThat(status.log().stable().stableIndex()).isEqualTo(status.log().lastIndex());
        StatusResponse follower = cluster.status(cluster.follower());
        assertThat(follower.raft().role()).isEqualTo("StateFollower");
        assertThat(follower.peers()).isEmpty();
    }

    @Test
    void theLogListsEachEntryWithItsStateAndText() {
        long leader = cluster.leader();
        cluster.put(leader, "a", "1");
        cluster.nodes.get(leader).diskStalled = true;
        begin((Reply<WriteResponse> reply) -> cluster.replica(leader).requests().write(put("b", "2"), null, reply));
        cluster.settle();
        LogResponse log = ok(cluster.ask(reply -> cluster.replica(leader).inspection().log(0, 0, 100, reply)));
        LogEntry last = log.entries().getLast();
        LogEntry before = log.entries().get(log.entries().size() - 2);
        assertThat(last.text()).isEqualTo("put \"b\" \"2\"");
        assertThat(last.place()).isEqualTo("in-progress");
        assertThat(last.applied()).isFalse();
        assertThat(before.place()).isEqualTo("stable");
        assertThat(log.entries().getFirst().text()).isEqualTo("v1");
        assertThat(log.entries().getFirst().type()).isEqualTo("EntryConfChange");
        LogResponse two = ok(cluster.ask(reply -> cluster.replica(leader).inspection().log(2, 0, 2, reply)));
        assertThat(two.entries()).extracting(LogEntry::index).containsExactly(2L, 3L);
        assertThat(two.next()).isEqualTo(4);
        assertThat(log.next()).isNull();
    }

    @Test
    void readysAreKeptAndSentToFollowers() throws Exception {
        long leader = cluster.leader();
        List<ReadyTrace> seen = new ArrayList<>();
        AutoCloseable following = cluster.replica(leader).inspection().followReadys(seen::add);
        cluster.put(leader, "a", "1");
        assertThat(seen).isNotEmpty().anySatisfy(trace -> assertThat(trace.text()).contains("EntryNormal put \"a\" \"1\""));
        List<ReadyTrace> last = cluster.replica(leader).inspection().lastReadys(seen.size());
        assertThat(last).containsSequence(seen.subList(seen.size() - 2, seen.size()));
        following.close();
        int count = seen.size();
        cluster.put(leader, "a", "2");
        assertThat(seen).hasSize(count);
    }

    @Test
    void leadershipIsTransferredOnRequest() {
        long leader = cluster.leader();
        long follower = cluster.follower();
        TransferResponse done = ok(cluster.ask(reply -> cluster.replica(leader).requests().transfer(follower, reply)));
        assertThat(done.leader()).isEqualTo(follower);
        assertThat(cluster.leader()).isEqualTo(follower);
        Result<TransferResponse> notLeader = cluster.ask(reply -> cluster.replica(leader).requests().transfer(follower, reply));
        assertThat(failure(notLeader).code()).isEqualTo(ErrorCode.LEADER_CHANGED);
        Result<TransferResponse> unknownMember = cluster.ask(reply -> cluster.replica(follower).requests().transfer(9, reply));
        assertThat(failure(unknownMember).code()).isEqualTo(ErrorCode.MEMBER_NOT_FOUND);
    }

    @Test
    void aTransferToAStoppedMemberFailsAndWritesContinue() {
        long leader = cluster.leader();
        long follower = cluster.follower();
        cluster.kill(follower);
        PendingReply<TransferResponse> transfer = begin(reply -> cluster.replica(leader).requests().transfer(follower, reply));
        PendingReply<WriteResponse> write = begin(reply -> cluster.replica(leader).requests().write(put("a", "1"), null, reply));
        cluster.until("both responses", () -> transfer.answer() != null && write.answer() != null);
        assertThat(failure(transfer.answer()).code()).isEqualTo(ErrorCode.TRANSFER_FAILED);
        assertThat(ok(write.answer()).index()).as("delayed during the transfer").isPositive();
    }

    @Test
    void aStoppingLeaderTransfersItsLeadershipAndRejectsRequests() {
        long leader = cluster.leader();
        Replica replica = cluster.replica(leader);
        replica.refuseRequests();
        var transferred = replica.transferLeadership();
        cluster.until("the leadership is transferred", transferred::isDone);
        assertThat(replica.leader()).isNotEqualTo(leader).isNotZero();
        Result<WriteResponse> refused = cluster.ask(reply -> replica.requests().write(put("a", "1"), null, reply));
        assertThat(failure(refused).code()).isEqualTo(ErrorCode.SHUTTING_DOWN);
    }

    @Test
    void aStoppingLeaderFindsASuccessorRightAfterItsQuorumCheck() {
        long leader = cluster.leader();
        Replica replica = cluster.replica(leader);
        int ticks = replica.config.timing().electionTicks();
        cluster.until("the tick before the check", () -> replica.raft.diagnostics().electionElapsed() == ticks - 1);
        cluster.isolate(leader);
        cluster.tick(1);
        cluster.heal();
        var transferred = replica.transferLeadership();
        cluster.until("the leadership is transferred", transferred::isDone);
        assertThat(replica.leader()).isNotEqualTo(leader).isNotZero();
    }

    @Test
    void waitingRequestsAreAnsweredWhenTheMemberStops() {
        long follower = cluster.follower();
        cluster.isolate(follower);
        PendingReply<WriteResponse> forwarded = begin(reply -> cluster.replica(follower).requests().write(put("a", "1"), null, reply));
        cluster.settle();
        PendingReply<StoreView> read = begin(reply -> cluster.replica(follower).requests().read(false, reply));
        var answered = cluster.replica(follower).failRequests();
        cluster.settle();
        assertThat(answered).isDone();
        assertThat(failure(forwarded.answer()).outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(failure(read.answer()).code()).isEqualTo(ErrorCode.SHUTTING_DOWN);
    }

    @Test
    void writesBeyondTheWaitingLimitAreRejectedImmediately() {
        cluster.nodes.values().forEach(node -> node.diskStalled = true);
        List<PendingReply<WriteResponse>> all = new ArrayList<>();
        for (int i = 0; i <= ReplicaConfig.ReplicaLimits.DEFAULT.waitingMax(); i++) {
            all.add(begin(reply -> cluster.replica(1).requests().write(put("a", "1"), null, reply)));
        }
        assertThat(failure(all.getLast().answer()).code()).isEqualTo(ErrorCode.OVERLOADED);
        cluster.nodes.values().forEach(node -> node.diskStalled = false);
        cluster.until("all answered", () -> all.stream().allMatch(asked -> asked.answer() != null));
        assertThat(all.subList(0, all.size() - 1)).allSatisfy(asked -> assertThat(asked.answer()).isInstanceOf(Result.Ok.class));
    }

    @Test
    void waitingWritesAreLimitedByTheirSize() {
        ReplicaConfig.ReplicaLimits d = ReplicaConfig.ReplicaLimits.DEFAULT;
        TestCluster small = TestCluster.of(3, 1, new ReplicaConfig.ReplicaLimits(d.requestTimeoutTicks(), d.waitingMax(), d.compaction(),
                d.promoteLagMax(), d.readys(), new ReplicaConfig.FlowControl(256, 1 << 20, 32 << 20), d.stalledMillis()));
        long member = small.follower();
        small.isolate(member);
        KeyWrite large = put("a", "x".repeat(1_000_000));
        for (int round = 0; round < 2; round++) {
            List<PendingReply<WriteResponse>> all = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                all.add(begin(reply -> small.replica(member).requests().write(large, null, reply)));
            }
            assertThat(all.stream().filter(write -> write.answer() == null).count()).isEqualTo(16);
            assertThat(failure(all.getLast().answer()).code()).isEqualTo(ErrorCode.OVERLOADED);
            small.until("all have timed out", () -> all.stream().allMatch(write -> write.answer() != null));
        }
    }
}
