package dev.raftd.raft.paper;

import dev.raftd.raft.Config;
import dev.raftd.raft.MemoryStorage;
import dev.raftd.raft.Peer;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.StateType;
import dev.raftd.raft.StepResult.Appended;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.raftpb.ConfChangeSingle;
import dev.raftd.raftpb.ConfChangeTransition;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.MessageType;
import static dev.raftd.raft.paper.Messages.appended;
import static dev.raftd.raft.paper.Messages.bytes;
import static dev.raftd.raft.paper.Messages.voted;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Changes of single members (thesis, sections 4.1 to 4.3) and learners (section 4.2.1). As in etcd, a configuration takes effect when its
/// entry is applied, not when it is appended. So, there is at most one unapplied change.
class PaperMembershipTest {
    private static final StoredState THREE = StoredState.voters(1, 2, 3);

    private static ConfChangeV2 change(ConfChangeType type, long id) {
        return new ConfChangeV2(ConfChangeTransition.AUTO, List.of(new ConfChangeSingle(type, id)), new byte[0]);
    }

    private static ConfChangeV2 add(long id) {
        return change(ConfChangeType.ADD_NODE, id);
    }

    private static ConfChangeV2 addLearner(long id) {
        return change(ConfChangeType.ADD_LEARNER_NODE, id);
    }

    private static ConfChangeV2 remove(long id) {
        return change(ConfChangeType.REMOVE_NODE, id);
    }

    private static void propose(PaperGroup group, long leader, ConfChangeI change) {
        assertThat(group.member(leader).node().proposeConfChange(change))
                .isInstanceOfSatisfying(Appended.class, a -> assertThat(a.confChangeRefused()).isNull());
        group.settle();
    }

    private static PaperGroup led(int voters) {
        PaperGroup group = PaperGroup.of(voters);
        group.elect(1);
        return group;
    }

    /// Section 4.1: a change is a log entry. All nodes use the new configuration after they have applied it.
    @Test
    void aNewVoterGetsTheLogAndCountsForMajorities() {
        PaperGroup group = led(3);
        group.propose(1, "x");
        group.add(Member.of(4, THREE));
        propose(group, 1, add(4));
        assertThat(group.members()).allSatisfy(m -> assertThat(m.members()).isEqualTo(ConfState.of(List.of(1L, 2L, 3L, 4L))));
        assertThat(group.member(4).applied()).containsExactly("x");

        group.cut(3, 4); // two of four are not a majority
        group.propose(1, "y");
        assertThat(group.member(1).applied()).containsExactly("x");
        group.heal();
        group.cut(3);
        group.heartbeat(1);
        assertThat(group.member(1).applied()).containsExactly("x", "y");
    }

    static Stream<ConfChangeI> bothForms() {
        return Stream.of(new ConfChange(0, ConfChangeType.ADD_NODE, 4, new byte[0]), add(4));
    }

    /// The older and the newer form of a change.
    @ParameterizedTest
    @MethodSource("bothForms")
    void bothFormsOfAChangeHaveTheSameEffect(ConfChangeI change) {
        PaperGroup group = led(3);
        propose(group, 1, change);
        assertThat(group.member(2).members()).isEqualTo(ConfState.of(List.of(1L, 2L, 3L, 4L)));
        assertThat(group.member(2).log().getLast().type()).isEqualTo(change.entryType());
    }

    /// Section 4.1: the old and new majorities must overlap, so there can be only one change at a time. An empty entry replaces the
    /// rejected change.
    @Test
    void aSecondChangeIsRefusedUntilTheFirstIsApplied() {
        PaperGroup group = led(3);
        RawNode leader = group.member(1).node();
        leader.proposeConfChange(add(4));
        StepResult second = leader.proposeConfChange(add(5));
        assertThat(second).isEqualTo(new Appended(3, 1, "possible unapplied conf change at index 2 (applied to 1)"));
        group.settle();
        assertThat(group.member(1).members().voters()).containsExactly(1L, 2L, 3L, 4L);
        assertThat(group.member(2).log().getLast().type()).isEqualTo(EntryType.NORMAL);
        propose(group, 1, remove(4));
    }

