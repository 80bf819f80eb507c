package dev.raftd.server.replica.storage;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.SnapshotStore;
import dev.raftd.server.store.members.MemberView;
import dev.raftd.server.store.mvcc.Usage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Writes the [IndexFile] after each snapshot, and whenever replaying the log since the last one would take about as long as loading it.
/// A store that is small, or mostly in the heap, gets none, because its snapshot serves as well. Confined to the raft loop, except for writing.
public final class IndexWriter {
    private static final long BYTES_MIN = 16 << 20;
    private static final long ENTRIES_MIN = 50_000;
    /// Replaying an entry takes about as long as loading this many versions.
    private static final int VERSIONS_PER_ENTRY = 8;
    private static final long NO_FILE = -1;

    private final SnapshotStore snapshots;
    private final long fixedLogBytes;
    private final Executor background;
    private final Consumer<Throwable> onFailure;
    private volatile boolean running;
    // of the last attempt
    private long lastBase;
    private long lastIndex;
    private long lastLogBytes;

    public IndexWriter(SnapshotStore snapshots, ReplicaConfig.ValueSettings settings, Executor background, Consumer<Throwable> onFailure,
            StartingStore start) {
        this.snapshots = snapshots;
        this.background = background;
        this.onFailure = onFailure;
        fixedLogBytes = settings.indexLogBytes();
        lastBase = start.isFromIndex() ? start.snapshot().index() : NO_FILE;
        lastIndex = start.store().appliedIndex();
        lastLogBytes = start.logBytes();
    }

    /// Whether an index file is much smaller than a snapshot.
    static boolean pays(Usage usage) {
        return usage.diskBytes() >= Math.max(BYTES_MIN, usage.indexBytes());
    }

    /// If a snapshot moves the places meanwhile, the file refers to two snapshots, and a start ignores it.
    ///
    /// @param term     term of the entry at the store's applied index
    /// @param base     index of the snapshot that the store's places refer to
    /// @param logBytes size of the entries since that snapshot
    void maybeWrite(MemberView view, long term, long base, long logBytes) {
        long index = view.store().appliedIndex();
        if (running || index == 0 || view.store().level() == FormatLevel.LEGACY) {
            return;
        }
        if (!isDue(view.store().usage(), index, base, logBytes)) {
            deleteIfOutdated(base);
            return;
        }
        running = true;
        lastBase = base;
        lastIndex = index;
        lastLogBytes = logBytes;
        StoreView store = view.reader().get();
        SnapshotMetadata metadata = new SnapshotMetadata(view.conf(), index, term);
        background.execute(() -> write(store, metadata, base, logBytes));
    }

    /// A store that has shrunk gets no new file, so the old one would keep its space.
    private void deleteIfOutdated(long base) {
        if (lastBase != NO_FILE && lastBase != base) {
            lastBase = NO_FILE;
            running = true;
            background.execute(() -> {
                snapshots.deleteIndex();
                running = false;
            });
        }
    }

    private boolean isDue(Usage usage, long index, long base, long logBytes) {
        if (fixedLogBytes > 0) {
            return base != lastBase || logBytes - lastLogBytes >= fixedLogBytes;
        }
        return pays(usage) && (base != lastBase || logBytes - lastLogBytes >= Math.max(BYTES_MIN, 2 * usage.indexBytes())
                || index - lastIndex >= Math.max(ENTRIES_MIN, usage.versions() / VERSIONS_PER_ENTRY));
    }

    private void write(StoreView store, SnapshotMetadata metadata, long base, long logBytes) {
        try (store) {
            SnapshotMetadata snapshot = snapshots.list().stream().map(SnapshotStore.Info::metadata).filter(m -> m.index() == base)
                    .findFirst()
                    .orElse(SnapshotMetadata.EMPTY);
            if (snapshot.index() == base) {
                IndexFile.write(snapshots, store, metadata, IndexFile.BaseSnapshot.of(snapshots, snapshot), logBytes);
            }
        } catch (StorageException e) {
            // a full disk, or a newer snapshot, only makes the next start slower
            if (e.code() != StorageException.StorageFault.NO_SPACE && e.code() != StorageException.StorageFault.MISSING) {
                onFailure.accept(e);
            }
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        } finally {
            running = false;
        }
    }
}
