package dev.raftd.recording;

import dev.raftd.raft.ElectionTimeouts;
import dev.raftd.raft.Ready;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.recording.RecordedEvent.RecordedResults;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Storage and election timeouts of a replayed node: returns the recorded results, or derives them from the Readys since the checkpoint.
/// The counterpart of [ObservedStorage].
final class ReplayStorage implements Storage, ElectionTimeouts {
    /// Thrown when the replayed node makes a call that the recorded node did not make.
    static final class UnexpectedCall extends RuntimeException {
        private static final long serialVersionUID = 1;

        UnexpectedCall(String message) {
            super(message);
        }
    }

    /// The state between two events.
    record StorageState(long firstIndex, long lastIndex, @Nullable Snapshot snapshot, List<Entry> entries) {}

    private long firstIndex;
    private long lastIndex;
    private @Nullable Snapshot snapshot;
    /// The consecutive entries from the Readys since the checkpoint.
    private List<Entry> entries = new ArrayList<>();
    private RecordedResults results = RecordedResults.NONE;
    private int calls;
    private int resultsUsed;
    private int timeoutsUsed;
    private boolean isInEvent;

    StorageState state() {
        return new StorageState(firstIndex, lastIndex, snapshot, List.copyOf(entries));
    }

    void restore(StorageState state) {
        firstIndex = state.firstIndex;
        lastIndex = state.lastIndex;
        snapshot = state.snapshot;
        entries = new ArrayList<>(state.entries);
    }

    /// Starts a section.
    ///
    /// @param unstable the checkpoint's unstable entries
    void startSection(Recording.StorageBounds bounds, List<Entry> unstable) {
        restore(new StorageState(bounds.firstIndex(), bounds.lastIndex(), null, unstable));
    }

    void begin(RecordedResults recorded) {
        results = recorded;
        calls = 0;
        resultsUsed = 0;
        timeoutsUsed = 0;
        isInEvent = true;
    }

    void end() {
        isInEvent = false;
    }

    /// Runs code that inspects the node. Its storage calls do not consume recorded results.
    void inspect(Runnable inspection) {
        boolean wasInEvent = isInEvent;
        isInEvent = false;
        inspection.run();
        isInEvent = wasInEvent;
    }

    void readyReturned(Ready ready) {
        if (!ready.snapshot().isEmpty()) {
            entries.clear();
            lastIndex = ready.snapshot().metadata().index();
        }
        if (!ready.entries().isEmpty()) {
            append(ready.entries());
            lastIndex = to();
        }
    }

    private long from() {
        return entries.isEmpty() ? 1 : entries.getFirst().index();
    }

    private long to() {
        return entries.isEmpty() ? 0 : entries.getLast().index();
    }

    private void append(List<Entry> newEntries) {
        long first = newEntries.get(0).index();
        if (first < from() || first > to() + 1) {
            entries.clear();
        }
        while (to() >= first) {
            entries.removeLast();
        }
        entries.addAll(newEntries);
    }

    /// The recorded result of the current call, null if there is none.
    private RecordedResults.@Nullable StorageResult nextResult() {
        if (!isInEvent) {
            return null;
        }
        calls++;
        if (resultsUsed < results.storageCalls().size() && results.storageCalls().get(resultsUsed).call() == calls) {
            return results.storageCalls().get(resultsUsed++).result();
        }
        return null;
    }

    private UnexpectedCall unexpected(String call) {
        return new UnexpectedCall("the replayed member read " + call + ", but the recorded member did not");
    }

    @Override
    public int next(int electionTick) {
        if (timeoutsUsed == results.timeouts().size()) {
            throw unexpected("an election timeout");
        }
        return results.timeouts().get(timeoutsUsed++);
    }

    @Override
    public InitialState initialState() {
        throw new IllegalStateException("a replay starts from a checkpoint and never reads the initial state");
    }

    @Override
    public long firstIndex() {
        switch (nextResult()) {
            case RecordedResults.FirstIndex a -> firstIndex = a.index();
            case null -> {}
            default -> throw unexpected("the first index of its log");
        }
        return firstIndex;
    }

    @Override
    public long lastIndex() {
        switch (nextResult()) {
            case RecordedResults.LastIndex a -> lastIndex = a.index();
            case null -> {}
            default -> throw unexpected("the last index of its log");
        }
        return lastIndex;
    }

    @Override
    public long term(long index) {
        return switch (nextResult()) {
            case RecordedResults.Term a -> a.term();
            case null -> knownTerm(index);
            default -> throw unexpected("the term of entry " + index);
        };
    }

    private long knownTerm(long index) {
        if (from() <= index && index <= to()) {
            return entries.get((int) (index - from())).term();
        }
        if (isInEvent) {
            throw unexpected("the term of entry " + index);
        }
        return index < from() ? COMPACTED : UNAVAILABLE;
    }

    @Override
    public @Nullable List<Entry> entries(long lo, long hi, long sizeBytesMax) {
        return switch (nextResult()) {
            case RecordedResults.EntryList a -> a.entries();
            case RecordedResults.EntryCount a -> a.count() == 0 ? null : knownEntries(lo, lo + a.count());
            case null -> knownEntries(lo, hi);
            default -> throw unexpected("the entries from " + lo);
        };
    }

    private @Nullable List<Entry> knownEntries(long lo, long hi) {
        if (from() <= lo && hi - 1 <= to()) {
            return List.copyOf(entries.subList((int) (lo - from()), (int) (hi - from())));
        }
        if (isInEvent) {
            throw unexpected("the entries from " + lo);
        }
        return null;
    }

    @Override
    public @Nullable Snapshot snapshot() {
        switch (nextResult()) {
            case RecordedResults.SnapshotResult a -> snapshot = a.snapshot();
            case null -> {}
            default -> throw unexpected("its snapshot");
        }
        return snapshot;
    }
}
