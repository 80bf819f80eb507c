package dev.raftd.server.protocol.etcd;

import com.google.protobuf.ByteString;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.KeyView;
import dev.raftd.server.access.gate.LeaseGate;
import dev.raftd.server.access.gate.WatchGate;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.watch.Watch;
import dev.raftd.server.replica.watch.WatchEvent;
import dev.raftd.server.replica.watch.WatchReceiver;
import dev.raftd.server.replica.watch.WatchRequest;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The algorithm behind etcd's locks and elections: each client creates a key with a common prefix, and the oldest key is the owner.
///
///     NAME/1a2b  created 7   owner
///     NAME/77f0  created 9   waits until NAME/1a2b is deleted
///     NAME/0c31  created 12  waits until NAME/77f0 is deleted
///
/// The keys are attached to the clients' leases, so a client's key is deleted if the client disappears.
///
/// @param joining the number of writes with which clients are joining any queue
record OwnerQueue(Gate gate, Budget joining) {
    /// Further clients wait, so that a burst of them leaves the replica's limit of waiting writes to the others.
    static final int JOINING_MAX = 512;
    /// Time to live of the lease that is created for a client without one.
    private static final long TTL_SECONDS = 60;

    OwnerQueue(Gate gate) {
        this(gate, gate.budgets().count("joining_locks", JOINING_MAX));
    }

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

    /// Queues a client, with a new lease if it specified none, and waits until its key is the oldest one.
    WatchingCall.Waiting join(GrpcCall call, WatchGate.Permit permit, Bytes name, long lease, Bytes value, OwnershipCallback callback) {
        QueuedClient queued = new QueuedClient(call, permit, name, callback);
        if (!gate.limits().fits(creation(name, lease == 0 ? Long.MAX_VALUE : lease, value))) {
            call.end(withoutCode(EtcdErrors.REQUEST_TOO_LARGE).status());
        } else if (lease != 0) {
            queued.create(lease, value);
        } else {
            queued.createWithNewLease(value);
        }
        return queued::cancelled;
    }

    /// Creates a client's key. If the client is already waiting or is the owner, it keeps its place.
    private static Write creation(Bytes name, long lease, Bytes value) {
        KeyRange key = KeyRange.of(key(name, lease));
        return new Write(List.of(new Compare(key, Compare.Relation.EQUAL, new Compare.CreateRevision(0))),
                List.of(new Operation.Put(key.from(), value, lease, false)), List.of(owner(name).keysOnly(), RangeQuery.of(key)));
    }

    /// Runs a write that joins or leaves a queue. A rate counts only the start of a waiting call, so that a client neither loses its place
    /// nor has to keep a lock.
    void write(GrpcCall call, Write write, CallReply.ValueReply<WriteResult> answer) {
        write(call, call.caller().exemptFromRate(), write, answer);
    }

    /// Runs a write of a lock or an election.
    void write(GrpcCall call, Caller caller, Write write, CallReply.ValueReply<WriteResult> answer) {
        gate.keys().writeAndCollect(caller, write, null, reply(call, answer));
    }

