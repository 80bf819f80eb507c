package dev.raftd.server.protocol.grpc;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What etcd's methods need of a request's headers. A call may stay open for a long time, so it keeps this instead of the headers.
///
/// @param requiresLeader whether the call must fail while the member has no leader
/// @param clientVersion  the version that etcd's Go client states in every call; null for other clients
public record CallMetadata(boolean requiresLeader, @Nullable String clientVersion) {
    private static final int VERSION_LENGTH_MAX = 32;

    /// @param header returns a request header by its name in lower case
    public static CallMetadata of(Function<String, @Nullable String> header) {
        String version = header.apply("client-api-version");
        return new CallMetadata("true".equals(header.apply("hasleader")),
                version == null ? null : version.substring(0, Math.min(version.length(), VERSION_LENGTH_MAX)));
    }
}
