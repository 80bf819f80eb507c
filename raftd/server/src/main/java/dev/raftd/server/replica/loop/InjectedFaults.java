package dev.raftd.server.replica.loop;

import dev.raftd.raft.RawNode;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.LocalNodes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.replica.storage.LogWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The faults that `raftctl dev` can cause inside a member. They only delay work, so they break no guarantee. Confined to the raft loop.
public final class InjectedFaults {
    /// An idle member does not sync. With a slow disk, it syncs just often enough for its evidence to show that.
    private static final int FIRST_SYNCS = 5;
    private static final long IDLE_SYNC_MILLIS = 3_000;
    private static final long CLOCK_HELD_MILLIS_MAX = 60_000;

    private final RawNode raft;
    private final LogWriter writer;
    private final long tickMillis;
    private final List<Message> unapplied = new ArrayList<>();
    private boolean holdsApply;
    private long clockMillisLeft;
    private boolean isDiskSlow;
    private int syncsDue;
    private long idleMillis;

    InjectedFaults(RawNode raft, LogWriter writer, long tickMillis) {
        this.raft = raft;
        this.writer = writer;
        this.tickMillis = tickMillis;
    }

    /// @param delay blocks before each sync of the log; null ends the fault
    public void slowDisk(@Nullable Runnable delay) {
        isDiskSlow = delay != null;
        syncsDue = isDiskSlow ? FIRST_SYNCS : 1;
        writer.delaySyncs(delay);
    }

    public void holdApply(boolean holds) {
        holdsApply = holds;
    }

    /// A leader without a quorum steps down faster than a person can type a proposal. This stops its clock until the next write of a client.
    public void holdClock(boolean holds) {
        clockMillisLeft = holds ? CLOCK_HELD_MILLIS_MAX : 0;
    }

    boolean holdsClock() {
        return clockMillisLeft > 0 && raft.basicStatus().state() == StateType.LEADER;
    }

    void ticked() {
        clockMillisLeft = holdsClock() ? clockMillisLeft - tickMillis : 0;
        if (holdsClock()) {
            // its followers on the same side would otherwise take their links for broken; the core accepts MsgBeat only from a local thread
            raft.step(Message.builder(MessageType.MSG_BEAT).from(LocalNodes.APPLY_THREAD).to(raft.basicStatus().id()).build());
        }
        idleMillis += tickMillis;
        boolean isDue = syncsDue > 0 || (isDiskSlow && idleMillis >= IDLE_SYNC_MILLIS);
        if (isDue && !writer.busy() && writer.queued() == 0) {
            syncsDue = Math.max(0, syncsDue - 1);
            idleMillis = 0;
            writer.enqueueIdleSync();
        }
    }

    /// Keeps a MsgStorageApply for [#release] if it must wait. The core limits the size of the entries that it has handed out.
    boolean holds(Message apply) {
        return (holdsApply || !unapplied.isEmpty()) && unapplied.add(apply);
    }

    /// Applies the kept entries if the fault has ended, unless a snapshot has covered them meanwhile.
    void release(long appliedIndex, Consumer<List<Entry>> apply) {
        // with a pending snapshot, the core already has a newer configuration than the entries
        if (holdsApply || unapplied.isEmpty() || raft.logState().unstable().snapshotIndex() > 0) {
            return;
        }
        for (Message m : unapplied) {
            if (m.entries().getFirst().index() > appliedIndex) {
                apply.accept(m.entries());
            }
            m.responses().forEach(raft::step);
        }
        unapplied.clear();
    }
}
