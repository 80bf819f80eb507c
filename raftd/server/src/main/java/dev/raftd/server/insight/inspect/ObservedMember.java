package dev.raftd.server.insight.inspect;

import dev.raftd.api.Evidence;
import dev.raftd.raft.RawNode;
import java.util.function.Consumer;

/// The member that an [Inspector] reads.
public interface ObservedMember {
    /// The member's current state. Any thread; works even while the raft loop is stuck.
    Observation observe();

    /// Pending client requests. Must be called on the raft loop.
    Evidence.WaitingRequests waiting();

    /// Queues a function that reads the core's state on the raft loop.
    ///
    /// @return false if the mailbox is full and the function was rejected
    boolean onLoop(Consumer<RawNode> read);
}
