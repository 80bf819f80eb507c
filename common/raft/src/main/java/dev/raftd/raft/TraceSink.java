package dev.raftd.raft;

import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import java.util.List;

/// Receives one event for each action of etcd's TLA+ specification. Unless noted otherwise, the action has just happened. Implementations
/// must not call back into the node.
public interface TraceSink {
    /// Ignores everything.
    TraceSink NONE = new TraceSink() {
        @Override
        public void received(Message m) {}

        @Override
        public void sent(Message m) {}

        @Override
        public void became(StateType state) {}

        @Override
        public void committed() {}

        @Override
        public void replicating(List<Entry> entries) {}

        @Override
        public void confChangeProposed(ConfChangeV2 change) {}

        @Override
        public void confChangeApplied() {}

        @Override
        public void ready() {}
    };

    /// A message was received, but has not been handled yet.
    void received(Message m);

    void sent(Message m);

    void became(StateType state);

    /// A leader advanced the commit index.
    void committed();

    /// A leader is about to append entries.
    default void replicating(List<Entry> entries) {}

    void confChangeProposed(ConfChangeV2 change);

    default void confChangeApplied() {}

    void ready();
}
