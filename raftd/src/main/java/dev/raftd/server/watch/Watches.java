package dev.raftd.server.watch;

import dev.raftd.Invariant;
import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.server.kv.KeyRange;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.memory.Budget;
import dev.raftd.server.mvcc.KeyVersion;
import dev.raftd.server.replica.StoreListener;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// All watches of a member. Thread-safe: the work is done on one sequential executor.
public final class Watches implements StoreListener {
    /// Maximum number of changes examined in one task, so that a watch that reads a long history does not delay the others.
    private static final int TASK_CHANGES_MAX = 2_000;
    /// A batch ends with the revision in which its events reach this size, because a receiver can pause only between batches.
    static final int BATCH_BYTES = 1 << 20;
    /// A batch also ends with the revision in which the events of all watches reach this number.
    private static final int BATCH_EVENTS = 100_000;
    /// If that revision raises the number above this limit, the watches read the batch one after another instead.
    private static final int BATCH_EVENTS_MAX = 500_000;
    /// Limit on the views that wait for the executor. Above it, or above their limit in bytes, the oldest views are closed.
    static final int WAITING_VIEWS_MAX = 256;
    /// The values that one request puts, and their predecessors, are always reported.
    private static final long REVISION_BYTES_MIN = 32 << 20;

    private final Supplier<StoreView> store;
    private final Executor executor;
    private final Budget historyBudget;
    private final LongSupplier revisionBytesMax;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicInteger count = new AtomicInteger();
    /// Views of the store from just before each pending compaction. Unreported changes can still be read from them.
    private final Queue<StoreView> beforeCompactions = new ConcurrentLinkedQueue<>();
    /// The view that the executor took from the queue and is still reporting. Only the executor changes or closes it.
    private volatile @Nullable StoreView reporting;

    private final ReportListener listener;
    private final Set<Cursor> behind = ConcurrentHashMap.newKeySet();
    /// Number of watches that ended because of a compaction.
    private final AtomicLong compactedCount = new AtomicLong();

    // Confined to the executor.
    private final RangeIndex<Cursor> current = new RangeIndex<>();
    /// The up-to-date watches have received all changes through this revision.
    private long revision = -1;
    /// The last entry whose changes were reported.
    private long reportedIndex;
    /// Whether any watch has reported a change of an entry after `reportedIndex`.
    private boolean reportedAny;
    /// Number of events in the batch for the up-to-date watches.
    private long batchEvents;

    /// Notified when changes were reported.
    @FunctionalInterface
    public interface ReportListener {
        /// Watches have reported the changes of all entries from `afterIndex + 1` to `upToIndex`.
        void reported(long afterIndex, long upToIndex);
    }

    public Watches(Supplier<StoreView> store, Executor executor) {
        this(store, executor, (_, _) -> {});
    }

    public Watches(Supplier<StoreView> store, Executor executor, ReportListener listener) {
        this(store, executor, listener, Long.MAX_VALUE);
    }

    public Watches(Supplier<StoreView> store, Executor executor, ReportListener listener, long waitingViewsBytesMax) {
        this(store, executor, listener, waitingViewsBytesMax, () -> Long.MAX_VALUE);
    }

    /// @param store    opens a view of the most recently published state
    /// @param executor runs tasks sequentially
    /// @param waitingViewsBytesMax limit on the compacted data that is kept for changes that are not reported yet
    /// @param revisionBytesMax limit on the values that one watch reads from disk for one revision; above it, the watch ends as if that
    ///                         revision was compacted, which makes its client read the keys again
    public Watches(Supplier<StoreView> store, Executor executor, ReportListener listener, long waitingViewsBytesMax,
            LongSupplier revisionBytesMax) {
        this.revisionBytesMax = revisionBytesMax;
        this.store = store;
        this.executor = executor;
        this.listener = listener;
        historyBudget = new Budget(waitingViewsBytesMax, () -> StoreView.retainedBytes(beforeCompactions));
    }

    private boolean isLastRevisionTooLarge(List<WatchEvent> events) {
        long bytes = WatchEvent.diskBytesOfLastRevision(events);
        return bytes > REVISION_BYTES_MIN && bytes > revisionBytesMax.getAsLong();
    }

    /// The compacted data that is kept for changes that are not reported yet.
    public Budget historyBudget() {
        return historyBudget;
    }

    public Watch watch(WatchRequest request, WatchReceiver receiver) {
        Cursor cursor = new Cursor(request, receiver);
        count.incrementAndGet();
        executor.execute(cursor::start);
        return cursor;
    }

    /// Runs a task on the executor, so that it never overlaps with a call to a receiver.
    public void execute(Runnable task) {
        executor.execute(task);
    }

