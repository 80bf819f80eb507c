package dev.raftd.server.replica.watch;

import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.function.ToIntFunction;

/// Visits changes until a count or size limit is reached, but never splits a revision. Confined to one thread.
final class ChangeBatch {
    /// Maximum number of changes examined in one task, so that a watch that reads a long history does not delay the others.
    private static final int TASK_CHANGES_MAX = 2_000;

    private final long last;
    private final int bytesMax;
    private final ToIntFunction<KeyVersion> visitor;
    private int left = TASK_CHANGES_MAX;
    private long bytes;
    private long visitedRevision;
    private boolean truncated;

    /// @param last     the last revision to visit
    /// @param bytesMax the batch ends with the revision in which it reaches this size
    /// @param visitor  returns the size of the event that it creates, 0 for none
    ChangeBatch(long last, int bytesMax, ToIntFunction<KeyVersion> visitor) {
        this.last = last;
        this.bytesMax = bytesMax;
        this.visitor = visitor;
    }

    boolean visit(KeyVersion version) {
        if (version.modRevision() > last) {
            return false;
        }
        if (left <= 0 && version.modRevision() != visitedRevision) {
            truncated = true;
            return false;
        }
        visitedRevision = version.modRevision();
        bytes += visitor.applyAsInt(version);
        left = bytes < bytesMax ? left - 1 : 0;
        return true;
    }

    long bytes() {
        return bytes;
    }

    /// The revision up to which every change was visited.
    long reached() {
        return truncated ? visitedRevision : last;
    }
}
