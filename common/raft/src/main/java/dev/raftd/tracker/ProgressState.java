package dev.raftd.tracker;

/// How a leader replicates to one peer.
public enum ProgressState {
    /// Sends at most one append per heartbeat interval, to find out where the peer's log matches.
    PROBE("StateProbe"),
    /// Sends appends without waiting for acknowledgements, up to the limits of [Inflights].
    REPLICATE("StateReplicate"),
    /// Sends a snapshot, and no appends until its result is known.
    SNAPSHOT("StateSnapshot");

    private final String text;

    ProgressState(String text) {
        this.text = text;
    }

    /// etcd's name, such as `StateProbe`.
    @Override
    public String toString() {
        return text;
    }
}
