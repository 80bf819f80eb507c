package dev.raftd.quorum;

/// The result of an election.
public enum VoteResult {
    /// The missing votes can still decide it either way.
    PENDING("VotePending"),
    /// A quorum can no longer be reached.
    LOST("VoteLost"),
    /// A quorum has voted yes.
    WON("VoteWon");

    private final String text;

    VoteResult(String text) {
        this.text = text;
    }

    /// etcd's name, such as `VoteWon`.
    @Override
    public String toString() {
        return text;
    }
}
