package dev.raftd.server.protocol.grpc;

import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.network.net.ListenerRole;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The gRPC methods of the client port by path, such as `/etcdserverpb.KV/Put`. Immutable.
final class GrpcRouter {
    /// Well below the limit on waiting reads, so that these requests wait here instead of being refused there.
    private static final int SPLIT_REQUESTS_MAX = 2_048;

    private final Map<String, GrpcRoute> methods;
    private final Set<String> forwarded = new HashSet<>();
    private final Gate gate;
    private final Set<String> services = new HashSet<>();

    GrpcRouter(Map<String, GrpcRoute> declared, Gate gate) {
        this.gate = gate;
        methods = new HashMap<>();
        Budget splitRequests = gate.budgets().count("keep_alives", SPLIT_REQUESTS_MAX);
        declared.forEach((path, route) -> {
            services.add(service(path));
            methods.put(path, new GrpcRoute(route.access(), routed(path, route.method(), splitRequests), route.refuses()));
            if (route.isForwarded()) {
                forwarded.add(path);
            }
        });
    }

    private GrpcMethod routed(String path, GrpcMethod method, Budget splitRequests) {
        return switch (method) {
            case GrpcMethod.Intercepted m -> new GrpcMethod.Intercepted(routed(path, m.delegate(), splitRequests), m.interceptor());
            case GrpcMethod.AtLeader m -> GrpcMethod.oneRequest(call -> new LeaderCall(gate.forwarder(), path, m, call));
            case GrpcMethod.EachRequest m -> call -> new RequestSplitter(call, m, splitRequests);
            default -> method;
        };
    }

    /// What a method needs; null if there is no such method.
    @Nullable
    Access access(String path) {
        GrpcRoute route = methods.get(path);
        return route == null ? null : route.access();
    }

    /// The method at a path, if the caller's listener serves it. The gate must admit the caller before the method is opened.
    GrpcRoute find(String path, Caller caller) throws GrpcException {
        GrpcRoute route = methods.get(path);
        if (route != null) {
            if (caller.listener() != ListenerRole.CLIENTS && !(caller.listener() == ListenerRole.PEERS && forwarded.contains(path))) {
                throw new GrpcException(GrpcStatus.GrpcCode.UNIMPLEMENTED,
                        "raftd: this address does not serve " + path + "; use a client URL");
            }
            return route;
        }
        String service = service(path);
        throw new GrpcException(GrpcStatus.GrpcCode.UNIMPLEMENTED, services.contains(service)
                ? "unknown method " + method(path) + " for service " + service
                : "unknown service " + service);
    }

    static String service(String path) {
        int end = path.lastIndexOf('/');
        return path.substring(path.startsWith("/") && end > 0 ? 1 : 0, Math.max(end, 0));
    }

    static String method(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }
}
