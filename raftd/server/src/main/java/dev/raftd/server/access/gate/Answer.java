package dev.raftd.server.access.gate;

import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.network.net.LargeResponses;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.LargeResult;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;

/// The result of a transaction that took effect or was rejected by the store.
public sealed interface Answer {
    /// A result in memory, which is never a [WriteResult.DeferredRead].
    record Small(CommandResult done) implements Answer {}

    /// A result that is read from the store while it is sent. The receiver must send its [#body], which closes the view.
    final class Large implements Answer {
        /// Encodes a result.
        @FunctionalInterface
        public interface ResultWriter {
            void write(LargeResult result, StreamedResponse out) throws Exception;
        }

        private final LargeResult result;
        private final StoreView view;
        private final HeldViews views;
        private final Budget sorts;
        private final Meter.MeteredCall call;

        Large(LargeResult result, StoreView view, HeldViews views, Budget sorts, Meter.MeteredCall call) {
            this.call = call;
            this.result = result;
            this.view = view;
            this.views = views;
            this.sorts = sorts;
        }

        public StreamedResponse.Body body(ResultWriter writer) {
            return views.holding(view, call.until(out -> {
                long sortBytes = result.sortBytes();
                Budget.Claim claim = sorts.claim(sortBytes);
                try {
                    if (sortBytes > LargeResponses.LARGE_BYTES) {
                        out.await(claim);
                    }
                    writer.write(result, out);
                } finally {
                    claim.release();
                }
            }));
        }

        WriteResult.Applied collect() {
            call.end();
            try (view) {
                return result.collect();
            }
        }
    }
}
