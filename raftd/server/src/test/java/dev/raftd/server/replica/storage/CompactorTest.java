package dev.raftd.server.replica.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.condition.Conditions;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.insight.journey.JourneyRecorder.DurableBatch;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Proposal;
import dev.raftd.server.store.kv.ProposalOrigin;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.Pacer;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.server.store.members.MemberView;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// When snapshots are taken, and how much of the log is compacted afterwards.
class CompactorTest implements LogWriter.LogWriterListener {
    private static final long SELF = 1;
    /// Size of a small entry in a batch of its own: one disk sector.
    private static final int ENTRY_BYTES = 512;
    /// The smallest segment size, so that each segment holds a single entry.
    private static final LogConfig SIZES = new LogConfig(2 * ENTRY_BYTES, 0, 0);
    private static final int SNAPSHOT_ENTRIES = 10;
    private static final int LARGE_BYTES = 1 << 20;

    private final SimDisk disk = new SimDisk();
    private final CrashRecovery.Recovered stored = CrashRecovery.open(DataDir.open(disk, new Identity(SELF, 42)), SIZES);
    private final SegmentedLog log = stored.log();
    private final Counters counters = new Counters();
    private final SnapshotFiles files = new SnapshotFiles(stored.snapshots());
    private final LogWriter writer = new LogWriter(SELF, log, files, this, Runnable::run, () -> {}, () -> 0, counters,
            new JourneyRecorder(SELF, 0, 0, () -> 0));
    private final List<Throwable> failures = new ArrayList<>();
    private final KvStore store = new KvStore();
    private int attempts;
    private StateType role = StateType.FOLLOWER;
    private ConfState conf = ConfState.of(List.of(SELF));

    private Compactor compactor(int retainEntries) {
        return compactor(new ReplicaConfig.Compaction(SNAPSHOT_ENTRIES * ENTRY_BYTES, retainEntries));
    }

    private Compactor compactor(ReplicaConfig.Compaction limits) {
        return new Compactor(limits, files, writer, this::background,
                Runnable::run, failures::add, counters, 0);
    }

    private void background(Runnable task) {
        attempts++;
        task.run();
    }

    @Override
    public void durable(List<Message> responses) {
        throw new AssertionError("no response was requested");
    }

    @Override
    public void send(Message response) {
        throw new AssertionError("no response was requested");
    }

    @Override
    public void stored(DurableBatch entries) {
        // not needed
    }

    @Override
    public void installed(KvStore store, SnapshotMetadata metadata) {
        throw new AssertionError("no snapshot was received");
    }

    @Override
    public void full(boolean full) {
        // the tests check the snapshots instead
    }

    private MemberView view() {
        return new MemberView(store.publish(), store::view, conf, 0, 1, role, Map.of());
    }

    /// Writes and applies entries one by one, and lets the compactor run after each.
    private void apply(Compactor compactor, int count) {
        for (int i = 0; i < count; i++) {
            apply(compactor, new byte[0]);
        }
    }

    private void apply(Compactor compactor, byte[] data) {
        List<Entry> entries = List.of(new Entry(1, store.appliedIndex() + 1, EntryType.NORMAL, data));
        writer.enqueue(
                Message.builder(MessageType.MSG_STORAGE_APPEND).from(SELF).to(LocalNodes.APPEND_THREAD).entries(entries).build());
        writer.idle();
        writer.runOnce();
        writer.idle();
        store.apply(entries.getFirst());
        compactor.applied(entries);
        compactor.maybeSnapshot(view(), 1, false);
        writer.runOnce();
        assertThat(failures).isEmpty();
    }

    private long newest() {
        return log.snapshot().metadata().index();
    }

    @Test
    void aSnapshotIsTakenWhenTheLogHasGrownEnough() {
        Compactor compactor = compactor(0);
        apply(compactor, SNAPSHOT_ENTRIES - 1);
        assertThat(newest()).isZero();
        apply(compactor, 1);
        assertThat(newest()).isEqualTo(SNAPSHOT_ENTRIES);
        apply(compactor, SNAPSHOT_ENTRIES - 1);
        assertThat(newest()).isEqualTo(SNAPSHOT_ENTRIES);
        apply(compactor, 1);
        assertThat(newest()).isEqualTo(2 * SNAPSHOT_ENTRIES);
    }

