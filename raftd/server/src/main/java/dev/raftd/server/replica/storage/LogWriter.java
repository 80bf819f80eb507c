package dev.raftd.server.replica.storage;

import dev.raftd.Invariant;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.insight.journey.JourneyRecorder.DurableBatch;
import dev.raftd.server.replica.host.WakeUpBatch;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.log.SegmentedLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Handles the core's storage messages: appends everything that is queued, syncs once, and only then sends the responses.
///
///     MsgStorageAppend ─┐                                        ┌─> responses to this node ─> listener.durable ─> mailbox
///     mark a snapshot  ─┴─> queue ─> runOnce: append…, one sync ─┴─> responses to others ────> listener.send ────> transport
///
/// If only the commit index advanced, the sync is delayed until the next write or until the log is idle: no response depends on the
/// commit index, so losing it in a crash is safe. Such a message does not even wake the log writer before the next tick. The
/// exception is the commit of a membership change; see [#enqueueSync].
///
/// On a full disk, entries and everything queued after them wait for space, while votes and snapshot records are written ahead of them.
///
/// Other threads queue work; everything else runs on one thread: the `log-writer` thread, or the simulation's thread.
public final class LogWriter {
    /// Receives the results, on the log writer's thread.
    public interface LogWriterListener {
        void durable(List<Message> responses);

        void send(Message response);

        /// Entries are durable, and their acknowledgements were sent. Called before [#durable].
        void stored(DurableBatch stored);

        /// A received snapshot is about to be loaded into the heap. May block; [#installed] follows.
        default void installing() {}

        /// The snapshot is loaded, but neither installed nor acknowledged.
        default void loaded(KvStore store) {}

        /// A received snapshot has replaced the log; `store` is its content.
        void installed(KvStore store, SnapshotMetadata metadata);

        /// The disk became full, or has free space again.
        void full(boolean full);

        /// False holds back all writing, and with it all votes and acknowledgements. Any thread.
        default boolean mayWrite() {
            return true;
        }
    }

    /// The result of a turn (one call to [#runOnce]).
    public enum TurnResult {
        WORKED,
        IDLE,
        DISK_FULL
    }

    private sealed interface StorageWork {
        record Append(Message message) implements StorageWork {}

        /// Makes everything before it durable, including the commit index.
        record Sync() implements StorageWork {}

        /// Syncs even if nothing was written; see `InjectedFaults`.
        record IdleSync() implements StorageWork {}

        /// Only wakes up the log writer.
        record Wake() implements StorageWork {}

        record CompactionMark(SnapshotMetadata metadata, long compactTo, Runnable done) implements StorageWork {}
    }

    private record Installed(KvStore store, SnapshotMetadata metadata) {}

    /// Deleting a gigabyte of segments at once would stop all writes for a second, which counts as a stalled disk.
    private static final long RELEASED_BYTES_PER_TURN = 64 << 20;

    private final long self;
    private final SegmentedLog log;
    private final SnapshotFiles snapshots;
    private final LogWriterListener listener;
    private final Executor background;
    private final Runnable pause;
    private final LongSupplier nanoTime;
    private final Counters counters;
    private final JourneyRecorder journeys;

    private final LinkedBlockingQueue<StorageWork> queue = new LinkedBlockingQueue<>();
    /// Has a permit if the queue contains work that must not wait.
    private final Semaphore wakeUps = new Semaphore(0);
    /// The last acknowledgement that was queued. Confined to the raft loop.
    private @Nullable Message queuedAck;
    private final ArrayDeque<StorageWork> backlog = new ArrayDeque<>();
    private final List<Message> awaitingSync = new ArrayList<>();
    private final List<StorageWork.CompactionMark> marks = new ArrayList<>();
    private @Nullable Installed installed;
    /// Appended entries not yet reported as stored. `firstAppendNanos` is when the first one was appended; `syncedNanos` is 0 until
    /// they are synced.
    private List<List<Entry>> written = new ArrayList<>();
    private long firstAppendNanos;
    private long syncedNanos;
    /// Term and vote of the last appended hard state.
    private long term;
    private long vote;
    private volatile long durableTerm;
    /// Whether a response may depend on data appended since the last sync.
    private boolean mustSync;
    private final AtomicBoolean preparing = new AtomicBoolean();
    /// A failure during background preallocation. The next turn throws it on the log writer's thread, which halts the member.
    private volatile @Nullable Throwable preparationFailure;
    private boolean full;
    private boolean batchCounted;
    private boolean isSyncRequested;
    private volatile long writesStarted;
    private volatile boolean busy;
    private volatile @Nullable Runnable syncDelay;

