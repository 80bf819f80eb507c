package dev.raftd.server.replica.storage;

import dev.raftd.Invariant;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.insight.inspect.ValueReadTimes;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.log.SnapshotStore;
import dev.raftd.server.store.log.ValueFile;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.ValueCache;
import dev.raftd.server.store.mvcc.ValueFiles;
import dev.raftd.server.store.mvcc.ValuePlace;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Reads a member's large values from where they already are: its newest snapshot, and the segments after it. A segment is identified by
/// its sequence number, a snapshot by its negated index. A value that cannot be read, or is damaged, stops the member. Thread-safe.
public final class StoredValues implements ValueFiles {
    private final SegmentedLog log;
    private final SnapshotStore snapshots;
    private final int inlineBytesMax;
    private final ValueCache cache;
    private final OpenValueFiles open;
    private final FatalHandler fatal;
    private final ValueReadTimes times;
    private final LongSupplier nanoTime;
    private volatile boolean closed;
    /// Of the snapshot that is being written. Confined to the raft loop.
    private @Nullable Relocation relocation;

    public StoredValues(SegmentedLog log, SnapshotStore snapshots, ReplicaConfig.ValueSettings settings, ValueReadTimes times,
            Executor background, FatalHandler fatal, LongSupplier nanoTime) {
        this.log = log;
        this.snapshots = snapshots;
        this.times = times;
        this.fatal = fatal;
        this.nanoTime = nanoTime;
        inlineBytesMax = settings.inlineBytesMax();
        cache = new ValueCache(settings.cacheBytes());
        open = new OpenValueFiles(background);
    }

    /// The number that places have for a snapshot.
    static long file(SnapshotMetadata snapshot) {
        return -snapshot.index();
    }

    @Override
    public void read(ValuePlace place, byte[] into, int at) {
        ValueFile file = open.get(place.file());
        ValueReadTimes.RunningRead read = times.begin(place.size(), nanoTime.getAsLong());
        try {
            if (file == null) {
                throw new IllegalStateException("no open file has the value at " + place);
            }
            file.read(place.offset(), into, at, place.size());
            if (ValuePlace.checksum(into, at, place.size()) != place.checksum()) {
                throw file.damaged(place.offset(), "a value of " + place.size() + " bytes does not match its checksum");
            }
        } catch (StorageException | IllegalStateException e) {
            if (!closed) {
                // without it, the next start verifies the snapshot, and can fall back to the older one
                snapshots.deleteIndex();
                fatal.halt(e);
            }
            throw e;
        } finally {
            times.end(read, nanoTime.getAsLong());
        }
    }

    @Override
    public int inlineBytesMax() {
        return inlineBytesMax;
    }

    @Override
    public @Nullable EntryPlace placeOfEntry(long index) {
        SegmentedLog.DataPosition data = log.dataPosition(index);
        return data != null && open.use(data.sequence(), index, () -> log.openValues(data.sequence(), data.offset()))
                ? new EntryPlace(data.sequence(), data.offset())
                : null;
    }

    @Override
    public void shared(KeyVersion earlier, KeyVersion later) {
        if (relocation != null) {
            relocation.shared(earlier, later);
        }
    }

    @Override
    public Runnable pin() {
        return open.pin();
    }

    @Override
    public long retiredBytes() {
        return open.retiredBytes();
    }

    @Override
    public ValueCache cache() {
        return cache;
    }

    /// Keeps a snapshot readable until the store has moved to a newer one.
    void open(SnapshotMetadata snapshot) {
        // opened first, because readers must not wait for it
        ValueFile file = snapshots.openValues(snapshot);
        open.add(file(snapshot), snapshot.index() + 1, file);
    }

    /// Opens the files that the places of an index file refer to. Returns false if one of the places is not in the snapshot or the log.
    ///
    /// @param ends  for each file, the end of its last value
    /// @param index the store's applied index
    boolean open(Map<Long, Long> ends, SnapshotMetadata snapshot, long index) {
        for (Map.Entry<Long, Long> end : ends.entrySet()) {
            long file = end.getKey();
            if (file == file(snapshot)) {
                open(snapshot);
            } else if (file < 0 || !open.use(file, index, () -> log.openValues(file, end.getValue()))) {
                return false;
            }
        }
        return true;
    }

    /// Starts to move the published store's values to its snapshot. Raft loop only.
    Relocation relocate(SnapshotMetadata snapshot) {
        Invariant.check(relocation == null, "two snapshots are written at once");
        relocation = new Relocation(this, snapshot);
        return relocation;
    }

    /// Raft loop only.
    void relocationEnded() {
        relocation = null;
    }

    /// The published store has no value in an earlier snapshot, or in an entry up to this one. Raft loop only.
    void movedTo(SnapshotMetadata snapshot) {
        open.retire(snapshot.index());
    }

    /// Stops the member because of a task that reads values, unless the task failed because the member is stopping.
    public void haltUnlessClosed(Throwable failure) {
        if (!closed) {
            fatal.halt(failure);
        }
    }

    /// Reads fail from now on, without stopping the process.
    public void close() {
        closed = true;
        open.close();
    }
}
