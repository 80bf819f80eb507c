package dev.raftd.server.replica.loop;

import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.StateType;
import dev.raftd.server.lifecycle.archive.CommitListener;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.StoreState;
import java.util.function.LongUnaryOperator;

/// Finds out when entries were committed. Confined to the raft loop.
///
/// Only the leader that commits an entry knows the time. For any other member, the entry was committed before the member learned of it, and
/// after the leader last sent entries with a lower commit index. That message is assumed to be at most two heartbeats old, unless the
/// member has only just begun to hear that leader, or to hear it again.
final class CommitClock {
    private static final int DELAY_HEARTBEATS = 2;

    private final CommitListener listener;
    private final ReplicaConfig.ReplicaTiming timing;
    private final LongUnaryOperator termAt;
    private long commit;
    private long lastHeardMillis;
    private long lastHeardTerm;
    /// Until then, messages may come from a backlog.
    private long backlogEndMillis;
    /// At this time, the leader of this term had committed nothing after `commit`.
    private long uncommittedMillis;
    private long uncommittedTerm;

    CommitClock(CommitListener listener, ReplicaConfig.ReplicaTiming timing, LongUnaryOperator termAt, long commit) {
        this.listener = listener;
        this.timing = timing;
        this.termAt = termAt;
        this.commit = commit;
        listener.committed(commit, 0, timing.clock().millis());
    }

    /// Call it before the Ready's messages are sent, so that no client is answered before the time of its entry.
    ///
    /// @param lastAppended   the last entry that the Ready appends, 0 for none
    /// @param hasHeardLeader whether the Ready follows from a message of another member that leads
    void ready(BasicStatus status, long lastAppended, boolean hasHeardLeader) {
        long now = timing.clock().millis();
        long delayMillis = DELAY_HEARTBEATS * timing.tickMillis();
        boolean leads = status.state() == StateType.LEADER;
        if (hasHeardLeader) {
            if (now - lastHeardMillis > delayMillis || status.term() != lastHeardTerm) {
                backlogEndMillis = now + timing.electionTicks() * timing.tickMillis();
            }
            lastHeardMillis = now;
            lastHeardTerm = status.term();
        }
        if (status.commit() > commit) {
            long term = termAt.applyAsLong(commit + 1);
            long earliest = leads && term == status.term() ? now : term <= uncommittedTerm ? uncommittedMillis : 0;
            commit = status.commit();
            listener.committed(commit, Math.min(earliest, now), now);
        }
        if (!leads && lastAppended > commit && now > backlogEndMillis) {
            uncommittedMillis = now - delayMillis;
            uncommittedTerm = status.term();
        }
    }

    void applied(StoreState store) {
        listener.applied(store.appliedIndex(), store.revision(), store.hash());
    }
}
