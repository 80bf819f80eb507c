package dev.raftd.simulation.world;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.simulation.scenarios.IdleWorlds;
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
        IdleWorlds.put(leader, Bytes.utf8("x".repeat(100_000)));
        IdleWorlds.runUntil(world, () -> world.coverage.counts().containsKey("writes wait for space"));

        long fullNanos = world.events.nowNanos();
        follower.node().bytesMax(Long.MAX_VALUE);
        world.events.after(100 * RunParameters.MILLIS, () -> IdleWorlds.put(leader, Bytes.EMPTY));
        IdleWorlds.runUntil(world, () -> follower.turns().log().unstable().length() == 0);
        assertThat(world.events.nowNanos() - fullNanos).isLessThan(500 * RunParameters.MILLIS);
    }

    @Test
    void furtherSnapshotsDoNotEndARunningTransfer() {
        World world = IdleWorlds.starting(1, 3);
        IdleWorlds.runElections(world, 4);
        SimProcess leader = world.leader();
        Message snapshot = snapshotMessage(world, leader);
        assertThat(world.coverage.counts()).doesNotContainKey("snapshot received");

        long hopNanos = world.parameters.network().delayNanos() + world.parameters.network().jitterNanos();
        for (int i = 0; i < 500; i++) {
            leader.transport().send(snapshot);
            world.events.run(world.events.nowNanos() + hopNanos, () -> true);
        }
        assertThat(world.violation()).isNull();
        assertThat(world.coverage.counts()).containsKey("snapshot received");
    }

    @Test
    void chunksThatWaitForAPausedMemberAreDroppedOnceTheirTransferHasEnded() {
        World world = IdleWorlds.starting(1, 3);
        IdleWorlds.runElections(world, 4);
        SimProcess leader = world.leader();
        Message snapshot = snapshotMessage(world, leader);

        leader.transport().send(snapshot);
        long hopNanos = world.parameters.network().delayNanos() + world.parameters.network().jitterNanos();
        world.events.run(world.events.nowNanos() + 4 * hopNanos, () -> true);
        world.nodes.get(snapshot.to()).pause(25 * world.parameters.electionNanos());
        IdleWorlds.runElections(world, 30);
        assertThat(world.violation()).isNull();
        assertThat(world.coverage.counts()).containsKey("snapshot rejected");
    }

    private static Message snapshotMessage(World world, SimProcess leader) {
        for (int i = 0; i < 10 && leader.log().snapshot().metadata().term() < leader.turns().status().term(); i++) {
            IdleWorlds.put(leader, Bytes.utf8("x".repeat(100_000)));
            IdleWorlds.runElections(world, 2);
        }
        return Message.builder(MessageType.MSG_SNAP).from(leader.id()).to(leader.id() % 3 + 1)
                .term(leader.turns().status().term()).snapshot(leader.log().snapshot()).build();
    }
}
