package dev.raftd.server.http;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import okhttp3.Call;

/// Forwarded requests that are safe to repeat. They are retried when the leader changes, because a leader that hangs keeps its
/// connections open until the timeout. Thread-safe.
final class PendingForwards {
    private record Forward(long leader, Runnable retry) {}

    private final Map<Call, Forward> pending = new ConcurrentHashMap<>();

    /// Must be called before the call is started.
    void add(Call call, long leader, Runnable retry) {
        pending.put(call, new Forward(leader, retry));
    }

    /// @return whether the caller must answer the client; false if the request is being retried or was completed before
    boolean complete(Call call) {
        return pending.remove(call) != null;
    }

    /// Cancels and retries the requests that were sent to another member.
    ///
    /// @param leader the current leader, 0 for none
    void retryAt(long leader) {
        pending.forEach((call, forward) -> {
            if (leader != 0 && leader != forward.leader && complete(call)) {
                call.cancel();
                forward.retry.run();
            }
        });
    }
}
