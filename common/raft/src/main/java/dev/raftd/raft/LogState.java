package dev.raftd.raft;

/// The key positions in a node's log:
///
///     snapshot | firstIndex .. applied .. applying .. committed .. lastIndex
///                       stable | unstable.offset .. unstable.offsetInProgress ..   <- unstable.length entries from unstable.offset
///
/// @param firstIndex the first readable index
/// @param lastIndex  the last index, stable or not
/// @param committed  the last index known to be committed
/// @param applying   the last index returned to the application to be applied
/// @param applied    the last index known to be applied
public record LogState(long firstIndex, long lastIndex, long committed, long applying, long applied, UnstableState unstable) {
    /// The part that is not stable yet.
    ///
    /// @param offset             the index of the first unstable entry, or of the next entry if there is none
    /// @param offsetInProgress   the index of the first unstable entry that is not being written yet
    /// @param length             number of unstable entries
    /// @param snapshotIndex      index of a received snapshot that is not installed yet, 0 for none
    /// @param snapshotInProgress whether that snapshot is being installed
    public record UnstableState(long offset, long offsetInProgress, int length, long snapshotIndex, boolean snapshotInProgress) {}
}
