package dev.raftd.server.replica;

import dev.raftd.raft.RawNode;
import java.util.ArrayDeque;
import java.util.Queue;

/// Sends lagging members the entries that they lack: one small step per turn of the loop, for all of them together, so that heartbeats and
/// requests never wait for more. A link that is still busy gets no step, because its queue would only fill the heap. Confined to the raft loop.
final class BacklogSender {
    private final RawNode raft;
    private final Transport transport;
    /// The peers that have not had their step in the current round.
    private final Queue<Long> waiting = new ArrayDeque<>();

    BacklogSender(RawNode raft, Transport transport) {
        this.raft = raft;
        this.transport = transport;
    }

    /// Call it after each turn of the loop. A busy link needs no wake-up, because the acknowledgement of its entries starts a turn.
    ///
    /// @return whether the loop has more work
    boolean step() {
        if (waiting.isEmpty()) {
            raft.withProgress((peer, _) -> {
                if (raft.canSendBacklog(peer) && !transport.isBusy(peer)) {
                    waiting.add(peer);
                }
            });
        }
        Long peer = waiting.poll();
        if (peer != null) {
            raft.sendBacklog(peer);
        }
        return peer != null;
    }
}
