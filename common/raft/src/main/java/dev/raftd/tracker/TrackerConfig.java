package dev.raftd.tracker;

import dev.raftd.Invariant;
import dev.raftd.quorum.JointConfig;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.quorum.NodeIds;
import dev.raftd.raftpb.ConfState;
import java.util.List;

/// The voters and learners of a configuration.
///
/// A voter that is demoted must not be a learner while it still votes in the outgoing half; until then it is in `learnersNext`. Demoting 3
/// of (1 2 3) goes through `voters=(1 2)&&(1 2 3) learners_next=(3)` to `voters=(1 2) learners=(3)`.
///
/// @param autoLeave    whether the leader leaves the joint configuration automatically
/// @param learners     disjoint from the voters of both halves
/// @param learnersNext outgoing voters that become learners when the joint configuration is left
public record TrackerConfig(JointConfig voters, boolean autoLeave, NodeIds learners, NodeIds learnersNext) {
    public static final TrackerConfig EMPTY = new TrackerConfig(JointConfig.EMPTY, false, NodeIds.EMPTY, NodeIds.EMPTY);

    public TrackerConfig {
        NodeIds incoming = voters.incoming().ids();
        NodeIds outgoing = voters.outgoing().ids();
        for (int i = 0; i < learners.size(); i++) {
            Invariant.check(!voters.contains(learners.at(i)), "%x is both a learner and a voter", learners.at(i));
        }
        for (int i = 0; i < learnersNext.size(); i++) {
            long id = learnersNext.at(i);
            Invariant.check(outgoing.contains(id) && !incoming.contains(id),
                    "%x is in learnersNext, so it must be an outgoing voter and not an incoming one", id);
        }
        Invariant.check(!autoLeave || !outgoing.isEmpty(), "autoLeave requires a joint configuration");
    }

    /// A configuration without learners.
    public static TrackerConfig of(long... voters) {
        return new TrackerConfig(JointConfig.of(voters), false, NodeIds.EMPTY, NodeIds.EMPTY);
    }

    public boolean isJoint() {
        return voters.isJoint();
    }

    /// The wire form, with each list in ascending order.
    public ConfState confState() {
        return new ConfState(list(voters.incoming()), learners.toList(), list(voters.outgoing()), learnersNext.toList(), autoLeave);
    }

    private static List<Long> list(MajorityConfig half) {
        return half.ids().toList();
    }

    /// For example, `voters=(1 2)&&(1) learners=(3) autoleave`.
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("voters=").append(voters);
        if (!learners.isEmpty()) {
            text.append(" learners=").append(learners);
        }
        if (!learnersNext.isEmpty()) {
            text.append(" learners_next=").append(learnersNext);
        }
        if (autoLeave) {
            text.append(" autoleave");
        }
        return text.toString();
    }
}
