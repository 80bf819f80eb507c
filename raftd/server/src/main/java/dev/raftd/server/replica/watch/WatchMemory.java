package dev.raftd.server.replica.watch;

import dev.raftd.api.ClientId;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.Budgets;
import dev.raftd.server.base.memory.ClientMemory;
import dev.raftd.server.base.memory.MemoryPlan;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;

/// Limits the memory of all watches of a member. A service reserves memory before it starts a watch for a client. Thread-safe.
public final class WatchMemory {
    /// Approximate memory of a watch without its keys.
    private static final int WATCH_BYTES = 1_088;
    /// Larger keys can fill only half of the watches' own share, so that a few of them cannot block all ordinary watches.
    private static final int SMALL_KEY_BYTES_MAX = 4 << 10;

    private final ClientMemory clients;
    private final Budget bytes;
    private final Budget largeKeys;

    public WatchMemory(Budgets budgets) {
        clients = budgets.clients();
        bytes = budgets.bytes("watches", clients.budget().max());
        largeKeys = budgets.bytes("large_watch_keys", budgets.plan().bytes(MemoryPlan.Share.WATCHES) / 2);
    }

    /// @param keyBytes size of the keys and values that the watch keeps in memory
    /// @return the task that releases the memory, of which only the first run has an effect
    public Result<Runnable> reserve(ClientId client, long connection, long keyBytes) {
        long largeBytes = keyBytes > SMALL_KEY_BYTES_MAX ? keyBytes : 0;
        if (!largeKeys.tryAcquire(largeBytes)) {
            return refusal("this member's watches on keys above 4 KiB have reached their memory limit; cancel some or use another member");
        }
        ClientMemory.Holding holding = clients.tryHoldWatch(client, connection, WATCH_BYTES + keyBytes);
        if (holding == null) {
            largeKeys.release(largeBytes);
            return refusal(clients.refusal());
        }
        bytes.acquireAnyway(WATCH_BYTES + keyBytes);
        return new Result.Ok<>(() -> {
            if (holding.release()) {
                bytes.release(WATCH_BYTES + keyBytes);
                largeKeys.release(largeBytes);
            }
        });
    }

    private Result<Runnable> refusal(String detail) {
        bytes.refused();
        return new Result.Failed<>(Failure.notApplied(ErrorCode.OVERLOADED, detail));
    }

    /// The use of the closer one of both limits.
    public int percent() {
        return (int) Math.max(100 * bytes.used() / clients.budget().max(), 100 * largeKeys.used() / largeKeys.max());
    }
}
