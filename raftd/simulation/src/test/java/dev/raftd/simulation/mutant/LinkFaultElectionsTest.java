package dev.raftd.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.simulation.scenarios.Simulation;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimulationResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the same seeds with the program, and with a variant whose members only know random election timeouts.
@Tag("full")
@Tag("soak-mutants")
final class LinkFaultElectionsTest {
    private static final int SEEDS = 20;
    private static final Mutant RANDOM_TIMEOUTS = new Mutant("random-timeouts", "Members wait for a random election timeout.", "", List.of(
            new Mutant.Edit("raftd/server/src/main/java/dev/raftd/server/replica/failover/LeaderFailover.java", "endedStreams.add(peer);",
                    ""),
            new Mutant.Edit("raftd/server/src/main/java/dev/raftd/server/replica/failover/LeaderTimeout.java", "if (mayLead) {",
                    "if (false) {"),
            new Mutant.Edit("raftd/simulation/src/main/java/dev/raftd/simulation/scenarios/RecoveryPhase.java",
                    "if (check.isApplicable()) {",
                    "if (false) {")));

    /// Counts the elections that the faults of a seed cause. Its interface uses only JDK types, which all class loaders share.
    public static final class ElectionCounter implements LongUnaryOperator {
        private static final SimOptions OPTIONS = SimOptions.DEFAULT.withFocus(Set.of("RESET", "CORRUPT_BYTE", "REPLAY", "PROXY_RESTART"));

        @Override
        public long applyAsLong(long seed) {
            SimulationResult result = Simulation.run(seed, OPTIONS);
            if (result.violation() != null) {
                throw new AssertionError("seed " + seed + ": " + result.violation().detail());
            }
            return result.coverage().getOrDefault("leader replaced during faults", 0L);
        }
    }

    @Test
    void brokenConnectionsAndRestartedProxiesCauseNoMoreElectionsThanWithRandomTimeoutsAlone() throws Exception {
        MutantClasses classes = new MutantClasses(MutantClasses.compile(RANDOM_TIMEOUTS.sources(Path.of(System.getProperty("top.dir")))));
        LongUnaryOperator variant = (LongUnaryOperator) classes.loadClass(ElectionCounter.class.getName()).getConstructor().newInstance();
        assertThat(elections(new ElectionCounter())).isLessThanOrEqualTo(elections(variant));
    }

    private static long elections(LongUnaryOperator counter) {
        return LongStream.rangeClosed(1, SEEDS).parallel().map(counter).sum();
    }
}
