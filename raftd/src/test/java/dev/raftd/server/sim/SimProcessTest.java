package dev.raftd.server.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.server.kv.KeyWrite;
import org.junit.jupiter.api.Test;

class SimProcessTest {
    /// The daemon's thread wakes up for new work and for a failure in the background, and must not sleep through either here.
    @Test
    void aLogWriterThatWaitsForSpaceCanBeWoken() {
        World world = IdleWorlds.starting(1, 3);
        IdleWorlds.runElections(world, 4);
        SimProcess leader = world.leader();
        SimProcess follower = world.running().stream().filter(member -> member != leader).findFirst().orElseThrow();
        follower.node().bytesMax(0);
        put(leader, Bytes.utf8("x".repeat(100_000)));
        IdleWorlds.runUntil(world, () -> world.coverage.counts().containsKey("writes wait for space"));

        long fullNanos = world.events.nowNanos();
        follower.node().bytesMax(Long.MAX_VALUE);
        world.events.after(100 * RunParameters.MILLIS, () -> put(leader, Bytes.EMPTY));
        IdleWorlds.runUntil(world, () -> follower.turns().log().unstable().length() == 0);
        assertThat(world.events.nowNanos() - fullNanos).isLessThan(500 * RunParameters.MILLIS);
    }

    private static void put(SimProcess leader, Bytes value) {
        leader.requests().write(KeyWrite.put(Bytes.utf8("k"), value, KeyWrite.UNCONDITIONAL), null, _ -> {});
        leader.wakeLoop();
    }
}