    /// @param pause blocks for the time between two steps of creating a spare segment
    public LogWriter(long self, SegmentedLog log, SnapshotFiles snapshots, LogWriterListener listener, Executor background, Runnable pause,
            LongSupplier nanoTime, Counters counters, JourneyRecorder journeys) {
        this.self = self;
        this.log = log;
        this.snapshots = snapshots;
        this.listener = listener;
        this.background = background;
        this.pause = pause;
        this.nanoTime = nanoTime;
        this.counters = counters;
        this.journeys = journeys;
        durableTerm = log.initialState().hardState().term();
    }

    /// Queues a MsgStorageAppend. The core's limits bound the size of the queue. Raft loop only.
    public void enqueue(Message append) {
        boolean canWait = append.entries().isEmpty() && append.snapshot() == null && append.term() <= durableTerm;
        for (Message response : append.responses()) {
            canWait &= response.type() == MessageType.MSG_STORAGE_APPEND_RESP || repeatsAck(response);
            queuedAck = response.type() == MessageType.MSG_APP_RESP ? response : queuedAck;
        }
        if (canWait) {
            queue.add(new StorageWork.Append(append));
        } else {
            enqueueAndWake(new StorageWork.Append(append));
        }
    }

    /// A follower acknowledges its last entry again when it receives a new commit index. The leader needs this only after a lost message.
    private boolean repeatsAck(Message response) {
        Message last = queuedAck;
        return last != null && !last.reject() && response.type() == MessageType.MSG_APP_RESP && !response.reject()
                && response.term() == last.term() && response.index() == last.index();
    }

    private void enqueueAndWake(StorageWork work) {
        queue.add(work);
        WakeUpBatch.atEnd(wakeUps::release);
    }

    /// Wakes the log writer if there is work that [#enqueue] left waiting.
    public void ticked() {
        if (!queue.isEmpty()) {
            wakeUps.release();
        }
    }

    /// Queues messages to other members that must not be sent before the previously queued data is durable.
    public void enqueueResponses(List<Message> responses) {
        enqueueAndWake(new StorageWork.Append(Message.builder(MessageType.MSG_STORAGE_APPEND).from(self).to(LocalNodes.APPEND_THREAD)
                .responses(responses).build()));
    }

    /// Syncs the queued commit index without waiting for the next write.
    public void enqueueSync() {
        enqueueAndWake(new StorageWork.Sync());
    }

    public void enqueueIdleSync() {
        enqueueAndWake(new StorageWork.IdleSync());
    }

    /// See `InjectedFaults.slowDisk`.
    public void delaySyncs(@Nullable Runnable delay) {
        syncDelay = delay;
    }

    /// The highest term that is durable. Any thread.
    public long durableTerm() {
        return durableTerm;
    }

    /// Queues the log record that marks a snapshot taken by this member.
    ///
    /// @param compactTo release the log up to this index, 0 for none
    /// @param done      called when the record is durable
    public void enqueueMark(SnapshotMetadata metadata, long compactTo, Runnable done) {
        enqueueAndWake(new StorageWork.CompactionMark(metadata, compactTo, done));
    }

    /// Wakes up the log writer. Any thread.
    public void wake() {
        enqueueAndWake(new StorageWork.Wake());
    }

    /// Whether a write is in progress; see [#writesStarted].
    public boolean busy() {
        return busy;
    }

    /// Counts the started writes. If the count stays the same while the writer is busy, one write is taking a long time.
    public long writesStarted() {
        return writesStarted;
    }

