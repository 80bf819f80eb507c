package dev.raftd.server.etcd;

import com.google.protobuf.ByteString;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.http.GrpcException;
import dev.raftd.server.http.GrpcStatus;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.Compare;
import dev.raftd.server.kv.KeyRange;
import dev.raftd.server.kv.Operation;
import dev.raftd.server.kv.OperationResult;
import dev.raftd.server.kv.RangeQuery;
import dev.raftd.server.kv.RangeResult;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.kv.Write;
import dev.raftd.server.kv.WriteResult;
import dev.raftd.server.replica.Requests;
import dev.raftd.server.reply.Reply;
import dev.raftd.server.reply.Result;
import dev.raftd.server.watch.Watch;
import dev.raftd.server.watch.WatchEvent;
import dev.raftd.server.watch.WatchReceiver;
import dev.raftd.server.watch.WatchRequest;
import dev.raftd.server.watch.Watches;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The algorithm behind etcd's locks and elections: each client creates a key with a common prefix, and the oldest key is the owner.
///
///     NAME/1a2b  created 7   owner
///     NAME/77f0  created 9   waits until NAME/1a2b is deleted
///     NAME/0c31  created 12  waits until NAME/77f0 is deleted
///
/// The keys are attached to the clients' leases, so a client's key is deleted if the client disappears.
///
/// @param bytesMax maximum size of a key and its value
record OwnerQueue(Requests requests, Watches watches, int bytesMax) {
    /// Time to live of the lease that is created for a client without one.
    private static final long TTL_SECONDS = 60;

    static KeyRange queueKeys(Bytes name) {
        return KeyRange.prefix(append(name, "/"));
    }

    static Bytes key(Bytes name, long lease) {
        return append(name, "/" + Long.toString(lease, 16));
    }

    private static Bytes append(Bytes name, String end) {
        byte[] tail = end.getBytes(StandardCharsets.US_ASCII);
        byte[] all = Arrays.copyOf(name.array(), name.size() + tail.length);
        System.arraycopy(tail, 0, all, name.size(), tail.length);
        return Bytes.of(all);
    }

    /// Finds the current owner, which is the key that was created first.
    static RangeQuery owner(Bytes name) {
        return RangeQuery.of(queueKeys(name)).order(new RangeQuery.RangeOrder(RangeQuery.Target.CREATE_REVISION, false)).limit(1);
    }

    /// Called when the client has become the owner.
    @FunctionalInterface
    interface OwnershipCallback {
        /// @param clientKey the client's key, which is now the oldest one
        /// @param revision  the store revision at which the key was found to be the oldest
        void acquired(KeyValue clientKey, long revision);
    }

    /// Grants a lease to a client that specified none.
    ///
    /// @param next called on the call's event loop, with the client's lease
    void withLease(GrpcCall call, long lease, LongConsumer next) {
        if (lease != 0) {
            next.accept(lease);
            return;
        }
        long granted = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        requests.write(new Command.GrantLease(granted, TTL_SECONDS), null, CallReply.of(call, done -> {
            KvService.applied(done.result());
            next.accept(granted);
        }));
    }

    private static WriteResult.Applied applied(WriteResult result) throws GrpcException {
        if (result instanceof WriteResult.WriteRefused refused) {
            throw withoutCode(EtcdErrors.of(refused.refusal()));
        }
        return KvService.applied(result);
    }

    /// etcd's locks and elections report store errors without their gRPC code.
    private static GrpcException withoutCode(GrpcStatus error) {
        return new GrpcException(GrpcStatus.GrpcCode.UNKNOWN, error.message());
    }

    /// A key that a client sent to unlock, proclaim or resign.
    static Bytes clientKey(ByteString key) throws GrpcException {
        if (key.isEmpty()) {
            throw withoutCode(EtcdErrors.KEY_NOT_PROVIDED);
        }
        return Messages.bytes(key);
    }

    /// Rejects keys and values that are too large for the log.
    void requireSize(Bytes name, Bytes value) throws GrpcException {
        if ((long) name.size() + value.size() > bytesMax) {
            throw withoutCode(EtcdErrors.REQUEST_TOO_LARGE);
        }
    }

    /// Creates a key for the client and waits until it is the oldest one.
    ///
    /// @return the waiting client; the caller cancels it if the client disconnects
    QueuedClient join(GrpcCall call, Bytes name, long lease, Bytes value, OwnershipCallback callback) {
        QueuedClient queued = new QueuedClient(call, name, key(name, lease), callback);
        Bytes key = queued.key;
        Operation put = new Operation.Put(key, value, lease, false);
        // if the client is already waiting or is the owner, it keeps its place and only changes its value
        Write change = new Write(List.of(new Compare(KeyRange.of(key), Compare.Relation.EQUAL, new Compare.Value(value))), List.of(),
                List.of(put));
        Write creation = new Write(List.of(new Compare(KeyRange.of(key), Compare.Relation.EQUAL, new Compare.CreateRevision(0))),
                List.of(put), List.of(change, owner(name).keysOnly(), RangeQuery.of(KeyRange.of(key))));
        requests.write(creation, null, CallReply.of(call, done -> queued.created(applied(done.result()))));
        return queued;
    }

