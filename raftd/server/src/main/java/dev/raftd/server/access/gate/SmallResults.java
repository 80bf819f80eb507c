package dev.raftd.server.access.gate;

import dev.raftd.api.KeyValue;
import dev.raftd.server.network.net.UnreadResponses;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.List;

/// Keeps a burst of small results from filling the memory. While their connection has no room, they are dropped, and read again like
/// large ones when the client takes them.
final class SmallResults {
    /// The limit on running requests bounds the smaller results on their way to the event loop.
    private static final int UNCOUNTED_BYTES_MAX = 4 << 10;
    private static final int METADATA_BYTES = 24;

    private SmallResults() {}

    /// The same result, which the caller must pass to the loop now, or a [WriteResult.DeferredRead] in its place.
    static CommandResult keepOrDefer(CommandResult done, Write write, ResponseLoop loop) {
        UnreadResponses unread = loop.unread();
        if (unread == null || !(done.result() instanceof WriteResult.Applied applied)) {
            return done;
        }
        long bytes = sizeBytes(applied.results());
        if (!unread.hasRoom(bytes)) {
            long before = applied.revision() - (changesKeys(applied.results()) ? 1 : 0);
            return new CommandResult(done.index(), done.term(), new WriteResult.DeferredRead(applied.revision(), write, before, false));
        }
        if (bytes > UNCOUNTED_BYTES_MAX && unread.addIgnoringLimit(bytes)) {
            loop.execute(() -> unread.remove(bytes));
        }
        return done;
    }

    private static long sizeBytes(List<OperationResult> results) {
        long bytes = 0;
        for (OperationResult result : results) {
            bytes += switch (result) {
                case OperationResult.PutResult put -> put.previous() == null ? 0 : keyValueBytes(List.of(put.previous()));
                case OperationResult.Deleted deleted -> keyValueBytes(deleted.previous());
                case RangeResult range -> keyValueBytes(range.kvs());
                case OperationResult.NestedResult nested -> sizeBytes(nested.results());
            };
        }
        return bytes;
    }

    private static long keyValueBytes(List<KeyValue> kvs) {
        long bytes = 0;
        for (KeyValue kv : kvs) {
            bytes += METADATA_BYTES + kv.key().size() + kv.value().size();
        }
        return bytes;
    }

    private static boolean changesKeys(List<OperationResult> results) {
        return results.stream().anyMatch(result -> switch (result) {
            case OperationResult.PutResult _ -> true;
            case OperationResult.Deleted deleted -> deleted.count() > 0;
            case RangeResult _ -> false;
            case OperationResult.NestedResult nested -> changesKeys(nested.results());
        });
    }
}