    /// Starts a watch synchronously. Call it only from a task passed to [#execute].
    public Watch start(WatchRequest request, WatchReceiver receiver) {
        Cursor cursor = new Cursor(request, receiver);
        count.incrementAndGet();
        cursor.start();
        return cursor;
    }

    /// Ends a watch synchronously. Call it only from a task passed to [#execute].
    public void end(Watch watch) {
        ((Cursor) watch).end();
    }

    /// Number of running watches.
    public int count() {
        return count.get();
    }

    /// Number of store views that stay open between tasks, one for each compaction whose earlier changes have not been reported yet.
    public int retainedViews() {
        return beforeCompactions.size() + (reporting == null ? 0 : 1);
    }

    @Override
    public WatchStatus status() {
        Cursor slowest = behind.stream().min(Comparator.comparingLong(cursor -> cursor.next)).orElse(null);
        return slowest == null
                ? new WatchStatus(count(), 0, 0, "", compactedCount.get())
                : new WatchStatus(count(), behind.size(), slowest.next, describe(slowest.request.keys()), compactedCount.get());
    }

    private static String describe(KeyRange keys) {
        if (keys.isSingle()) {
            return keys.from().toString();
        }
        if (keys.equals(KeyRange.ALL)) {
            return "*";
        }
        if (keys.equals(KeyRange.prefix(keys.from()))) {
            return keys.from() + "*";
        }
        return "[" + keys.from() + ", " + (keys.to().isEmpty() ? "..." : keys.to()) + ")";
    }

    /// Does nothing if there are no watches. A new watch cannot miss the change, because it is counted before it reads the store.
    @Override
    public void changed() {
        if (count.get() > 0) {
            schedule();
        }
    }

    private void schedule() {
        if (!scheduled.getAndSet(true)) {
            executor.execute(this::turn);
        }
    }

    @Override
    public void compacting(StoreView before) {
        beforeCompactions.add(before);
        while (beforeCompactions.size() > WAITING_VIEWS_MAX || historyBudget.used() > historyBudget.max()) {
            StoreView oldest = beforeCompactions.poll();
            if (oldest != null) {
                oldest.close();
                historyBudget.refused();
            }
        }
        schedule();
    }

    /// Reports the revision up to which every change was reported to the given watches. Does nothing if one of them is behind, or starts
    /// at a later revision, because its client would then resume from the wrong revision.
    public void progress(Collection<? extends Watch> watches, LongConsumer reached) {
        executor.execute(() -> progressNow(watches, reached));
    }

    /// Like [#progress], but reports before it returns. Call it only from a task passed to [#execute].
    public void progressNow(Collection<? extends Watch> watches, LongConsumer reached) {
        reportAll();
        if (watches.stream().allMatch(w -> ((Cursor) w).hasReached(revision))) {
            watches.forEach(w -> ((Cursor) w).complete = revision);
            reached.accept(revision);
        }
    }

    private void turn() {
        scheduled.set(false);
        if (!reportSome()) {
            schedule();
        }
    }

    private void reportAll() {
        while (!reportSome()) {
            // continue until nothing is left
        }
    }

    /// Reports the next changes to the watches that are up to date.
    ///
    /// @return whether all changes have been reported
    private boolean reportSome() {
        // open the view first: if it contains a compaction, the state before that compaction is already in the queue
        try (StoreView view = store.get()) {
            StoreView beforeCompaction = reporting == null ? beforeCompactions.poll() : reporting;
            reporting = beforeCompaction;
            if (beforeCompaction == null) {
                return report(view);
            }
            if (report(beforeCompaction)) {
                reporting = null;
                beforeCompaction.close();
            }
            return false;
        }
    }

    private boolean report(StoreView view) {
        if (view.revision() <= revision) {
            return true;
        }
        if (revision + 1 < view.compactedRevision()) {
            // unreported changes are missing, because a snapshot was received or a waiting view was closed
            current.all().forEach(Cursor::fallBehind);
        }
        if (current.isEmpty()) {
            revision = view.revision();
            reportedIndex = view.appliedIndex();
            return true;
        }
        Map<Cursor, List<WatchEvent>> events = new LinkedHashMap<>();
        ChangeBatch batch = new ChangeBatch(view.revision(), BATCH_BYTES, version -> addToCurrent(view, version, events));
        batchEvents = 0;
        long first = revision + 1;
        view.events(first, batch::visit);
        revision = batch.reached();
        reportedAny |= !events.isEmpty();
        if (isOverfull(events)) {
            // read from this view now, because a later one may be compacted
            events.replaceAll((_, _) -> List.of());
            events.keySet().forEach(cursor -> cursor.readAndReport(view, first));
        } else {
            events.forEach(Cursor::report);
        }
        if (revision < view.revision()) {
            return false;
        }
        if (reportedAny) {
            listener.reported(reportedIndex, view.appliedIndex());
        }
        reportedIndex = view.appliedIndex();
        reportedAny = false;
        return true;
    }

