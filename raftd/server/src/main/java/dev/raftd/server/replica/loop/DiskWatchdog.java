package dev.raftd.server.replica.loop;

import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.server.replica.host.DiskStalledException;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.storage.Compactor;

/// Reacts to a disk that is full or stuck in a write: frees space, transfers the leadership, and finally halts a stuck member. Confined to
/// the raft loop, except for [#stalledMillis].
final class DiskWatchdog {
    private final ReplicaConfig config;
    private final Conditions conditions;
    private final Compactor compactor;
    private final FatalHandler fatal;
    private final DiskStallDetector stalls;
    private final LoopState state;
    private final Handover handover;

    DiskWatchdog(ReplicaParts parts, LoopState state, Handover handover) {
        config = parts.config();
        conditions = parts.instruments().conditions();
        compactor = parts.storage().compactor();
        fatal = parts.fatal();
        stalls = new DiskStallDetector(parts.storage().writer());
        this.state = state;
        this.handover = handover;
    }

    /// Called when the disk becomes full or has space again. If it is full, a snapshot allows old segments to be deleted.
    void diskFull(boolean now) {
        if (now) {
            compactor.makeRoom(state.view(), state.appliedTerm());
        } else {
            compactor.roomMade();
        }
    }

    void ticked() {
        long ticks = stalls.ticked();
        boolean due = ticks > 0
                ? ticks % config.timing().electionTicks() == 0
                : conditions.has(Effects.DISK_FULL) && state.tick() % config.timing().electionTicks() == 0;
        if (due) {
            handover.transferLeadership();
        }
        if (ticks * config.timing().tickMillis() >= config.limits().stalledMillis()) {
            fatal.halt(new DiskStalledException(ticks * config.timing().tickMillis()));
        }
    }

    /// Duration of the log writer's current write.
    long stalledMillis() {
        return stalls.ticks() * config.timing().tickMillis();
    }
}
