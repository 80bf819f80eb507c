package dev.raftd.server.replica.storage;

import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.task.Backoff;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.Pacer;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.log.SnapshotStore;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Takes snapshots so that the log can be truncated.
///
/// A snapshot is due when the log has grown by both the last snapshot's size and a minimum number of bytes or entries. The cost per
/// write is therefore independent of the store's size. To shorten restarts, the member also takes early snapshots, limited to 8 MiB per
/// second on average, unless it has an [IndexFile]. Backups, lagging members, a full disk and a store that has shrunk also trigger
/// snapshots. Each member waits for a different amount of log, so that they do not all write their snapshots at the same time.
///
///     enough applied ─> immutable view ── background ──> file, durable ── log writer ──> marker, log released
///                    ── background ──> older files deleted ── loop ──> done
///
/// A routine snapshot is paced, so that it does not delay writes. The pauses end as soon as a backup, a new member or a full disk needs a
/// snapshot. They are also left out while the log grows quickly, because a running snapshot keeps compacted versions in memory. If the
/// store shrinks to half of what a running snapshot covers, that snapshot is cancelled, so that a small one can replace the large files
/// sooner. A routine snapshot is also cancelled if a new member waits for one, and would reject it.
///
/// The two newest snapshots are kept, together with the log since the older one, so that a damaged newest snapshot causes no loss. If there
/// is no disk space for a snapshot, it is retried after one second, then two, up to once a minute. Confined to the raft loop, except for
/// writing and deleting files.
public final class Compactor {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);
    private static final int SNAPSHOTS_KEPT = 2;
    private static final long RETRY_MILLIS = 1_000;
    private static final long RETRY_MILLIS_MAX = 60_000;
    /// Limits on early snapshots, which are taken before the log is as large as the last snapshot.
    private static final long EARLY_BYTES_PER_SECOND_MAX = 8 << 20;
    private static final long EARLY_INTERVAL_MILLIS_MIN = 30_000;
    /// Smaller snapshots need no care: members may write them at the same time, and they fit into the reserved space.
    private static final long LARGE_BYTES = 8 << 20;
    /// Minimum time between a snapshot and one that returns disk space.
    private static final long SHRINK_INTERVAL_MILLIS_MIN = 5_000;
    /// The index file waits this long for a running snapshot, which would outdate it.
    private static final long INDEX_WAIT_MILLIS = 3_000;
    /// The log grows quickly if it grows by this fraction of the size for a snapshot within this time: 1 MiB per second by default.
    private static final long GROWTH_DIVISOR = 256;
    private static final long GROWTH_WINDOW_MILLIS = 250;

    private enum Purpose {
        ROUTINE,
        CATCH_UP,
        DISK_SPACE
    }

    private final ReplicaConfig.Compaction limits;
    private final SnapshotFiles files;
    private final LogWriter writer;
    private final Executor background;
    private final Consumer<Runnable> onLoop;
    private final Consumer<Throwable> onFailure;
    private final Counters counters;
    private final SpaceReturn space;
    private long self;
    private LongSupplier firstIndex = () -> 1;
    /// The configuration after the last applied entries; null before the first ones.
    private @Nullable ConfState appliedConf;
    /// Whether a member was added that needs a snapshot, and none has begun since.
    private boolean isMemberAdded;
    private long lastIndex;
    private long lastSizeBytes;
    /// The last snapshot for which all older files were deleted.
    private long onlyKeptIndex;
    private long millisSinceLast;
    /// Size of the log applied since the last snapshot, and the part of it that the running snapshot covers.
    private long logBytes;
    private long coveredBytes;
    /// The time since the growth of the log was last checked, and the growth in that time.
    private long windowMillis;
    private long windowBytes;
    private boolean running;
    private long runningMillis;
    /// Size of the store in the current or most recent snapshot.
    private long begunBytes;
    /// The last snapshot that this member wrote. The store's places refer to it while the older files are still being deleted.
    private long writtenIndex;
    /// The pacer of the current or most recent snapshot.
    private Pacer lastPacer = Pacer.none();
    /// The configuration in the running snapshot; null unless it is a routine one for which no backup waits.
    private @Nullable ConfState routineConf;
    /// Whether the disk became full during the running snapshot.
    private boolean isRoomNeeded;
    /// If a snapshot failed for lack of space: the number of snapshots that the retry keeps. Otherwise 0.
    private int keepOnRetry;
    private final Backoff retryMillis = new Backoff(RETRY_MILLIS, RETRY_MILLIS_MAX);
    private long millisUntilRetry;

    /// @param onLoop runs a task on the raft loop later
    /// @param onFailure called if a snapshot fails for any reason other than a full disk
    public Compactor(ReplicaConfig.Compaction limits, SnapshotFiles files, LogWriter writer, Executor background, Consumer<Runnable> onLoop,
            Consumer<Throwable> onFailure, Counters counters, long lastIndex) {
        this.limits = limits;
        this.files = files;
        this.writer = writer;
        this.background = background;
        this.onLoop = onLoop;
        this.onFailure = onFailure;
        this.counters = counters;
        this.lastIndex = lastIndex;
        lastSizeBytes = files.sizeBytes(lastIndex);
        space = new SpaceReturn(files.sizeBytes(lastIndex - 1), lastSizeBytes);
    }

    /// @param appliedBytes size of the log between the last snapshot and the store with which the member starts
    /// @param logFirstIndex the first index that the log still has
    public void start(long member, long appliedBytes, LongSupplier logFirstIndex) {
        firstIndex = logFirstIndex;
        self = member;
        logBytes = appliedBytes;
    }

    /// Called with the applied entries, which usually come from one log write.
    public void applied(List<Entry> entries) {
        long bytes = SegmentedLog.sizeOf(entries);
        logBytes += bytes;
        windowBytes += bytes;
        if (logBytes - coveredBytes > limits.logBytes() / 2 && isLogGrowingQuickly()) {
            lastPacer.suspendPacing();
        }
    }

    private boolean isLogGrowingQuickly() {
        return windowBytes >= limits.logBytes() / GROWTH_DIVISOR;
    }

    /// After a burst of writes, a snapshot at full speed would slow down the reads for no gain.
    private void resumePacingIfCalm(long tickMillis) {
        windowMillis += tickMillis;
        if (windowMillis >= GROWTH_WINDOW_MILLIS) {
            if (!isLogGrowingQuickly()) {
                lastPacer.resumePacing();
            }
            windowMillis = 0;
            windowBytes = 0;
        }
    }

    /// A received snapshot replaced the store.
    public void storeReplaced(SnapshotMetadata metadata) {
        LOG.info("replaced the store with the leader's snapshot of index {}", metadata.index());
        files.installed(metadata);
        space.snapshotTaken(files.sizeBytes(metadata.index()));
        logBytes = 0;
        coveredBytes = 0;
        millisSinceLast = 0;
        lastPacer.stopPacing();
        snapshotCompleted(metadata.index());
    }

    /// Takes an early snapshot, or retries one that failed for lack of space, if either is due.
    ///
    /// @param term term of the entry at the store's applied index
    public void ticked(long tickMillis, MemberView view, long term) {
        millisUntilRetry -= tickMillis;
        millisSinceLast += tickMillis;
        runningMillis = running ? runningMillis + tickMillis : 0;
        resumePacingIfCalm(tickMillis);
        if (running && SpaceReturn.hasShrunk(begunBytes, view.store().usage().bytes())) {
            lastPacer.cancel();
        }
        if (isRoomNeeded) {
            makeRoom(view, term);
        } else if (keepOnRetry > 0 && millisUntilRetry <= 0) {
            snapshot(view, term, keepOnRetry, Purpose.DISK_SPACE);
        } else if (keepOnRetry == 0 && isEarlyDue(view)) {
            snapshot(view, term, SNAPSHOTS_KEPT, Purpose.ROUTINE);
        } else if (keepOnRetry == 0 && !running && isShrinkDue(view.store().usage().bytes())) {
            returnSpace(view, term);
        }
    }

    private boolean isEarlyDue(MemberView view) {
        return logBytes >= limits.logBytes() && !IndexWriter.pays(view.store().usage())
                && millisSinceLast >= earlyIntervalMillis(lastSizeBytes) + stagger(view, earlyIntervalMillis(lastSizeBytes));
    }

    private boolean isShrinkDue(long storeBytes) {
        return space.isDue(storeBytes)
                && millisSinceLast >= Math.max(SHRINK_INTERVAL_MILLIS_MIN, storeBytes * 1_000 / EARLY_BYTES_PER_SECOND_MAX);
    }

    /// It takes two snapshots to replace both large ones. Without new entries there can be no second one, so only the newest is kept.
    private void returnSpace(MemberView view, long term) {
        if (view.store().appliedIndex() != lastIndex) {
            snapshot(view, term, SNAPSHOTS_KEPT, Purpose.ROUTINE);
            return;
        }
        space.snapshotTaken(view.store().usage().bytes());
        keepOnlyNewest(new Pacer(Long.MAX_VALUE, limits.pause()));
    }

    /// Deletes the older snapshot, and the log up to the newest one.
    private void keepOnlyNewest(Pacer pacer) {
        running = true;
        routineConf = null;
        coveredBytes = 0;
        SnapshotMetadata newest = files.store().list().stream().map(SnapshotStore.Info::metadata).filter(m -> m.index() == lastIndex)
                .findFirst().orElse(SnapshotMetadata.EMPTY);
        onlyKeptIndex = lastIndex;
        space.olderDeleted();
        lastPacer = pacer;
        writer.enqueueMark(newest, lastIndex, () -> background.execute(() -> deleteOlder(newest, 1, pacer, () -> {})));
    }

    /// A part of an amount that is different for each member, and less than half of it.
    private long stagger(MemberView view, long amount) {
        SortedMap<Long, MemberInfo> members = view.store().members();
        boolean matters = view.store().usage().bytes() >= LARGE_BYTES && members.containsKey(self);
        return matters ? amount / (2L * members.size()) * members.headMap(self).size() : 0;
    }

    /// @param term term of the entry at the store's applied index
    public void maybeWriteIndex(IndexWriter index, MemberView view, long term) {
        if (running && runningMillis < INDEX_WAIT_MILLIS) {
            return;
        }
        if (writtenIndex > lastIndex) {
            index.maybeWrite(view, term, writtenIndex, logBytes - coveredBytes);
        } else {
            index.maybeWrite(view, term, lastIndex, logBytes);
        }
    }

    /// Minimum time between the start of a snapshot of the given size and an early one.
    static long earlyIntervalMillis(long sizeBytes) {
        return Math.max(EARLY_INTERVAL_MILLIS_MIN, sizeBytes * 1_000 / EARLY_BYTES_PER_SECOND_MAX);
    }

    /// Takes a snapshot if one is due, unless a failed snapshot is waiting for disk space.
    ///
    /// @param term        term of the entry at the store's applied index
    /// @param isRequested whether the core has asked for a snapshot that it can send to a member
    public void maybeSnapshot(MemberView view, long term, boolean isRequested) {
        observeMembers(view);
        boolean needed = isRequested || isMemberAdded;
        boolean tooManyEntries = limits.entries() > 0 && view.store().appliedIndex() - lastIndex >= limits.entries();
        space.observe(view.store().usage().bytes());
        long dueBytes = tooManyEntries ? lastSizeBytes : Math.max(lastSizeBytes, limits.logBytes());
        boolean due = needed
                || (logBytes >= dueBytes && logBytes >= dueBytes + stagger(view, dueBytes));
        if (needed && running && routineConf != null && !SnapshotGate.containsMembers(routineConf, view.conf())) {
            lastPacer.cancel();
        }
        if (due && keepOnRetry == 0) {
            snapshot(view, term, SNAPSHOTS_KEPT, needed ? Purpose.CATCH_UP : Purpose.ROUTINE);
        }
    }

    /// The core asks for a snapshot only when a new member has started and responded. A large one is written in the meantime.
    private void observeMembers(MemberView view) {
        if (appliedConf != null && !appliedConf.equals(view.conf()) && !SnapshotGate.containsMembers(appliedConf, view.conf())) {
            isMemberAdded = view.state() == StateType.LEADER && firstIndex.getAsLong() > 1 && view.store().usage().bytes() >= LARGE_BYTES;
        }
        appliedConf = view.conf();
    }

    /// Takes a snapshot because the disk is full, and keeps no additional log entries for lagging members.
    public void makeRoom(MemberView view, long term) {
        isRoomNeeded = running;
        snapshot(view, term, 1, Purpose.DISK_SPACE);
    }

    /// The disk has free space again.
    public void roomMade() {
        isRoomNeeded = false;
    }

    /// Takes a snapshot now, unless one is already running.
    ///
    /// @param noSpace called on the loop if there is no disk space
    void take(MemberView view, long term, Runnable noSpace) {
        lastPacer.stopPacing();
        routineConf = null;
        if (!running) {
            begin(view, term, SNAPSHOTS_KEPT, Pacer.none(), noSpace);
        }
    }

    private void snapshot(MemberView view, long term, int kept, Purpose purpose) {
        boolean isRoutine = purpose == Purpose.ROUTINE;
        if (!isRoutine) {
            lastPacer.stopPacing();
        }
        if (!running && view.store().appliedIndex() != lastIndex) {
            Pacer pacer = switch (purpose) {
                case ROUTINE -> new Pacer(view.store().usage().bytes(), limits.pause());
                case CATCH_UP -> Pacer.forCatchUp();
                case DISK_SPACE -> Pacer.none();
            };
            routineConf = isRoutine ? view.conf() : null;
            begin(view, term, kept, pacer, () -> lackedSpace(kept));
        }
    }

    private void begin(MemberView view, long term, int kept, Pacer pacer, Runnable noSpace) {
        // a snapshot would lack the second store of LegacyStore
        if (view.store().level() == FormatLevel.LEGACY) {
            return;
        }
        running = true;
        isMemberAdded = false;
        lastPacer = pacer;
        millisSinceLast = 0;
        coveredBytes = logBytes;
        StoreView store = view.reader().get();
        begunBytes = store.usage().bytes();
        SnapshotMetadata metadata = new SnapshotMetadata(view.conf(), store.appliedIndex(), term);
        Relocation relocation = files.relocate(metadata);
        // the entries that are retained for slow members can be much larger than a store that has shrunk
        long retainedEntries = space.isDue(store.usage().bytes()) ? 0 : limits.retainEntries();
        background.execute(() -> write(store, metadata, relocation, retainedEntries, kept, pacer, noSpace));
    }

    private void write(StoreView store, SnapshotMetadata metadata, @Nullable Relocation relocation, long retainedEntries, int kept,
            Pacer pacer,
            Runnable noSpace) {
        long storeBytes = store.usage().bytes();
        try {
            try (store) {
                files.write(store, metadata, pacer, relocation);
            } finally {
                if (relocation != null) {
                    onLoop.accept(() -> writtenIndex = relocation.finish() ? metadata.index() : writtenIndex);
                }
            }
            long compactTo = kept == 1 ? metadata.index() : compactTo(metadata, retainedEntries);
            writer.enqueueMark(metadata, compactTo, () -> background.execute(() -> deleteOlder(metadata, kept, pacer, () -> {
                LOG.info("saved the snapshot of index {}", metadata.index());
                counters.snapshotsTaken.increment();
                onLoop.accept(() -> space.snapshotTaken(storeBytes));
            })));
        } catch (CancellationException e) {
            LOG.info("cancelled the snapshot of index {}, because the store has shrunk or a new member needs a newer one",
                    metadata.index());
            onLoop.accept(() -> {
                running = false;
                isRoomNeeded |= kept == 1;
            });
        } catch (StorageException e) {
            if (e.code() != StorageException.StorageFault.NO_SPACE) {
                onFailure.accept(e);
            }
            onLoop.accept(() -> {
                running = false;
                noSpace.run();
            });
        } catch (Throwable e) {
            onFailure.accept(e);
        }
    }

    /// The log is released up to the older of the two snapshots, except for entries that a slow member may soon need.
    private long compactTo(SnapshotMetadata metadata, long retainedEntries) {
        List<SnapshotStore.Info> newestFirst = files.store().list();
        long older = newestFirst.stream().mapToLong(info -> info.metadata().index()).filter(i -> i < metadata.index()).max().orElse(0);
        return Math.max(0, Math.min(older, metadata.index() - retainedEntries));
    }

    /// Runs in the background, because deleting a file takes about half a second per GiB.
    private void deleteOlder(SnapshotMetadata metadata, int kept, Pacer pacer, Runnable deleted) {
        try {
            files.store().retain(kept, metadata.index(), pacer);
            deleted.run();
            onLoop.accept(() -> finish(metadata.index()));
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    private void finish(long index) {
        running = false;
        logBytes -= coveredBytes;
        snapshotCompleted(index);
    }

    /// On a full disk, the reserved space is enough for a small snapshot. A large one needs the space of the older files.
    private void lackedSpace(int kept) {
        if (kept == 1 && lastSizeBytes >= LARGE_BYTES && onlyKeptIndex != lastIndex) {
            isRoomNeeded = true;
            keepOnlyNewest(Pacer.none());
        } else {
            scheduleRetry(kept);
        }
    }

    private void scheduleRetry(int kept) {
        keepOnRetry = kept;
        millisUntilRetry = retryMillis.next();
    }

    private void snapshotCompleted(long index) {
        if (index > lastIndex) {
            lastIndex = index;
            lastSizeBytes = files.sizeBytes(index);
        }
        keepOnRetry = 0;
        retryMillis.reset();
    }
}
