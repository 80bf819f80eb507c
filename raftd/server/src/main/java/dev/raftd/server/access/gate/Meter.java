package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.ClientId;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Load;
import dev.raftd.server.access.accounting.Accounts;
import dev.raftd.server.access.accounting.RecentAuthors;
import dev.raftd.server.access.fair.ReadShare;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.network.net.LargeResponses;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Measures requests, and books them to their client and their key. Thread-safe.
final class Meter {
    private final Accounts accounts;
    private final RecentAuthors authors;
    private final @Nullable ReadShare share;

    /// @param share null if large responses are never paced
    Meter(Accounts accounts, RecentAuthors authors, @Nullable ReadShare share) {
        this.accounts = accounts;
        this.authors = authors;
        this.share = share;
    }

    /// A request that names no key and does not go through the log.
    MeteredCall other(Caller caller) {
        return new MeteredCall(caller, null, 0, 0);
    }

    MeteredCall read(Caller caller, Bytes key) {
        return new MeteredCall(caller, key, 0, 0);
    }

    MeteredCall read(Caller caller, Write transaction) {
        return new MeteredCall(caller, firstKey(transaction), 0, 0);
    }

    MeteredCall write(Caller caller, Write write) {
        return new MeteredCall(caller, firstKey(write), 1, RequestLimits.sizeBytes(write));
    }

    /// A write that names no key.
    MeteredCall write(Caller caller) {
        return new MeteredCall(caller, null, 1, 0);
    }

    /// A transaction is booked to one key. That of a compare is preferred, because a failed compare is booked to it, too.
    private static @Nullable Bytes firstKey(Operation operation) {
        return switch (operation) {
            case Operation.Put put -> put.key();
            case Operation.Delete delete -> delete.keys().from();
            case RangeQuery query -> query.keys().from();
            case Write write when !write.compares().isEmpty() -> write.compares().getFirst().keys().from();
            case Write write -> write.operations().isEmpty() ? null : firstKey(write.operations().getFirst());
        };
    }

    /// One request, which is booked when it ends. It passes from thread to thread with its reply.
    final class MeteredCall {
        private final long connection;
        private final ClientId client;
        private final @Nullable Bytes key;
        private final int writes;
        private final long writtenBytes;
        private final long startNanos = System.nanoTime();
        private long readBytes;
        private long scannedKeys;
        private int failedCompares;
        private int watches;
        private int leases;
        private boolean isBooked;

        private MeteredCall(Caller caller, @Nullable Bytes key, int writes, long writtenBytes) {
            connection = caller.connection();
            client = caller.client();
            this.key = key;
            this.writes = writes;
            this.writtenBytes = writtenBytes;
        }

        /// A reply that books a failure, and leaves a value to the action.
        <T extends @Nullable Object> Reply<T> until(Reply<T> reply, BiConsumer<MeteredCall, T> action) {
            return result -> {
                switch (result) {
                    case Result.Ok<T>(T value) -> action.accept(this, value);
                    case Result.Failed<T>(Failure failure) -> book(failure.code());
                }
                reply.answer(result);
            };
        }

        /// A reply that books only a failure.
        <T> Reply<T> untilFailure(Reply<T> reply) {
            return until(reply, (_, _) -> {});
        }

        void end() {
            book(null);
        }

        void end(WriteResult result) {
            if (result instanceof WriteResult.Applied applied) {
                compared(applied.succeeded());
                if (addResults(applied.results())) {
                    changed(result.revision());
                }
            }
            book(result instanceof WriteResult.WriteRefused refused ? KeyWriteReply.failure(refused).code() : null);
        }

        void endGrant(WriteResult result) {
            leases = result instanceof WriteResult.Applied ? 1 : 0;
            end(result);
        }

        /// @return the task to run once when the watch is closed
        Runnable endWatch(Bytes watched) {
            watches = 1;
            end();
            ClientId watcher = client;
            Accounts book = accounts;
            book.watches().opened(watcher, watched);
            return () -> book.watches().closed(watcher);
        }

        void changed(long revision) {
            authors.add(revision, System.currentTimeMillis(), client);
        }

        void scanned(long keys) {
            scannedKeys = keys;
        }

        void compared(boolean succeeded) {
            failedCompares = succeeded ? 0 : 1;
        }

        /// @return whether an operation changed a key
        private boolean addResults(List<OperationResult> results) {
            boolean hasChanged = false;
            for (OperationResult result : results) {
                hasChanged |= switch (result) {
                    case OperationResult.PutResult put -> {
                        add(put.previous());
                        yield true;
                    }
                    case OperationResult.Deleted deleted -> {
                        deleted.previous().forEach(this::add);
                        yield deleted.count() > 0;
                    }
                    case RangeResult range -> {
                        range.kvs().forEach(this::add);
                        yield false;
                    }
                    case OperationResult.NestedResult nested -> addResults(nested.results());
                };
            }
            return hasChanged;
        }

        void add(@Nullable KeyValue returned) {
            readBytes += returned == null ? 0 : returned.key().size() + returned.value().size();
        }

        /// A body that gives way to other connections, and books the request at its end.
        StreamedResponse.Body until(StreamedResponse.Body body) {
            return new StreamedResponse.Body() {
                @Override
                public void write(StreamedResponse out) throws Exception {
                    if (share != null) {
                        out.pauseBy(share.pauses(connection));
                    }
                    try {
                        body.write(out);
                    } finally {
                        readBytes = out.sizeBytes();
                    }
                }

                @Override
                public void close() {
                    end();
                    body.close();
                }
            };
        }

        void book(@Nullable ErrorCode error) {
            if (isBooked) {
                return;
            }
            isBooked = true;
            long nowNanos = System.nanoTime();
            if (share != null && readBytes < LargeResponses.LARGE_BYTES) {
                share.smallRequest(connection, writes > 0, nowNanos - startNanos, nowNanos);
            }
            Load.Calls calls = new Load.Calls(1, writes, (nowNanos - startNanos) / 1_000, error == null ? 0 : 1, failedCompares);
            accounts.add(client, key, new Load(calls, writtenBytes, readBytes, watches, leases, scannedKeys), error);
        }
    }
}
