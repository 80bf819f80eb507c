package dev.raftd.server.lifecycle.archive;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The gaps in a leader's timeline. Thread-safe, but only one thread may call [#check].
final class GapWatch {
    /// A larger timeline skips checks, so that their average cost does not grow with the retention period.
    private static final int FILES_PER_CHECK = 1_000;

    private final ArchiveClaim claim;
    private final List<ArchiveGap> gaps;
    private volatile List<String> accepted = List.of();
    /// The oldest entry that could be restored at the last check; -1 if there was none.
    private volatile long oldestIndex = -1;
    private long checksToSkip;

    GapWatch(ArchiveClaim claim, List<ArchiveGap> recorded) {
        this.claim = claim;
        gaps = new ArrayList<>(recorded);
    }

    void record(ArchiveGap gap) throws IOException {
        claim.files().create(gap.name(), new byte[0]);
        synchronized (this) {
            gaps.add(gap);
        }
    }

    /// A gap that no operator has accepted; null if there is none.
    synchronized @Nullable ArchiveGap unaccepted() {
        return gaps.stream().filter(gap -> !accepted.contains(gap.acceptanceName())).findFirst().orElse(null);
    }

    void readAcceptances() throws IOException {
        if (unaccepted() != null) {
            accepted = MissingPast.accepted(claim.files());
        }
    }

    boolean knowsStart() {
        return oldestIndex >= 0;
    }

    /// Lists the timeline, because files may have been deleted or put back, and gaps expire.
    ///
    /// @param archivedIndex the end of the chunks before the call
    /// @param cutoffMillis  the start of the retention period
    void check(long archivedIndex, long cutoffMillis) throws IOException {
        if (checksToSkip > 0) {
            checksToSkip--;
            return;
        }
        ArchiveCatalog catalog = ArchiveCatalog.read(claim.files());
        checksToSkip = catalog.files() / FILES_PER_CHECK;
        if (!catalog.gaps().isEmpty()) {
            accepted = MissingPast.accepted(claim.files());
        }
        RestorableRange oldest = catalog.ranges().isEmpty() ? null : catalog.ranges().getFirst();
        if (oldest != null) {
            synchronized (this) {
                gaps.removeIf(gap -> gap.lastIndex() <= Math.min(archivedIndex, catalog.ranges().getLast().lastIndex())
                        || !gap.isRecorded() || catalog.gaps().contains(gap));
                gaps.addAll(0, catalog.gaps());
            }
        }
        // without a record, the loss of the oldest files would look like their expiry
        boolean hasLostStart = oldest == null || (oldest.firstIndex() > oldestIndex && oldest.firstMillis() > cutoffMillis);
        if (knowsStart() && hasLostStart && claim.isValid()) {
            record(new ArchiveGap(1, oldest == null ? archivedIndex : oldest.firstIndex(), true));
        }
        oldestIndex = oldest == null ? -1 : oldest.firstIndex();
    }
}
