package dev.raftd.recording;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Snapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One event of a recording.
///
/// @param seq        its number, starting at 1 when the process starts
/// @param timeMicros the recording member's wall-clock time, since 1970
/// @param input      the input of the node
/// @param results    results of storage and election timeouts during the event
/// @param ready      the Ready that the node returned, in the recording's encoding
public record RecordedEvent(long seq, long timeMicros, RecordedInput input, RecordedResults results, byte @Nullable [] ready) {
    /// Results of storage and election timeouts during one event.
    ///
    /// @param timeouts election timeouts drawn, in ticks
    /// @param stored   storage results, in the order of the calls
    record RecordedResults(List<Integer> timeouts, List<Stored> stored) {
        static final RecordedResults NONE = new RecordedResults(List.of(), List.of());

        /// A storage result that a replay cannot derive.
        ///
        /// @param call number of the call within the event, starting at 1
        record Stored(int call, StorageResult result) {}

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
