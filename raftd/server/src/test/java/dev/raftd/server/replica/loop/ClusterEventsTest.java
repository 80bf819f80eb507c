package dev.raftd.server.replica.loop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.store.members.MemberView;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The log lines about the leader and the membership.
final class ClusterEventsTest {
    private final List<String> lines = new ArrayList<>();
    private final MemberView view = viewOfThreeMembers();
    private final long index = view.store().appliedIndex();

    private static MemberView viewOfThreeMembers() {
        TestCluster cluster = new TestCluster(1);
        cluster.bootstrap(3);
        return cluster.replica(cluster.leader()).view();
    }

    private MemberView with(List<Long> voters, List<Long> learners, List<Long> outgoing) {
        return view.withStore(view.store(), new ConfState(voters, learners, outgoing, List.of(), false));
    }

    @Test
    void eachMembershipChangeHasOneLine() {
        ClusterEvents events = new ClusterEvents(1, 0, lines::add);
        for (MemberView next : List.of(with(List.of(1L, 4L), List.of(), List.of()), with(List.of(1L, 4L), List.of(5L), List.of()),
                with(List.of(1L, 5L), List.of(), List.of(1L, 4L)), with(List.of(1L, 5L), List.of(), List.of()))) {
            events.applied(next);
            events.applied(next);
        }
        String start = "membership at index " + index + ": ";
        assertThat(lines).containsExactly(start + "voters 1, 4", start + "added member 5; voters 1, 4; learners 5",
                start + "promoted member 5; voters 1, 5; outgoing voters 1, 4", start + "removed member 4; voters 1, 5");
    }

    @Test
    void aRestartDoesNotRepeatOldChanges() {
        new ClusterEvents(1, index + 1, lines::add).applied(view);
        assertThat(lines).isEmpty();
    }

    @Test
    void aFollowerReportsOnlyThatItLostTheLeader() {
        ClusterEvents events = new ClusterEvents(1, 0, lines::add);
        MemberView none = view.withLeader(0, 7, StateType.FOLLOWER);
        MemberView follows = view.withLeader(9, 7, StateType.FOLLOWER);
        MemberView leads = view.withLeader(1, 8, StateType.LEADER);
        events.leaderChanged(none, follows);
        events.leaderChanged(follows, none);
        events.leaderChanged(none, leads);
        events.leaderChanged(leads, none);
        assertThat(lines).containsExactly("member 9 is the leader in term 7", "lost the leader, member 9; waiting for an election",
                "member 1 (this member) is the leader in term 8", "stepped down as the leader; waiting for an election");
    }
}