    /// @return the size of the largest event that was added, or a size that ends the batch if there are many events
    private int addToCurrent(StoreView view, KeyVersion version, Map<Cursor, List<WatchEvent>> events) {
        int[] largest = {0};
        current.find(version.key(), cursor -> {
            if (isOverfull(events)) {
                events.putIfAbsent(cursor, List.of());
                return;
            }
            int size = cursor.add(view, version, events);
            batchEvents += size > 0 ? 1 : 0;
            largest[0] = Math.max(largest[0], size);
        });
        return batchEvents < BATCH_EVENTS ? largest[0] : BATCH_BYTES;
    }

    private boolean isOverfull(Map<Cursor, List<WatchEvent>> events) {
        return batchEvents > BATCH_EVENTS_MAX && events.size() > 1;
    }

    /// Visits changes until a count or size limit is reached, but never splits a revision.
    private static final class ChangeBatch {
        private final long last;
        private final int bytesMax;
        private final ToIntFunction<KeyVersion> visitor;
        private int left = TASK_CHANGES_MAX;
        private long bytes;
        private long visitedRevision;
        private boolean truncated;

        /// @param last    the last revision to visit
        /// @param visitor returns the size of the event that it creates, 0 for none
        ChangeBatch(long last, int bytesMax, ToIntFunction<KeyVersion> visitor) {
            this.last = last;
            this.bytesMax = bytesMax;
            this.visitor = visitor;
        }

        boolean visit(KeyVersion version) {
            if (version.modRevision() > last) {
                return false;
            }
            if (left <= 0 && version.modRevision() != visitedRevision) {
                truncated = true;
                return false;
            }
            visitedRevision = version.modRevision();
            bytes += visitor.applyAsInt(version);
            left = bytes < bytesMax ? left - 1 : 0;
            return true;
        }

        /// The revision up to which every change was visited.
        long reached() {
            return truncated ? visitedRevision : last;
        }
    }

    private enum WatchState {
        /// Changes are reported as soon as they are applied.
        CURRENT,
        /// The watch is still reading earlier changes from the store.
        BEHIND,
        ENDED
    }

    /// A watch and its position. Confined to the executor, except for the methods of [Watch].
    private final class Cursor implements Watch {
        private final WatchRequest request;
        private final WatchReceiver receiver;
        private WatchState state = WatchState.BEHIND;
        /// The first revision to report or, while the watch is behind, the next one to read.
        private volatile long next;
        /// The receiver has been told that it has all changes up to this revision.
        private long complete = Long.MIN_VALUE;
        private boolean catchUpScheduled;
        /// Only the initial history uses large batches. A live watch must stay below the 4 MiB that gRPC clients accept by default.
        private boolean wasCurrent;

        Cursor(WatchRequest request, WatchReceiver receiver) {
            this.request = request;
            this.receiver = receiver;
        }

        void start() {
            if (state == WatchState.ENDED) {
                return;
            }
            // changes that were acknowledged before the watch was requested are not new
            reportAll();
            next = request.fromRevision() == 0 ? revision + 1 : request.fromRevision();
            behind.add(this);
            receiver.started(revision);
            catchUp();
        }

        boolean hasReached(long current) {
            return state == WatchState.CURRENT && next <= current + 1;
        }

        /// @return the size of the event, 0 if the watch does not report this change
        int add(StoreView view, KeyVersion version, Map<Cursor, List<WatchEvent>> events) {
            if (version.modRevision() < next || !(version.isTombstone() ? request.deletes() : request.puts())) {
                return 0;
            }
            WatchEvent event = event(view, version);
            events.computeIfAbsent(this, c -> new ArrayList<>()).add(event);
            return version.size() + (event.previous() == null ? 0 : event.previous().size());
        }

        private WatchEvent event(StoreView view, KeyVersion version) {
            long before = version.modRevision() - 1;
            // if a key was deleted and put again in one revision, the event of the deletion contains the previous version
            boolean created = !version.isTombstone() && version.createRevision() == version.modRevision();
            boolean readable = request.previous() && !created && before >= view.compactedRevision() && before > 0;
            return new WatchEvent(version, readable ? view.version(version.key(), before) : null);
        }

