package dev.raftd.server.protocol.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.protocol.etcd.EtcdApi.HealthCheckResponse;
import dev.raftd.server.protocol.etcd.EtcdApi.HealthCheckResponse.ServingStatus;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcHandler;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// gRPC's health service.
final class HealthService {
    private final Gate gate;
    private final Set<StatusWatch> watches = ConcurrentHashMap.newKeySet();

    HealthService(Gate gate) {
        this.gate = gate;
    }

    Map<String, GrpcRoute> methods() {
        return Map.of(
                "/grpc.health.v1.Health/Check",
                new GrpcRoute(Access.NONE, GrpcMethod.unary(EtcdApi.HealthCheckRequest.parser(), this::check)),
                "/grpc.health.v1.Health/Watch",
                new GrpcRoute(Access.NONE, StatusWatch::new));
    }

    /// The member has a single status, under the empty service name.
    private void check(EtcdApi.HealthCheckRequest request, GrpcCall call) {
        if (request.getService().isEmpty()) {
            call.respond(response(status()));
        } else {
            call.end(new GrpcStatus(GrpcStatus.GrpcCode.NOT_FOUND, "unknown service"));
        }
    }

    /// Reports status changes. Must be called at regular intervals.
    void tick() {
        ServingStatus now = status();
        watches.forEach(watch -> watch.report(now));
    }

    /// As in etcd, the status does not depend on a leader, because serializable reads and watches work without one.
    private ServingStatus status() {
        return gate.notServingReason() == null ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    /// Sends the current status, then each change.
    private final class StatusWatch implements GrpcHandler {
        private final GrpcCall call;
        /// Confined to the call's event loop.
        private @Nullable ServingStatus sent;

        StatusWatch(GrpcCall call) {
            this.call = call;
        }

        @Override
        public void message(byte[] request) throws InvalidProtocolBufferException {
            if (EtcdApi.HealthCheckRequest.parseFrom(request).getService().isEmpty()) {
                watches.add(this);
                report(status());
            } else {
                report(ServingStatus.SERVICE_UNKNOWN);
            }
        }

        @Override
        public void cancelled() {
            watches.remove(this);
        }

        void report(ServingStatus now) {
            call.execute(() -> {
                if (now != sent) {
                    sent = now;
                    call.send(response(now));
                }
            });
        }
    }
}
