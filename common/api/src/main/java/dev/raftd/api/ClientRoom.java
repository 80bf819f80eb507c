package dev.raftd.api;

import org.jspecify.annotations.Nullable;

/// How close the connections, streams and watches of one member are to their closest limit, and which client holds the most.
///
/// @param limit   [#MEMORY], [#CONNECTIONS] or [#PER_ADDRESS]
/// @param used    bytes for [#MEMORY], otherwise connections
/// @param largest null if nothing is open
public record ClientRoom(long member, String limit, long used, long max, @Nullable Holder largest) {
    public static final String MEMORY = "memory";
    public static final String CONNECTIONS = "max-connections";
    public static final String PER_ADDRESS = "max-connections-per-address";
    private static final int WARNING_PERCENT = 80;

    /// Connections are counted for their address, without a user or an agent.
    ///
    /// @param streams open gRPC calls for watches, keep-alives, locks and elections
    public record Holder(ClientId client, long connections, long streams, long watches) {}

    public int percent() {
        return (int) (100 * used / Math.max(1, max));
    }

    public boolean needsWarning() {
        return percent() >= WARNING_PERCENT;
    }
}
