package dev.raftd.recording;

import dev.raftd.raft.Ready;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Snapshot;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Records the storage results that a replay cannot derive, each with the position of its call within the event. A result is skipped if it
/// equals the previous one or can be derived from the Readys. [ReplayStorage] is the counterpart.
///
/// Calls between two events do not come from the node and are ignored.
final class ObservedStorage implements Storage {
    private final FlightRecorder recorder;
    private final DerivedEntries derived = new DerivedEntries();
    private @Nullable Storage delegate;
    private int callCount;
    private long firstIndex;
    private long lastIndex;
    private boolean snapshotRead;
    private @Nullable Snapshot snapshot;

    ObservedStorage(FlightRecorder recorder) {
        this.recorder = recorder;
    }

    void observe(Storage storage) {
        delegate = storage;
    }

    private Storage delegate() {
        return Objects.requireNonNull(delegate);
    }

    /// Resets the known results at a checkpoint, because a replay may start there.
    ///
    /// @param unstable the checkpoint's unstable entries, which will be stored
    void startSection(List<Entry> unstable) {
        derived.clear();
        if (!unstable.isEmpty()) {
            derived.append(unstable);
        }
        firstIndex = delegate().firstIndex();
        lastIndex = delegate().lastIndex();
        snapshotRead = false;
        snapshot = null;
    }

    /// Writes the first and last index to a checkpoint. A replay uses them until new values are recorded.
    void write(ByteWriter out) {
        out.number(firstIndex);
        out.number(lastIndex);
    }

    /// Called when an event starts.
    void begin() {
        callCount = 0;
    }

    void readyReturned(Ready ready) {
        if (!ready.snapshot().isEmpty()) {
            derived.clear();
            lastIndex = ready.snapshot().metadata().index();
        }
        if (!ready.entries().isEmpty()) {
            derived.append(ready.entries());
            lastIndex = derived.to();
        }
    }

    private interface ResultWriter {
        void write(ByteWriter out);
    }

    private void recordResult(RecordKind kind, ResultWriter content) {
        int at = recorder.begin(kind);
        recorder.out().number(callCount);
        content.write(recorder.out());
        recorder.end(at);
    }

    /// Counts a storage call made by the node. Returns false for calls between two events.
    private boolean countCall() {
        if (recorder.isRecording()) {
            callCount++;
            return true;
        }
        return false;
    }

    @Override
    public InitialState initialState() {
        return delegate().initialState();
    }

    @Override
    public long firstIndex() {
        long result = delegate().firstIndex();
        if (countCall() && result != firstIndex) {
            firstIndex = result;
            recordResult(RecordKind.FIRST_INDEX, out -> out.number(result));
        }
        return result;
    }

    @Override
    public long lastIndex() {
        long result = delegate().lastIndex();
        if (countCall() && result != lastIndex) {
            lastIndex = result;
            recordResult(RecordKind.LAST_INDEX, out -> out.number(result));
        }
        return result;
    }

    @Override
    public long term(long index) {
        long result = delegate().term(index);
        if (countCall() && (result < 0 || !derived.has(index))) {
            recordResult(RecordKind.TERM, out -> out.number(result - UNAVAILABLE));
        }
        return result;
    }

    @Override
    public @Nullable List<Entry> entries(long lo, long hi, long sizeBytesMax) {
        List<Entry> result = delegate().entries(lo, hi, sizeBytesMax);
        if (countCall()) {
            if (result == null) {
                recordResult(RecordKind.ENTRY_COUNT, out -> out.number(0));
            } else if (!derived.covers(lo, hi)) {
                recordResult(RecordKind.ENTRIES, out -> ImageCodec.entries(result, out));
            } else if (result.size() < hi - lo) {
                recordResult(RecordKind.ENTRY_COUNT, out -> out.number(result.size()));
            }
        }
        return result;
    }

    @Override
    public @Nullable Snapshot snapshot() {
        Snapshot result = delegate().snapshot();
        if (countCall() && !(snapshotRead && Objects.equals(result, snapshot))) {
            snapshotRead = true;
            snapshot = result;
            recordResult(RecordKind.SNAPSHOT, out -> ImageCodec.snapshot(result, out));
        }
        return result;
    }
}
