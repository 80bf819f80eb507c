package dev.raftd.server.replica.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.insight.journey.JourneyRecorder.DurableBatch;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.simulation.disk.SimDisk;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class LogWriterTest implements LogWriter.LogWriterListener {
    private static final long SELF = 1;
    private static final LogConfig CONFIG = new LogConfig(2048, 0, 0, 6000, 0);

    private final SimDisk disk = new SimDisk();
    private final CrashRecovery.Recovered stored = open(disk);
    private final Counters counters = new Counters();
    private long nanos;
    private final JourneyRecorder journeys = new JourneyRecorder(SELF, 1, 0, () -> ++nanos);
    private final LogWriter writer = new LogWriter(SELF, stored.log(), new SnapshotFiles(stored.snapshots()), this, Runnable::run, () -> {},
            () -> 0,
            counters, journeys);
    private final List<Message> sent = new ArrayList<>();
    private final List<DurableBatch> batches = new ArrayList<>();
    private long firstSendNanos;

    private static CrashRecovery.Recovered open(SimDisk disk) {
        return CrashRecovery.open(DataDir.open(disk, new Identity(SELF, 42)), CONFIG);
    }

    @Override
    public void durable(List<Message> responses) {
        sent.addAll(responses);
    }

    @Override
    public void send(Message response) {
        firstSendNanos = sent.isEmpty() ? journeys.now() : firstSendNanos;
        sent.add(response);
    }

    @Override
    public void stored(DurableBatch entries) {
        batches.add(entries);
    }

    @Override
    public void installed(KvStore store, SnapshotMetadata metadata) {
        throw new AssertionError("no snapshot was received");
    }

    @Override
    public void full(boolean full) {
        // the tests check the turn's result instead
    }

    private static Message.MessageBuilder append(long term, long vote) {
        return Message.builder(MessageType.MSG_STORAGE_APPEND).from(SELF).to(LocalNodes.APPEND_THREAD).term(term).vote(vote);
    }

    private static Message vote(long term, long candidate) {
        return Message.builder(MessageType.MSG_VOTE_RESP).from(SELF).to(candidate).term(term).build();
    }

    private static Message acknowledgement(long index) {
        return Message.builder(MessageType.MSG_APP_RESP).from(SELF).to(3).term(1).index(index).build();
    }

    private static Entry large(long index) {
        return new Entry(1, index, EntryType.NORMAL, new byte[4000]);
    }

    /// The core passes both in one message if an append arrived just before the vote request.
    @Test
    void aVoteIsDurableBeforeItIsSentAheadOfWaitingEntries() {
        disk.bytesMax(disk.usedBytes() + 7000);
        assertThat(stored.log().prepareReserve()).isTrue();
        disk.bytesMax(disk.usedBytes());
        writer.enqueue(append(5, 2).entries(List.of(large(1))).responses(List.of(vote(5, 2))).build());
        assertThat(writer.runOnce()).isEqualTo(LogWriter.TurnResult.DISK_FULL);
        assertThat(sent).containsExactly(vote(5, 2));
        SimDisk remaining = disk.crash(new SplittableRandom(1)).bytesMax(Long.MAX_VALUE);
        assertThat(open(remaining).log().initialState().hardState()).isEqualTo(new HardState(5, 2, 0));
    }

    @Test
    void entriesAreAcknowledgedOnceThereIsSpace() {
        disk.bytesMax(disk.usedBytes());
        Message done = acknowledgement(1);
        writer.enqueue(append(1, 0).entries(List.of(large(1))).responses(List.of(done)).build());
        assertThat(writer.runOnce()).isEqualTo(LogWriter.TurnResult.DISK_FULL);
        assertThat(sent).isEmpty();
        disk.bytesMax(Long.MAX_VALUE);
        assertThat(writer.runOnce()).isEqualTo(LogWriter.TurnResult.WORKED);
        assertThat(sent).containsExactly(done);
    }

    private LogWriter failInTheBackground(Consumer<SimDisk> fault) {
        SimDisk own = new SimDisk();
        CrashRecovery.Recovered opened = CrashRecovery.open(DataDir.open(own, new Identity(SELF, 42)), new LogConfig(2048, 1, 0, 6000, 0));
        List<Runnable> background = new ArrayList<>();
        LogWriter failing = new LogWriter(SELF, opened.log(), new SnapshotFiles(opened.snapshots()), this, background::add, () -> {},
                () -> 0,
                counters,
                new JourneyRecorder(SELF, 0, 0, () -> 0));
        failing.enqueue(append(1, 0).entries(List.of(large(1))).build());
        failing.runOnce();
        fault.accept(own);
        background.forEach(Runnable::run);
        assertThat(failing.isDue()).isTrue();
        return failing;
    }

    @Test
    void aFailureInTheBackgroundFailsTheNextTurn() {
        LogWriter failed = failInTheBackground(own -> own.failAt(own.operations() + 1));
        assertThatThrownBy(failed::runOnce).isInstanceOf(StorageException.class).hasMessageContaining("Input/output error");
        LogWriter crashed = failInTheBackground(own -> own.crashAt(own.operations() + 1));
        assertThatThrownBy(crashed::runOnce).isInstanceOf(SimDisk.Crash.class);
    }

    @Test
    void appendsOfOneTurnAreOneBatch() {
        writer.enqueue(append(1, 0).entries(List.of(large(1))).build());
        writer.enqueue(append(1, 0).entries(List.of(large(2))).build());
        assertThat(writer.queued()).isEqualTo(2);
        writer.runOnce();
        writer.enqueue(append(2, 0).build());
        writer.runOnce();
        writer.enqueue(append(2, 0).entries(List.of(large(3))).build());
        writer.runOnce();
        assertThat(writer.queued()).isZero();
        assertThat(counters.appended.sum()).isEqualTo(3);
        assertThat(counters.batches.sum()).isEqualTo(2);
    }

    /// Otherwise a disk that stalls while a member has nothing else to write would go unnoticed.
    @Test
    void aSyncInAQuietPeriodCountsAsAWriteInProgress() {
        List<Boolean> busy = new ArrayList<>();
        LogWriter[] quiet = new LogWriter[1];
        quiet[0] = new LogWriter(SELF, stored.log(), new SnapshotFiles(stored.snapshots()), this, Runnable::run, () -> {}, () -> {
            busy.add(quiet[0].busy());
            return 0;
        }, counters, journeys);
        quiet[0].enqueue(append(1, 0).build());
        quiet[0].runOnce();
        assertThat(busy).as("no response depends on the write yet").isEmpty();
        quiet[0].idle();
        assertThat(busy).containsExactly(true, true);
        assertThat(quiet[0].busy()).isFalse();
    }

    /// The timestamp is used to compare the members' clocks, and the leader may receive the acknowledgement before the send call returns.
    @Test
    void anAcknowledgementIsTimestampedBeforeItIsSent() {
        writer.enqueue(append(1, 0).entries(List.of(large(1))).responses(List.of(acknowledgement(1))).build());
        writer.enqueue(append(1, 0).entries(List.of(large(2))).responses(List.of(acknowledgement(2))).build());
        writer.runOnce();
        assertThat(sent).containsExactly(acknowledgement(1), acknowledgement(2));
        assertThat(batches).singleElement().satisfies(batch -> {
            assertThat(batch.ackIndex()).isEqualTo(2);
            assertThat(batch.ackNanos()).isGreaterThan(batch.syncedNanos()).isLessThan(firstSendNanos);
        });
    }
}
