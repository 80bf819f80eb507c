package dev.raftd.server.etcd;

import com.google.protobuf.MessageLite;
import dev.raftd.server.http.AsyncSemaphore;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.http.GrpcException;
import dev.raftd.server.http.GrpcMethod;
import dev.raftd.server.http.GrpcStatus;
import dev.raftd.server.http.PendingCall;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.OperationResult;
import dev.raftd.server.kv.RangeQuery;
import dev.raftd.server.kv.StoreAlarm;
import dev.raftd.server.kv.StoreRefusal;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.kv.Write;
import dev.raftd.server.kv.WriteCheck;
import dev.raftd.server.kv.WriteResult;
import dev.raftd.server.replica.Requests;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/// etcd's `KV` service: reads, puts, deletes, transactions, compaction.
final class KvService {
    private static final long RESPONSE_BYTES_MAX = StoreView.RESPONSE_BYTES_MAX;
    /// Approximate memory of a comparison or operation without its keys and values. Its encoding can be as short as five bytes.
    private static final int TRANSACTION_ITEM_BYTES = 160;

    private final Requests requests;
    private final Headers headers;
    private final EtcdServices.Limits limits;
    private final Executor background;
    private final ChunkedCalls chunkedCalls;
    private final AsyncSemaphore streamPermits = new AsyncSemaphore(RangeStreamCall.STREAMS_MAX);

    KvService(Requests requests, Headers headers, EtcdServices.Limits limits, Executor background, ChunkedCalls chunkedCalls) {
        this.requests = requests;
        this.headers = headers;
        this.limits = limits;
        this.background = background;
        this.chunkedCalls = chunkedCalls;
    }

    Map<String, GrpcMethod> methods() {
        return Map.of(
                "/etcdserverpb.KV/Range", GrpcMethod.unary(EtcdApi.RangeRequest.parser(), this::range),
                "/etcdserverpb.KV/RangeStream",
                GrpcMethod.oneRequest(
                        call -> new RangeStreamCall(new PendingCall(call), requests, headers, background, streamPermits, chunkedCalls)),
                "/etcdserverpb.KV/Put", GrpcMethod.unary(EtcdApi.PutRequest.parser(), this::put),
                "/etcdserverpb.KV/DeleteRange", GrpcMethod.unary(EtcdApi.DeleteRangeRequest.parser(), this::delete),
                "/etcdserverpb.KV/Txn", GrpcMethod.unary(EtcdApi.TxnRequest.parser(), this::transaction),
                "/etcdserverpb.KV/Compact", GrpcMethod.unary(EtcdApi.CompactionRequest.parser(), this::compact));
    }

    private void range(EtcdApi.RangeRequest request, GrpcCall call) {
        CallReply.run(call, () -> {
            requireVoterIfLinearizable(requests, request);
            RangeQuery query = Messages.query(request);
            requests.read(request.getSerializable(), CallReply.of(call, view -> {
                try (view) {
                    requireReadable(view, query);
                    call.respond(Messages.range(headers.at(view.revision()), view.range(query)));
                }
            }));
        });
    }

    static void requireVoterIfLinearizable(Requests requests, EtcdApi.RangeRequest request) throws GrpcException {
        if (!request.getSerializable() && requests.isLearner()) {
            throw EtcdErrors.exception(EtcdErrors.NOT_FOR_LEARNERS);
        }
    }

    /// Rejects unavailable revisions and large responses, because a response stays in memory until the client has received it.
    private static void requireReadable(StoreView view, RangeQuery query) throws GrpcException {
        StoreRefusal refusal = view.check(query.revision());
        if (refusal != null) {
            throw EtcdErrors.exception(EtcdErrors.of(refusal));
        }
        requireSize(view.sizeBytes(query, RESPONSE_BYTES_MAX));
    }

    private static void requireSize(long responseBytes) throws GrpcException {
        if (responseBytes > RESPONSE_BYTES_MAX) {
            throw new GrpcException(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED,
                    "the response would exceed " + (RESPONSE_BYTES_MAX >> 20)
                            + " MiB, or require sorting or filtering more than two million keys; "
                            + "read the range in pages, or delete it without requesting the previous values");
        }
    }

    private void put(EtcdApi.PutRequest request, GrpcCall call) {
        CallReply.run(call, () -> {
            Write write = Write.of(Messages.put(request));
            limits.requireSize(request);
            write(call, write, applied -> {
                OperationResult.PutResult result = (OperationResult.PutResult) applied.results().getFirst();
                return Messages.put(headers.at(applied.revision()), result);
            });
        });
    }

