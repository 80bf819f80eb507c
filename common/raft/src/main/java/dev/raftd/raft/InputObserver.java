package dev.raftd.raft;

import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import java.util.List;

/// Observes a node's inputs before they take effect, and each Ready it returns. The inputs, together with the results of [Storage] and
/// [ElectionTimeouts], fully determine the node's behaviour. Called on the node's thread; must not call the node.
///
/// The node reads from storage only between an input and the matching [#done].
public interface InputObserver {
    /// Ignores everything.
    InputObserver NONE = new InputObserver() {
        @Override
        public void tick() {}

        @Override
        public void step(Message m) {}

        @Override
        public void request(Message m) {}

        @Override
        public void propose(List<Entry> proposals) {}

        @Override
        public void applyConfChange(ConfChangeV2 change) {}

        @Override
        public void setRandomizedElectionTimeout(int ticks) {}

        @Override
        public void takeReady() {}

        @Override
        public void advance() {}

        @Override
        public void ready(Ready ready) {}

        @Override
        public void done() {}
    };

    void tick();

    /// A message from a peer or a storage thread.
    void step(Message m);

    /// A request from the application, passed as a local message: campaign, transfer leadership, read, forget the leader, or report a lost
    /// message.
    void request(Message m);

    void propose(List<Entry> proposals);

    void applyConfChange(ConfChangeV2 change);

    void setRandomizedElectionTimeout(int ticks);

    /// The application requested a Ready.
    void takeReady();

    void advance();

    /// The Ready that the node returned.
    void ready(Ready ready);

    /// The input has taken effect.
    void done();
}
