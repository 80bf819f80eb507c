package dev.raftd.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.faults.Nemesis;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatchUpCheckTest {
    @Test
    void aSlowFollowerCostsTheLeaderItsBacklogOnce() {
        long seed = 0;
        for (CatchUpCheck.Absence absence : CatchUpCheck.Absence.values()) {
            for (CatchUpCheck.Slowness slowness : CatchUpCheck.Slowness.values()) {
                for (int members : List.of(3, 5)) {
                    World world = IdleWorlds.starting(++seed, members);
                    IdleWorlds.runElections(world, 6);
                    SimProcess leader = world.leader();
                    RecoveryPhase phase = new RecoveryPhase(IdleWorlds.workload(world), new Nemesis(world), List.of(), List.of());
                    new CatchUpCheck(IdleWorlds.workload(world), leader, world.node(leader.id() % members + 1)).run(phase, absence,
                            slowness, 40);
                    assertThat(world.violation()).as("%s, slow %s, %d members", absence, slowness, members).isNull();
                }
            }
        }
    }
}
