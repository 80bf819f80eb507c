package dev.raftd.raft;

import dev.raftd.Invariant;
import dev.raftd.raft.Diagnostics.AppendRejection;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.tracker.Progress;
import dev.raftd.tracker.ProgressMap;
import dev.raftd.tracker.ProgressState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Replicates the leader's log: sends appends, snapshots and heartbeats as each peer's [Progress] allows.
final class Replication {
    private final Raft raft;
    private final RaftLog raftLog;
    private final LogLines log;
    /// For diagnostics only.
    private final SortedMap<Long, AppendRejection> rejections = new TreeMap<>();

    Replication(Raft raft) {
        this.raft = raft;
        this.raftLog = raft.raftLog;
        this.log = raft.log;
    }

    List<AppendRejection> rejections() {
        return List.copyOf(rejections.values());
    }

    /// Sends an append, even an empty one, to every peer that is not paused.
    void broadcastAppend() {
        broadcastAppend(true);
    }

    /// Sends an append to every peer that lacks entries.
    void broadcastNewEntries() {
        broadcastAppend(false);
    }

    private void broadcastAppend(boolean sendIfEmpty) {
        ProgressMap progress = raft.tracker.progress();
        for (int i = 0; i < progress.size(); i++) {
            long peer = progress.ids().at(i);
            if (peer != raft.id) {
                maybeSendAppend(peer, progress.at(i), sendIfEmpty);
            }
        }
    }

    void sendAppend(long peer, Progress pr) {
        maybeSendAppend(peer, pr, true);
    }

    /// Sends as many appends as the peer's window allows.
    void sendAllNewEntries(long peer, Progress pr) {
        boolean sent = true;
        while (sent) {
            sent = maybeSendAppend(peer, pr, false);
        }
    }

    /// See [RawNode#paceBacklogs].
    boolean isPaced() {
        return raft.backlogStepBytes > 0;
    }

    boolean canSendBacklog(long peer) {
        Progress pr = raft.tracker.progress(peer);
        return isPaced() && peer != raft.id && pr != null && pr.state() == ProgressState.REPLICATE && !pr.isPaused()
                && !pr.inflights().full() && pr.next() < raftLog.unstable.offset() && pr.next() >= raftLog.firstIndex();
    }

    void sendBacklog(long peer, Progress pr) {
        if (canSendBacklog(peer)) {
            maybeSendEntries(peer, pr, false, Math.min(raft.backlogStepBytes, raft.config.maxSizePerMsg()));
        }
    }

    /// Probes every peer that may lack entries, because the appends in flight, or their responses, may have been lost.
    void broadcastProbe() {
        ProgressMap progress = raft.tracker.progress();
        for (int i = 0; i < progress.size(); i++) {
            Progress pr = progress.at(i);
            boolean isDue = switch (pr.state()) {
                case PROBE -> true;
                case REPLICATE -> pr.match() < raftLog.lastIndex();
                case SNAPSHOT -> false;
            };
            if (isDue && progress.ids().at(i) != raft.id) {
                sendProbe(progress.ids().at(i), pr);
            }
        }
    }

    /// Asks whether the peer's log matches up to `next`, with an empty append. Sends a snapshot if that entry has been compacted.
    private void sendProbe(long peer, Progress pr) {
        long prevTerm = raftLog.term(pr.next() - 1);
        // first, so that a snapshot that is not available is requested again only with the next probe
        if (pr.state() == ProgressState.PROBE) {
            pr.msgAppFlowPaused(true);
        }
        if (prevTerm < 0) {
            maybeSendSnapshot(peer, pr);
        } else {
            send(peer, pr, prevTerm, List.of());
        }
    }

    private boolean maybeSendAppend(long peer, Progress pr, boolean sendIfEmpty) {
        if (!isPaced() || pr.next() >= raftLog.unstable.offset()) {
            return maybeSendEntries(peer, pr, sendIfEmpty, raft.config.maxSizePerMsg());
        }
        if (pr.state() == ProgressState.PROBE && !pr.isPaused()) {
            sendProbe(peer, pr);
        }
        return false;
    }

    /// Sends as many entries as fit in one message, starting at `next`. Sends a snapshot instead if they have been compacted.
    private boolean maybeSendEntries(long peer, Progress pr, boolean sendIfEmpty, long sizeBytesMax) {
        if (pr.isPaused()) {
            return false;
        }
        long prevTerm = raftLog.term(pr.next() - 1);
        if (prevTerm < 0) {
            return maybeSendSnapshot(peer, pr); // compacted
        }
        // With a full window, send an empty append anyway: if everything in flight was lost, its rejection restarts replication.
        boolean full = pr.state() == ProgressState.REPLICATE && pr.inflights().full();
        List<Entry> entries = full ? List.of() : raftLog.entriesFrom(pr.next(), sizeBytesMax);
        if ((entries == null || entries.isEmpty()) && !sendIfEmpty) {
            return false;
        }
        if (entries == null) {
            return maybeSendSnapshot(peer, pr);
        }
        send(peer, pr, prevTerm, entries);
        return true;
    }