    @Test
    void aLargeStoreTakesAnEarlySnapshotAfterAWhile() {
        Compactor compactor = compactor(new ReplicaConfig.Compaction(ENTRY_BYTES, 0));
        Write large = new Write(List.of(), List.of(new Operation.Put(Bytes.utf8("k"), Bytes.of(new byte[20 * ENTRY_BYTES]), 0L, false)),
                List.of());
        apply(compactor, CommandCodec.encode(new Proposal(new ProposalOrigin(SELF, 1, 1), null, large)));
        apply(compactor, 2);
        compactor.ticked(29_999, view(), 1);
        writer.runOnce();
        assertThat(newest()).isEqualTo(1);
        compactor.ticked(1, view(), 1);
        writer.runOnce();
        assertThat(newest()).isEqualTo(3);

        apply(compactor, 2);
        compactor.ticked(29_999, view(), 1);
        writer.runOnce();
        assertThat(newest()).as("the interval starts again").isEqualTo(3);
    }

    @Test
    void earlySnapshotsWriteAtMostEightMebibytesPerSecond() {
        assertThat(Compactor.earlyIntervalMillis(800L << 20)).isEqualTo(100_000);
    }

    @Test
    void manyEntriesTriggerASnapshotOnceTheLogIsLargerThanTheLastSnapshot() {
        Compactor compactor = compactor(new ReplicaConfig.Compaction(1_000 * ENTRY_BYTES, 0, 3, () -> {}));
        apply(compactor, 2);
        assertThat(newest()).isZero();
        apply(compactor, 1);
        assertThat(newest()).isEqualTo(3);
        long entries = files.sizeBytes(3) / ENTRY_BYTES;
        apply(compactor, (int) Math.max(3, entries + 1));
        assertThat(newest()).isEqualTo(3 + Math.max(3, entries + 1));
    }

    @Test
    void aReceivedSnapshotCountsAsTheLastOne() {
        Compactor compactor = compactor(0);
        apply(compactor, SNAPSHOT_ENTRIES - 1);
        compactor.storeReplaced(new SnapshotMetadata(ConfState.EMPTY, store.appliedIndex(), 1));
        apply(compactor, SNAPSHOT_ENTRIES - 1);
        assertThat(newest()).isZero();
        apply(compactor, 1);
        assertThat(newest()).isEqualTo(2 * SNAPSHOT_ENTRIES - 1);
    }

    @Test
    void theLogKeepsTheEntriesAfterTheOlderOfTwoSnapshots() {
        apply(compactor(0), 3 * SNAPSHOT_ENTRIES);
        assertThat(log.firstIndex()).isEqualTo(2 * SNAPSHOT_ENTRIES + 1);
    }

    @Test
    void theLogKeepsEntriesForLaggingMembers() {
        apply(compactor(SNAPSHOT_ENTRIES + 3), 3 * SNAPSHOT_ENTRIES);
        assertThat(log.firstIndex()).isEqualTo(2 * SNAPSHOT_ENTRIES - 3 + 1);
    }

    private List<Integer> secondsOfAttempts(Compactor compactor, int seconds) {
        List<Integer> at = new ArrayList<>();
        for (int second = 1; second <= seconds; second++) {
            int before = attempts;
            compactor.ticked(1_000, view(), 1);
            if (attempts > before) {
                at.add(second);
            }
        }
        return at;
    }

