package dev.raftd.recording;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One event of a recording.
///
/// @param seq        sequence number, starting at 1 when the process starts
/// @param timeMicros the recorded member's wall-clock time, in microseconds since the epoch
/// @param input      the node's input
/// @param results    the storage results and election timeouts that the node used during the event
/// @param ready      the Ready that the node returned, in the recording's encoding
public record RecordedEvent(long seq, long timeMicros, RecordedInput input, RecordedResults results, byte @Nullable [] ready) {
    /// The storage results and election timeouts that the node used during one event.
    ///
    /// @param timeouts     election timeouts drawn, in ticks
    /// @param storageCalls storage results, in call order
    record RecordedResults(List<Integer> timeouts, List<StorageCall> storageCalls) {
        static final RecordedResults NONE = new RecordedResults(List.of(), List.of());

        /// A storage result that a replay cannot derive.
        ///
        /// @param call position of the call within the event, starting at 1
        record StorageCall(int call, StorageResult result) {}

        sealed interface StorageResult {}

        record FirstIndex(long index) implements StorageResult {}

        record LastIndex(long index) implements StorageResult {}

        record SnapshotResult(@Nullable Snapshot snapshot) implements StorageResult {}

        record Term(long term) implements StorageResult {}

        record EntryList(List<Entry> entries) implements StorageResult {}

        /// The number of requested entries that storage returned; 0 if they were compacted.
        record EntryCount(int count) implements StorageResult {}
    }
}
