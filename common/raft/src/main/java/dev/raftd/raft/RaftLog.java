package dev.raftd.raft;

import dev.raftd.Invariant;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node's complete log: the entries in [Storage], overlaid by the [Unstable] ones, and the commit and apply positions.
///
///     snapshot | firstIndex ... applied ... applying ... committed ... lastIndex
///              | ---- Storage ---- | unstable.offset ---- Unstable ---- |
///
/// 1. `applied <= applying <= committed <= lastIndex`; the first three never decrease.
/// 2. Committed entries are never truncated.
final class RaftLog {
    private final Storage storage;
    final Unstable unstable;
    private final LogLines log;
    private final long maxApplyingBytes;
    private long committed;
    private long applying;
    private long applied;
    /// Encoded size of the entries that are being applied.
    private long applyingBytes;
    private boolean applyingPaused;

    /// @param maxApplyingBytes maximum size of the entries being applied at a time
    RaftLog(Storage storage, LogLines log, long maxApplyingBytes) {
        this.storage = storage;
        this.log = log;
        this.maxApplyingBytes = maxApplyingBytes;
        this.unstable = new Unstable(storage.lastIndex() + 1, log);
        this.committed = storage.firstIndex() - 1;
        this.applying = committed;
        this.applied = committed;
    }

    RaftLog(Storage storage, LogLines log, long maxApplyingBytes, NodeImage.Log image) {
        this.storage = storage;
        this.log = log;
        this.maxApplyingBytes = maxApplyingBytes;
        this.unstable = new Unstable(image.unstable(), log);
        this.committed = image.committed();
        this.applying = image.applying();
        this.applied = image.applied();
        this.applyingBytes = image.applyingBytes();
        this.applyingPaused = image.applyingPaused();
    }

    NodeImage.Log image() {
        return new NodeImage.Log(committed, applying, applied, applyingBytes, applyingPaused, unstable.image());
    }

    long committed() {
        return committed;
    }

    long applied() {
        return applied;
    }

    long applying() {
        return applying;
    }

    long firstIndex() {
        Snapshot s = unstable.snapshot();
        return s != null ? s.metadata().index() + 1 : storage.firstIndex();
    }

    long lastIndex() {
        long last = unstable.lastIndex();
        return last != Unstable.UNKNOWN ? last : storage.lastIndex();
    }

    long lastTerm() {
        long term = term(lastIndex());
        Invariant.check(term >= 0, "the term of the last index %d is unknown", lastIndex());
        return term;
    }

    EntryId lastEntryId() {
        return new EntryId(lastTerm(), lastIndex());
    }

    /// The term of an entry (also works for `firstIndex - 1`); [Storage#COMPACTED] or [Storage#UNAVAILABLE] if unknown.
    long term(long index) {
        // Check the unstable part first: it is in memory and overrides storage.
        long term = unstable.term(index);
        if (term != Unstable.UNKNOWN) {
            return term;
        }
        if (index + 1 < firstIndex()) {
            return Storage.COMPACTED;
        }
        return index > lastIndex() ? Storage.UNAVAILABLE : storage.term(index);
    }

    /// The term of an entry, 0 if unknown.
    long termOrZero(long index) {
        return Math.max(0, term(index));
    }

    boolean matchTerm(long term, long index) {
        return term(index) == term;
    }

    /// Whether a log with this last entry is at least as up to date as this one (Raft paper, section 5.4.1).
    boolean isUpToDate(long term, long index) {
        long ownLastTerm = lastTerm();
        return term > ownLastTerm || term == ownLastTerm && index >= lastIndex();
    }

