package dev.raftd.server.protocol.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.server.protocol.grpc.ForwardingCall;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.protocol.grpc.GrpcHandler;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.protocol.grpc.PendingCall;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes membership changes wait for a leader and for the previous change, as in etcd. The member that received the client's call repeats
/// it at every tick while the result is [#NOT_YET]. Thread-safe.
final class ChangeRetries {
    /// The change was certainly not applied, and may succeed later. Only members receive this status.
    static final GrpcStatus NOT_YET = new GrpcStatus(GrpcStatus.GrpcCode.UNAVAILABLE,
            "raftd: the membership change must wait for a leader or for another change");
    private static final Logger LOG = LoggerFactory.getLogger(ChangeRetries.class);
    private static final int WAITING_MAX = 100;

    private final int timeoutTicks;
    private final Set<RetriedChange> waiting = ConcurrentHashMap.newKeySet();
    private volatile long tick;

    ChangeRetries(int timeoutTicks) {
        this.timeoutTicks = timeoutTicks;
    }

    GrpcMethod retried(GrpcMethod method) {
        return new GrpcMethod.Intercepted(method, (target, call) -> call.caller().isForwarded()
                ? target.open(call)
                : GrpcMethod.oneRequest(one -> new RetriedChange(target, new PendingCall(one))).open(call));
    }

    /// Must be called every [EtcdServices#TICK], by one thread at a time.
    void tick() {
        tick++;
        for (RetriedChange change : List.copyOf(waiting)) {
            waiting.remove(change);
            change.execute(change::retry);
        }
    }

    /// Confined to the call's event loop, except for the methods of [GrpcCall].
    private final class RetriedChange extends ForwardingCall implements GrpcHandler {
        private final GrpcMethod method;
        private final PendingCall pending;
        private final long deadlineTick = tick + timeoutTicks;
        private byte[] request = {};
        private GrpcHandler attempt;
        private boolean cancelled;

        RetriedChange(GrpcMethod method, PendingCall call) {
            super(call);
            pending = call;
            this.method = method;
            attempt = method.open(this);
        }

        @Override
        public boolean isUnary() {
            return true;
        }

        @Override
        public void message(byte[] message) throws InvalidProtocolBufferException {
            try {
                // the request stays in memory between attempts
                pending.holdRequest(message.length);
                request = message;
                attempt.message(message);
            } catch (GrpcException e) {
                end(e.status());
            }
        }

        @Override
        public void halfClosed() {
            attempt.halfClosed();
        }

        @Override
        public void cancelled() {
            cancelled = true;
            pending.release();
            attempt.cancelled();
        }

        @Override
        public void end(GrpcStatus status) {
            if (!status.equals(NOT_YET)) {
                super.end(status);
            } else if (waiting.size() >= WAITING_MAX) {
                super.end(EtcdErrors.TOO_MANY_REQUESTS);
            } else {
                waiting.add(this);
            }
        }

        private void retry() {
            if (cancelled) {
                return;
            }
            if (tick >= deadlineTick) {
                end(EtcdErrors.TIMED_OUT);
                return;
            }
            try {
                attempt = method.open(this);
                attempt.message(request);
                attempt.halfClosed();
            } catch (InvalidProtocolBufferException e) {
                end(new GrpcStatus(GrpcStatus.GrpcCode.INTERNAL, "grpc: error unmarshalling request: " + e.getMessage()));
            } catch (RuntimeException e) {
                LOG.error("the retry of a membership change failed", e);
                end(GrpcStatus.INTERNAL_ERROR);
            }
        }
    }
}
