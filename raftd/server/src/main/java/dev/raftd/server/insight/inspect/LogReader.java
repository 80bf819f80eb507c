package dev.raftd.server.insight.inspect;

import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.api.StatusResponse.SnapshotPosition;
import dev.raftd.api.StatusResponse.StablePart;
import dev.raftd.raft.Describe;
import dev.raftd.raft.LogState;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.store.kv.CommandText;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads entries of a member's log in two steps: the unstable ones on the raft loop, and the stable ones, which may be on disk, on another
/// thread.
final class LogReader {
    private static final long BYTES_MAX = 16 << 20;

    private final Storage log;

    LogReader(Storage log) {
        this.log = log;
    }

    /// A range of the log whose unstable part has been read.
    ///
    /// @param to       the last index, `from - 1` for an empty range
    /// @param end      the last index that was requested and exists; `to` is lower if the limit has cut the range
    /// @param unstable the entries from `marks.unstableOffset` or `from`, whichever is higher
    record LogRange(LogState marks, long from, long to, long end, List<Entry> unstable) {
        /// The index after the entries that were read; null if they reach the end.
        @Nullable
        Long next(List<LogEntry> entries) {
            long next = entries.isEmpty() ? from : entries.getLast().index() + 1;
            return next <= end ? next : null;
        }
    }

    /// Called on the raft loop.
    LogRange range(RawNode raft, long from, long to, int limit) {
        LogState marks = raft.logState();
        long lo = Math.max(from, marks.firstIndex());
        long end = to == 0 ? marks.lastIndex() : Math.min(to, marks.lastIndex());
        long hi = Math.max(lo - 1, Math.min(end, lo + limit - 1));
        long unstableFrom = Math.max(lo, marks.unstable().offset());
        List<Entry> unstable = unstableFrom <= hi ? raft.entries(unstableFrom, hi + 1, BYTES_MAX) : null;
        return new LogRange(marks, lo, hi, end, unstable == null ? List.of() : unstable);
    }

    /// Called on any other thread, because it may read from the disk. A truncation during the call can fail the log's check of the
    /// range, so the callers do not halt for an [dev.raftd.InvariantError].
    List<LogEntry> read(LogRange range) {
        long stableTo = Math.min(range.to, range.marks.unstable().offset() - 1);
        // some entries may have been compacted in the meantime
        long from = Math.max(range.from, log.firstIndex());
        List<Entry> entries = new ArrayList<>();
        if (from <= stableTo) {
            // a new leader may have truncated the log in the meantime
            long readableTo = Math.min(stableTo, log.lastIndex());
            List<Entry> stable = from <= readableTo ? log.entries(from, readableTo + 1, BYTES_MAX) : null;
            entries.addAll(stable == null ? List.of() : stable);
        }
        boolean isStablePartComplete = from > stableTo || !entries.isEmpty() && entries.getLast().index() == stableTo;
        if (isStablePartComplete) {
            entries.addAll(range.unstable);
        }
        return entries.stream().map(e -> entry(e, range.marks)).toList();
    }

    RaftLogStatus status(LogState s) {
        Snapshot snapshot = log.snapshot();
        SnapshotMetadata metadata = snapshot == null ? SnapshotMetadata.EMPTY : snapshot.metadata();
        return new RaftLogStatus(s.firstIndex(), s.lastIndex(), new SnapshotPosition(metadata.index(), metadata.term()), s.committed(),
                s.applying(), s.applied(),
                new StablePart(s.unstable().offset() - 1, s.unstable().offset(), s.unstable().offsetInProgress(), s.unstable().length()));
    }

    /// Which part of the log an entry is in.
    static String place(long index, LogState marks) {
        return index < marks.unstable().offset() ? "stable" : index < marks.unstable().offsetInProgress() ? "in-progress" : "unstable";
    }

    private static LogEntry entry(Entry e, LogState marks) {
        return new LogEntry(e.index(), e.term(), e.type().toString(), e.data().length, text(e), place(e.index(), marks),
                e.index() <= marks.committed(), e.index() <= marks.applied());
    }

    private static String text(Entry e) {
        if (e.type() == EntryType.NORMAL) {
            return CommandText.of(e.data());
        }
        try {
            return Describe.confChanges(Codec.decodeConfChange(e).asV2().changes());
        } catch (CodecException broken) {
            return Describe.quoted(e.data());
        }
    }
}
