package dev.raftd.raft.paper;

/// The term and index of an entry. Two logs with an entry of the same term and index are equal up to this entry (paper, section 5.3, log
/// matching).
record LogPosition(long term, long index) {
    /// The position before the first entry.
    static final LogPosition START = new LogPosition(0, 0);
}
