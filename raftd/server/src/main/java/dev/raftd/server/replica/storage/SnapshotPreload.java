package dev.raftd.server.replica.storage;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.log.SnapshotStore;
import dev.raftd.server.store.log.SnapshotStore.Info;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads the index file, or else the newest snapshot, on its own thread while recovery scans the log. Confined to the thread that starts the member.
///
/// A failure is ignored: recovery and [#snapshot] then read the file themselves, and report the problem. If the heap runs out, the
/// process exits, as it would when it loaded the snapshot later.
///
/// A snapshot received from a leader is not preloaded. It may never have been installed because it does not fit in the heap. Loading it
/// would then crash every start before recovery deletes the file.
public final class SnapshotPreload implements StartingStore.Preloaded, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotPreload.class);

    private record LoadedSnapshot(Info file, KvStore store) {}

    private final CompletableFuture<Void> finished;
    private volatile @Nullable LoadedSnapshot loaded;
    private volatile @Nullable IndexFile index;
    /// The snapshot for which the index file was looked at, and its file if the index file refers to it.
    private volatile @Nullable SnapshotMetadata indexSought;
    private volatile @Nullable Info indexed;

    /// Starts loading.
    ///
    /// @param dataDir the data directory, opened read-only; this process must hold its lock
    public SnapshotPreload(Disk dataDir, long clusterId) {
        finished = CompletableFuture.runAsync(() -> load(dataDir, clusterId), Thread.ofPlatform().daemon().name("snapshot-preload")::start);
    }

    private void load(Disk dataDir, long clusterId) {
        try {
            SnapshotStore newest = SnapshotStore.openNewest(dataDir, clusterId);
            List<Info> files = newest.list();
            Info file = files.isEmpty() ? null : files.getFirst();
            SnapshotMetadata snapshot = file == null ? SnapshotMetadata.EMPTY : file.metadata();
            index = IndexFile.read(newest, snapshot);
            indexSought = snapshot;
            if (file != null && index != null) {
                indexed = file;
            } else if (file != null && !file.received()) {
                loaded = new LoadedSnapshot(file, new SnapshotFiles(newest).read(snapshot, KeyVersion.INLINE_BYTES_MAX));
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("cannot preload the newest snapshot: {}", e.toString());
        }
    }

    /// Whether recovery need not read this file: it was loaded, which verifies it, or the index file has the checksums of its values. Waits
    /// until loading has ended.
    public boolean isVerified(Info file) {
        finished.join();
        LoadedSnapshot result = loaded;
        return file.equals(result == null ? indexed : result.file());
    }

    @Override
    public @Nullable IndexFile index(SnapshotFiles files, SnapshotMetadata chosen) {
        finished.join();
        if (!chosen.equals(indexSought)) {
            // the heap may be too small for two stores
            close();
            return IndexFile.read(files.store(), chosen);
        }
        IndexFile result = index;
        index = null;
        return result;
    }

    /// Returns the store of the snapshot that recovery chose, as [SnapshotFiles#load] does. Keeps no reference to it.
    @Override
    public KvStore snapshot(SnapshotFiles files, SnapshotMetadata chosen) {
        KvStore store = takeIfLoaded(chosen);
        // any other store is garbage by now; the heap may be too small for two
        return store != null ? files.attach(store, chosen) : files.load(chosen);
    }

    private @Nullable KvStore takeIfLoaded(SnapshotMetadata chosen) {
        finished.join();
        LoadedSnapshot result = loaded;
        loaded = null;
        return result != null && result.file().metadata().equals(chosen) ? result.store() : null;
    }

    /// Waits until loading has ended, and drops the store unless it was taken.
    @Override
    public void close() {
        finished.join();
        loaded = null;
        index = null;
    }
}
