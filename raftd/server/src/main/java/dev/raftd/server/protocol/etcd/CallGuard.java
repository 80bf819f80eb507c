package dev.raftd.server.protocol.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.protocol.grpc.ForwardingCall;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcHandler;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.store.members.ServingRole;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Rejects calls that a learner does not serve, or that would wait for a new member to catch up. Also rejects calls that require a leader
/// (metadata `hasleader`) while none is expected. After three election timeouts in that state, it ends such streams.
final class CallGuard {
    /// Learners serve ranges only if they are serializable; [KvService] checks that.
    /// Unlike in etcd, they forward renewals, because the Go client's `KeepAliveOnce` gives up after any of etcd's errors.
    private static final Set<String> SERVED_BY_LEARNERS = Set.of("/etcdserverpb.KV/Range", "/etcdserverpb.KV/RangeStream",
            "/etcdserverpb.Lease/LeaseKeepAlive");
    private static final Set<String> ALWAYS_SERVED = Set.of("/etcdserverpb.Maintenance/Status", "/etcdserverpb.Maintenance/Snapshot",
            "/grpc.health.v1.Health/Check", "/grpc.health.v1.Health/Watch");
    private static final Set<String> STREAMS = Set.of("/etcdserverpb.Watch/Watch", "/etcdserverpb.Lease/LeaseKeepAlive",
            "/v3electionpb.Election/Observe");

    private final Gate gate;
    private final int leaderlessTicks;
    private final Set<LeaderStream> streams = ConcurrentHashMap.newKeySet();
    /// Refused at the next tick, so that a client without another endpoint does not use up its retries before the member has caught up.
    private final Queue<GrpcCall> tooEarly = new ConcurrentLinkedQueue<>();
    private int ticksWithoutLeader;

    /// @param leaderlessTicks how many ticks a stream that requires a leader stays open without one
    CallGuard(Gate gate, int leaderlessTicks) {
        this.gate = gate;
        this.leaderlessTicks = leaderlessTicks;
    }

    GrpcRoute guarded(String path, GrpcRoute route) {
        return new GrpcRoute(route.access(), new GrpcMethod.Intercepted(route.method(), (target, call) -> open(path, target, call)),
                call -> refuses(path, call));
    }

    private GrpcHandler open(String path, GrpcMethod method, GrpcCall call) {
        if (refuses(path, call)) {
            return message -> {};
        }
        return call.metadata().requiresLeader() && STREAMS.contains(path) ? new LeaderStream(method, call) : method.open(call);
    }

    private boolean refuses(String path, GrpcCall call) {
        ServingRole role = gate.servingRole();
        // other clients cannot retry a write, so their calls wait for the member
        if (role == ServingRole.CATCHING_UP && !ALWAYS_SERVED.contains(path) && LearnerRefusals.isGoClient(call)) {
            tooEarly.add(call);
        } else if (role == ServingRole.LEARNER && !ALWAYS_SERVED.contains(path) && !SERVED_BY_LEARNERS.contains(path)) {
            call.end(STREAMS.contains(path) ? LearnerRefusals.UNAVAILABLE : LearnerRefusals.ofUnary(call, false));
        } else if (call.metadata().requiresLeader() && !gate.expectsLeader()) {
            call.end(EtcdErrors.NO_LEADER);
        } else {
            return false;
        }
        return true;
    }

    /// Must be called at regular intervals, by one thread at a time.
    void tick() {
        for (int left = tooEarly.size(); left > 0; left--) {
            tooEarly.remove().end(LearnerRefusals.NO_CONNECTION);
        }
        ticksWithoutLeader = gate.expectsLeader() ? 0 : ticksWithoutLeader + 1;
        if (ticksWithoutLeader >= leaderlessTicks) {
            streams.forEach(LeaderStream::leaderLost);
        }
    }

    /// A stream that ends when the leader is lost. Wraps both the client's call and the method's handler.
    private final class LeaderStream extends ForwardingCall implements GrpcHandler {
        private final GrpcHandler handler;

        LeaderStream(GrpcMethod method, GrpcCall call) {
            super(call);
            streams.add(this);
            handler = method.open(this);
        }

        private void leaderLost() {
            execute(() -> {
                if (streams.contains(this)) {
                    end(EtcdErrors.NO_LEADER);
                    handler.cancelled();
                }
            });
        }

        @Override
        public void end(GrpcStatus status) {
            streams.remove(this);
            super.end(status);
        }

        @Override
        public void message(byte[] message) throws InvalidProtocolBufferException {
            handler.message(message);
        }

        @Override
        public void halfClosed() {
            handler.halfClosed();
        }

        @Override
        public void cancelled() {
            streams.remove(this);
            handler.cancelled();
        }

        @Override
        public void writable() {
            handler.writable();
        }
    }
}
