package dev.raftd.raft;

/// The role of a node (Raft paper, figure 4; pre-candidate: thesis, section 9.6).
public enum StateType {
    /// Responds to leaders and candidates, and campaigns if it hears from neither.
    FOLLOWER("StateFollower"),
    /// Requests votes in a new term.
    CANDIDATE("StateCandidate"),
    /// Appends and replicates entries; there is at most one leader per term.
    LEADER("StateLeader"),
    /// Checks whether it could win an election before it raises its term.
    PRE_CANDIDATE("StatePreCandidate");

    private final String text;

    StateType(String text) {
        this.text = text;
    }

    /// etcd's name, such as `StateFollower`.
    @Override
    public String toString() {
        return text;
    }
}
