package dev.raftd.server.protocol.grpc;

import dev.raftd.server.access.gate.Access;
import java.util.Objects;
import java.util.function.Predicate;

/// A method, and what a caller needs for it.
///
/// @param refuses ends a call that the method would refuse from any caller, and returns whether it did; this spares the wait for admission
public record GrpcRoute(Access access, GrpcMethod method, Predicate<GrpcCall> refuses) {
    public GrpcRoute {
        Objects.requireNonNull(access, "a method must declare its access");
    }

    public GrpcRoute(Access access, GrpcMethod method) {
        this(access, method, _ -> false);
    }

    /// Whether members forward this method's calls to the leader, whose peer port therefore serves it.
    public boolean isForwarded() {
        GrpcMethod inner = method;
        while (inner instanceof GrpcMethod.Intercepted intercepted) {
            inner = intercepted.delegate();
        }
        return inner instanceof GrpcMethod.AtLeader || inner instanceof GrpcMethod.EachRequest;
    }
}
