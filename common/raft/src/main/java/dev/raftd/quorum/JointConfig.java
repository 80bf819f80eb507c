package dev.raftd.quorum;

/// Two majorities that must both agree (thesis, section 4.3). With an empty outgoing half, this is a simple majority.
///
/// @param incoming the new voters, which remain after leaving the joint configuration
/// @param outgoing the old voters, from before entering the joint configuration; empty if the configuration is not joint
public record JointConfig(MajorityConfig incoming, MajorityConfig outgoing) {
    public static final JointConfig EMPTY = new JointConfig(MajorityConfig.EMPTY, MajorityConfig.EMPTY);

    /// A configuration that is not joint.
    public static JointConfig of(long... ids) {
        return new JointConfig(MajorityConfig.of(ids), MajorityConfig.EMPTY);
    }

    public boolean isJoint() {
        return !outgoing.isEmpty();
    }

    /// The voters of either half.
    public NodeIds ids() {
        return incoming.ids().union(outgoing.ids());
    }

    /// Whether the id votes in either half.
    public boolean contains(long id) {
        return incoming.contains(id) || outgoing.contains(id);
    }

    /// The highest index that a quorum of each half has acknowledged; `Long.MAX_VALUE` if there are no voters.
    public long committedIndex(AckedIndexer acked) {
        return Math.min(incoming.committedIndex(acked), outgoing.committedIndex(acked));
    }

    /// The vote is won if it is won in both halves, and lost if it is lost in either.
    public VoteResult voteResult(Votes votes) {
        VoteResult in = incoming.voteResult(votes);
        VoteResult out = outgoing.voteResult(votes);
        if (in == out) {
            return in;
        }
        return in == VoteResult.LOST || out == VoteResult.LOST ? VoteResult.LOST : VoteResult.PENDING;
    }

    /// Describes the voters of both halves as one majority.
    public String describe(AckedIndexer acked) {
        return new MajorityConfig(ids()).describe(acked);
    }

    /// Such as `(1 2)`, or `(1 2)&&(1)` if joint.
    @Override
    public String toString() {
        return isJoint() ? incoming + "&&" + outgoing : incoming.toString();
    }
}