    private void delete(EtcdApi.DeleteRangeRequest request, PendingCall call) {
        CallReply.run(call, () -> {
            Write write = Write.of(Messages.delete(request));
            limits.requireSize(request);
            writeIfResponseFits(call, write, applied -> {
                OperationResult.Deleted result = (OperationResult.Deleted) applied.results().getFirst();
                return Messages.deleted(headers.at(applied.revision()), result);
            });
        });
    }

    private void transaction(EtcdApi.TxnRequest request, PendingCall call) {
        CallReply.run(call, () -> {
            call.hold(Math.clamp(itemCount(request) * TRANSACTION_ITEM_BYTES, 0, Integer.MAX_VALUE));
            Write write = Messages.transaction(request, limits.operationsMax());
            WriteCheck.Fault fault = WriteCheck.of(write, limits.operationsMax());
            if (fault != null) {
                throw EtcdErrors.exception(EtcdErrors.of(fault));
            }
            if (write.isReadOnly()) {
                requests.read(Messages.isSerializable(request), CallReply.of(call, view -> {
                    try (view) {
                        requireSize(view.sizeBytes(write, RESPONSE_BYTES_MAX));
                        call.respond(transaction(applied(view.read(write))));
                    }
                }));
            } else {
                limits.requireSize(request);
                writeIfResponseFits(call, write, this::transaction);
            }
        });
    }

    /// The number of comparisons and operations, including nested ones.
    private static long itemCount(EtcdApi.TxnRequest request) {
        return request.getCompareCount() + itemCount(request.getSuccessList()) + itemCount(request.getFailureList());
    }

    private static long itemCount(List<EtcdApi.RequestOp> operations) {
        long count = operations.size();
        for (EtcdApi.RequestOp operation : operations) {
            count += operation.hasRequestTxn() ? itemCount(operation.getRequestTxn()) : 0;
        }
        return count;
    }

    /// Rejects a write whose response would be too large, and delays it until there is memory for the response.
    private void writeIfResponseFits(PendingCall call, Write transaction, KvResponse response) {
        if (!transaction.mayReturnManyKeys()) {
            write(call, transaction, response);
            return;
        }
        // check the size of the response before the write is proposed, because it cannot be rejected once it is in the log
        requests.read(true, CallReply.of(call, view -> {
            long bytes;
            try (view) {
                bytes = view.sizeBytes(transaction, RESPONSE_BYTES_MAX);
            }
            requireSize(bytes);
            call.reserveResult(bytes, () -> write(call, transaction, response));
        }));
    }

    private EtcdApi.TxnResponse transaction(WriteResult.Applied applied) {
        return Messages.transaction(headers.at(applied.revision()), applied.succeeded(), applied.results());
    }

    private void compact(EtcdApi.CompactionRequest request, GrpcCall call) {
        requests.read(true, CallReply.of(call, view -> {
            // the store does not check this alarm for compactions, because automatic compaction must continue
            try (view) {
                if (view.alarms().stream().anyMatch(alarm -> alarm.cause() == StoreAlarm.AlarmCause.CORRUPT)) {
                    throw EtcdErrors.exception(EtcdErrors.CORRUPT);
                }
                if (request.getRevision() == 0 && view.compactedRevision() == 0) {
                    call.respond(EtcdApi.CompactionResponse.newBuilder().setHeader(headers.at(view.revision())).build());
                    return;
                }
            }
            write(call, new Command.Compact(request.getRevision()),
                    applied -> EtcdApi.CompactionResponse.newBuilder().setHeader(headers.at(applied.revision())).build());
        }));
    }

    /// Creates the response for an applied command.
    @FunctionalInterface
    interface KvResponse {
        MessageLite of(WriteResult.Applied applied);
    }

    private void write(GrpcCall call, Command command, KvResponse response) {
        requests.write(command, null, CallReply.of(call, done -> call.respond(response.of(applied(done.result())))));
    }

    static WriteResult.Applied applied(WriteResult result) throws GrpcException {
        return switch (result) {
            case WriteResult.Applied applied -> applied;
            case WriteResult.WriteRefused refused -> throw EtcdErrors.exception(EtcdErrors.of(refused.refusal()));
            // a compaction deleted the data before the large ranges were read
            case WriteResult.AppliedBefore before -> throw EtcdErrors.exception(EtcdErrors.TIMED_OUT);
            case WriteResult.AppliedTooLarge large -> throw new GrpcException(GrpcStatus.GrpcCode.UNKNOWN,
                    "the write was applied at revision " + large.revision() + ", but its response would exceed "
                            + (RESPONSE_BYTES_MAX >> 20) + " MiB; read the keys in pages");
            case WriteResult.DeferredRead unread ->
                throw new IllegalStateException("the replica reads the ranges of a write before it answers");
        };
    }
}
