package dev.raftd.server.lifecycle.archive;

import java.util.List;

/// A snapshot and the entries that follow it without a gap. Every state in the range can be restored.
///
/// @param snapshots      by index, at least one; the first may be the [origin][ArchivedSnapshot#isOrigin]
/// @param lastRevision   the highest revision that the names show
/// @param mayReachFurther whether the entries may have higher revisions, because the last chunk has no hash
/// @param completeMillis no entry after the range was committed before this time
public record RestorableRange(List<ArchivedSnapshot> snapshots, long lastIndex, long lastRevision, boolean mayReachFurther,
        long completeMillis) {
    public RestorableRange {
        snapshots = List.copyOf(snapshots);
    }

    public long firstIndex() {
        return snapshots.getFirst().index();
    }

    public long firstRevision() {
        return snapshots.getFirst().revision();
    }

    /// The first time at which the store is known to have been in a state of this range.
    public long firstMillis() {
        return snapshots.getFirst().time().latestMillis();
    }

    RestorableRange with(CompletionMark mark) {
        return mark.index() <= lastIndex && mark.millis() > completeMillis
                ? new RestorableRange(snapshots, lastIndex, lastRevision, mayReachFurther, mark.millis())
                : this;
    }
}