    @Test
    void aSnapshotThatFailedOnAFullDiskIsRetriedWithBackoff() {
        Compactor compactor = compactor(0);
        apply(compactor, SNAPSHOT_ENTRIES - 1);
        disk.bytesMax(0);
        compactor.makeRoom(view(), 1);
        assertThat(secondsOfAttempts(compactor, 250)).containsExactly(1, 3, 7, 15, 31, 63, 123, 183, 243);
        disk.bytesMax(Long.MAX_VALUE);
        assertThat(secondsOfAttempts(compactor, 100)).hasSize(1);
        writer.runOnce();
        assertThat(newest()).isEqualTo(SNAPSHOT_ENTRIES - 1);
        apply(compactor, 1);
        disk.bytesMax(0);
        compactor.makeRoom(view(), 1);
        assertThat(secondsOfAttempts(compactor, 3)).as("after a success").containsExactly(1, 3);
    }

    /// Stores a snapshot file as received from a leader, without installing it.
    private void receive(long index) throws IOException {
        CrashRecovery.Recovered leader = CrashRecovery.open(DataDir.open(new SimDisk(), new Identity(2, 42)), SIZES);
        SnapshotFiles sent = new SnapshotFiles(leader.snapshots());
        SnapshotMetadata metadata = new SnapshotMetadata(ConfState.of(List.of(SELF)), index, 1);
        sent.write(store.view(), metadata, Pacer.none(), null);
        try (Transport.Snapshots.SnapshotBytes source = Objects.requireNonNull(sent.openToSend(metadata));
                Transport.Snapshots.Sink sink = files.receive(metadata, source.sizeBytes())) {
            ByteBuffer bytes = ByteBuffer.allocate((int) source.sizeBytes());
            source.read(bytes, 0);
            sink.write(bytes.flip());
            sink.complete();
        }
    }

    @Test
    void aBackupIsNotServedFromASnapshotThatIsNotInstalled() throws IOException {
        Compactor compactor = compactor(0);
        apply(compactor, 3);
        receive(99);
        List<Long> served = new ArrayList<>();
        Backups backups = new Backups(files, compactor, this::background, 10, 42, new Conditions(SELF));
        backups.add(answer -> served.add(((Result.Ok<Backup>) answer).value().metadata().index()), view(), 1, 0);
        writer.runOnce();
        backups.ticked(view(), 1, 1);
        assertThat(served).containsExactly(3L);
    }

    /// Starts a routine snapshot of a store that takes several steps to write.
    ///
    /// @param duringPause runs in every pause
    /// @return the number of pauses
    private int pausesOfALargeSnapshot(Consumer<Compactor> duringPause) {
        int pauses = tryALargeSnapshot(duringPause);
        assertThat(newest()).isEqualTo(1);
        return pauses;
    }

    private int tryALargeSnapshot(Consumer<Compactor> duringPause) {
        AtomicInteger pauses = new AtomicInteger();
        AtomicReference<Compactor> compactor = new AtomicReference<>();
        compactor.set(compactor(new ReplicaConfig.Compaction(LARGE_BYTES, 0, 0, () -> {
            pauses.incrementAndGet();
            duringPause.accept(compactor.get());
        })));
        Write large = new Write(List.of(), List.of(new Operation.Put(Bytes.utf8("k"), Bytes.of(new byte[LARGE_BYTES]), 0L, false)),
                List.of());
        apply(compactor.get(), CommandCodec.encode(new Proposal(new ProposalOrigin(SELF, 1, 1), null, large)));
        return pauses.get();
    }

    @Test
    void aRoutineSnapshotIsPaced() {
        assertThat(pausesOfALargeSnapshot(_ -> {})).isGreaterThan(3);
    }

    @Test
    void aBackupEndsThePauses() {
        assertThat(pausesOfALargeSnapshot(compactor -> compactor.take(view(), 1, () -> {}))).isEqualTo(1);
    }

    @Test
    void aNewMemberEndsThePauses() {
        assertThat(pausesOfALargeSnapshot(compactor -> compactor.maybeSnapshot(view(), 1, true))).isEqualTo(1);
    }

    @Test
    void aQuicklyGrowingLogEndsThePauses() {
        List<Entry> entries = List.of(new Entry(1, 2, EntryType.NORMAL, new byte[LARGE_BYTES / 2]));
        assertThat(pausesOfALargeSnapshot(compactor -> compactor.applied(entries))).isEqualTo(1);
    }

