package dev.raftd.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.TestPorts;
import dev.raftd.simulation.scenarios.BackupSimulation;
import dev.raftd.simulation.scenarios.FollowSimulation;
import dev.raftd.simulation.scenarios.RepairSimulation;
import dev.raftd.simulation.scenarios.Simulation;
import dev.raftd.simulation.scenarios.SwitchSimulation;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimulationResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A member with a deliberate bug must stop by itself, in the simulation and as a process.
@Tag("full")
@Tag("soak-mutants")
final class AssertionsTest {
    private static final int SEEDS_MAX = 60;
    private static final Path TOP = Path.of(System.getProperty("top.dir"));

    /// Returns the detail of a seed's violation. Its interface uses only JDK types, which all class loaders share.
    public record ScenarioRunner(String scenario) implements LongFunction<String> {
        @Override
        public String apply(long seed) {
            SimulationResult result = switch (scenario) {
                case "--self-repair" -> RepairSimulation.run(seed);
                case "--backup" -> BackupSimulation.run(seed);
                case "--follow" -> FollowSimulation.run(seed);
                case "--switch" -> SwitchSimulation.run(seed);
                default -> Simulation.run(seed, SimOptions.DEFAULT.withFocus(Set.of(scenario.split(" "))));
            };
            return result.violation() == null ? "" : result.violation().detail();
        }
    }

    @TestFactory
    Stream<DynamicTest> anAssertionFindsEachBug() throws IOException {
        return Mutant.parse(Files.readAllLines(TOP.resolve("raftd/simulation/src/test/resources/sim/assertions.txt"))).stream()
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> find(mutant)));
    }

    private static void find(Mutant mutant) throws IOException, ReflectiveOperationException {
        LongFunction<?> simulation = (LongFunction<?>) new MutantClasses(MutantClasses.compile(mutant.sources(TOP)))
                .loadClass(ScenarioRunner.class.getName()).getConstructor(String.class).newInstance(mutant.focus());
        Stream<String> details = LongStream.rangeClosed(1, SEEDS_MAX).mapToObj(seed -> simulation.apply(seed).toString());
        assertThat(details.filter(detail -> detail.contains("InvariantError") && detail.contains(mutant.why())).findFirst()).isPresent();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "lifecycle/archive/Archiver | claim.register(environment.placeNames()); | dev.raftd.InvariantError",
            "start/upkeep/TaskTable | private void checkPeerPort() { | dev.raftd.InvariantError",
            "start/Raftd | void serve() { | IllegalStateException", "start/Raftd | void serve() { | StackOverflowError"})
    void theProcessExitsWithTheReason(String type, String place, String thrown, @TempDir Path dir) throws Exception {
        Mutant.Edit edit = new Mutant.Edit("raftd/server/src/main/java/dev/raftd/server/" + type + ".java", place,
                place + " if (true) { throw new " + thrown + "(\"thrown by the test\"); }");
        for (var compiled : MutantClasses.compile(new Mutant(type, "", "", List.of(edit)).sources(TOP)).entrySet()) {
            Path file = dir.resolve(compiled.getKey().replace('.', '/') + ".class");
            Files.createDirectories(file.getParent());
            Files.write(file, compiled.getValue());
        }
        Path output = dir.resolve("output");
        Process member = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:TieredStopAtLevel=1",
                "-cp", dir + ":" + System.getProperty("java.class.path"), "dev.raftd.server.start.command.Main", "start", "--id", "1",
                "--peers",
                "1=" + TestPorts.reserveUrl(), "--listen-client", TestPorts.reserveUrl(), "--data-dir", dir + "/data", "--backup-to",
                dir + "/archive").redirectErrorStream(true).redirectOutput(output.toFile()).start();
        try {
            assertThat(member.onExit()).succeedsWithin(Duration.ofMinutes(2));
            assertThat(output).content().contains("thrown by the test");
            assertThat(member.exitValue()).isEqualTo(70);
        } finally {
            member.destroyForcibly();
        }
    }
}