    /// A client that is waiting for its turn.
    final class QueuedClient implements WatchReceiver {
        private final GrpcCall call;
        private final Bytes name;
        private final Bytes key;
        private final OwnershipCallback callback;
        private long createRevision;
        /// Whether an earlier call with the same lease had already made the client the owner. If so, this call must not delete the key.
        private boolean wasOwner;
        /// Whether the call was cancelled before the key's creation was confirmed.
        private boolean cancelledBeforeCreation;
        private @Nullable Watch watch;
        private boolean cancelled;

        private QueuedClient(GrpcCall call, Bytes name, Bytes key, OwnershipCallback callback) {
            this.call = call;
            this.name = name;
            this.key = key;
            this.callback = callback;
        }

        private void created(WriteResult.Applied applied) {
            wasOwner = !applied.succeeded() && applied.results().get(1) instanceof RangeResult owner
                    && owner.kvs().stream().anyMatch(kv -> kv.key().equals(key));
            OperationResult result = applied.results().getLast();
            createRevision = result instanceof OperationResult.PutResult put
                    ? put.createRevision()
                    : ((RangeResult) result).kvs().getFirst().createRevision();
            if (cancelledBeforeCreation) {
                leave(() -> {});
            } else {
                checkTurn();
            }
        }

        /// Checks whether the client's key is the oldest one. If not, waits for the deletion of the key that was created just before it.
        private void checkTurn() {
            Reply<StoreView> check = CallReply.of(call, view -> {
                try (view) {
                    KeyValue clientKey = view.get(key);
                    if (clientKey == null || clientKey.createRevision() != createRevision) {
                        throw new GrpcException(GrpcStatus.GrpcCode.UNKNOWN, "mutex: session is expired");
                    }
                    RangeQuery before = RangeQuery.of(queueKeys(name))
                            .filter(new RangeQuery.Filter(0, 0, 0, createRevision - 1))
                            .order(new RangeQuery.RangeOrder(RangeQuery.Target.CREATE_REVISION, true))
                            .limit(1)
                            .keysOnly();
                    List<KeyValue> blocking = view.range(before).kvs();
                    if (blocking.isEmpty()) {
                        callback.acquired(clientKey, view.revision());
                    } else {
                        await(blocking.getFirst().key(), view.revision() + 1);
                    }
                }
            });
            requests.read(false, result -> {
                if (result instanceof Result.Failed<StoreView>) {
                    // Delete the key before reporting the failure; otherwise the deletion could remove the key that a retry creates.
                    // As in etcd, that is still possible if the deletion times out and is applied later.
                    call.execute(() -> leave(() -> check.answer(result)));
                } else {
                    check.answer(result);
                }
            });
        }

        /// Deletes the client's key, unless the client was the owner before this call.
        private void leave(Runnable afterwards) {
            if (wasOwner) {
                afterwards.run();
                return;
            }
            Compare sameKey = new Compare(KeyRange.of(key), Compare.Relation.EQUAL, new Compare.CreateRevision(createRevision));
            requests.write(new Write(List.of(sameKey), List.of(new Operation.Delete(KeyRange.of(key), false)), List.of()), null,
                    _ -> afterwards.run());
        }

        private void await(Bytes blocking, long from) {
            watches.execute(() -> {
                if (!cancelled) {
                    // the watch starts in a later task, so that the field is set before the first event
                    watch = watches.watch(new WatchRequest(KeyRange.of(blocking), from, false, false, true), this);
                }
            });
        }

        /// Leaves the queue, so that the client does not block others. Called on the call's event loop.
        void cancelled() {
            watches.execute(() -> {
                cancelled = true;
                stop();
            });
            if (createRevision == 0) {
                cancelledBeforeCreation = true;
            } else {
                leave(() -> {});
            }
        }

        private void stop() {
            if (watch != null) {
                watches.end(watch);
                watch = null;
            }
        }

        @Override
        public void started(long revision) {}

        @Override
        public void changed(long revision, List<WatchEvent> events) {
            stop();
            checkTurn();
        }

        /// The deletion may have been compacted, so check again.
        @Override
        public void compacted(long compacted) {
            checkTurn();
        }

        @Override
        public boolean isReady() {
            return true;
        }
    }
}