    /// Errata of section 4.1 (Ongaro, 2015): a new leader must commit an entry of its term before it proposes a change. Here, it must first
    /// apply all earlier entries of its log, because they may contain a change.
    @Test
    void aNewLeaderRefusesChangesUntilItHasAppliedItsLog() {
        Member m = Member.leader(1, THREE.log(1, 1).state(1, 0, 1));
        assertThat(m.node().proposeConfChange(add(4)))
                .isEqualTo(new Appended(4, 2, "possible unapplied conf change at index 2 (applied to 1)"));
        m.settle();
        m.step(appended(2, 1, 2, 4));
        assertThat(m.node().proposeConfChange(add(4))).isEqualTo(new Appended(5, 2, null));
    }

    /// Section 4.1, as in etcd: a candidate with an unapplied committed change could count votes with the wrong majority.
    @Test
    void aNodeWithAnUnappliedChangeDoesNotCampaign() {
        PaperGroup group = led(3);
        Member m = group.member(2);
        group.cut(2);
        propose(group, 1, add(4));
        group.heal();
        group.lose(message -> message.to() == 2);
        group.heartbeat(1);
        // node 2 has committed the entry, but not applied it yet
        m.stepResult(Messages.append(1, 2, 1, new LogPosition(1, 1), 2, group.member(1).log().getLast()));
        assertThat(m.status().commit()).isEqualTo(2);
        assertThat(m.node().campaign()).isInstanceOf(StepResult.Refused.class);
        assertThat(m.state()).isEqualTo(StateType.FOLLOWER);
    }

    /// Section 4.2.2: a removed leader remains leader until it steps down, but does not count itself for majorities.
    @Test
    void aRemovedLeaderStillReplicates() {
        PaperGroup group = led(3);
        propose(group, 1, remove(1));
        assertThat(group.member(1).state()).isEqualTo(StateType.LEADER);
        assertThat(group.member(1).node().status().config().voters().contains(1)).isFalse();
        assertThat(group.member(1).node().propose(bytes("x"))).isInstanceOf(StepResult.Refused.class);
        group.forget();
        group.heartbeat(1);
        assertThat(group.delivered(MessageType.MSG_HEARTBEAT)).hasSize(2);
    }

    /// Section 4.2.2: entries from before the removal need a majority of the remaining voters.
    @Test
    void aRemovedLeaderDoesNotCountForTheMajority() {
        PaperGroup group = led(3);
        group.lose(m -> m.to() == 3);
        RawNode leader = group.member(1).node();
        leader.proposeConfChange(remove(1));
        leader.propose(bytes("x"));
        group.settle();
        // nodes 1 and 2 have committed the removal and have x, but x needs nodes 2 and 3
        assertThat(group.member(1).applied()).isEmpty();
        assertThat(group.member(2).log()).isEqualTo(group.member(1).log());

        group.heal();
        group.heartbeat(1);
        assertThat(group.members()).allSatisfy(m -> assertThat(m.applied()).containsExactly("x"));
    }

    /// Section 4.2.2. Here, this is an option.
    @Test
    void aRemovedLeaderStepsDownAfterItsRemovalIsCommitted() {
        PaperGroup group = PaperGroup.of(3, c -> c.stepDownOnRemoval(true));
        group.elect(1);
        propose(group, 1, remove(1));
        assertThat(group.member(1).state()).isEqualTo(StateType.FOLLOWER);
        group.elect(2);
        group.propose(2, "x");
        assertThat(group.member(3).applied()).containsExactly("x");
    }

    /// Section 4.2.2: a server that is not a member in its own configuration does not start elections.
    @Test
    void aRemovedNodeDoesNotCampaign() {
        PaperGroup group = led(3);
        propose(group, 1, remove(3));
        group.heartbeat(1);
        Member removed = group.member(3);
        removed.node().applyConfChange(remove(3));
        assertThat(removed.tick(3 * Member.ELECTION_TICK)).isEmpty();
        assertThat(removed.state()).isEqualTo(StateType.FOLLOWER);
    }

    /// Section 4.1: entries that waited for the old majority may already have the new, smaller one.
    @Test
    void aSmallerMajorityCommitsWaitingEntries() {
        Member m = Member.leader(1, StoredState.voters(1, 2, 3, 4));
        m.step(appended(2, 1, 1, 1));
        m.step(appended(3, 1, 1, 1));
        m.node().proposeConfChange(remove(4));
        m.node().propose(bytes("x"));
        m.settle();
        m.step(appended(2, 1, 1, 3));
        assertThat(m.status().commit()).isEqualTo(1);
        m.step(appended(3, 1, 1, 2)); // commits the removal; two of the three remaining voters have x
        assertThat(m.applied()).containsExactly("x");
    }

