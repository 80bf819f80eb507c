package dev.raftd.server.source;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import okhttp3.Connection;
import okhttp3.internal.connection.RealConnection;
import org.jspecify.annotations.Nullable;

/// With TLS, etcd allows 2^32 - 1 concurrent streams. OkHttp reads that as -1, and would open a new connection for every call. It has no
/// setting for the limit. Thread-safe.
final class StreamLimit {
    private static final VarHandle LIMIT = findLimit();

    private StreamLimit() {}

    private static VarHandle findLimit() {
        try {
            return MethodHandles.privateLookupIn(RealConnection.class, MethodHandles.lookup()).findVarHandle(RealConnection.class,
                    "allocationLimit", int.class);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of OkHttp has no RealConnection.allocationLimit", e);
        }
    }

    /// Call it before each request, because OkHttp applies the server's settings on another thread, at any time.
    static void repair(@Nullable Connection connection) {
        if (connection instanceof RealConnection real && (int) LIMIT.getVolatile(real) < 0) {
            LIMIT.setVolatile(real, Integer.MAX_VALUE);
        }
    }
}
