package dev.raftd.raft.paper;

import dev.raftd.raft.StateType;
import dev.raftd.raft.StepResult.Appended;
import dev.raftd.raftpb.ConfChangeSingle;
import dev.raftd.raftpb.ConfChangeTransition;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.ConfState;
import static dev.raftd.raft.paper.Messages.appended;
import static dev.raftd.raft.paper.Messages.bytes;
import static dev.raftd.raft.paper.Messages.voted;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Arbitrary membership changes with joint consensus (paper, section 6; thesis, section 4.3).
class JointConsensusTest {
    /// The change from voters 1, 2 and 3 to 3, 4 and 5.
    private static final ConfState JOINT = new ConfState(List.of(3L, 4L, 5L), List.of(), List.of(1L, 2L, 3L), List.of(), false);

    private static ConfChangeSingle voter(long id) {
        return new ConfChangeSingle(ConfChangeType.ADD_NODE, id);
    }

    private static ConfChangeSingle learner(long id) {
        return new ConfChangeSingle(ConfChangeType.ADD_LEARNER_NODE, id);
    }

    private static ConfChangeSingle removed(long id) {
        return new ConfChangeSingle(ConfChangeType.REMOVE_NODE, id);
    }

    private static ConfChangeV2 change(ConfChangeTransition transition, ConfChangeSingle... changes) {
        return new ConfChangeV2(transition, List.of(changes), new byte[0]);
    }

    private static String propose(PaperGroup group, long leader, ConfChangeV2 change) {
        Appended result = (Appended) group.member(leader).node().proposeConfChange(change);
        group.settle();
        return String.valueOf(result.confChangeRefused());
    }

    /// A group of the voters 1 to 3 with leader 1, and the nodes 4 and 5, which are not members yet.
    private static PaperGroup replaceable() {
        PaperGroup group = PaperGroup.of(3);
        group.add(Member.of(4, StoredState.voters(1, 2, 3)));
        group.add(Member.of(5, StoredState.voters(1, 2, 3)));
        group.elect(1);
        return group;
    }

    private static ConfChangeV2 replacement(ConfChangeTransition transition) {
        return change(transition, removed(1), removed(2), voter(4), voter(5));
    }

    /// Section 6: an election in a joint configuration needs separate majorities of the old and the new one.
    @ParameterizedTest
    @CsvSource({"'1 2', CANDIDATE", "'4 5', CANDIDATE", "'1', CANDIDATE", "'4', CANDIDATE", "'1 4', LEADER", "'2 5', LEADER"})
    void anElectionNeedsBothMajorities(String voters, StateType expected) {
        Member m = Member.of(3, StoredState.members(JOINT));
        assertThat(m.campaign()).extracting(request -> request.to()).containsExactly(1L, 2L, 4L, 5L);
        for (String voter : voters.split(" ")) {
            m.step(voted(Long.parseLong(voter), 3, 1, true));
        }
        assertThat(m.state()).isEqualTo(expected);
    }

    /// Section 6: a commit needs separate majorities, too.
    @ParameterizedTest
    @CsvSource({"'1 2', 0", "'4 5', 0", "'1', 0", "'1 4', 1", "'2 5', 1", "'1 2 4 5', 1"})
    void aCommitNeedsBothMajorities(String acknowledging, long commit) {
        Member m = Member.of(3, StoredState.members(JOINT));
        m.campaign();
        m.step(voted(1, 3, 1, true));
        m.step(voted(4, 3, 1, true));
        for (String peer : acknowledging.split(" ")) {
            m.step(appended(Long.parseLong(peer), 3, 1, 1));
        }
        assertThat(m.status().commit()).isEqualTo(commit);
    }

    /// Section 6: the leader replicates to all servers of both configurations, and each of them can become leader.
    @Test
    void serversOfBothConfigurationsGetEntriesAndCanLead() {
        PaperGroup group = replaceable();
        propose(group, 1, replacement(ConfChangeTransition.JOINT_EXPLICIT));
        group.propose(1, "x");
        assertThat(group.members()).allSatisfy(m -> assertThat(m.applied()).containsExactly("x"));
        group.elect(4);
        group.propose(4, "y");
        group.elect(2);
        assertThat(group.members()).allSatisfy(m -> assertThat(m.applied()).containsExactly("x", "y"));
    }

    /// Section 6: after the joint configuration is committed, the leader proposes the new one.
    @Test
    void theLeaderLeavesTheJointConfigurationAutomatically() {
        PaperGroup group = replaceable();
        propose(group, 1, replacement(ConfChangeTransition.AUTO));
        assertThat(Arrays.asList(group.member(3).members(), group.member(4).members(), group.member(5).members()))
                .containsOnly(ConfState.of(List.of(3L, 4L, 5L)));
        group.cut(1, 2);
        group.elect(4);
        group.propose(4, "x");
        assertThat(group.member(5).applied()).containsExactly("x");
    }

