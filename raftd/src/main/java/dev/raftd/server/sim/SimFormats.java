package dev.raftd.server.sim;

import dev.raftd.raftpb.Entry;
import dev.raftd.server.kv.FormatLevel;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.replica.ReplicaConfig;
import java.util.List;

/// Chooses the format level that each member supports, and checks that the cluster's level does not rise above that of a member.
final class SimFormats {
    private static final List<Long> CHECKPOINT_MILLIS = List.of(0L, 100L, 100L, 300L, 5_000L);

    private final World world;
    /// The member that supports only the base level, 0 for none.
    private final long oldMember;
    private final long checkpointMillis;

    SimFormats(World world) {
        this.world = world;
        SeededRandom random = world.random.fork("formats");
        oldMember = random.percent(25) ? 1 + random.below(world.parameters.members()) : 0;
        checkpointMillis = random.pick(CHECKPOINT_MILLIS);
    }

    ReplicaConfig.Features features(long member) {
        return new ReplicaConfig.Features(member == oldMember ? FormatLevel.BASE : FormatLevel.NEWEST, checkpointMillis);
    }

    /// Called with the reference store before and after a committed entry.
    void committed(Entry e, StoreState before, StoreState after) {
        if (after.level() > before.level()) {
            world.coverage.hit("format level raised");
            if (after.level() == FormatLevel.FREE_TOMBSTONES) {
                world.coverage.hit("tombstones no longer count");
            }
            world.check(!after.members().containsKey(oldMember), Rule.STORE,
                    "entry %d raises the format level to %d, which member %d does not support", e.index(), after.level(), oldMember);
        }
    }
}