    private static Reply<CommandResult> reply(GrpcCall call, CallReply.ValueReply<WriteResult> answer) {
        Reply<CommandResult> reply = CallReply.of(call, done -> answer.answer(done.result()));
        return result -> {
            if (result instanceof Result.Failed<CommandResult>(Failure failure) && failure.code() == ErrorCode.BODY_TOO_LARGE) {
                call.end(withoutCode(EtcdErrors.REQUEST_TOO_LARGE).status());
            } else {
                reply.answer(result);
            }
        };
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

    /// A client that is waiting for its turn.
    private final class QueuedClient implements WatchReceiver {
        private final WatchGate watches = gate.watches();
        private final GrpcCall call;
        private final WatchGate.Permit permit;
        private final Bytes name;
        private Bytes key = Bytes.EMPTY;
        private final OwnershipCallback callback;
        private long createRevision;
        /// Whether an earlier call with the same lease had already made the client the owner. If so, this call must not delete the key.
        private boolean wasOwner;
        /// Whether the call was cancelled before the key's creation was confirmed.
        private boolean cancelledBeforeCreation;
        private Budget.@Nullable Claim awaitedTurn;
        private @Nullable Watch watch;
        private boolean cancelled;

        private QueuedClient(GrpcCall call, WatchGate.Permit permit, Bytes name, OwnershipCallback callback) {
            this.call = call;
            this.name = name;
            this.permit = permit;
            this.callback = callback;
        }

        private void createWithNewLease(Bytes value) {
            inTurn(reply -> gate.leases().grant(call.caller().exemptFromRate(), 0, TTL_SECONDS, reply),
                    CallReply.<LeaseGate.Grant>of(call, grant -> {
                        KvService.applied(grant.done().result());
                        create(grant.id(), value);
                    }));
        }

        private void create(long lease, Bytes value) {
            key = key(name, lease);
            inTurn(reply -> gate.keys().writeAndCollect(call.caller().exemptFromRate(), creation(name, lease, value), null, reply),
                    reply(call, result -> created(applied(result), new Operation.Put(key, value, lease, false))));
        }

        /// Starts a write once [#joining] has room, unless the call is cancelled by then.
        private <T> void inTurn(Consumer<Reply<T>> write, Reply<T> reply) {
            Budget.Claim turn = joining.claim(1);
            awaitedTurn = turn;
            turn.acquire(() -> call.execute(() -> {
                awaitedTurn = null;
                if (cancelledBeforeCreation) {
                    turn.release();
                    return;
                }
                write.accept(result -> {
                    turn.release();
                    reply.answer(result);
                });
            }));
        }

        private void created(WriteResult.Applied applied, Operation.Put wanted) {
            wasOwner = !applied.succeeded() && applied.results().getFirst() instanceof RangeResult owner
                    && owner.kvs().stream().anyMatch(kv -> kv.key().equals(key));
            OperationResult result = applied.results().getLast();
            createRevision = result instanceof OperationResult.PutResult put
                    ? put.createRevision()
                    : ((RangeResult) result).kvs().getFirst().createRevision();
            if (cancelledBeforeCreation) {
                leave(() -> {});
            } else if (result instanceof RangeResult existing && !existing.kvs().getFirst().value().equals(wanted.value())) {
                write(call, ifSameKey(wanted), changed -> {
                    applied(changed);
                    checkTurn();
                });
            } else {
                checkTurn();
            }
        }

        /// Has no effect if the client's key was deleted in the meantime.
        private Write ifSameKey(Operation operation) {
            Compare sameKey = new Compare(KeyRange.of(key), Compare.Relation.EQUAL, new Compare.CreateRevision(createRevision));
            return new Write(List.of(sameKey), List.of(operation), List.of());
        }

        /// Checks whether the client's key is the oldest one. If not, waits for the deletion of the key that was created just before it.
        private void checkTurn() {
            Reply<KeyView> check = CallReply.of(call, view -> {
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
            gate.keys().read(call.caller().exemptFromRate(), queueKeys(name), RangeQuery.of(KeyRange.of(key)), false, result -> {
                if (result instanceof Result.Failed<KeyView>) {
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
            gate.keys().leaveQueue(call.caller(), key, createRevision, afterwards);
        }

        private void await(Bytes blocking, long from) {
            watches.execute(() -> {
                if (!cancelled) {
                    // the watch starts in a later task, so that the field is set before the first event
                    watch = watches.watch(permit, new WatchRequest(KeyRange.of(blocking), from, false, false, true), this);
                }
            });
        }

        /// Leaves the queue, so that the client does not block others. Called on the call's event loop.
        void cancelled() {
            watches.execute(() -> {
                cancelled = true;
                stop();
            });
            if (awaitedTurn != null) {
                awaitedTurn.release();
            }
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
