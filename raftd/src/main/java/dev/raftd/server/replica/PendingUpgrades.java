package dev.raftd.server.replica;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Reply;
import java.util.ArrayDeque;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Holds writes that need a higher [FormatLevel] until they may be proposed. A new cluster or a new leader needs a few ticks to hear from
/// all members, and a script may add its first user or limit before that. Confined to the raft loop.
final class PendingUpgrades {
    private record HeldWrite(int level, Runnable propose, Reply<?> reply, long deadlineTick) {}

    private final ArrayDeque<HeldWrite> held = new ArrayDeque<>();

    void add(int level, Runnable propose, Reply<?> reply, long deadlineTick) {
        held.add(new HeldWrite(level, propose, reply, deadlineTick));
    }

    /// @param check returns why a write at a level cannot be proposed now, or null if it can
    void ticked(long tick, IntFunction<@Nullable Failure> check) {
        while (!held.isEmpty()) {
            Failure obstacle = check.apply(held.element().level);
            if (obstacle != null && held.element().deadlineTick > tick) {
                return;
            }
            HeldWrite write = held.remove();
            if (obstacle == null) {
                write.propose.run();
            } else {
                write.reply.failed(obstacle);
            }
        }
    }

    void failAll(ErrorCode code, String detail) {
        ticked(Long.MAX_VALUE, _ -> Failure.notApplied(code, detail));
    }

    /// Why a store at this level cannot have users yet; null if it can.
    static @Nullable Failure authObstacle(int level) {
        return level >= FormatLevel.AUTH
                ? null
                : Failure.notApplied(ErrorCode.UPGRADE_PENDING, "users and roles need format level " + FormatLevel.AUTH
                        + ", but the cluster is at level " + level + " until all members run a release that supports it");
    }
}
