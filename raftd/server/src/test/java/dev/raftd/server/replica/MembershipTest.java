package dev.raftd.server.replica;

import static dev.raftd.server.replica.TestCluster.begin;
import static dev.raftd.server.replica.TestCluster.failure;
import static dev.raftd.server.replica.TestCluster.ok;
import static dev.raftd.server.replica.TestCluster.peerUrl;
import static dev.raftd.server.replica.TestCluster.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.raftd.api.ChangePreview;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.LogResponse;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Outcome;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.TestCluster.PendingReply;
import dev.raftd.server.replica.membership.PeerProbe;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.server.store.members.ServingRole;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class MembershipTest {
    private final TestCluster cluster = TestCluster.of(3, 2);

    private Result<MembersResponse> ask(long at, MemberChange change, boolean force) {
        return cluster.ask(reply -> cluster.replica(at).requests().change(change, force, reply));
    }

    private Result<MembersResponse> ask(MemberChange change) {
        return ask(cluster.leader(), change, false);
    }

    private Result<MembersResponse> add(long at, long id, boolean learner) {
        return ask(at, new MemberChange.Add(id, peerUrl(id), learner), false);
    }

    private Result<MembersResponse> remove(long id) {
        return ask(new MemberChange.Remove(id));
    }

    private Result<MembersResponse> promote(long id) {
        return ask(new MemberChange.Promote(id));
    }

    private ChangePreview preview(MemberChange change) {
        return ok(cluster.ask(reply -> cluster.replica(cluster.leader()).requests().preview(change, reply)));
    }

    private static String text(long... ids) {
        return LongStream.of(ids).sorted().mapToObj(Long::toString).collect(Collectors.joining(", "));
    }

    private List<Long> voters() {
        return cluster.status(cluster.leader()).config().voters();
    }

    @Test
    void aLearnerCatchesUpAndIsPromoted() {
        cluster.put(1, "a", "1");
        MembersResponse added = ok(add(cluster.leader(), 4, true));
        assertThat(added.members()).contains(new Member(4, peerUrl(4), null, true, false, null, null, List.of()));
        cluster.join(4);
        cluster.until("member 4 caught up", () -> cluster.store(4).usage().keys() == 1);
        assertThat(cluster.get(4, "a")).isEqualTo("1");
        cluster.until("the promotion", () -> promote(4) instanceof Result.Ok);
        cluster.converge();
        assertThat(cluster.status(4).config().voters()).containsExactly(1L, 2L, 3L, 4L);
        assertThat(cluster.status(4).config().learners()).isEmpty();
        cluster.put(4, "b", "2");
        assertThat(cluster.get(1, "b")).isEqualTo("2");
        cluster.until("member 4 announced", () -> cluster.store(1).members().get(4L).clientUrl() != null);
    }

    @Test
    void aJoinedMemberRestarts() {
        ok(add(cluster.leader(), 4, false));
        cluster.join(4);
        cluster.put(1, "a", "1");
        cluster.until("member 4 caught up", () -> cluster.store(4).usage().keys() == 1);
        cluster.kill(4);
        cluster.join(4);
        cluster.put(1, "b", "2");
        assertThat(cluster.get(4, "b")).isEqualTo("2");
    }

    @Test
    void idsAndPeerUrlsAreUnique() {
        long leader = cluster.leader();
        assertThat(failure(add(leader, 2, false)).code()).isEqualTo(ErrorCode.MEMBER_EXISTS);
        assertThat(failure(add(leader, 0, false)).code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(failure(add(leader, -1, false)).code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        Result<MembersResponse> sameUrl = ask(new MemberChange.Add(7, peerUrl(2), true));
        assertThat(failure(sameUrl).code()).isEqualTo(ErrorCode.MEMBER_EXISTS);
        ok(add(leader, 4, true));
        ok(remove(4));
        assertThat(failure(add(leader, 4, true)).code()).as("ids are never reused").isEqualTo(ErrorCode.MEMBER_EXISTS);
        assertThat(failure(remove(4)).code()).isEqualTo(ErrorCode.MEMBER_NOT_FOUND);
    }

    @Test
    void peerUrlOfAMemberCanChange() {
        long follower = cluster.follower();
        MembersResponse moved = ok(ask(new MemberChange.UpdatePeerUrl(follower, peerUrl(9))));
        assertThat(moved.members()).filteredOn(m -> m.id() == follower).extracting(Member::peerUrl, Member::learner)
                .containsExactly(tuple(peerUrl(9), false));
        ok(ask(new MemberChange.UpdatePeerUrl(follower, peerUrl(9))));
        assertThat(failure(ask(new MemberChange.UpdatePeerUrl(cluster.leader(), peerUrl(9)))).code()).isEqualTo(ErrorCode.MEMBER_EXISTS);
        assertThat(failure(ask(new MemberChange.UpdatePeerUrl(8, peerUrl(8)))).code()).isEqualTo(ErrorCode.MEMBER_NOT_FOUND);
    }

    @Test
    void aRemovedFollowerReportsItsRemovalToClients() {
        long follower = cluster.follower();
        MembersResponse remaining = ok(remove(follower));
        assertThat(remaining.members()).extracting(Member::id).doesNotContain(follower).hasSize(2);
        // the leader no longer sends to it, so it learns this from the members that it contacts
        cluster.tick(1);
        Result<WriteResponse> write = cluster.ask(reply -> cluster.replica(follower).requests().write(put("a", "1"), null, reply));
        Result<StoreView> read = cluster.ask(reply -> cluster.replica(follower).requests().read(true, reply));
        assertThat(failure(write).code()).isEqualTo(ErrorCode.MEMBER_REMOVED);
        assertThat(failure(read).code()).isEqualTo(ErrorCode.MEMBER_REMOVED);
        cluster.kill(follower);
        cluster.put(cluster.leader(), "a", "1");
    }

    @Test
    void aRemovedLeaderReportsItsRemovalAndTheOthersElectANewLeader() {
        long leader = cluster.leader();
        ok(remove(leader));
        Result<WriteResponse> write = cluster.ask(reply -> cluster.replica(leader).requests().write(put("a", "1"), null, reply));
        assertThat(failure(write).code()).isEqualTo(ErrorCode.MEMBER_REMOVED);
        cluster.kill(leader);
        long next = cluster.leader();
        assertThat(next).isNotEqualTo(leader);
        cluster.put(next, "a", "1");
        cluster.start(leader);
        cluster.settle();
        Result<WriteResponse> again = cluster.ask(reply -> cluster.replica(leader).requests().write(put("a", "1"), null, reply));
        assertThat(failure(again).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void aRemovalThatWouldLoseTheQuorumIsRejected() {
        long leader = cluster.leader();
        long dead = cluster.follower();
        long alive = 6 - leader - dead;
        cluster.kill(dead);
        cluster.tick(2 * TestCluster.ELECTION_TICKS);
        Failure rejected = failure(remove(alive));
        assertThat(rejected.code()).isEqualTo(ErrorCode.CONF_CHANGE_REFUSED);
        assertThat(rejected.detail())
                .isEqualTo("of the 2 voters after the change (" + text(leader, dead) + "), only 1 is healthy (" + leader
                        + "), but a quorum needs 2");
        ok(remove(dead));
    }

    @Test
    void theOnlyVoterCannotBeRemoved() {
        TestCluster one = TestCluster.of(1, 3);
        Result<MembersResponse> removal = one.ask(reply -> one.replica(1).requests().change(new MemberChange.Remove(1), true, reply));
        assertThat(failure(removal).code()).isEqualTo(ErrorCode.CONF_CHANGE_REFUSED);
        ok(one.ask((Reply<MembersResponse> reply) -> one.replica(1).requests().change(new MemberChange.Add(2, peerUrl(2), false), false,
                reply)));
        one.join(2);
        one.put(1, "a", "1");
        assertThat(one.get(2, "a")).isEqualTo("1");
        one.until("two voters", () -> one.status(2).config().voters().size() == 2);
    }

    @Test
    void aLaggingLearnerIsNotPromoted() {
        ok(add(cluster.leader(), 4, true));
        Failure rejected = failure(promote(4));
        assertThat(rejected.code()).isEqualTo(ErrorCode.CONF_CHANGE_REFUSED);
        assertThat(rejected.detail()).contains("entries behind");
        assertThat(failure(promote(2)).code()).as("already a voter").isEqualTo(ErrorCode.CONF_CHANGE_REFUSED);
        assertThat(failure(promote(9)).code()).isEqualTo(ErrorCode.MEMBER_NOT_FOUND);
    }

    /// The log is so short that the number of missing entries is within the limit.
    @Test
    void aLearnerThatRespondsButReceivesNoEntriesIsNotPromoted() {
        ok(add(cluster.leader(), 4, true));
        cluster.drops = m -> m.to() == 4 && m.type() != MessageType.MSG_HEARTBEAT;
        cluster.join(4);
        cluster.tick(3);
        assertThat(failure(promote(4)).detail()).endsWith("entries behind");
    }

    @Test
    void onlyTheLeaderAcceptsMembershipChanges() {
        Failure rejected = failure(add(cluster.follower(), 4, true));
        assertThat(rejected.code()).isEqualTo(ErrorCode.LEADER_CHANGED);
        assertThat(rejected.outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }

    @Test
    void aSecondChangeIsRejectedUntilTheFirstIsApplied() {
        long leader = cluster.leader();
        PendingReply<MembersResponse> first = begin(
                reply -> cluster.replica(leader).requests().change(new MemberChange.Add(4, peerUrl(4), true), false, reply));
        PendingReply<MembersResponse> second = begin(
                reply -> cluster.replica(leader).requests().change(new MemberChange.Add(5, peerUrl(5), true), false, reply));
        cluster.settle();
        assertThat(ok(first.answer()).members()).hasSize(4);
        assertThat(failure(second.answer()).code()).isEqualTo(ErrorCode.CONF_CHANGE_REFUSED);
        assertThat(failure(second.answer()).detail()).endsWith("is not applied yet; wait until it is complete");
    }

    @Test
    void aChangeProposedByAnIsolatedLeaderIsNotApplied() {
        long old = cluster.leader();
        cluster.isolate(old);
        PendingReply<MembersResponse> change = begin(
                reply -> cluster.replica(old).requests().change(new MemberChange.Add(4, peerUrl(4), true), false, reply));
        cluster.settle();
        long other = cluster.nodes.keySet().stream().filter(id -> id != old).findFirst().orElseThrow();
        cluster.until("another leader", () -> cluster.replica(other).leader() != old && cluster.replica(other).leader() != 0);
        cluster.put(other, "a", "1");
        cluster.heal();
        cluster.until("an answer", () -> change.answer() != null);
        assertThat(failure(change.answer()).code()).isEqualTo(ErrorCode.LEADER_CHANGED);
        assertThat(failure(change.answer()).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(ok(cluster.ask(cluster.replica(old).requests()::members)).members()).hasSize(3);
    }

    /// The index of the lost change was far beyond the end of the new log.
    @Test
    void aLostChangeDoesNotBlockLaterOnes() {
        long old = cluster.leader();
        cluster.isolate(old);
        for (int i = 0; i < 20; i++) {
            begin((Reply<WriteResponse> reply) -> cluster.replica(old).requests().write(put("a", "1"), null, reply));
        }
        begin((Reply<MembersResponse> reply) -> cluster.replica(old).requests().change(new MemberChange.Add(4, peerUrl(4), true), false,
                reply));
        cluster.settle();
        long other = cluster.nodes.keySet().stream().filter(id -> id != old).findFirst().orElseThrow();
        cluster.until("another leader", () -> cluster.replica(other).leader() != old && cluster.replica(other).leader() != 0);
        cluster.heal();
        cluster.put(cluster.leader(), "b", "2");
        cluster.converge();
        ok(cluster.ask((Reply<TransferResponse> reply) -> cluster.replica(cluster.leader()).requests().transfer(old, reply)));
        cluster.tick(1);
        assertThat(ok(add(old, 5, true)).members()).hasSize(4);
    }

    // adding a voter

    @Test
    void aNewVoterIsPromotedAutomaticallyOnceItHasCaughtUp() {
        ok(add(cluster.leader(), 4, false));
        cluster.tick(3);
        Member waiting = ok(cluster.ask(cluster.replica(cluster.leader()).requests()::members)).members().getLast();
        assertThat(waiting.learner()).isTrue();
        assertThat(waiting.pendingRole().becomes()).isEqualTo("voter");
        assertThat(waiting.pendingRole().waitsFor()).contains("not responding");
        assertThat(voters()).containsExactly(1L, 2L, 3L);
        cluster.join(4);
        cluster.until("the promotion", () -> voters().size() == 4);
        cluster.converge();
        assertThat(ok(cluster.ask(cluster.replica(4).requests()::members)).members())
                .allMatch(m -> !m.learner() && m.pendingRole() == null);
    }

    @Test
    void aMemberAddedAsLearnerIsNotPromotedAutomatically() {
        ok(add(cluster.leader(), 4, true));
        cluster.join(4);
        cluster.until("member 4 caught up", () -> cluster.store(4).members().containsKey(4L));
        cluster.tick(5 * TestCluster.ELECTION_TICKS);
        assertThat(voters()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void theNextLeaderCompletesAPromotion() {
        ok(add(cluster.leader(), 4, false));
        long first = cluster.leader();
        for (long id : List.of(1L, 2L, 3L)) {
            cluster.kill(id);
        }
        for (long id : List.of(1L, 2L, 3L)) {
            cluster.start(id);
        }
        cluster.isolate(first);
        cluster.until("another leader", () -> cluster.replica(first == 1 ? 2 : 1).leader() != first
                && cluster.replica(first == 1 ? 2 : 1).leader() != 0);
        cluster.heal();
        cluster.join(4);
        cluster.until("the promotion", () -> voters().size() == 4);
        cluster.put(4, "a", "1");
    }

    @Test
    void aNewVoterIsNotPromotedWhileThatWouldLoseTheQuorum() {
        long dead = cluster.follower();
        ok(add(cluster.leader(), 4, false));
        cluster.join(4);
        cluster.until("four voters", () -> voters().size() == 4);
        ok(add(cluster.leader(), 5, false));
        cluster.kill(dead);
        cluster.tick(2 * TestCluster.ELECTION_TICKS);
        cluster.kill(4); // two of four voters are left, which is not a quorum until member 4 is back
        cluster.tick(5);
        cluster.join(5);
        cluster.tick(5);
        cluster.start(4);
        cluster.until("five voters", () -> voters().size() == 5);
    }

    // replacing a member

    @Test
    void aMemberIsReplacedInOneJointChange() {
        cluster.put(1, "a", "1");
        long old = cluster.follower();
        MembersResponse started = ok(ask(new MemberChange.Replace(old, 4, peerUrl(4))));
        assertThat(started.members()).hasSize(4);
        assertThat(started.members().stream().filter(m -> m.id() == old).findFirst().orElseThrow().pendingRole().replacedBy()).isEqualTo(4);
        cluster.join(4);
        cluster.until("the replacement", () -> cluster.store(4).wasRemoved(old));
        assertThat(voters()).hasSize(3).contains(4L).doesNotContain(old);
        assertThat(cluster.status(cluster.leader()).config().votersOutgoing()).isEmpty();
        cluster.until("the replaced member may stop", () -> cluster.nodes.get(old).ended);
        cluster.kill(old);
        assertThat(cluster.get(4, "a")).isEqualTo("1");
    }

    @Test
    void aStoppedMemberIsReplacedAtTheSameUrl() {
        long old = cluster.follower();
        cluster.kill(old);
        cluster.tick(2 * TestCluster.ELECTION_TICKS);
        ok(ask(new MemberChange.Replace(old, 4, peerUrl(old))));
        cluster.join(4);
        cluster.until("the replacement", () -> voters().contains(4L));
        cluster.until("left the joint configuration", () -> cluster.store(4).wasRemoved(old));
        assertThat(cluster.store(4).members().get(4L).peerUrl()).isEqualTo(peerUrl(old));
    }

    @Test
    void aLeaderTransfersItsLeadershipBeforeItIsReplaced() {
        long old = cluster.leader();
        ok(ask(new MemberChange.Replace(old, 4, peerUrl(4))));
        cluster.join(4);
        cluster.until("the replacement", () -> cluster.store(4).wasRemoved(old));
        cluster.kill(old);
        assertThat(voters()).hasSize(3).contains(4L).doesNotContain(old);
        cluster.put(4, "a", "1");
    }

    @Test
    void theOnlyVoterCanBeReplaced() {
        TestCluster one = TestCluster.of(1, 3);
        one.put(1, "a", "1");
        ok(one.ask((Reply<MembersResponse> reply) -> one.replica(1).requests().change(new MemberChange.Replace(1, 2, peerUrl(2)), false,
                reply)));
        one.join(2);
        one.until("the replacement", () -> one.store(2).wasRemoved(1));
        one.until("the replaced member may stop", () -> one.nodes.get(1L).ended);
        one.kill(1);
        one.until("member 2 leads alone", () -> one.replica(2).leader() == 2);
        assertThat(one.get(2, "a")).isEqualTo("1");
    }

    @Test
    void aReplacementContinuesWhenTheLeaderStopsInTheJointConfiguration() {
        long old = cluster.leader();
        long next = cluster.follower();
        ok(cluster.ask((Reply<TransferResponse> reply) -> cluster.replica(old).requests().transfer(next, reply)));
        ok(ask(new MemberChange.Replace(old, 4, peerUrl(4))));
        // no follower receives the entry that leaves the joint configuration
        cluster.drops = m -> m.entries().stream().anyMatch(e -> e.type() == EntryType.CONF_CHANGE_V2 && e.data().length == 0);
        cluster.join(4);
        cluster.until("the joint configuration", () -> !cluster.status(next).config().votersOutgoing().isEmpty());
        cluster.kill(next);
        cluster.drops = m -> false;
        cluster.start(next);
        cluster.until("the end of the joint configuration", () -> cluster.store(4).wasRemoved(old));
        assertThat(voters()).hasSize(3).contains(4L).doesNotContain(old);
    }

    @Test
    void removingTheNewMemberCancelsTheReplacement() {
        long old = cluster.follower();
        ok(ask(new MemberChange.Replace(old, 4, peerUrl(4))));
        assertThat(failure(ask(new MemberChange.Replace(old, 5, peerUrl(5)))).detail())
                .isEqualTo("member 4 is already replacing member " + old);
        ok(remove(4));
        cluster.tick(3 * TestCluster.ELECTION_TICKS);
        assertThat(ok(cluster.ask(cluster.replica(old).requests()::members)).members()).hasSize(3).allMatch(m -> m.pendingRole() == null);
        assertThat(failure(ask(new MemberChange.Replace(old, 4, peerUrl(4)))).detail()).contains("choose an id that was never used");
    }

    @Test
    void theNewMemberIsPromotedWithoutAJointChangeIfTheOldOneWasRemovedMeanwhile() {
        long leader = cluster.leader();
        long old = cluster.follower();
        ok(ask(new MemberChange.Replace(old, 4, peerUrl(4))));
        ok(remove(old));
        long before = cluster.status(leader).log().lastIndex();
        cluster.join(4);
        cluster.until("the promotion", () -> voters().contains(4L));
        LogResponse log = ok(cluster.ask(reply -> cluster.replica(leader).inspection().log(before + 1, 0, 100, reply)));
        assertThat(log.entries()).filteredOn(entry -> entry.type().contains("ConfChange")).hasSize(1);
    }

    @Test
    void learnersAndUnknownMembersCannotBeReplaced() {
        ok(add(cluster.leader(), 4, true));
        assertThat(failure(ask(new MemberChange.Replace(4, 5, peerUrl(5)))).code()).isEqualTo(ErrorCode.CONF_CHANGE_REFUSED);
        assertThat(failure(ask(new MemberChange.Replace(9, 5, peerUrl(5)))).code()).isEqualTo(ErrorCode.MEMBER_NOT_FOUND);
        assertThat(failure(ask(new MemberChange.Replace(1, 2, peerUrl(5)))).code()).isEqualTo(ErrorCode.MEMBER_EXISTS);
    }

    // previews and forced changes

    @Test
    void aPreviewDescribesARemovalWithoutProposingIt() {
        long before = cluster.status(cluster.leader()).log().lastIndex();
        ChangePreview preview = preview(new MemberChange.Remove(cluster.follower()));
        assertThat(preview.refusal()).isNull();
        assertThat(preview.stages()).extracting(ChangePreview.ConfigStage::name).containsExactly("now", "then");
        assertThat(preview.stages()).extracting(ChangePreview.ConfigStage::survives).containsExactly(1, 0);
        assertThat(preview.stages()).extracting(ChangePreview.ConfigStage::survivesNow).containsExactly(1, 0);
        assertThat(preview.stages().getLast().voters()).hasSize(2);
        assertThat(cluster.status(cluster.leader()).log().lastIndex()).isEqualTo(before);
    }

    @Test
    void aPreviewShowsTheJointConfigurationOfAReplacement() {
        ChangePreview preview = preview(new MemberChange.Replace(1, 4, peerUrl(4)));
        assertThat(preview.stages()).extracting(ChangePreview.ConfigStage::name).containsExactly("now", "then", "caught up", "after that");
        ChangePreview.ConfigStage joint = preview.stages().get(2);
        assertThat(joint.voters()).containsExactly(2L, 3L, 4L);
        assertThat(joint.votersOutgoing()).containsExactly(1L, 2L, 3L);
        assertThat(joint.quorumOutgoing()).isEqualTo(2);
        assertThat(preview.stages().getLast().voters()).containsExactly(2L, 3L, 4L);
        assertThat(preview.stages().getLast().votersOutgoing()).isEmpty();
    }

    @Test
    void theRiskOfAForcedRemovalIsReported() {
        long leader = cluster.leader();
        long dead = cluster.follower();
        long alive = 6 - leader - dead;
        cluster.kill(dead);
        cluster.tick(2 * TestCluster.ELECTION_TICKS);
        ChangePreview preview = preview(new MemberChange.Remove(alive));
        assertThat(preview.refusal()).contains("a quorum needs 2");
        assertThat(preview.forceable()).isTrue();
        assertThat(preview.risk()).isEqualTo("the cluster cannot serve requests or change members until member " + dead
                + " is healthy; if that never happens, the cluster is lost");
        assertThat(preview.stages().getLast().survivesNow()).isEqualTo(-1);
        ok(ask(leader, new MemberChange.Remove(alive), true));
        cluster.start(dead);
        cluster.put(dead, "a", "1");
    }

    @Test
    void forceOverridesOnlyTheHealthCheck() {
        long leader = cluster.leader();
        assertThat(failure(ask(leader, new MemberChange.Add(2, peerUrl(9), true), true)).code()).isEqualTo(ErrorCode.MEMBER_EXISTS);
        assertThat(failure(ask(leader, new MemberChange.Remove(9), true)).code()).isEqualTo(ErrorCode.MEMBER_NOT_FOUND);
        ok(add(leader, 4, true));
        ok(remove(4));
        assertThat(failure(ask(leader, new MemberChange.Add(4, peerUrl(4), true), true)).code()).isEqualTo(ErrorCode.MEMBER_EXISTS);
        PendingReply<MembersResponse> first = begin(
                reply -> cluster.replica(leader).requests().change(new MemberChange.Add(5, peerUrl(5), true), false, reply));
        PendingReply<MembersResponse> second = begin(
                reply -> cluster.replica(leader).requests().change(new MemberChange.Remove(2), true, reply));
        cluster.settle();
        assertThat(List.of(first.answer() instanceof Result.Ok, second.answer() instanceof Result.Ok)).containsOnlyOnce(true);
    }

    @Test
    void forcePromotesALaggingLearner() {
        ok(add(cluster.leader(), 4, true));
        assertThat(preview(new MemberChange.Promote(4)).risk()).contains("counts as a voter from the start");
        ok(ask(cluster.leader(), new MemberChange.Promote(4), true));
        assertThat(voters()).hasSize(4);
    }

    // checking the URL of a new member

    @Test
    void theResponseExplainsHowToStartTheNewMember() {
        MembersResponse added = ok(add(cluster.leader(), 4, false));
        assertThat(added.note()).isEqualTo("the member is not running yet; start it with: raftd start --id 4 --join "
                + peerUrl(cluster.leader()) + " --listen-peer http://peer4 --listen-client http://peer4:2379");
    }

    @Test
    void suggestedClientPortIsNotUsedByAnotherMember() {
        ok(ask(cluster.leader(), new MemberChange.Add(4, "http://h:2382", true), false));
        MembersResponse added = ok(ask(cluster.leader(), new MemberChange.Add(5, "http://h:2383", true), false));
        assertThat(added.note()).endsWith(" --listen-peer http://h:2383 --listen-client http://h:2381");
    }

    @Test
    void aUrlThatBelongsToAnotherServerIsRejected() {
        TestCluster other = new TestCluster(5);
        record Case(PeerProbe.ProbeResult finding, String detail) {}
        List<Case> cases = List.of(
                new Case(new PeerProbe.ProbeResult.ClusterMember("00000000000000ff", 4),
                        " belongs to a member of another cluster (00000000000000ff)"),
                new Case(new PeerProbe.ProbeResult.ClusterMember("000000000000002a", 2), "member 2 of this cluster is already running"),
                new Case(new PeerProbe.ProbeResult.TimedOut(), "did not answer in time"),
                new Case(new PeerProbe.ProbeResult.Other("it answered 404"), "is not a raftd peer port: it answered 404"));
        PeerProbe.ProbeResult[] found = new PeerProbe.ProbeResult[1];
        other.probe = url -> found[0];
        other.bootstrap(1);
        for (Case c : cases) {
            found[0] = c.finding;
            Failure rejected = failure(other
                    .ask((Reply<MembersResponse> reply) -> other.replica(1).requests().change(new MemberChange.Add(4, peerUrl(4), true),
                            true,
                            reply)));
            assertThat(rejected.code()).isEqualTo(ErrorCode.PEER_URL_REFUSED);
            assertThat(rejected.detail()).contains(c.detail);
        }
        found[0] = new PeerProbe.ProbeResult.Unresolved("peer4");
        MemberChange add = new MemberChange.Add(4, peerUrl(4), true);
        assertThat(failure(other.ask((Reply<MembersResponse> reply) -> other.replica(1).requests().change(add, false, reply))).detail())
                .isEqualTo("the host name peer4 cannot be resolved");
        ok(other.ask((Reply<MembersResponse> reply) -> other.replica(1).requests().change(add, true, reply)));
        ok(other.ask((Reply<MembersResponse> reply) -> other.replica(1).requests().change(new MemberChange.Add(5, peerUrl(5), true, false),
                false,
                reply)));
    }

    @Test
    void aClientUrlIsRejectedAsPeerUrl() {
        cluster.until("all client URLs", () -> cluster.store(1).members().values().stream().allMatch(m -> m.clientUrl() != null));
        Failure rejected = failure(ask(new MemberChange.Add(4, TestCluster.clientUrl(2) + "/", true)));
        assertThat(rejected.code()).isEqualTo(ErrorCode.PEER_URL_REFUSED);
        assertThat(rejected.detail()).isEqualTo("http://client2 is the client URL of member 2");
    }

    // stopping a removed member

    @Test
    void aRemovedMemberMayStopOnceAMajorityOfTheOthersHasAppliedTheRemoval() {
        long follower = cluster.follower();
        cluster.isolate(follower);
        ok(remove(follower));
        cluster.tick(3 * TestCluster.ELECTION_TICKS);
        assertThat(cluster.nodes.get(follower).ended).isFalse();
        cluster.heal();
        cluster.until("the removed member may stop", () -> cluster.nodes.get(follower).ended);
    }

    @Test
    void aRemovedMemberOfTwoKeepsRunningUntilTheOtherLeadsAlone() {
        TestCluster two = TestCluster.of(2, 4);
        long leader = two.leader();
        long other = 3 - leader;
        // the commit of the removal does not reach the other one
        two.drops = m -> m.to() == other && m.commit() >= two.status(leader).log().lastIndex();
        PendingReply<MembersResponse> removal = begin(
                reply -> two.replica(leader).requests().change(new MemberChange.Remove(leader), false, reply));
        two.until("the response to the removal", () -> removal.answer() != null);
        two.drops = m -> false;
        two.kill(other);
        two.start(other);
        two.until("the other one leads alone", () -> two.status(other).config().voters().equals(List.of(other))
                && two.replica(other).leader() == other);
        two.until("the removed member may stop", () -> two.nodes.get(leader).ended);
        two.kill(leader);
        two.put(other, "a", "1");
    }

    @Test
    void aRemovedMemberNamesTheRemainingClientUrls() {
        cluster.until("all client URLs", () -> cluster.store(1).members().values().stream().allMatch(m -> m.clientUrl() != null));
        long leader = cluster.leader();
        ok(remove(leader));
        Failure gone = failure(cluster.ask((Reply<StoreView> reply) -> cluster.replica(leader).requests().read(true, reply)));
        List<String> remaining = List.of(1L, 2L, 3L).stream().filter(id -> id != leader).map(TestCluster::clientUrl).toList();
        assertThat(gone.detail()).isEqualTo(
                "this member was removed from the cluster; use another member: " + String.join(", ", remaining));
    }

    /// A removed member stops when others report the removal. If a reporting member forgot it in a crash, it would need the vote of the
    /// stopped member forever.
    @Test
    void aRemovalIsReportedOnlyOnceItIsDurable() {
        TestCluster two = TestCluster.of(2, 5);
        long remaining = two.leader();
        long removed = 3 - remaining;
        two.put(remaining, "a", "1");
        ok(two.ask((Reply<MembersResponse> reply) -> two.replica(remaining).requests().change(new MemberChange.Remove(removed), false,
                result -> {
                    two.nodes.get(remaining).diskStalled = true;
                    reply.answer(result);
                })));
        assertThat(two.replica(remaining).isRemoved(removed)).isTrue();
        assertThat(two.replica(remaining).isRemovedDurably(removed)).isFalse();
        two.nodes.get(remaining).diskStalled = false;
        two.settle();
        assertThat(two.replica(remaining).isRemovedDurably(removed)).isTrue();
        two.kill(remaining);
        assertThat(two.start(remaining).isRemovedDurably(removed)).isFalse();
        two.until("the removal is applied again", () -> two.replica(remaining).isRemovedDurably(removed));
        assertThat(two.replica(remaining).isRemovedDurably(remaining)).isFalse();
    }

    @Test
    void aCompletedReplacementSurvivesAPowerCutAndTheLossOfAnotherMember() {
        long leader = cluster.leader();
        long replaced = cluster.follower();
        long lost = 6 - leader - replaced;
        cluster.kill(replaced);
        ok(ask(new MemberChange.Replace(replaced, 4, peerUrl(4))));
        cluster.join(4);
        cluster.until("the replacement", () -> cluster.store(4).wasRemoved(replaced));
        LongStream.of(leader, lost, 4).forEach(cluster::kill);

        cluster.start(leader);
        cluster.start(4);
        cluster.put(cluster.leader(), "a", "1");
        assertThat(voters()).containsExactlyInAnyOrder(leader, lost, 4L);
    }

    @Test
    void aCandidateLearnsFromARemovedLeaderThatItNeedsNoVote() {
        TestCluster two = TestCluster.of(2, 5);
        long removed = two.leader();
        long remaining = 3 - removed;
        long index = two.put(removed, "a", "1").index() + 1;
        two.holds = m -> m.type() == MessageType.MSG_APP_RESP;
        two.replica(removed).requests().change(new MemberChange.Remove(removed), false, _ -> {});
        two.settle();
        // the leader gets the longer log, so it rejects the vote, and the other member misses the commit
        two.cut(removed, remaining);
        two.replica(removed).requests().write(TestCluster.put("b", "2"), null, _ -> {});
        two.settle();
        two.holds = _ -> false;
        two.until("the removal", () -> two.store(removed).wasRemoved(removed));
        assertThat(two.store(remaining).appliedIndex()).isLessThan(index);

        two.heal();
        two.until("a leader", () -> two.replica(remaining).leader() == remaining);
        assertThat(two.get(remaining, "a")).isEqualTo("1");
    }

    @Test
    void longPeerUrlsAreRejected() {
        String url = "http://" + "a".repeat(600) + ":2380";
        assertThat(failure(ask(new MemberChange.Add(4, url, true))).code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(failure(ask(new MemberChange.UpdatePeerUrl(2, url))).code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }

    @Test
    void theNumberOfMembersIsLimited() {
        for (long id = 4; id <= 64; id++) {
            ok(add(cluster.leader(), id, true));
        }
        assertThat(failure(ask(cluster.leader(), new MemberChange.Add(65, peerUrl(65), true), true)).detail()).contains("64 members");
        ok(ask(cluster.leader(), new MemberChange.Replace(2, 65, peerUrl(65)), true));
        assertThat(failure(ask(cluster.leader(), new MemberChange.Replace(3, 66, peerUrl(66)), true)).detail()).contains("64 members");
    }

    @Test
    void onlyALearnerByChoiceRefusesClientsAfterItHasCaughtUp() {
        ok(add(cluster.leader(), 4, true));
        cluster.join(4);
        assertThat(cluster.replica(4).requests().servingRole()).isEqualTo(ServingRole.CATCHING_UP);
        cluster.until("the learner", () -> cluster.replica(4).requests().servingRole() == ServingRole.LEARNER);

        ok(add(cluster.leader(), 5, false));
        cluster.join(5);
        cluster.until("member 5 to serve", () -> {
            ServingRole role = cluster.replica(5).requests().servingRole();
            assertThat(role).isNotEqualTo(ServingRole.LEARNER);
            return role == ServingRole.FULL;
        });
    }
}
