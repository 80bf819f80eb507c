package dev.raftd.server.replica.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.StatusResponse.WatchStatus;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.StoreObserver;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class WatchesTest {
    private static final int WAITING_BYTES_MAX = 16 << 20;

    private final KvStore store = new KvStore();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> reports = new ArrayList<>();
    private final Watches watches = new Watches(this::view, tasks::add, (after, upTo) -> reports.add(after + ".." + upTo),
            WAITING_BYTES_MAX);
    /// Steps of the raft loop that run just before the watches open their next view.
    private final Queue<Runnable> beforeView = new ArrayDeque<>();

    WatchesTest() {
        store.observe(new StoreObserver() {
            @Override
            public void compacting(StoreView before, long revision) {
                watches.compacting(before);
            }

            @Override
            public void leaseGranted(Lease lease) {}

            @Override
            public void leaseEnded(long lease) {}
        });
        store.publish();
    }

    private StoreView view() {
        while (!beforeView.isEmpty()) {
            beforeView.remove().run();
        }
        return store.view();
    }

    /// Records changes as text, such as `+a=1@2` for a put and `-a@3` for a delete.
    private final class ChangeLog implements WatchReceiver {
        final List<String> lines = new ArrayList<>();
        boolean ready = true;
        long reached;
        Consumer<List<WatchEvent>> onChanged = _ -> {};

        @Override
        public void started(long revision) {
            lines.add("started " + revision);
        }

        @Override
        public void changed(long revision, List<WatchEvent> events) {
            assertThat(ready).isTrue();
            assertThat(revision).isGreaterThan(reached);
            reached = revision;
            onChanged.accept(events);
            for (WatchEvent e : events) {
                assertThat(e.version().modRevision()).isLessThanOrEqualTo(revision);
                lines.add(WatchesTest.toString(e));
            }
        }

        @Override
        public void compacted(long compacted) {
            lines.add("compacted " + compacted);
        }

        @Override
        public boolean isReady() {
            return ready;
        }
    }

    /// Records the revision of each event, and keeps the views of large revisions open.
    private static final class Batches implements WatchReceiver {
        final List<String> revisions = new ArrayList<>();
        final List<LargeRevision> large = new ArrayList<>();
        int historyBatchBytes = Watches.BATCH_BYTES;
        boolean acceptsLarge = true;
        long largestBytes;

        @Override
        public void started(long revision) {}

        @Override
        public void changed(long revision, List<WatchEvent> events) {
            largestBytes = Math.max(largestBytes, WatchEvent.sizeBytes(events));
            events.forEach(e -> revisions.add(Long.toString(e.version().modRevision())));
        }

        @Override
        public boolean changed(LargeRevision offered) {
            if (acceptsLarge) {
                revisions.add("large " + offered.revision());
                large.add(offered);
            } else {
                offered.view().close();
            }
            return acceptsLarge;
        }

        @Override
        public void compacted(long compacted) {
            revisions.add("compacted " + compacted);
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public int historyBatchBytes() {
            return historyBatchBytes;
        }
    }

    private static String toString(WatchEvent e) {
        String before = e.previous() == null ? "" : " was " + text(e.previous().value());
        return (e.version().isTombstone() ? "-" + text(e.version().key()) : "+" + text(e.version().key()) + "=" + text(e.version().value()))
                + "@"
                + e.version().modRevision() + before;
    }

    private static String text(Bytes b) {
        return new String(b.array(), java.nio.charset.StandardCharsets.UTF_8);
    }

    private static Bytes bytes(String s) {
        return Bytes.of(s.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    }

    private void apply(Command command) {
        long index = store.appliedIndex() + 1;
        store.apply(
                new Entry(1, index, EntryType.NORMAL, CommandCodec.encode(new Proposal(new ProposalOrigin(1, 7, index), null, command))));
        store.publish();
        watches.changed();
    }

    private void put(String key, String value) {
        apply(Write.put(bytes(key), bytes(value)));
    }

    private void delete(String key) {
        apply(Write.delete(bytes(key)));
    }

    /// @return the number of tasks
    private int run() {
        int count = 0;
        for (; !tasks.isEmpty(); count++) {
            assertThat(count).as("the tasks end").isLessThan(100_000);
            tasks.remove().run();
        }
        return count;
    }

    private Watch watch(KeyRange keys, long from, WatchReceiver receiver) {
        return watches.watch(new WatchRequest(keys, from, true, true, true), receiver);
    }

    @Test
    void theStatusNamesTheSlowestWatch() {
        ChangeLog slow = new ChangeLog();
        watches.watch(new WatchRequest(KeyRange.prefix(bytes("a")), 0), slow);
        watches.watch(new WatchRequest(KeyRange.of(bytes("b")), 0), new ChangeLog());
        run();
        assertThat(watches.status()).isEqualTo(new WatchStatus(2, 0, 0, "", 0));
        slow.ready = false;
        put("a1", "1");
        put("a2", "1");
        run();
        assertThat(watches.status()).isEqualTo(new WatchStatus(2, 1, 2, "a*", 0));
        assertThat(reports).containsExactly("0..2");
    }

    @Test
    void theStatusShowsTheBoundsOfARangeThatIsNotAPrefix() {
        ChangeLog slow = new ChangeLog();
        slow.ready = false;
        Watch bounded = watch(new KeyRange(bytes("a"), bytes("c")), 0, slow);
        run();
        assertThat(watches.status().oldestKeys()).isEqualTo("[a, c)");
        bounded.cancel();
        watch(KeyRange.from(bytes("a")), 0, slow);
        run();
        assertThat(watches.status().oldestKeys()).isEqualTo("[a, ...)");
    }

    /// The previous values of a range delete may be larger than the heap.
    @Test
    void aLargeRevisionArrivesOnceAndInOrderLiveAndFromTheHistory() {
        for (int i = 0; i < 3; i++) {
            apply(Write.put(bytes("a" + i), Bytes.of(new byte[1 << 20])));
        }
        Batches current = new Batches();
        Batches withoutValues = new Batches();
        watch(KeyRange.ALL, 0, current);
        watches.watch(new WatchRequest(KeyRange.ALL, 0), withoutValues);
        run();
        put("b", "1");
        apply(Write.of(new Operation.Delete(KeyRange.prefix(bytes("a")), false)));
        put("b", "2");
        run();
        Batches late = new Batches();
        watch(KeyRange.ALL, 5, late);
        put("b", "3");
        run();
        assertThat(current.revisions).containsExactly("5", "large 6", "7", "8");
        assertThat(late.revisions).isEqualTo(current.revisions);
        assertThat(withoutValues.revisions).containsExactly("5", "6", "6", "6", "7", "8");

        apply(new Command.Compact(8));
        store.continueCompaction(Integer.MAX_VALUE);
        run();
        for (Batches receiver : List.of(current, late)) {
            List<String> events = new ArrayList<>();
            receiver.large.getFirst().forEach(e -> events.add(e.version().key() + " " + e.previous().value().size()));
            assertThat(events).containsExactly("a0 1048576", "a1 1048576", "a2 1048576");
            receiver.large.getFirst().view().close();
        }
        assertThat(store.openViews()).isZero();
    }

    @Test
    void aRefusedLargeRevisionIsOfferedAgainAfterTheReceiverResumes() {
        Batches receiver = new Batches();
        receiver.acceptsLarge = false;
        Watch watch = watch(KeyRange.ALL, 0, receiver);
        run();
        putAll("a", 3, 1 << 20);
        put("b", "1");
        run();
        assertThat(receiver.revisions).isEmpty();
        assertThat(store.openViews()).isZero();
        receiver.acceptsLarge = true;
        watch.resume();
        run();
        assertThat(receiver.revisions).containsExactly("large 2", "3");
    }

    @Test
    void byDefaultALargeRevisionIsOneBatchAndItsViewIsClosed() {
        ChangeLog log = new ChangeLog();
        List<Integer> counts = new ArrayList<>();
        log.onChanged = events -> counts.add(events.size());
        watch(KeyRange.ALL, 0, log);
        run();
        putAll("a", 3, 1 << 20);
        run();
        assertThat(counts).containsExactly(3);
        assertThat(store.openViews()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {Watches.BATCH_BYTES, Watches.MESSAGE_BYTES_MAX})
    void noBatchExceedsAMessageUnlessOneRevisionDoes(int historyBatchBytes) {
        Batches current = new Batches();
        watch(KeyRange.ALL, 0, current);
        run();
        // the second revision fits into a message only without the first
        putAll("a", 1, 900_000);
        putAll("b", 1, 2_500_000);
        for (int i = 0; i < 2_000; i++) {
            putAll("c" + i, 1, 3_000);
        }
        Batches late = new Batches();
        late.historyBatchBytes = historyBatchBytes;
        watch(KeyRange.ALL, 1, late);
        run();
        for (Batches receiver : List.of(current, late)) {
            assertThat(receiver.revisions).isEqualTo(LongStream.rangeClosed(2, 2_003).mapToObj(Long::toString).toList());
            assertThat(receiver.largestBytes).isBetween(2_500_000L, (long) Watches.MESSAGE_BYTES_MAX);
        }
    }

    /// A task visits a limited number of changes, so a watch that scans the history needs ten tasks here.
    @ParameterizedTest
    @ValueSource(ints = {1, 10_000})
    void resumedWatchesOfQuietKeysTakeOneTaskEach(int quietKeys) {
        putAll("quiet/", quietKeys, 1);
        long from = revision() + 1;
        writeBusyKeys();
        put("quiet/0", "changed");
        List<Batches> resumed = Stream.generate(Batches::new).limit(200).toList();
        resumed.forEach(receiver -> watch(KeyRange.prefix(bytes("quiet/")), from, receiver));
        assertThat(run()).isEqualTo(resumed.size());
        assertThat(resumed).allSatisfy(receiver -> assertThat(receiver.revisions).containsExactly(Long.toString(revision())));
        assertThat(watches.status()).isEqualTo(new WatchStatus(200, 0, 0, "", 0));
    }

    @Test
    void aCurrentWatchWaitsForOneTaskOfAllWatchesThatCatchUp() {
        writeBusyKeys();
        Batches current = new Batches();
        watch(KeyRange.of(bytes("now")), 0, current);
        List<Batches> resumed = Stream.generate(Batches::new).limit(10).toList();
        resumed.forEach(receiver -> watch(KeyRange.prefix(bytes("busy/")), 1, receiver));
        for (int starts = tasks.size(); starts > 0; starts--) {
            tasks.remove().run();
        }
        put("now", "1");
        tasks.remove().run();
        tasks.remove().run();
        assertThat(current.revisions).containsExactly(Long.toString(revision()));
        assertThat(resumed.stream().mapToInt(receiver -> receiver.revisions.size()).sum()).isEqualTo(11 * 2_000);
        run();
        assertThat(resumed).extracting(receiver -> receiver.revisions.size()).containsOnly(20_000);
    }

    /// Makes 20,000 changes.
    private void writeBusyKeys() {
        for (int i = 0; i < 200; i++) {
            putAll("busy/" + i % 50 + "/", 100, 1);
        }
    }

    /// Puts the keys in one revision.
    private void putAll(String prefix, int keys, int valueBytes) {
        apply(new Write(List.of(), IntStream.range(0, keys)
                .<Operation>mapToObj(i -> new Operation.Put(bytes(prefix + i), Bytes.of(new byte[valueBytes]))).toList(), List.of()));
    }

    @Test
    void aWatchReportsLaterChanges() {
        put("a", "1");
        ChangeLog log = new ChangeLog();
        watch(KeyRange.of(bytes("a")), 0, log);
        run();
        put("a", "2");
        put("b", "x");
        delete("a");
        run();
        assertThat(log.lines).containsExactly("started 2", "+a=2@3 was 1", "-a@5 was 2");
    }

    @Test
    void aWatchFromAnOldRevisionMissesNoChanges() {
        put("k/1", "1");
        put("other", "1");
        put("k/2", "2");
        ChangeLog log = new ChangeLog();
        watch(KeyRange.prefix(bytes("k/")), 2, log);
        put("k/3", "3");
        run();
        put("k/4", "4");
        run();
        assertThat(log.lines).containsExactly("started 5", "+k/1=1@2", "+k/2=2@4", "+k/3=3@5", "+k/4=4@6");
    }

    @Test
    void aTransactionIsReportedInOneBatch() {
        ChangeLog log = new ChangeLog();
        watch(KeyRange.ALL, 0, log);
        run();
        apply(new Write(List.of(), List.of(new Operation.Put(bytes("a"), bytes("1")), new Operation.Put(bytes("b"), bytes("2"))),
                List.of()));
        run();
        assertThat(log.lines).containsExactly("started 1", "+a=1@2", "+b=2@2");
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void manyWatchesReadALargeRevisionOneAfterAnotherEvenIfItIsCompacted() {
        int keys = 5_000;
        for (int i = 0; i < keys; i++) {
            put("k" + i, "1");
        }
        List<ChangeLog> logs = new ArrayList<>();
        for (int i = 0; i < 110; i++) {
            logs.add(new ChangeLog());
            watch(KeyRange.ALL, 0, logs.getLast());
        }
        run();
        apply(Write.of(new Operation.Delete(KeyRange.ALL, false)));
        put("a", "1");
        apply(new Command.Compact(revision()));
        List<WeakReference<Object>> first = new ArrayList<>();
        logs.getFirst().onChanged = events -> first.add(new WeakReference<>(events));
        logs.getLast().onChanged = _ -> {
            System.gc();
            assertThat(first.getFirst().refersTo(null)).as("the events of all watches are not in memory together").isTrue();
        };
        run();
        assertThat(logs).extracting(log -> log.lines.size()).containsOnly(1 + keys + 1);
    }

    @Test
    void aRevisionWithThousandsOfChangesIsReportedCompletely() {
        int keys = 5_000;
        for (int i = 0; i < keys; i++) {
            put("k" + i, "1");
        }
        ChangeLog current = new ChangeLog();
        watch(KeyRange.ALL, 0, current);
        run();
        apply(Write.of(new Operation.Delete(KeyRange.ALL, false)));
        ChangeLog late = new ChangeLog();
        watch(KeyRange.ALL, revision(), late);
        run();
        assertThat(current.lines.size()).isEqualTo(1 + keys);
        assertThat(late.lines.size()).isEqualTo(1 + keys);
    }

    @Test
    void aSlowReceiverMissesNoChangesAndDoesNotDelayOthers() {
        ChangeLog slow = new ChangeLog();
        ChangeLog fast = new ChangeLog();
        Watch watch = watch(KeyRange.ALL, 0, slow);
        watch(KeyRange.ALL, 0, fast);
        run();
        slow.ready = false;
        put("a", "1");
        put("a", "2");
        run();
        assertThat(slow.lines).hasSize(1);
        assertThat(fast.lines).hasSize(3);
        slow.ready = true;
        watch.resume();
        put("a", "3");
        run();
        assertThat(slow.lines).isEqualTo(fast.lines);
    }

    @Test
    void changesAreReportedToCurrentWatchesBeforeTheirCompaction() {
        ChangeLog log = new ChangeLog();
        ChangeLog late = new ChangeLog();
        watch(KeyRange.ALL, 0, log);
        run();
        put("a", "1");
        put("a", "2");
        apply(new Command.Compact(3));
        watch(KeyRange.ALL, 2, late);
        run();
        assertThat(log.lines).containsExactly("started 1", "+a=1@2", "+a=2@3 was 1");
        assertThat(late.lines).containsExactly("started 3", "compacted 3");
        assertThat(watches.count()).isEqualTo(1);
        assertThat(store.openViews()).isZero();
    }

    @Test
    void aSlowExecutorKeepsALimitedNumberOfViews() {
        assertViewsAreLimited("v", Watches.WAITING_VIEWS_MAX);
    }

    @Test
    void aSlowExecutorKeepsALimitedAmountOfCompactedData() {
        int valueBytes = WAITING_BYTES_MAX / 16;
        assertViewsAreLimited("v".repeat(valueBytes), 16);
    }

    private void assertViewsAreLimited(String value, int viewsMax) {
        ChangeLog log = new ChangeLog();
        watch(KeyRange.ALL, 0, log);
        run();
        for (int i = 0; i < viewsMax + 5; i++) {
            put("a", value);
            apply(new Command.Compact(revision()));
            store.continueCompaction(Integer.MAX_VALUE);
        }
        assertThat(store.openViews()).isEqualTo(viewsMax);
        assertThat(watches.historyBudget().used()).isBetween(1L, (long) WAITING_BYTES_MAX);
        assertThat(watches.historyBudget().refusals()).isEqualTo(5);
        run();
        assertThat(watches.historyBudget().used()).isZero();
        assertThat(log.lines).containsExactly("started 1", "compacted " + revision());
        assertThat(store.openViews()).isZero();
    }

    /// Starts a watch, and then replaces the store as a received snapshot does: by one at revision 5 that is compacted at revision 4.
    private ChangeLog watchAcrossASnapshot(long from) {
        AtomicReference<KvStore> published = new AtomicReference<>(new KvStore());
        published.get().publish();
        Watches lagging = new Watches(() -> published.get().view(), tasks::add);
        ChangeLog log = new ChangeLog();
        lagging.watch(new WatchRequest(KeyRange.ALL, from), log);
        for (int revision = 2; revision <= 5; revision++) {
            put("a", "v" + revision);
        }
        apply(new Command.Compact(4));
        run();
        published.set(store);
        lagging.changed();
        run();
        return log;
    }

    @Test
    void aWatchEndsIfAReceivedSnapshotLacksItsNextChanges() {
        assertThat(watchAcrossASnapshot(0).lines).containsExactly("started 1", "compacted 4");
    }

    @Test
    void aWatchContinuesIfAReceivedSnapshotContainsItsStartRevision() {
        assertThat(watchAcrossASnapshot(5).lines).containsExactly("started 1", "+a=v5@5");
    }

    @Test
    void aCompactionDuringATurnDoesNotEndCurrentWatches() {
        ChangeLog log = new ChangeLog();
        watch(KeyRange.ALL, 0, log);
        run();
        put("a", "1");
        put("a", "2");
        beforeView.add(() -> apply(new Command.Compact(3)));
        run();
        assertThat(log.lines).containsExactly("started 1", "+a=1@2", "+a=2@3 was 1");
        assertThat(store.openViews()).isZero();
    }

    @Test
    void progressIsReportedOnlyWhenNoChangeIsPending() {
        ChangeLog log = new ChangeLog();
        Watch watch = watch(KeyRange.ALL, 0, log);
        run();
        List<Long> reached = new ArrayList<>();
        log.ready = false;
        put("a", "1");
        watches.progress(List.of(watch), reached::add);
        run();
        assertThat(reached).isEmpty();
        log.ready = true;
        watch.resume();
        run();
        watches.progress(List.of(watch), reached::add);
        run();
        assertThat(reached).containsExactly(2L);
        assertThat(log.reached).isEqualTo(2);
    }

    @Test
    void aCancelledWatchReportsNothing() {
        ChangeLog log = new ChangeLog();
        Watch watch = watch(KeyRange.ALL, 0, log);
        run();
        watch.cancel();
        run();
        put("a", "1");
        run();
        assertThat(log.lines).containsExactly("started 1");
        assertThat(watches.count()).isZero();
    }

    /// Compares random watches, some of them slow, with the list of all changes.
    @Test
    void everyWatchReportsExactlyTheChangesInItsRange() {
        Random random = new Random(7);
        List<String> all = new ArrayList<>();
        ChangeLog whole = new ChangeLog();
        watches.watch(new WatchRequest(KeyRange.ALL, 1), whole);
        record Running(KeyRange keys, long from, ChangeLog log, Watch watch) {}
        List<Running> running = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            switch (random.nextInt(8)) {
                case 0, 1, 2, 3 -> put("k" + random.nextInt(40), "v" + step);
                case 4 -> delete("k" + random.nextInt(40));
                case 5 -> {
                    if (running.size() < 60) {
                        KeyRange keys = random.nextBoolean()
                                ? KeyRange.of(bytes("k" + random.nextInt(40)))
                                : new KeyRange(bytes("k" + random.nextInt(40)), bytes("k" + random.nextInt(40)));
                        long from = 1 + random.nextInt(Math.toIntExact(revision() + 1));
                        ChangeLog log = new ChangeLog();
                        running.add(new Running(keys, from, log, watches.watch(new WatchRequest(keys, from), log)));
                    }
                }
                case 6 -> {
                    if (!running.isEmpty()) {
                        Running r = running.get(random.nextInt(running.size()));
                        r.log.ready = !r.log.ready;
                        r.watch.resume();
                    }
                }
                default -> {
                    for (int n = random.nextInt(20); n > 0 && !tasks.isEmpty(); n--) {
                        tasks.remove().run();
                    }
                }
            }
        }
        running.forEach(r -> {
            r.log.ready = true;
            r.watch.resume();
        });
        run();
        all.addAll(whole.lines.subList(1, whole.lines.size()));
        assertThat(all).hasSizeGreaterThan(9_000);
        for (Running r : running) {
            List<String> expected = all.stream().filter(line -> {
                String key = line.substring(1, line.indexOf(line.startsWith("-") ? '@' : '='));
                return r.keys.contains(bytes(key)) && Long.parseLong(line.substring(line.indexOf('@') + 1)) >= r.from;
            }).toList();
            assertThat(r.log.lines.subList(1, r.log.lines.size())).as("%s from %s", r.keys, r.from).isEqualTo(expected);
        }
    }

    private long revision() {
        try (var view = store.view()) {
            return view.revision();
        }
    }
}