    /// Section 4.1: a group without voters could never commit another entry.
    @Test
    void theLastVoterCannotBeRemoved() {
        Member m = Member.leader(1, StoredState.voters(1));
        assertThat(m.node().proposeConfChange(remove(1)))
                .isInstanceOfSatisfying(Appended.class, a -> assertThat(a.confChangeRefused()).isEqualTo("removed all voters"));
        m.settle();
        m.propose("x");
        assertThat(m.applied()).containsExactly("x");
    }

    /// Section 4.4: the log of every initial member begins with committed entries that add the members.
    @Test
    void theInitialMembersAreInTheLog() {
        MemoryStorage storage = new MemoryStorage();
        RawNode node = new RawNode(Config.builder(1, storage, t -> t).electionTick(10).heartbeatTick(1).maxInflightMsgs(1)
                .maxSizePerMsg(Config.NO_LIMIT).build());
        node.bootstrap(List.of(new Peer(1), new Peer(2), new Peer(3)));
        assertThat(node.basicStatus().commit()).isEqualTo(3);
        assertThat(node.ready().committedEntries()).hasSize(3).allMatch(e -> e.type() == EntryType.CONF_CHANGE && e.term() == 1);
        assertThat(node.status().config().voters().contains(3)).isTrue();
    }

    @Test
    void aNodeWithAStoredLogCannotBeBootstrapped() {
        Member m = Member.of(1, THREE.log(1).state(1, 0, 0));
        assertThatThrownBy(() -> m.node().bootstrap(List.of(new Peer(1)))).isInstanceOf(IllegalStateException.class);
    }

    // learners

    /// Section 4.2.1.
    @Test
    void aLearnerGetsTheLogButDoesNotCountForMajorities() {
        PaperGroup group = PaperGroup.of(learning(1), learning(2), learning(3));
        group.elect(1);
        group.propose(1, "x");
        assertThat(group.member(3).applied()).containsExactly("x");
        group.cut(2);
        group.propose(1, "y");
        assertThat(group.member(3).logTerms()).hasSize(3);
        assertThat(group.member(1).applied()).containsExactly("x");
    }

    private static Member learning(long id) {
        return Member.of(id, StoredState.voters(1, 2).learners(3));
    }

    /// Section 4.2.1: candidates do not request votes of learners or count them, and learners do not campaign.
    @Test
    void learnersDoNotTakePartInElections() {
        Member candidate = learning(1);
        assertThat(candidate.campaign()).extracting(m -> m.to()).containsExactly(2L);
        candidate.step(voted(3, 1, 1, true));
        assertThat(candidate.state()).isEqualTo(StateType.CANDIDATE);

        Member learner = learning(3);
        learner.tick(3 * Member.ELECTION_TICK);
        assertThat(learner.campaign()).isEmpty();
        assertThat(learner.state()).isEqualTo(StateType.FOLLOWER);
    }

    /// As in etcd, because it may have been promoted and not know it yet.
    @Test
    void aLearnerAnswersVoteRequests() {
        assertThat(learning(3).step(Messages.vote(1, 3, 1, 0, 0))).containsExactly(voted(3, 1, 1, true));
    }

    /// Section 4.2.1.
    @Test
    void aLearnerCanBePromoted() {
        PaperGroup group = led(2);
        group.add(Member.of(3, StoredState.voters(1, 2)));
        propose(group, 1, addLearner(3));
        assertThat(group.member(1).members()).isEqualTo(new ConfState(List.of(1L, 2L), List.of(3L), List.of(), List.of(), false));
        propose(group, 1, add(3));
        assertThat(group.member(3).members()).isEqualTo(ConfState.of(List.of(1L, 2L, 3L)));
        group.cut(2);
        group.propose(1, "x");
        assertThat(group.member(3).applied()).containsExactly("x");
    }

    @Test
    void aVoterCanBeDemoted() {
        PaperGroup group = led(3);
        propose(group, 1, addLearner(3));
        assertThat(Arrays.asList(group.member(1).members(), group.member(2).members()))
                .containsOnly(new ConfState(List.of(1L, 2L), List.of(3L), List.of(), List.of(), false));
        group.cut(3);
        group.propose(1, "x");
        assertThat(group.member(2).applied()).containsExactly("x");
    }
}
