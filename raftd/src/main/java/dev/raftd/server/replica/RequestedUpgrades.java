package dev.raftd.server.replica;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Reply;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Holds writes that raise the store above [FormatLevel#AUTOMATIC_MAX] until the leader may propose them. A new leader needs a moment to
/// hear from all members. Confined to the raft loop.
final class RequestedUpgrades {
    private record Upgrade(Runnable propose, Reply<?> reply, long deadlineTick) {}

    private final ArrayDeque<Upgrade> held = new ArrayDeque<>();

    void add(Runnable propose, Reply<?> reply, long deadlineTick) {
        held.add(new Upgrade(propose, reply, deadlineTick));
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /// @param obstacle why the level cannot rise now; null if it can
    void ticked(long tick, @Nullable Failure obstacle) {
        while (!held.isEmpty() && (obstacle == null || held.element().deadlineTick <= tick)) {
            Upgrade upgrade = held.remove();
            if (obstacle == null) {
                upgrade.propose.run();
            } else {
                upgrade.reply.failed(obstacle);
            }
        }
    }

    void failAll(ErrorCode code, String detail) {
        ticked(Long.MAX_VALUE, Failure.notApplied(code, detail));
    }
}
