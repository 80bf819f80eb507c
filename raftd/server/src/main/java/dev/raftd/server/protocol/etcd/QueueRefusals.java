package dev.raftd.server.protocol.etcd;

import dev.raftd.server.protocol.grpc.AuthStatuses;
import dev.raftd.server.protocol.grpc.ForwardingCall;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import java.util.HashMap;
import java.util.Map;

/// Reports refusals as etcd's locks and elections do: without their gRPC code, and for `Observe` by just ending the stream.
final class QueueRefusals extends ForwardingCall {
    private final boolean isSilent;

    private QueueRefusals(GrpcCall call, boolean isSilent) {
        super(call);
        this.isSilent = isSilent;
    }

    static Map<String, GrpcRoute> of(Map<String, GrpcRoute> methods) {
        Map<String, GrpcRoute> wrapped = new HashMap<>(methods);
        wrapped.replaceAll((path, route) -> new GrpcRoute(route.access(), new GrpcMethod.Intercepted(route.method(),
                (method, call) -> method.open(new QueueRefusals(call, path.endsWith("/Observe"))))));
        return wrapped;
    }

    @Override
    public void end(GrpcStatus status) {
        if (AuthStatuses.isRefusal(status)) {
            super.end(isSilent ? GrpcStatus.OK : new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, status.message()));
        } else {
            super.end(status);
        }
    }
}