    /// A new leader completes the change if its predecessor failed before that.
    @Test
    void aNewLeaderLeavesTheJointConfiguration() {
        ConfState joint = new ConfState(JOINT.voters(), List.of(), JOINT.votersOutgoing(), List.of(), true);
        Member[] members = Arrays.stream(new long[]{1, 2, 3, 4, 5}).mapToObj(id -> Member.of(id, StoredState.members(joint)))
                .toArray(Member[]::new);
        PaperGroup group = PaperGroup.of(members);
        group.elect(2);
        assertThat(group.member(5).members()).isEqualTo(ConfState.of(List.of(3L, 4L, 5L)));
    }

    /// With an explicit transition, the application leaves the joint configuration by proposing an empty change.
    @Test
    void anEmptyChangeEndsAnExplicitTransition() {
        PaperGroup group = replaceable();
        propose(group, 1, replacement(ConfChangeTransition.JOINT_EXPLICIT));
        assertThat(group.member(3).members()).isEqualTo(JOINT);
        propose(group, 1, ConfChangeV2.leaveJoint());
        assertThat(group.member(3).members()).isEqualTo(ConfState.of(List.of(3L, 4L, 5L)));
    }

    /// Section 6: in a joint configuration no other change can begin.
    @Test
    void noChangeCanBeginInAJointConfiguration() {
        PaperGroup group = replaceable();
        propose(group, 1, replacement(ConfChangeTransition.JOINT_EXPLICIT));
        assertThat(propose(group, 1, change(ConfChangeTransition.AUTO, voter(6)))).isEqualTo("must transition out of joint config first");
        assertThat(group.member(3).members()).isEqualTo(JOINT);
    }

    @Test
    void anEmptyChangeIsRefusedOutsideOfAJointConfiguration() {
        assertThat(propose(replaceable(), 1, ConfChangeV2.leaveJoint())).isEqualTo("not in joint state; refusing empty conf change");
    }

    /// A voter that becomes a learner still votes in the old configuration until the joint configuration ends.
    @Test
    void aDemotedVoterVotesUntilTheJointConfigurationEnds() {
        PaperGroup group = replaceable();
        propose(group, 1, change(ConfChangeTransition.JOINT_EXPLICIT, voter(4), learner(3)));
        assertThat(group.member(3).members())
                .isEqualTo(new ConfState(List.of(1L, 2L, 4L), List.of(), List.of(1L, 2L, 3L), List.of(3L), false));
        propose(group, 1, ConfChangeV2.leaveJoint());
        assertThat(group.member(3).members()).isEqualTo(new ConfState(List.of(1L, 2L, 4L), List.of(3L), List.of(), List.of(), false));
    }

    /// Section 6: the old servers can be stopped only after the new configuration is committed.
    @Test
    void theOldMajorityIsNeededUntilTheNewConfigurationIsCommitted() {
        PaperGroup group = replaceable();
        propose(group, 1, replacement(ConfChangeTransition.JOINT_EXPLICIT));
        group.elect(3);
        group.cut(1, 2);
        group.propose(3, "x");
        assertThat(group.member(5).applied()).isEmpty();
        group.member(3).node().proposeConfChange(ConfChangeV2.leaveJoint());
        group.settle();
        assertThat(group.member(3).members()).isEqualTo(JOINT);

        group.heal();
        group.heartbeat(3);
        assertThat(group.member(3).members()).isEqualTo(ConfState.of(List.of(3L, 4L, 5L)));
        group.cut(1, 2);
        group.propose(3, "y");
        assertThat(group.member(5).applied()).containsExactly("x", "y");
    }

    /// Section 6: a leader that is not in the new configuration remains leader until the new configuration is committed.
    @Test
    void aLeaderOutsideOfTheNewConfigurationStepsDownAtTheEnd() {
        PaperGroup group = PaperGroup.of(3, c -> c.stepDownOnRemoval(true));
        group.add(Member.of(4, StoredState.voters(1, 2, 3)));
        group.elect(1);
        propose(group, 1, change(ConfChangeTransition.JOINT_EXPLICIT, removed(1), voter(4)));
        assertThat(group.member(1).state()).isEqualTo(StateType.LEADER);
        group.propose(1, "x");
        propose(group, 1, ConfChangeV2.leaveJoint());
        assertThat(group.member(1).state()).isEqualTo(StateType.FOLLOWER);
        group.elect(4);
        assertThat(group.member(4).applied()).containsExactly("x");
    }

    /// Several new learners also use a joint configuration, which ends immediately.
    @Test
    void severalLearnersAreAddedTogether() {
        PaperGroup group = replaceable();
        propose(group, 1, change(ConfChangeTransition.AUTO, learner(4), learner(5)));
        assertThat(group.member(4).members()).isEqualTo(new ConfState(List.of(1L, 2L, 3L), List.of(4L, 5L), List.of(), List.of(), false));
    }

    /// A proposal does not end the joint configuration.
    @Test
    void writesContinueInAJointConfiguration() {
        PaperGroup group = replaceable();
        propose(group, 1, replacement(ConfChangeTransition.JOINT_EXPLICIT));
        assertThat(group.member(1).node().propose(bytes("x"))).isInstanceOf(Appended.class);
        group.settle();
        assertThat(group.member(5).applied()).containsExactly("x");
        assertThat(group.member(5).members()).isEqualTo(JOINT);
    }
}