    /// Number of queued operations. Any thread.
    public int queued() {
        return queue.size();
    }

    /// Waits for work until the timeout.
    ///
    /// @return false on timeout
    public boolean await(long timeoutMillis) throws InterruptedException {
        return wakeUps.tryAcquire(timeoutMillis, TimeUnit.MILLISECONDS);
    }

    /// Whether [#await] would return at once.
    public boolean isWoken() {
        return wakeUps.availablePermits() > 0;
    }

    /// Whether there is queued work.
    public boolean isDue() {
        return !queue.isEmpty() || !backlog.isEmpty();
    }

    /// Handles all queued work.
    public TurnResult runOnce() {
        wakeUps.drainPermits();
        rethrow(preparationFailure);
        if (!listener.mayWrite()) {
            return TurnResult.IDLE;
        }
        queue.drainTo(backlog);
        if (backlog.isEmpty() && !full) {
            return TurnResult.IDLE;
        }
        setBusy(true);
        try {
            return work();
        } finally {
            setBusy(false);
        }
    }

    private static void rethrow(@Nullable Throwable unchecked) {
        switch (unchecked) {
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case null, default -> {
                // no failure
            }
        }
    }

    private void setBusy(boolean now) {
        writesStarted += now ? 1 : 0;
        busy = now;
    }

    private TurnResult work() {
        if (full && !flush(true)) {
            return diskFull();
        }
        batchCounted = false;
        isSyncRequested = false;
        while (!backlog.isEmpty()) {
            // a snapshot stays in the backlog until everything before it is durable
            if (backlog.getFirst() instanceof StorageWork.Append a && a.message.snapshot() != null && !flush(true)) {
                return diskFull();
            }
            handle(backlog.removeFirst());
        }
        if (!flush(isSyncRequested)) {
            return diskFull();
        }
        preallocate();
        return TurnResult.WORKED;
    }

    /// Entries wait for space. Votes and snapshot records may use reserved space; a snapshot record lets old segments be released.
    private TurnResult diskFull() {
        takeMarks();
        SnapshotMetadata newest = marks.stream().map(StorageWork.CompactionMark::metadata)
                .max(Comparator.comparingLong(SnapshotMetadata::index))
                .orElse(SnapshotMetadata.EMPTY);
        if ((newest.index() > 0 || Stream.concat(awaitingSync.stream(), queuedAppends()).anyMatch(LogWriter::hasUrgentResponses))
                && trySyncAhead(newest)) {
            answerUrgent();
            compact();
        }
        preallocate();
        return TurnResult.DISK_FULL;
    }

    private void takeMarks() {
        backlog.stream().filter(work -> work instanceof StorageWork.CompactionMark).forEach(this::handle);
        backlog.removeIf(work -> work instanceof StorageWork.CompactionMark);
    }

    private Stream<Message> queuedAppends() {
        return backlog.stream().filter(work -> work instanceof StorageWork.Append).map(work -> ((StorageWork.Append) work).message);
    }

    /// Writes the latest term and vote ahead of the waiting entries. Returns false if there is no space even for that.
    private boolean trySyncAhead(SnapshotMetadata mark) {
        HardState newest = queuedAppends().map(LogWriter::hardState).filter(state -> !state.isEmpty()).reduce((older, newer) -> newer)
                .orElse(new HardState(term, vote, 0));
        return trySync(() -> log.syncAhead(newest.term(), newest.vote(), mark));
    }

    private void answerUrgent() {
        List<Message> urgent = new ArrayList<>();
        awaitingSync.replaceAll(m -> withoutUrgent(m, urgent));
        List<StorageWork> rest = backlog.stream()
                .map(work -> work instanceof StorageWork.Append a ? new StorageWork.Append(withoutUrgent(a.message, urgent)) : work)
                .toList();
        backlog.clear();
        backlog.addAll(rest);
        send(urgent);
    }

