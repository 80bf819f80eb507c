package dev.raftd.server.replica.watch;

import dev.raftd.Invariant;
import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.replica.host.StoreListener;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// All watches of a member. Thread-safe: the work is done on one sequential executor.
public final class Watches implements StoreListener {
    /// Events of this size stay below the 4 MiB that gRPC clients accept by default, even in base64.
    public static final int MESSAGE_BYTES_MAX = 11 << 18;
    /// A batch ends with the revision in which its events reach this size, because a receiver can pause only between batches.
    static final int BATCH_BYTES = 1 << 20;
    /// A batch also ends with the revision in which the events of all watches reach this number.
    private static final int BATCH_EVENTS = 100_000;
    /// If that revision raises the number above this limit, the watches read the batch one after another instead.
    private static final int BATCH_EVENTS_MAX = 500_000;
    /// Limit on the views that wait for the executor. Above it, or above their limit in bytes, the oldest views are closed.
    static final int WAITING_VIEWS_MAX = 256;

    private final Supplier<StoreView> store;
    private final Executor executor;
    private final Budget historyBudget;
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
    /// Number of events in the batch for the up-to-date watches, and an upper bound on their size for one watch.
    private long batchEvents;
    private long batchBytes;
    /// The watches that have more changes to read. They share one task, so that other tasks wait for only one of them.
    private final SequencedSet<Cursor> catchingUp = new LinkedHashSet<>();
    private boolean isCatchUpScheduled;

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

    /// @param store    opens a view of the most recently published state
    /// @param executor runs tasks sequentially
    /// @param waitingViewsBytesMax limit on the compacted data that is kept for changes that are not reported yet
    public Watches(Supplier<StoreView> store, Executor executor, ReportListener listener, long waitingViewsBytesMax) {
        this.store = store;
        this.executor = executor;
        this.listener = listener;
        historyBudget = new Budget(waitingViewsBytesMax, () -> StoreView.retainedBytes(beforeCompactions));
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

    private void scheduleCatchUp() {
        if (!isCatchUpScheduled && !catchingUp.isEmpty()) {
            isCatchUpScheduled = true;
            executor.execute(() -> {
                isCatchUpScheduled = false;
                try {
                    catchingUp.removeFirst().catchUp();
                } finally {
                    scheduleCatchUp();
                }
            });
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
        batchBytes = 0;
        long first = revision + 1;
        view.events(first, batch::visit);
        revision = batch.reached();
        reportedAny |= !events.isEmpty();
        if (isOverfull()) {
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
            if (isOverfull()) {
                events.putIfAbsent(cursor, List.of());
                return;
            }
            int size = cursor.add(view, version, events);
            batchEvents += size > 0 ? 1 : 0;
            largest[0] = Math.max(largest[0], size);
        });
        batchBytes += largest[0];
        return batchEvents < BATCH_EVENTS ? largest[0] : BATCH_BYTES;
    }

    private boolean isOverfull() {
        return batchEvents > BATCH_EVENTS_MAX || batchBytes > MESSAGE_BYTES_MAX;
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
        private final HistoryReader history;
        private WatchState state = WatchState.BEHIND;
        /// The first revision to report or, while the watch is behind, the next one to read.
        private volatile long next;
        /// The receiver has been told that it has all changes up to this revision.
        private long complete = Long.MIN_VALUE;
        /// Only the initial history uses large batches.
        private boolean wasCurrent;

        Cursor(WatchRequest request, WatchReceiver receiver) {
            this.request = request;
            this.receiver = receiver;
            history = new HistoryReader(request);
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
            WatchEvent event = version.modRevision() < next ? null : request.event(view, version);
            if (event == null) {
                return 0;
            }
            events.computeIfAbsent(this, c -> new ArrayList<>()).add(event);
            return event.sizeBytes();
        }

        /// Reports changes to a watch that was up to date. If the client is too slow, the watch falls behind.
        void report(List<WatchEvent> events) {
            if (receiver.isReady() && receiver.reserve(events)) {
                deliver(revision, events);
            } else {
                next = events.getFirst().version().modRevision();
                leaveCurrent();
            }
        }

        private void deliver(long upTo, List<WatchEvent> events) {
            advance(events.getFirst().version().modRevision(), events.getLast().version().modRevision(), upTo);
            receiver.changed(upTo, events);
        }

        private void advance(long first, long last, long upTo) {
            Invariant.check(first > complete, "a watch receives revision %d after it was complete up to %d", first, complete);
            Invariant.check(first <= last && last <= upTo, "a watch receives the revisions %d to %d as those up to %d", first, last, upTo);
            complete = upTo;
        }

        /// Like [#report], for the changes from revision `first` up to the revision of the up-to-date watches.
        void readAndReport(StoreView view, long first) {
            next = Math.max(next, first);
            while (state == WatchState.CURRENT && next <= revision) {
                if (!receiver.isReady() || !read(view, BATCH_BYTES)) {
                    leaveCurrent();
                }
            }
        }

        /// Lets a watch that was up to date read the remaining changes from the store.
        void fallBehind() {
            next = Math.max(next, revision + 1);
            leaveCurrent();
            resume();
        }

        private void leaveCurrent() {
            state = WatchState.BEHIND;
            behind.add(this);
            current.remove(request.keys(), this);
        }

        /// Reads some of the missing changes. The watch is up to date once there are none left.
        private void catchUp() {
            if (state != WatchState.BEHIND || !receiver.isReady() || (next <= revision && !readPast())) {
                return;
            }
            if (next <= revision) {
                catchingUp.add(this);
                scheduleCatchUp();
                return;
            }
            Invariant.check(next > complete, "a watch continues at revision %d, but was complete up to %d", next, complete);
            state = WatchState.CURRENT;
            behind.remove(this);
            current.add(request.keys(), this);
            wasCurrent = true;
        }

        /// @return false if the watch has ended, or must wait for its receiver
        private boolean readPast() {
            try (StoreView view = store.get()) {
                if (next < view.compactedRevision()) {
                    end();
                    compactedCount.incrementAndGet();
                    receiver.compacted(view.compactedRevision());
                    return false;
                }
                return read(view, wasCurrent ? BATCH_BYTES : receiver.historyBatchBytes()) && state != WatchState.ENDED;
            }
        }

        /// @return false if the receiver has no memory for the changes
        private boolean read(StoreView view, int bytesMax) {
            HistoryReader.PastEvents past = history.read(view, next, revision, bytesMax);
            if (past.isNextTooLarge()) {
                return deliverLarge(view, past.reached() + 1);
            }
            if (!past.events().isEmpty()) {
                if (!receiver.reserve(past.events())) {
                    return bytesMax > BATCH_BYTES && WatchEvent.sizeBytes(past.events()) > BATCH_BYTES && read(view, BATCH_BYTES);
                }
                deliver(past.reached(), past.events());
            }
            next = past.reached() + 1;
            return true;
        }

        private boolean deliverLarge(StoreView view, long large) {
            boolean isAccepted = receiver.changed(new LargeRevision(view.retain(), request, large));
            if (isAccepted) {
                advance(large, large, large);
                next = large + 1;
            }
            return isAccepted;
        }

        @Override
        public void resume() {
            executor.execute(() -> {
                if (state == WatchState.BEHIND && !catchingUp.contains(this)) {
                    // thousands of these tasks may be queued before the turn of the up-to-date watches
                    if (scheduled.get()) {
                        reportSome();
                    }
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
