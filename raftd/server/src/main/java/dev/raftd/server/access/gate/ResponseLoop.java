package dev.raftd.server.access.gate;

import dev.raftd.server.network.net.UnreadResponses;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The event loop that sends a result, and the memory of its connection.
@FunctionalInterface
public interface ResponseLoop extends Executor {
    /// Null if a small result never waits for memory.
    default @Nullable UnreadResponses unread() {
        return null;
    }
}