    /// Returns the message without the responses that do not depend on entries, and adds those to `urgent`.
    private static Message withoutUrgent(Message m, List<Message> urgent) {
        if (!hasUrgentResponses(m)) {
            return m;
        }
        m.responses().stream().filter(LogWriter::dependsOnlyOnTermAndVote).forEach(urgent::add);
        return m.toBuilder().responses(m.responses().stream().filter(response -> !dependsOnlyOnTermAndVote(response)).toList()).build();
    }

    /// Whether the message has responses that can be sent on a full disk.
    private static boolean hasUrgentResponses(Message m) {
        return m.responses().stream().anyMatch(LogWriter::dependsOnlyOnTermAndVote);
    }

    private static boolean dependsOnlyOnTermAndVote(Message response) {
        return switch (response.type()) {
            case MSG_VOTE_RESP, MSG_PRE_VOTE_RESP, MSG_HEARTBEAT_RESP -> true;
            default -> false;
        };
    }

    private void handle(StorageWork work) {
        switch (work) {
            case StorageWork.Append w -> append(w.message);
            case StorageWork.Wake w -> {}
            case StorageWork.IdleSync _ -> trySync(log::sync);
            case StorageWork.Sync _ -> isSyncRequested = true;
            case StorageWork.CompactionMark w -> {
                // a snapshot installed meanwhile may be newer
                if (w.metadata.index() > log.snapshot().metadata().index()) {
                    log.markSnapshot(w.metadata);
                }
                marks.add(w);
                mustSync = true;
            }
        }
    }

    private void append(Message m) {
        Snapshot snapshot = m.snapshot();
        HardState hardState = hardState(m);
        if (snapshot != null && !snapshot.isEmpty()) {
            install(snapshot.metadata());
        }
        if (!hardState.isEmpty() || !m.entries().isEmpty()) {
            recordWritten(m.entries());
            log.append(hardState, m.entries());
            countAppended(m.entries().size());
        }
        // record term and vote in any case, because on a full disk they are written ahead of the entries
        boolean termOrVoteChanged = updateTermAndVote(hardState);
        mustSync |= termOrVoteChanged || !m.entries().isEmpty();
        if (!m.responses().isEmpty()) {
            awaitingSync.add(m);
        }
    }

    private void recordWritten(List<Entry> entries) {
        if (!entries.isEmpty() && journeys.isEnabled()) {
            firstAppendNanos = written.isEmpty() ? journeys.now() : firstAppendNanos;
            written.add(entries);
        }
    }

    private void countAppended(int entries) {
        counters.appended.add(entries);
        if (entries > 0 && !batchCounted) {
            batchCounted = true;
            counters.batches.increment();
        }
    }

    private static HardState hardState(Message m) {
        return new HardState(m.term(), m.vote(), m.commit());
    }

    private boolean updateTermAndVote(HardState hardState) {
        if (hardState.isEmpty() || hardState.term() == term && hardState.vote() == vote) {
            return false;
        }
        term = hardState.term();
        vote = hardState.vote();
        return true;
    }

    /// Loads the store before the log drops the entries that the snapshot replaces.
    private void install(SnapshotMetadata metadata) {
        // loading takes time in proportion to the store's size and must not count as a stalled write
        setBusy(false);
        listener.installing();
        KvStore store = snapshots.load(metadata);
        listener.loaded(store);
        setBusy(true);
        log.installSnapshot(metadata);
        installed = new Installed(store, metadata);
        mustSync = true;
    }

    /// Syncs the appended data and sends the responses.
    ///
    /// @return false if the disk is full; the next turn tries again
    private boolean flush(boolean always) {
        boolean hasWaiting = !awaitingSync.isEmpty() || !marks.isEmpty() || installed != null;
        if (!hasWaiting && !(always && log.hasPending())) {
            return true;
        }
        if (mustSync || always) {
            if (!trySync(log::sync)) {
                setFull(true);
                return false;
            }
            mustSync = false;
            syncedNanos = journeys.now();
        }
        setFull(false);
        answer();
        compact();
        return true;
    }

