package dev.raftd.server.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.api.Bytes;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.http.GrpcHandler;
import dev.raftd.server.http.GrpcMethod;
import dev.raftd.server.kv.Write;
import dev.raftd.server.replica.Requests;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// etcd's `Lock` service.
final class LockService {
    private final Requests requests;
    private final OwnerQueue queue;
    private final Headers headers;

    LockService(Requests requests, OwnerQueue queue, Headers headers) {
        this.requests = requests;
        this.queue = queue;
        this.headers = headers;
    }

    Map<String, GrpcMethod> methods() {
        return Map.of("/v3lockpb.Lock/Lock", WatchingCall.method(queue.watches().memory(), LockWaiter::new),
                "/v3lockpb.Lock/Unlock", GrpcMethod.unary(EtcdApi.UnlockRequest.parser(), this::unlock));
    }

    private final class LockWaiter implements GrpcHandler {
        private final GrpcCall call;
        private OwnerQueue.@Nullable QueuedClient waiter;
        private boolean cancelled;

        LockWaiter(GrpcCall call) {
            this.call = call;
        }

        @Override
        public void message(byte[] message) throws InvalidProtocolBufferException {
            EtcdApi.LockRequest request = EtcdApi.LockRequest.parseFrom(message);
            Bytes name = Messages.bytes(request.getName());
            CallReply.run(call, () -> {
                queue.requireSize(name, Bytes.EMPTY);
                queue.withLease(call, request.getLease(), lease -> join(name, lease));
            });
        }

        private void join(Bytes name, long lease) {
            if (!cancelled) {
                waiter = queue.join(call, name, lease, Bytes.EMPTY, (lock, revision) -> call.respond(
                        EtcdApi.LockResponse.newBuilder().setHeader(headers.at(revision)).setKey(Messages.string(lock.key())).build()));
            }
        }

        @Override
        public void cancelled() {
            cancelled = true;
            if (waiter != null) {
                waiter.cancelled();
            }
        }
    }

    private void unlock(EtcdApi.UnlockRequest request, GrpcCall call) {
        CallReply.run(call, () -> requests.write(Write.delete(OwnerQueue.clientKey(request.getKey())), null, CallReply.of(call, done -> {
            long revision = KvService.applied(done.result()).revision();
            call.respond(EtcdApi.UnlockResponse.newBuilder().setHeader(headers.at(revision)).build());
        })));
    }
}
