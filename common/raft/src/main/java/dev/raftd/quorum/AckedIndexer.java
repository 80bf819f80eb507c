package dev.raftd.quorum;

/// The log index that each voter has acknowledged.
@FunctionalInterface
public interface AckedIndexer {
    /// Result for a voter that has not acknowledged anything.
    long UNKNOWN = -1;

    /// The index that the voter acknowledged, or [#UNKNOWN].
    long ackedIndex(long id);
}