    /// @return false if the disk is full, in which case nothing has changed
    private boolean trySync(Runnable sync) {
        try {
            timed(sync);
            durableTerm = log.initialState().hardState().term();
            return true;
        } catch (StorageException e) {
            if (e.code() != StorageException.StorageFault.NO_SPACE) {
                throw e;
            }
            return false;
        }
    }

    private void timed(Runnable sync) {
        long startNanos = nanoTime.getAsLong();
        if (syncDelay instanceof Runnable delay) {
            delay.run();
        }
        sync.run();
        long endNanos = nanoTime.getAsLong();
        counters.syncs.add(endNanos - startNanos, endNanos);
    }

    private void setFull(boolean now) {
        if (full != now) {
            full = now;
            listener.full(now);
        }
    }

    /// Replaces the store before the core learns that the snapshot is installed, so that the store never lags behind the core.
    private void answer() {
        if (installed != null) {
            counters.snapshotsInstalled.increment();
            listener.installed(installed.store, installed.metadata);
            installed = null;
        }
        List<Message> responses = new ArrayList<>();
        for (Message m : awaitingSync) {
            responses.addAll(m.responses());
        }
        awaitingSync.clear();
        try (WakeUpBatch _ = WakeUpBatch.open()) {
            send(responses);
        }
    }

    private void send(List<Message> responses) {
        List<Message> toSelf = new ArrayList<>();
        Message ack = null;
        // Read the clock before sending: this thread may be suspended afterwards, and the leader must not receive an acknowledgement before
        // its recorded sending time.
        long sentNanos = journeys.now();
        for (Message response : responses) {
            checkDurable(response);
            if (response.to() == self) {
                toSelf.add(response);
            } else {
                listener.send(response);
                ack = response.type() == MessageType.MSG_APP_RESP && !response.reject() ? response : ack;
            }
        }
        reportStored(ack, sentNanos);
        if (!toSelf.isEmpty()) {
            listener.durable(toSelf);
        }
    }

    private void checkDurable(Message response) {
        boolean isAck = response.type() == MessageType.MSG_APP_RESP;
        if (!response.reject() && (isAck || response.type() == MessageType.MSG_VOTE_RESP)) {
            Invariant.check(!isAck || !mustSync, "entry %d is acknowledged before the sync", response.index());
            Invariant.check(response.term() <= durableTerm, "a promise is sent in term %d, but only term %d is durable", response.term(),
                    durableTerm);
        }
    }

    /// On a full disk, responses that do not depend on entries are sent before the entries are synced.
    private void reportStored(@Nullable Message ack, long sentNanos) {
        if (!written.isEmpty() && syncedNanos != 0) {
            listener.stored(new DurableBatch(written, firstAppendNanos, syncedNanos, ack == null ? 0 : ack.to(),
                    ack == null ? 0 : ack.index(), ack == null ? 0 : sentNanos));
            written = new ArrayList<>();
        }
        syncedNanos = 0;
    }

    private void compact() {
        for (StorageWork.CompactionMark mark : marks) {
            if (mark.compactTo >= log.firstIndex() && log.compact(mark.compactTo, RELEASED_BYTES_PER_TURN)) {
                enqueueAndWake(mark);
            } else {
                mark.done.run();
            }
        }
        marks.clear();
    }

    /// Flushes everything, including a commit index that no response depends on. Call it after a period without work.
    public void idle() {
        if (!listener.mayWrite()) {
            return;
        }
        setBusy(true);
        try {
            if (flush(true)) {
                log.writeSyncMark();
                preallocate();
            }
        } finally {
            setBusy(false);
        }
    }

    /// Creates the space reserve first, then the spare segments; entries could not use the reserved space anyway.
    private void preallocate() {
        boolean needsReserve = log.needsReserve();
        if ((needsReserve || log.needsSpare()) && preparing.compareAndSet(false, true)) {
            background.execute(() -> {
                try {
                    if (!needsReserve || log.prepareReserve()) {
                        log.prepareSpare(pause);
                    }
                } catch (RuntimeException | Error e) {
                    preparationFailure = e;
                    wake();
                } finally {
                    preparing.set(false);
                }
            });
        }
    }
}
