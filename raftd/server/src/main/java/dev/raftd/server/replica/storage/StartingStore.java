package dev.raftd.server.replica.storage;

import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.log.CrashRecovery;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The store with which a member starts: that of the index file if it is usable, and otherwise that of the snapshot.
///
/// @param conf     the configuration at the store's applied index
/// @param snapshot the snapshot that recovery chose
/// @param logBytes size of the entries between the snapshot and the store's applied index
public record StartingStore(KvStore store, ConfState conf, SnapshotMetadata snapshot, long logBytes, boolean isFromIndex) {
    private static final Logger LOG = LoggerFactory.getLogger(StartingStore.class);

    /// Stores that were read while the log was recovered. Each method is called at most once.
    public interface Preloaded {
        /// Has nothing, so the files are read when they are needed.
        Preloaded NONE = new Preloaded() {};

        /// The index file if it was written for this snapshot; otherwise null.
        default @Nullable IndexFile index(SnapshotFiles files, SnapshotMetadata snapshot) {
            return IndexFile.read(files.store(), snapshot);
        }

        /// See [SnapshotFiles#load].
        default KvStore snapshot(SnapshotFiles files, SnapshotMetadata snapshot) {
            return files.load(snapshot);
        }
    }

    public static StartingStore load(CrashRecovery.Recovered stored, SnapshotFiles files, StoredValues values, Preloaded preloaded) {
        StartingStore indexed = ofIndex(preloaded.index(files, stored.snapshot()), stored, values);
        if (indexed != null) {
            LOG.info("loaded the index file of entry {}", indexed.store.appliedIndex());
            return indexed;
        }
        stored.snapshots().deleteIndex();
        KvStore store = stored.snapshot().index() == 0 ? new KvStore().attach(values) : preloaded.snapshot(files, stored.snapshot());
        return new StartingStore(store, stored.log().initialState().confState(), stored.snapshot(), 0, false);
    }

    private static @Nullable StartingStore ofIndex(@Nullable IndexFile index, CrashRecovery.Recovered stored, StoredValues values) {
        return index != null && index.follows(stored.snapshot(), stored.log())
                && values.open(index.ends(), stored.snapshot(), index.metadata().index())
                        ? new StartingStore(index.store().attach(values), index.metadata().confState(), stored.snapshot(), index.logBytes(),
                                true)
                        : null;
    }
}
