package dev.raftd.node;

import dev.raftd.raft.RawNode;
import dev.raftd.raft.Ready;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.Message;
import java.util.List;

/// Handles a node's output. Methods run on the node's thread and must not block.
public interface ReadyHandler {
    /// Passes a tick to the core. A leader that misses ticks does not notice the loss of its quorum, so override this only to inject a fault.
    default void tick(RawNode raft) {
        raft.tick();
    }

    /// Called after each tick.
    void ticked();

    /// Called once per turn, after events and ticks and before Readys, to propose pending writes.
    void beforeReadys();

    /// Called after a message from another member was stepped.
    default void stepped(Event.Receive event, StepResult result) {}

    /// Called after the log writer's responses were stepped.
    default void afterStorageResponses() {}

    /// Called when a message from another member was rejected.
    void refused(Message message, StepResult.Refused refused);

    /// Handles a Ready: stores, sends and applies, or schedules this work.
    ///
    /// @return responses for work that is already done, which are stepped immediately; later responses are passed to [Node#post]
    List<Message> ready(Ready ready);
}
