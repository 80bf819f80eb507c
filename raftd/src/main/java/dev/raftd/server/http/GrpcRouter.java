package dev.raftd.server.http;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// The gRPC methods of the client port by path, such as `/etcdserverpb.KV/Put`. Immutable.
final class GrpcRouter {
    private final Map<String, GrpcMethod> methods;
    private final Set<String> services = new HashSet<>();

    GrpcRouter(Map<String, GrpcMethod> methods, GrpcForwarder forwarder) {
        this.methods = new HashMap<>();
        methods.forEach((path, method) -> {
            services.add(service(path));
            this.methods.put(path, routed(path, method, forwarder));
        });
    }

    private static GrpcMethod routed(String path, GrpcMethod method, GrpcForwarder forwarder) {
        return switch (method) {
            case GrpcMethod.Intercepted m -> new GrpcMethod.Intercepted(routed(path, m.delegate(), forwarder), m.interceptor());
            case GrpcMethod.AtLeader m -> call -> forwarder.open(path, m, call);
            case GrpcMethod.EachAtLeader<?> m -> {
                GrpcMethod each = routed(path, new GrpcMethod.AtLeader(m, m.rewriter(), true), forwarder);
                yield call -> new RequestSplitter(call, each);
            }
            default -> method;
        };
    }

    GrpcMethod find(String path) throws GrpcException {
        GrpcMethod method = methods.get(path);
        if (method != null) {
            return method;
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
