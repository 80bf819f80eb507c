package dev.raftd.recording;

import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.Message;
import java.util.List;

/// A recorded input of a node.
public sealed interface RecordedInput {
    record Tick() implements RecordedInput {}

    /// A message from a peer or a storage thread.
    record MessageInput(Message message) implements RecordedInput {}

    /// The response to the oldest pending MsgStorageApply.
    record ApplyResponse() implements RecordedInput {}

    /// A request from the application, passed as a local message.
    record LocalRequest(Message message) implements RecordedInput {}

    record Propose(List<Entry> entries) implements RecordedInput {}

    record ApplyConfChange(ConfChangeV2 change) implements RecordedInput {}

    record SetTimeout(int ticks) implements RecordedInput {}

    /// The application took a Ready.
    record TakeReady() implements RecordedInput {}

    record Advance() implements RecordedInput {}

    /// The input's name in expressions and lists.
    default String kindName() {
        return switch (this) {
            case Tick t -> "tick";
            case MessageInput s -> "step";
            case ApplyResponse a -> "applied";
            case LocalRequest o -> "request";
            case Propose p -> "propose";
            case ApplyConfChange a -> "conf";
            case SetTimeout s -> "timeout";
            case TakeReady r -> "ready";
            case Advance a -> "advance";
        };
    }
}
