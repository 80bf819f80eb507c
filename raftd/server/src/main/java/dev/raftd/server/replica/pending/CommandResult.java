package dev.raftd.server.replica.pending;

import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import java.util.function.Supplier;

/// An applied command and its position in the log.
///
/// @param index index of the command's entry; for a repeated command, the index of the earlier entry
/// @param grownBytes how much the entry grew the current keys; 0 for a repeat
public record CommandResult(long index, long term, WriteResult result, long grownBytes) {
    public CommandResult(long index, long term, WriteResult result) {
        this(index, term, result, 0);
    }

    /// Copies a deferred result into memory. Only for commands whose result is known to be small.
    public CommandResult complete(Supplier<StoreView> store) {
        if (!(result instanceof WriteResult.DeferredRead deferred)) {
            return this;
        }
        try (StoreView view = store.get()) {
            return new CommandResult(index, term, view.read(deferred), grownBytes);
        }
    }
}
