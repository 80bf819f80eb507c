package dev.raftd.server.protocol.http;

import dev.raftd.server.base.reply.Uncaught;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// How far a member that has just started is open to its clients. Thread-safe.
public final class Arrival {
    /// Shorter than the timeouts of common probes.
    private static final long HEALTH_WAIT_MILLIS = 500;

    private final CompletableFuture<Boolean> healthy = new CompletableFuture<>();
    private volatile boolean takesCalls;

    /// Whether gRPC connections are served; see [HeldConnection].
    boolean takesCalls() {
        return takesCalls;
    }

    void takeCalls() {
        takesCalls = true;
    }

    void complete() {
        healthy.complete(true);
    }

    /// Reports, on any thread, whether the member has caught up and published its URLs. Waits for a moment, because a program may check the
    /// health of a new cluster right after its first write.
    public void isComplete(Consumer<Boolean> answer) {
        if (healthy.isDone()) {
            answer.accept(true);
        } else {
            Uncaught.watch(healthy.copy().completeOnTimeout(false, HEALTH_WAIT_MILLIS, TimeUnit.MILLISECONDS).thenAccept(answer));
        }
    }
}