    private void send(long peer, Progress pr, long prevTerm, List<Entry> entries) {
        raft.send(raft.messageTo(peer, MessageType.MSG_APP).index(pr.next() - 1).logTerm(prevTerm).entries(entries)
                .commit(raftLog.committed()));
        pr.sentEntries(entries.size(), Entries.payloadBytes(entries));
        pr.sentCommit(raftLog.committed());
    }

    private boolean maybeSendSnapshot(long peer, Progress pr) {
        if (!pr.recentActive()) {
            log.notRecentlyActive(peer);
            return false;
        }
        Snapshot s = raftLog.snapshot();
        if (s == null) {
            log.snapshotUnavailable(peer);
            return false;
        }
        EntryId id = new EntryId(s.metadata().term(), s.metadata().index());
        Invariant.check(!s.isEmpty(), "need non-empty snapshot");
        log.sentSnapshot(raftLog.state(), id, peer, pr);
        pr.becomeSnapshot(id.index());
        log.paused(peer, pr);
        raft.send(raft.messageTo(peer, MessageType.MSG_SNAP).snapshot(s));
        return true;
    }

    /// @param context opaque bytes that the peers return in their responses
    void broadcastHeartbeat(byte[] context) {
        ProgressMap progress = raft.tracker.progress();
        for (int i = 0; i < progress.size(); i++) {
            if (progress.ids().at(i) != raft.id) {
                sendHeartbeat(progress.ids().at(i), progress.at(i), context);
            }
        }
    }

    /// Limits the commit index to the peer's match index, because the peer's later entries may conflict with the leader's.
    private void sendHeartbeat(long peer, Progress pr, byte[] context) {
        long commit = Math.min(pr.match(), raftLog.committed());
        raft.send(raft.messageTo(peer, MessageType.MSG_HEARTBEAT).commit(commit).context(context));
        pr.sentCommit(commit);
    }

    /// Handles an acknowledgement. Returns true if it advances the peer's match index or ends probing.
    boolean handleAppendAccepted(Message m, Progress pr) {
        if (!pr.maybeUpdate(m.index()) && !(pr.match() == m.index() && pr.state() == ProgressState.PROBE)) {
            return false;
        }
        switch (pr.state()) {
            case PROBE -> pr.becomeReplicate();
            case SNAPSHOT -> recoverFromSnapshot(m.from(), pr);
            case REPLICATE -> pr.inflights().freeLE(m.index());
        }
        return true;
    }

    /// Resumes replication if the leader still has the entries after the peer's match index, regardless of which snapshot the peer applied.
    private void recoverFromSnapshot(long peer, Progress pr) {
        if (pr.match() + 1 >= raftLog.firstIndex()) {
            log.resumed("recovered from needing snapshot", peer, pr);
            pr.becomeProbe();
            pr.becomeReplicate();
        }
    }

    /// Handles a rejected append by probing an earlier entry.
    void handleAppendRejected(Message m, Progress pr) {
        log.appendWasRejected(m);
        rejections.put(m.from(), new AppendRejection(m.from(), m.index(), m.rejectHint(), raft.ticks()));
        if (!pr.maybeDecrTo(m.index(), nextProbe(m))) {
            return;
        }
        log.decreasedProgress(m.from(), pr);
        if (pr.state() == ProgressState.REPLICATE) {
            pr.becomeProbe();
        }
        sendAppend(m.from(), pr);
    }

    /// The next index to probe, given the peer's hint that it has `logTerm` at `rejectHint`. Skips the leader's entries with a term above
    /// `logTerm`: the peer has no such term up to the hint, so they cannot match. Example:
    ///
    ///     index      1 2 3 4 5 6 7 8 9
    ///     leader     1 3 3 3 5 5 5 5 5
    ///     peer       1 1 1 1 2 2
    ///
    /// The rejection of 5/9 (term/index) has the hint 2/6; the leader probes 1/1, which matches. This takes at most one probe per term.
    private long nextProbe(Message m) {
        return m.logTerm() > 0 ? raftLog.findConflictByTerm(m.rejectHint(), m.logTerm()) : m.rejectHint();
    }

    /// Handles the result of sending a snapshot. The leader then sends nothing more until the peer acknowledges the snapshot or responds to
    /// a heartbeat, or until the next probe of a paced leader.
    void handleSnapshotStatus(Message m, Progress pr) {
        if (pr.state() != ProgressState.SNAPSHOT) {
            return;
        }
        if (m.reject()) {
            pr.becomeProbeAfterFailedSnapshot();
            log.resumed("snapshot failed", m.from(), pr);
        } else {
            pr.becomeProbe();
            log.resumed("snapshot succeeded", m.from(), pr);
        }
        pr.msgAppFlowPaused(true);
    }

    /// Handles a report that a peer is unreachable: appends in flight are probably lost.
    void handleUnreachable(Message m, Progress pr) {
        if (pr.state() == ProgressState.REPLICATE) {
            pr.becomeProbe();
        }
        log.unreachable(m.from(), pr);
    }
}
