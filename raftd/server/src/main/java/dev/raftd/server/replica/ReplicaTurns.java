package dev.raftd.server.replica;

import dev.raftd.api.Evidence;
import dev.raftd.condition.Effects;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.LogState;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.VoteRefusal;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the work of the two [ReplicaThreads] one turn at a time, and allows inspection between turns.
///
/// A simulation calls it from one thread. Turns may nest only where the real threads could overlap: a loop turn during a log sync.
public final class ReplicaTurns {
    /// The result of a turn of the log writer.
    public enum WriterTurn {
        WORKED,
        IDLE,
        DISK_FULL
    }

    private final Replica replica;
    private final RawNode raft;

    public ReplicaTurns(Replica replica) {
        this.replica = replica;
        raft = replica.raft;
    }

    /// Runs one turn of the raft loop; see [dev.raftd.node.Node#runOnce].
    public boolean loop(long nowNanos) {
        return replica.runOnce(nowNanos);
    }

    /// Number of events queued for the loop.
    public int queued() {
        return replica.node.queued();
    }

    public long nextTickNanos() {
        return replica.node.nextTickNanos();
    }

    /// When the next turn is due if no event arrives: at the next tick, or earlier during a failover.
    public long nextTurnNanos() {
        return replica.nextTurnNanos();
    }

    /// Whether the log writer has queued work.
    public boolean isWriterDue() {
        return replica.writer.isDue();
    }

    /// Whether new work or a failure would end the log writer's wait for space.
    public boolean isWriterWoken() {
        return replica.writer.isWoken();
    }

    /// A new term that no message depends on is synced only when the log writer is idle.
    public boolean isTermDurable() {
        return replica.writer.durableTerm() == raft.basicStatus().term();
    }

    /// Runs one turn of the log writer.
    public WriterTurn write() {
        return switch (replica.writer.runOnce()) {
            case WORKED -> WriterTurn.WORKED;
            case IDLE -> WriterTurn.IDLE;
            case DISK_FULL -> WriterTurn.DISK_FULL;
        };
    }

    /// Call it after a period without work for the log writer.
    public void writerIdle() {
        replica.writer.idle();
    }

    /// What [ReplicaThreads#close] does before the threads end.
    public List<Supplier<CompletableFuture<Void>>> stopSteps() {
        return ReplicaThreads.stopSteps(replica);
    }

    /// Runs the code behind `raftctl status` and `raftctl why` without changing the run.
    ///
    /// @param index the entry to locate, 0 for none
    public void inspect(long index) {
        replica.inspection().sampleNow(raft, index);
    }

    /// Notes the end of the log, as the daemon does every second.
    public void sampleProgress() {
        replica.inspection().sampleProgressNow(raft);
    }

    /// What `raftctl why` would receive.
    public Evidence evidence() {
        return replica.inspection().evidenceNow(raft);
    }

    public BasicStatus status() {
        return raft.basicStatus();
    }

    /// The last vote that this member has refused each candidate.
    public List<VoteRefusal> refusals() {
        return raft.diagnostics().refusals();
    }

    public LogState log() {
        return raft.logState();
    }

    /// The term of an entry, -1 if unknown.
    public long term(long index) {
        return raft.term(index);
    }

    /// The entries `lo <= index < hi`; null if they are compacted.
    public @Nullable List<Entry> entries(long lo, long hi) {
        return raft.entries(lo, hi, Long.MAX_VALUE);
    }

    /// The total payload of the entries that the core has read from the stable log.
    public long readLogBytes() {
        return replica.gate.readBytes();
    }

    /// The state of the last published store.
    public StoreState store() {
        return replica.view().store();
    }

    /// Opens the last published store for reading. The caller must close the view.
    public StoreView openStore() {
        return replica.view().reader().get();
    }

    /// Number of open views of the store.
    public int openViews() {
        return replica.loop.openViews();
    }

    /// The configuration as of the last published store.
    public ConfState conf() {
        return replica.view().conf();
    }

    /// Whether this member was removed from the cluster.
    public boolean isRemoved() {
        return replica.conditions().has(Effects.REMOVED);
    }
}
