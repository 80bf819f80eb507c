package dev.raftd.server.protocol.etcd;

import dev.raftd.api.Bytes;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.WatchGate;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.store.kv.Write;
import java.util.Map;

/// etcd's `Lock` service.
final class LockService {
    private final OwnerQueue queue;
    private final Headers headers;

    LockService(OwnerQueue queue, Headers headers) {
        this.queue = queue;
        this.headers = headers;
    }

    Map<String, GrpcRoute> methods() {
        return Map.of(
                "/v3lockpb.Lock/Lock",
                new GrpcRoute(Access.KEYS,
                        WatchingCall.method(queue.gate().watches(), EtcdApi.LockRequest.parser(), EtcdApi.LockRequest::getName,
                                this::lock)),
                "/v3lockpb.Lock/Unlock",
                new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.UnlockRequest.parser(), this::unlock)));
    }

    private WatchingCall.Waiting lock(EtcdApi.LockRequest request, GrpcCall call, WatchGate.Permit permit) {
        return queue.join(call, permit, Messages.bytes(request.getName()), request.getLease(), Bytes.EMPTY,
                (lock, revision) -> call.respond(
                        EtcdApi.LockResponse.newBuilder().setHeader(headers.at(revision)).setKey(Messages.string(lock.key())).build()));
    }

    private void unlock(EtcdApi.UnlockRequest request, GrpcCall call) {
        CallReply.run(call, () -> queue.write(call, Write.delete(OwnerQueue.clientKey(request.getKey())), result -> call
                .respond(EtcdApi.UnlockResponse.newBuilder().setHeader(headers.at(KvService.applied(result).revision())).build())));
    }
}
