package dev.raftd.server.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.sim.RepairSimulation;
import dev.raftd.server.sim.SimulationResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Tests the simulation of self-repair: it must find each deliberate bug, by the invariant that the bug breaks.
@Tag("full")
@Tag("soak-mutants")
class RepairMutantTest {
    private static final int SEEDS_MAX = 400;
    private static final Path TOP = Path.of(System.getProperty("top.dir"));

    /// @param seed the seed to try first; after a change of the program, others may be needed
    private record Expected(String invariant, long seed) {}

    private static final Map<String, Expected> EXPECTED = Map.of(
            "foundsWithoutAllAnswers", new Expected("ID_REUSED", 1),
            "ignoresDamagedMembersWhenFounding", new Expected("ID_REUSED", 6),
            "grantsAnIdTwice", new Expected("ID_REUSED", 7),
            "repairsWithoutHealthyQuorum", new Expected("HEALTHY_QUORUM", 39),
            "repairsSeveralAtOnce", new Expected("ONE_AT_A_TIME", 1),
            "waitsForADeadLearner", new Expected("RECOVERY", 4),
            "repairsInALoop", new Expected("LIMIT", 7),
            "deletesDamagedData", new Expected("SET_ASIDE", 2));

    /// Returns the violated invariant of a seed, or an empty string. Its interface uses only JDK types, which all class loaders share.
    public static final class RepairSeedRunner implements LongFunction<String> {
        @Override
        public String apply(long seed) {
            SimulationResult.Violation violation = RepairSimulation.run(seed).violation();
            return violation == null ? "" : violation.invariant();
        }
    }

    @TestFactory
    Stream<DynamicTest> everyMutantIsFound() throws IOException {
        return Mutant.parse(Files.readAllLines(TOP.resolve("raftd/src/test/resources/sim/repair-mutants.txt"))).stream()
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> find(mutant)));
    }

    private static void find(Mutant mutant) throws IOException, ReflectiveOperationException {
        @SuppressWarnings("unchecked")
        LongFunction<String> simulation = (LongFunction<String>) new MutantClasses(MutantClasses.compile(mutant.sources(TOP)))
                .loadClass(RepairSeedRunner.class.getName()).getConstructor().newInstance();
        Expected expected = EXPECTED.get(mutant.name());
        long seed = LongStream.range(expected.seed, expected.seed + SEEDS_MAX).filter(s -> simulation.apply(s).equals(expected.invariant))
                .findFirst().orElseThrow(() -> new AssertionError("no seed finds " + mutant.name() + ": " + mutant.why()));
        if (seed != expected.seed) {
            System.out.println(mutant.name() + " is found sooner with the seed " + seed);
        }
        assertThat(RepairSimulation.run(seed).violation()).as("seed %d without the bug", seed).isNull();
    }
}
