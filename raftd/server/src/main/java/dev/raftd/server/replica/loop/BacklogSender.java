package dev.raftd.server.replica.loop;

import dev.raftd.raft.RawNode;
import dev.raftd.raftpb.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/// Sends lagging members the entries that they lack: one small step per turn of the loop, for all of them together, so that heartbeats and
/// requests do not wait for a backlog. A link that is still busy gets no step, because its queue would only fill the heap.
///
/// Under a flood, one turn can append more than a step. Each lagging member then also gets about that much, as a current one does.
///
/// Confined to the raft loop.
final class BacklogSender {
    private final RawNode raft;
    private final LongPredicate isBusy;
    private final List<Long> lagging = new ArrayList<>();
    private long appendedBytes;
    private int turns;

    /// @param isBusy see `Transport.isBusy`
    BacklogSender(RawNode raft, LongPredicate isBusy) {
        this.raft = raft;
        this.isBusy = isBusy;
    }

    void appended(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            appendedBytes += entries.get(i).data().length;
        }
    }

    /// Call it after each turn of the loop. A busy link needs no wake-up, because the acknowledgement of its entries starts a turn.
    ///
    /// @return whether the core received an input
    boolean step() {
        long extraBytes = appendedBytes < raft.backlogStepBytes() / 2 ? 0 : appendedBytes;
        appendedBytes = 0;
        lagging.clear();
        raft.withProgress((peer, _) -> {
            if (raft.canSendBacklog(peer) && !isBusy.test(peer)) {
                lagging.add(peer);
            }
        });
        if (lagging.isEmpty()) {
            return false;
        }
        raft.sendBacklog(lagging.get(Math.floorMod(turns++, lagging.size())));
        for (long peer : lagging) {
            long endBytes = inflightBytes(peer) + extraBytes;
            while (inflightBytes(peer) < endBytes && raft.canSendBacklog(peer)) {
                raft.sendBacklog(peer);
            }
        }
        return true;
    }

    private long inflightBytes(long peer) {
        long[] bytes = {0};
        raft.withProgress((id, progress) -> bytes[0] += id == peer ? progress.inflights().bytes() : 0);
        return bytes[0];
    }
}
