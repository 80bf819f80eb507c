package dev.raftd.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Tests the simulation: it must find deliberate bugs in the sources.
///
/// Each mutant is compiled in memory and runs in a class loader of its own, so production code needs no switches. The test first
/// runs the seed recorded in the table. If this seed no longer finds the mutant because the program has changed, the test tries a limited
/// number of others.
///
/// `-Dmutants.search=all`, or a comma-separated list of names, searches for the first seed that finds each mutant and writes the table.
@Tag("full")
@Tag("soak-mutants")
class MutantTest {
    private static final int SEEDS_MAX = 2_000;
    /// Number of seeds to try besides the recorded one. A mutant that needs more than a tenth of them should name its faults with `with`.
    private static final int RETRIES_MAX = 400;
    private static final int FURTHER_SEEDS = 4;
    private static final int STEPS_SMALL = 5_000;
    private static final Path TOP = Path.of(System.getProperty("top.dir"));
    private static final Path TABLES = TOP.resolve("raftd/simulation/src/test/resources/sim");
    private static final String SEARCH = System.getProperty("mutants.search", "");

    private static List<Mutant> mutants() throws IOException {
        return Mutant.parse(Files.readAllLines(TABLES.resolve("mutants.txt")));
    }

    private static LongFunction<String> simulation(MutantClasses classes, String focus) {
        try {
            Object runner = classes.loadClass(SeedRunner.class.getName()).getConstructor(String.class).newInstance(focus);
            @SuppressWarnings("unchecked")
            LongFunction<String> simulation = (LongFunction<String>) runner;
            return simulation;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @TestFactory
    Stream<DynamicTest> everyMutantIsFound() throws IOException {
        MutantResults found = MutantResults.read(TABLES.resolve("mutants-found.txt"));
        List<DynamicTest> tests = new ArrayList<>();
        // each run uses one processor
        ExecutorService workers = Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());
        for (Mutant mutant : mutants()) {
            Future<?> search = workers.submit(() -> {
                find(mutant, found);
                return null;
            });
            tests.add(DynamicTest.dynamicTest(mutant.name(), () -> finish(search)));
        }
        workers.shutdown();
        return tests.stream();
    }

    private static void finish(Future<?> search) throws Throwable {
        try {
            search.get();
        } catch (ExecutionException failed) {
            throw failed.getCause();
        }
    }

    private static void find(Mutant mutant, MutantResults table) throws IOException {
        if (!SEARCH.isEmpty() && !SEARCH.equals("all") && !List.of(SEARCH.split(",")).contains(mutant.name())) {
            return;
        }
        MutantClasses classes = new MutantClasses(MutantClasses.compile(mutant.sourcesWithoutAssertions(TOP)));
        LongFunction<String> simulation = simulation(classes, mutant.focus());
        if (!SEARCH.isEmpty()) {
            search(mutant, simulation, table);
            return;
        }
        MutantResults.Detection known = table.get(mutant.name());
        if (known == null || simulation.apply(known.seed()).isEmpty()) {
            first(mutant, simulation, RETRIES_MAX);
        }
    }

    /// The first seed that finds the mutant.
    private static long first(Mutant mutant, LongFunction<String> simulation, int seedsMax) {
        for (long seed = 1; seed <= seedsMax; seed++) {
            if (!simulation.apply(seed).isEmpty()) {
                return seed;
            }
        }
        throw new AssertionError(mutant.name() + " is not found by " + seedsMax + " seeds: " + mutant.why() + " Continue the search with:\n"
                + MutantResults.SEARCH + mutant.name());
    }

    /// Records the seed with the fewest steps among some that find the mutant.
    private static void search(Mutant mutant, LongFunction<String> simulation, MutantResults table) {
        long first = first(mutant, simulation, SEEDS_MAX);
        MutantResults.Detection best = null;
        long fewest = Long.MAX_VALUE;
        for (long seed = first; seed < first + FURTHER_SEEDS && fewest > STEPS_SMALL; seed++) {
            String violation = simulation.apply(seed);
            String[] parts = violation.split(" ", 3);
            if (!violation.isEmpty() && Long.parseLong(parts[0]) < fewest) {
                fewest = Long.parseLong(parts[0]);
                best = new MutantResults.Detection(first, seed, parts[1]);
                System.out.printf(Locale.ROOT, "%s: seeds %d, seed %d: %s%n", mutant.name(), first, seed, violation);
            }
        }
        table.put(mutant.name(), best);
    }

    /// `SimulationTest` does not cover the seeds that run with the selected faults of a mutant.
    @Test
    void seedsThatFindMutantsFindNothingInTheUnmodifiedProgram() throws IOException {
        MutantResults found = MutantResults.read(TABLES.resolve("mutants-found.txt"));
        record Run(String focus, long seed) {}
        Set<Run> runs = new LinkedHashSet<>();
        for (Mutant m : mutants()) {
            MutantResults.Detection detection = found.get(m.name());
            if (detection != null && !m.focus().isEmpty()) {
                runs.add(new Run(m.focus(), detection.seed()));
            }
        }
        runs.parallelStream().forEach(run -> assertThat(new SeedRunner(run.focus).apply(run.seed)).as("%s", run).isEmpty());
    }

    @Test
    void everyMutantHasADescription() throws IOException {
        List<Mutant> mutants = mutants();
        assertThat(mutants).hasSizeGreaterThanOrEqualTo(60).allSatisfy(m -> assertThat(m.why()).isNotEmpty());
        assertThat(mutants.stream().map(Mutant::name)).doesNotHaveDuplicates();
    }
}
