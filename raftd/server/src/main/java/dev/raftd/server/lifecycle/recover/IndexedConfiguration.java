package dev.raftd.server.lifecycle.recover;

import dev.raftd.quorum.JointConfig;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.quorum.NodeIds;
import dev.raftd.quorum.Vote;
import dev.raftd.quorum.VoteResult;
import dev.raftd.raftpb.ConfState;
import java.util.function.LongPredicate;

/// A configuration and the index of the entry that created it.
record IndexedConfiguration(long index, ConfState state) {
    JointConfig voters() {
        return new JointConfig(new MajorityConfig(NodeIds.of(state.voters())), new MajorityConfig(NodeIds.of(state.votersOutgoing())));
    }

    boolean hasVoters() {
        return !state.voters().isEmpty();
    }

    /// Whether these voters form a quorum.
    boolean isQuorum(LongPredicate voter) {
        return voters().voteResult(id -> voter.test(id) ? Vote.GRANTED : Vote.REJECTED) == VoteResult.WON;
    }
}