    /// The log grows quickly during the first pause, and then by a number of bytes per second.
    private int pausesAfterABurst(int bytesPerSecond) {
        return pausesOfALargeSnapshot(compactor -> {
            compactor.applied(List.of(new Entry(1, 2, EntryType.NORMAL, new byte[LARGE_BYTES / 2])));
            compactor.ticked(1_000, view(), 1);
            compactor.applied(List.of(new Entry(1, 3, EntryType.NORMAL, new byte[bytesPerSecond])));
            compactor.ticked(1_000, view(), 1);
        });
    }

    @Test
    void thePausesResumeAfterABurstOfWrites() {
        assertThat(pausesAfterABurst(1)).isGreaterThan(3);
    }

    @Test
    void thePausesDoNotResumeWhileTheLogGrowsQuickly() {
        assertThat(pausesAfterABurst(LARGE_BYTES / 2)).isEqualTo(1);
    }

    private void addMemberThatNeedsASnapshot(Compactor compactor) {
        conf = ConfState.of(List.of(SELF, 2L));
        compactor.maybeSnapshot(view(), 1, true);
    }

    @Test
    void aRoutineSnapshotThatANewMemberWouldRejectIsReplaced() {
        List<Compactor> paused = new ArrayList<>();
        tryALargeSnapshot(compactor -> {
            addMemberThatNeedsASnapshot(compactor);
            paused.add(compactor);
        });
        assertThat(stored.snapshots().list()).isEmpty();
        paused.getFirst().maybeSnapshot(view(), 1, true);
        writer.runOnce();
        assertThat(log.snapshot().metadata().confState().voters()).containsExactly(SELF, 2L);
    }

    @ParameterizedTest
    @CsvSource({"LEADER, 9, 2, 2", "FOLLOWER, 9, 2, 0", "LEADER, 1, 2, 0", "LEADER, 9, 1, 0"})
    void theLeaderOfALargeStoreWithATruncatedLogTakesASnapshotOnceAMemberIsAdded(StateType state, int mebibytes, long firstIndex,
            long snapshotIndex) {
        role = state;
        Compactor compactor = compactor(new ReplicaConfig.Compaction(100L * LARGE_BYTES, 0));
        compactor.start(SELF, 0, () -> firstIndex);
        Write large = Write.of(new Operation.Put(Bytes.utf8("k"), Bytes.of(new byte[mebibytes << 20]), 0L, false));
        apply(compactor, CommandCodec.encode(new Proposal(new ProposalOrigin(SELF, 1, 1), null, large)));
        conf = ConfState.of(List.of(SELF, 2L));
        apply(compactor, 3);
        assertThat(newest()).isEqualTo(snapshotIndex);
    }

    @Test
    void aNewMemberDoesNotCancelTheSnapshotForWhichABackupWaits() {
        assertThat(pausesOfALargeSnapshot(compactor -> {
            compactor.take(view(), 1, () -> {});
            addMemberThatNeedsASnapshot(compactor);
        })).isEqualTo(1);
    }

    @Test
    void ifTheDiskBecomesFullDuringASnapshotAnotherOneMakesRoom() {
        List<Compactor> paused = new ArrayList<>();
        assertThat(pausesOfALargeSnapshot(compactor -> {
            compactor.makeRoom(view(), 1);
            paused.add(compactor);
        })).isEqualTo(1);
        apply(paused.getFirst(), 1);
        paused.getFirst().ticked(1, view(), 1);
        writer.runOnce();
        assertThat(stored.snapshots().list()).singleElement().extracting(info -> info.metadata().index()).isEqualTo(2L);
    }

    @Test
    void noFurtherSnapshotIsTakenIfTheDiskHasSpaceAgain() {
        List<Compactor> paused = new ArrayList<>();
        pausesOfALargeSnapshot(compactor -> {
            compactor.makeRoom(view(), 1);
            paused.add(compactor);
        });
        paused.getFirst().roomMade();
        apply(paused.getFirst(), 1);
        paused.getFirst().ticked(1, view(), 1);
        writer.runOnce();
        assertThat(newest()).isEqualTo(1);
    }
}