    /// Appends the new entries of a leader's slice (Raft paper, figure 2, AppendEntries). Then advances the commit index to the leader's,
    /// but not beyond the slice: later entries of this log may conflict with the leader's.
    ///
    /// @param slice starts at or after the committed index, so it cannot conflict with committed entries
    void append(LogSlice slice, long leaderCommit) {
        List<Entry> entries = slice.entries();
        long firstNew = findConflict(entries);
        if (firstNew != 0) {
            Invariant.check(firstNew > committed, "entry %d conflict with committed entry [committed(%d)]", firstNew, committed);
            int existingCount = (int) (firstNew - slice.prev().index() - 1);
            unstable.truncateAndAppend(existingCount == 0 ? entries : entries.subList(existingCount, entries.size()));
        }
        commitTo(Math.min(leaderCommit, slice.lastIndex()));
    }

    /// Appends a leader's own entries.
    void append(Entries entries) {
        long after = entries.get(0).index() - 1;
        Invariant.check(after >= committed, "after(%d) is out of range [committed(%d)]", after, committed);
        unstable.truncateAndAppend(entries);
    }

    /// The index of the first entry that this log lacks or that conflicts with it; 0 if the log contains all entries.
    long findConflict(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            Entry e = entries.get(i);
            if (!matchTerm(e.term(), e.index())) {
                if (e.index() <= lastIndex()) {
                    log.foundConflict(e.index(), termOrZero(e.index()), e.term());
                }
                return e.index();
            }
        }
        return 0;
    }

    /// Estimates where this log matches another log whose entry at `index` has `term`. Returns the highest index up to `index` whose term
    /// in this log is at most `term` or unknown.
    long findConflictByTerm(long index, long term) {
        long guess = index;
        while (guess > 0 && term(guess) > term) {
            guess--;
        }
        return guess;
    }

    /// Advances the commit index; ignores a lower one.
    void commitTo(long index) {
        if (index > committed) {
            Invariant.check(index <= lastIndex(), "tocommit(%d) is out of range [lastIndex(%d)]. "
                    + "Was the raft log corrupted, truncated, or lost?", index, lastIndex());
            committed = index;
        }
    }

    /// Commits up to `index` if the entry there has the given term. A leader counts replicas only for entries of its own term (Raft paper,
    /// section 5.4.2, figure 8).
    boolean maybeCommit(long term, long index) {
        if (index > committed && matchTerm(term, index)) {
            commitTo(index);
            return true;
        }
        return false;
    }

    /// Sets the commit index from storage at startup.
    void startAt(long storedCommit) {
        Invariant.check(storedCommit >= committed && storedCommit <= lastIndex(), "state.commit %d is out of range [%d, %d]", storedCommit,
                committed, lastIndex());
        committed = storedCommit;
    }

    /// Appends the first entries of a bootstrapped group, which count as committed even though they are not stable yet.
    void bootstrap(Entries entries) {
        append(entries);
        committed = entries.size();
    }

    void restore(Snapshot s) {
        log.startsToRestore(state(), new EntryId(s.metadata().term(), s.metadata().index()));
        committed = s.metadata().index();
        unstable.restore(s);
    }

    /// Handles the report that entries up to `index` are applied.
    ///
    /// @param sizeBytes total encoded size of these entries
    void appliedTo(long index, long sizeBytes) {
        Invariant.check(index <= committed && index >= applied, "applied(%d) is out of range [prevApplied(%d), committed(%d)]", index,
                applied, committed);
        applied = index;
        applying = Math.max(applying, index);
        applyingBytes = Math.max(0, applyingBytes - sizeBytes);
        applyingPaused = applyingBytes >= maxApplyingBytes;
    }

    /// Records that entries up to `index` are being applied. Pauses if the size limit is reached, or if entries were left out because they
    /// would exceed it.
    void acceptApplying(long index, long sizeBytes, boolean allowUnstable) {
        Invariant.check(index <= committed, "applying(%d) is out of range [prevApplying(%d), committed(%d)]", index, applying, committed);
        applying = index;
        applyingBytes += sizeBytes;
        applyingPaused = applyingBytes >= maxApplyingBytes || index < maxAppliableIndex(allowUnstable);
    }

    /// Returns false while a snapshot is pending, because the snapshot must be installed first.
    boolean hasNextCommitted(boolean allowUnstable) {
        return !applyingPaused && unstable.snapshot() == null && applying < maxAppliableIndex(allowUnstable);
    }

    /// The next entries to apply.
    List<Entry> nextCommitted(boolean allowUnstable) {
        if (!hasNextCommitted(allowUnstable)) {
            return List.of();
        }
        long bytesLeft = maxApplyingBytes == Config.NO_LIMIT ? Config.NO_LIMIT : maxApplyingBytes - applyingBytes;
        List<Entry> entries = slice(applying + 1, maxAppliableIndex(allowUnstable) + 1, bytesLeft);
        Invariant.check(entries != null, "entries from %d were compacted before they were applied", applying + 1);
        return entries;
    }

    private long maxAppliableIndex(boolean allowUnstable) {
        return allowUnstable ? committed : Math.min(committed, unstable.offset() - 1);
    }

    /// Whether there is a configuration change among the committed but unapplied entries. Reads page by page to bound memory.
    boolean hasUnappliedConfChange() {
        return hasUnappliedConfChange(Long.MAX_VALUE);
    }

    /// Like [#hasUnappliedConfChange()], but reads at most `pagesMax` pages.
    boolean hasUnappliedConfChange(long pagesMax) {
        return hasConfChange(applied + 1, committed, pagesMax);
    }

    /// Whether this log has an entry, and committing it would commit a configuration change.
    boolean wouldCommitConfChange(long term, long index) {
        return index > committed && matchTerm(term, index) && hasConfChange(committed + 1, index, Long.MAX_VALUE);
    }

    private boolean hasConfChange(long first, long last, long pagesMax) {
        long next = first;
        for (long pages = 0; next <= last && pages < pagesMax; pages++) {
            List<Entry> page = slice(next, last + 1, maxApplyingBytes);
            Invariant.check(page != null && !page.isEmpty(), "unapplied entries from %d cannot be read", next);
            for (int i = 0; i < page.size(); i++) {
                if (page.get(i).type() != EntryType.NORMAL) {
                    return true;
                }
            }
            next += page.size();
        }
        return false;
    }

    /// The entries from `lo` on; empty after the last index, null if `lo` was compacted.
    @Nullable
    List<Entry> entriesFrom(long lo, long sizeBytesMax) {
        long last = lastIndex();
        return lo > last ? List.of() : slice(lo, last + 1, sizeBytesMax);
    }

    /// The entries `lo <= index < hi`, limited in size but at least one if there is any; null if `lo` was compacted.
    @Nullable
    List<Entry> slice(long lo, long hi, long sizeBytesMax) {
        Invariant.check(lo <= hi, "invalid slice %d > %d", lo, hi);
        if (lo < firstIndex()) {
            return null;
        }
        Invariant.check(hi <= lastIndex() + 1, "slice[%d,%d) out of bound, last index %d", lo, hi, lastIndex());
        if (lo == hi) {
            return List.of();
        }
        long offset = unstable.offset();
        if (lo >= offset) {
            return Entries.limited(unstable.slice(lo, hi), sizeBytesMax);
        }
        long stableHi = Math.min(hi, offset);
        List<Entry> stable = storage.entries(lo, stableHi, sizeBytesMax);
        if (stable == null || stable.size() < stableHi - lo || hi <= offset) {
            return stable; // compacted, limited by size, or complete
        }
        return Entries.limited(Entries.concat(stable, unstable.slice(offset, hi)), sizeBytesMax);
    }

    /// The latest snapshot, null if none is available right now.
    @Nullable
    Snapshot snapshot() {
        return unstable.snapshot() != null ? unstable.snapshot() : storage.snapshot();
    }

    LogState state() {
        Snapshot s = unstable.snapshot();
        return new LogState(firstIndex(), lastIndex(), committed, applying, applied, new LogState.UnstableState(unstable.offset(),
                unstable.offsetInProgress(), unstable.length(), s == null ? 0 : s.metadata().index(), unstable.snapshotInProgress()));
    }
}