        /// Reports changes to a watch that was up to date. If the client is too slow, the watch falls behind.
        void report(List<WatchEvent> events) {
            // catching up reports the revisions before a large one, and then ends the watch
            if (isLastRevisionTooLarge(events)) {
                long first = events.getFirst().version().modRevision();
                fallBehind();
                next = first;
            } else if (receiver.isReady() && receiver.reserve(events)) {
                deliver(revision, events);
            } else {
                next = events.getFirst().version().modRevision();
                state = WatchState.BEHIND;
                behind.add(this);
                current.remove(request.keys(), this);
            }
        }

        private void deliver(long upTo, List<WatchEvent> events) {
            long first = events.getFirst().version().modRevision();
            long last = events.getLast().version().modRevision();
            Invariant.check(first > complete, "a watch receives revision %d after it was complete up to %d", first, complete);
            Invariant.check(first <= last && last <= upTo, "a watch receives the revisions %d to %d as those up to %d", first, last, upTo);
            complete = upTo;
            receiver.changed(upTo, events);
        }

        /// Like [#report], for the changes from revision `first` up to the revision of the up-to-date watches.
        void readAndReport(StoreView view, long first) {
            Map<Cursor, List<WatchEvent>> events = new LinkedHashMap<>();
            view.events(first, version -> {
                boolean inBatch = version.modRevision() <= revision;
                if (inBatch && request.keys().contains(version.key())) {
                    add(view, version, events);
                }
                return inBatch;
            });
            events.forEach(Cursor::report);
        }

        /// Lets a watch that was up to date read the remaining changes from the store.
        void fallBehind() {
            next = Math.max(next, revision + 1);
            state = WatchState.BEHIND;
            behind.add(this);
            current.remove(request.keys(), this);
            resume();
        }

        /// Reads some of the missing changes. The watch is up to date once there are none left.
        private void catchUp() {
            catchUpScheduled = false;
            if (state != WatchState.BEHIND || !receiver.isReady()) {
                return;
            }
            if (next > revision) {
                Invariant.check(next > complete, "a watch continues at revision %d, but was complete up to %d", next, complete);
                state = WatchState.CURRENT;
                behind.remove(this);
                current.add(request.keys(), this);
                wasCurrent = true;
                return;
            }
            try (StoreView view = store.get()) {
                if (next < view.compactedRevision()) {
                    end();
                    compactedCount.incrementAndGet();
                    receiver.compacted(view.compactedRevision());
                    return;
                }
                if (!read(view, wasCurrent ? BATCH_BYTES : receiver.historyBatchBytes())) {
                    return;
                }
            }
            catchUpScheduled = true;
            executor.execute(this::catchUp);
        }

        /// @return false if the receiver has no memory for the changes
        private boolean read(StoreView view, int bytesMax) {
            Map<Cursor, List<WatchEvent>> events = new LinkedHashMap<>();
            KeyRange keys = request.keys();
            ChangeBatch batch = new ChangeBatch(revision, bytesMax,
                    version -> keys.contains(version.key()) ? add(view, version, events) : 0);
            view.events(next, batch::visit);
            List<WatchEvent> found = events.get(this);
            if (found != null && isLastRevisionTooLarge(found)) {
                return stopBefore(found.getLast().version().modRevision(), found);
            }
            if (found != null && !receiver.reserve(found)) {
                return bytesMax > BATCH_BYTES && batch.bytes > BATCH_BYTES && read(view, BATCH_BYTES);
            }
            next = batch.reached() + 1;
            if (found != null) {
                deliver(batch.reached(), found);
            }
            return true;
        }

        /// Reports the events before a revision that does not fit into memory. If there are none, ends the watch.
        private boolean stopBefore(long large, List<WatchEvent> events) {
            List<WatchEvent> earlier = events.stream().filter(event -> event.version().modRevision() < large).toList();
            if (earlier.isEmpty()) {
                end();
                compactedCount.incrementAndGet();
                receiver.compacted(large + 1);
                return false;
            }
            if (!receiver.reserve(earlier)) {
                return false;
            }
            next = large;
            deliver(large - 1, earlier);
            return true;
        }

        @Override
        public void resume() {
            executor.execute(() -> {
                if (!catchUpScheduled) {
                    catchUp();
                }
            });
        }

        @Override
        public void cancel() {
            executor.execute(this::end);
        }

        private void end() {
            if (state == WatchState.CURRENT) {
                current.remove(request.keys(), this);
            }
            if (state != WatchState.ENDED) {
                state = WatchState.ENDED;
                behind.remove(this);
                count.decrementAndGet();
            }
        }
    }
}
