package dev.raftd.server.protocol.etcd;

import com.google.protobuf.MessageLite;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Answer;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.MessageOutput;
import dev.raftd.server.protocol.grpc.PendingCall;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.LargeResult;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.members.ServingRole;
import java.util.List;
import java.util.Map;

/// etcd's `KV` service: reads, puts, deletes, transactions, compaction.
final class KvService {
    /// Approximate memory of a comparison or operation without its keys and values. Its encoding can be as short as five bytes.
    private static final int TRANSACTION_ITEM_BYTES = 160;

    private final Gate gate;
    private final Headers headers;

    KvService(Gate gate, Headers headers) {
        this.gate = gate;
        this.headers = headers;
    }

    Map<String, GrpcRoute> methods() {
        return Map.of(
                "/etcdserverpb.KV/Range", new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.RangeRequest.parser(), this::range)),
                "/etcdserverpb.KV/RangeStream",
                new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.RangeRequest.parser(), this::rangeStream)),
                "/etcdserverpb.KV/Put", new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.PutRequest.parser(), this::put)),
                "/etcdserverpb.KV/DeleteRange",
                new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.DeleteRangeRequest.parser(), this::delete)),
                "/etcdserverpb.KV/Txn", new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.TxnRequest.parser(), this::transaction)),
                "/etcdserverpb.KV/Compact",
                new GrpcRoute(Access.ROOT, GrpcMethod.unary(EtcdApi.CompactionRequest.parser(), this::compact)));
    }

    /// Creates the response for a result that is in memory.
    @FunctionalInterface
    private interface SmallResponse {
        MessageLite of(EtcdApi.ResponseHeader header, WriteResult.Applied applied);
    }

    /// Sends a result that is read from the store.
    @FunctionalInterface
    private interface LargeWriter {
        void send(EtcdApi.ResponseHeader header, LargeResult result, MessageOutput out) throws GrpcException;
    }

    private Reply<Answer> reply(GrpcCall call, SmallResponse small, LargeWriter large) {
        return CallReply.of(call, answer -> {
            switch (answer) {
                case Answer.Small(CommandResult done) -> {
                    WriteResult.Applied applied = applied(done.result());
                    call.respond(small.of(headers.at(applied.revision()), applied));
                }
                case Answer.Large streamed ->
                    call.stream(streamed.body((result, out) -> large.send(headers.at(result.revision()), result, call.messages(out))));
            }
        });
    }

    private static void sendOperation(EtcdApi.ResponseHeader header, LargeResult result, MessageOutput out) throws GrpcException {
        out.send(LargeResponse.ofOperation(header, result));
    }

    private void range(EtcdApi.RangeRequest request, GrpcCall call) {
        read(request, call, reply(call, KvService::rangeResponse, KvService::sendOperation));
    }

    private void rangeStream(EtcdApi.RangeRequest request, GrpcCall call) {
        read(request, call, reply(call, (header, applied) -> RangeChunks.response(rangeResponse(header, applied)),
                (header, result, out) -> result.read(new RangeChunks(header, out))));
    }

    private static EtcdApi.RangeResponse rangeResponse(EtcdApi.ResponseHeader header, WriteResult.Applied applied) {
        return Messages.range(header, (RangeResult) applied.results().getFirst());
    }

    private void read(EtcdApi.RangeRequest request, GrpcCall call, Reply<Answer> reply) {
        CallReply.run(call, () -> {
            if (!request.getSerializable() && gate.servingRole() == ServingRole.LEARNER) {
                throw EtcdErrors.exception(LearnerRefusals.ofUnary(call, true));
            }
            gate.keys().read(call.caller(), Write.of(Messages.query(request)), request.getSerializable(), call, reply);
        });
    }

    private void put(EtcdApi.PutRequest request, GrpcCall call) {
        CallReply.run(call, () -> write(call, Write.of(Messages.put(request)), reply(call,
                (header, applied) -> Messages.put(header, (OperationResult.PutResult) applied.results().getFirst()),
                KvService::sendOperation)));
    }

    private void delete(EtcdApi.DeleteRangeRequest request, GrpcCall call) {
        CallReply.run(call, () -> write(call, Write.of(Messages.delete(request)), reply(call,
                (header, applied) -> Messages.deleted(header, (OperationResult.Deleted) applied.results().getFirst()),
                KvService::sendOperation)));
    }

    private void write(GrpcCall call, Write write, Reply<Answer> reply) {
        gate.keys().write(call.caller(), write, null, call, reply);
    }

    private void transaction(EtcdApi.TxnRequest request, PendingCall call) {
        CallReply.run(call, () -> {
            call.hold(Math.clamp(itemCount(request) * TRANSACTION_ITEM_BYTES, 0, Integer.MAX_VALUE));
            Write write = Messages.transaction(request, gate.limits().operationsMax());
            Reply<Answer> reply = reply(call, (header, applied) -> Messages.transaction(header, applied.succeeded(), applied.results()),
                    (header, result, out) -> out.send(LargeResponse.ofTransaction(header, result)));
            if (write.isReadOnly()) {
                gate.keys().read(call.caller(), write, Messages.isSerializable(request), call, reply);
            } else {
                write(call, write, reply);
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

    private void compact(EtcdApi.CompactionRequest request, GrpcCall call) {
        gate.keys().compact(call.caller(), request.getRevision(), CallReply.of(call,
                done -> call.respond(
                        EtcdApi.CompactionResponse.newBuilder().setHeader(headers.at(applied(done.result()).revision())).build())));
    }

    static WriteResult.Applied applied(WriteResult result) throws GrpcException {
        return switch (result) {
            case WriteResult.Applied applied -> applied;
            case WriteResult.WriteRefused refused -> throw EtcdErrors.exception(EtcdErrors.of(refused.refusal()));
            // a compaction deleted the data before the large ranges were read
            case WriteResult.AppliedBefore before -> throw EtcdErrors.exception(EtcdErrors.TIMED_OUT);
            case WriteResult.DeferredRead unread -> throw new IllegalStateException("the gate answers a large result separately");
        };
    }
}
