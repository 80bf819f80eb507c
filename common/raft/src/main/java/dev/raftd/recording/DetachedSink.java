package dev.raftd.recording;

import dev.raftd.raft.StateType;
import dev.raftd.raft.TraceSink;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import java.util.List;

/// Lets a trace sink read the node's state during an event without affecting the replay: the sink's storage reads are not attributed to the
/// node.
final class DetachedSink implements TraceSink {
    private final TraceSink sink;
    private final ReplayStorage storage;

    DetachedSink(TraceSink sink, ReplayStorage storage) {
        this.sink = sink;
        this.storage = storage;
    }

    @Override
    public void received(Message m) {
        storage.inspect(() -> sink.received(m));
    }

    @Override
    public void sent(Message m) {
        storage.inspect(() -> sink.sent(m));
    }

    @Override
    public void became(StateType state) {
        storage.inspect(() -> sink.became(state));
    }

    @Override
    public void committed() {
        storage.inspect(sink::committed);
    }

    @Override
    public void replicating(List<Entry> entries) {
        storage.inspect(() -> sink.replicating(entries));
    }

    @Override
    public void confChangeProposed(ConfChangeV2 change) {
        storage.inspect(() -> sink.confChangeProposed(change));
    }

    @Override
    public void confChangeApplied() {
        storage.inspect(sink::confChangeApplied);
    }

    @Override
    public void ready() {
        storage.inspect(sink::ready);
    }
}
