package dev.raftd.server.start.command;

import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.OptionValues;
import dev.raftd.simulation.BackupSimulation;
import dev.raftd.simulation.FollowSimulation;
import dev.raftd.simulation.LifeCycleSimulation;
import dev.raftd.simulation.RepairSimulation;
import dev.raftd.simulation.SeedRun;
import dev.raftd.simulation.Shrinker;
import dev.raftd.simulation.SimOptions;
import dev.raftd.simulation.Simulation;
import dev.raftd.simulation.SimulationResult;
import dev.raftd.simulation.SimulationResult.Violation;
import dev.raftd.simulation.SwitchSimulation;
import dev.raftd.simulation.ViolationReport;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `raftd simulate`: runs simulated clusters with faults in virtual time; each seed is a different run.
@Command(name = "simulate", description = {
        "Simulates clusters with random faults in virtual time, and checks Raft's and the store's invariants.",
        "The same seed and options always give the same run. The exit status is 1 if an invariant is violated."}, mixinStandardHelpOptions = true)
final class SimulateCommand implements Callable<Integer> {
    private static final Duration SHRINK_MAX = Duration.ofMinutes(2);
    private static final long FIRST_SEED_MAX = 1L << 40;
    private static final long PROGRESS_NANOS = 200_000_000L;

    @Option(names = "--seed", paramLabel = "N", description = "First seed (default: random).")
    private @Nullable Long seed;

    @Option(names = "--seeds", paramLabel = "COUNT", description = "Number of seeds (default: 1 with --seed, otherwise 100; unlimited with --time).")
    private @Nullable Long seeds;

    @Option(names = "--time", paramLabel = "TIME", description = "Stop starting new seeds after this time.")
    private @Nullable String timeText;

    private @Nullable Duration time;

    @Option(names = "--threads", paramLabel = "COUNT", description = "Number of seeds to run in parallel (default: number of CPU cores).")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--members", paramLabel = "COUNT", description = "Maximum number of initial members (default: 7).")
    private int members = SimOptions.MEMBERS_DEFAULT;

    @Option(names = "--clients", paramLabel = "COUNT", description = "Maximum number of clients (default: 8).")
    private int clients = SimOptions.CLIENTS_DEFAULT;

    @Option(names = "--without", paramLabel = "KIND", split = ",", description = "Kinds of faults to disable, such as POWER_CUT.")
    private Set<String> without = Set.of();

    @Option(names = "--faults", paramLabel = "N", split = ",", description = "Faults to inject, numbered as in --trace (default: all).")
    private @Nullable Set<Integer> faults;

    @Option(names = "--trace", description = "Show the last events of each member in columns. Use it with a single seed.")
    private boolean trace;

    @Option(names = "--shrink", description = "Spend up to two minutes searching for a smaller run with the same violation.")
    private boolean shrink;

    @Option(names = "--coverage", description = "Show how often each situation occurred.")
    private boolean coverage;

    @Option(names = "--self-repair", description = "Simulate members that found a cluster, lose their volumes and replace themselves.")
    private boolean selfRepair;

    @Option(names = "--backup", description = "Simulate the continuous backup on a failing target, with lost and rolled-back volumes.")
    private boolean backup;

    @Option(names = "--follow", description = "Simulate a copy of another cluster from its import to its promotion, with faults on both sides.")
    private boolean follow;

    @Option(names = "--switch", description = "Simulate the move of clients to a copy and its switch, with faults in every step.")
    private boolean switches;

    @Option(names = "--life-cycle", description = "Simulate starts on lost, damaged and wrong volumes, with and without self-repair, a source and an archive.")
    private boolean lifeCycle;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws UsageException, InterruptedException {
        time = timeText == null ? null : OptionValues.duration("--time", timeText);
        if (time != null && time.isNegative()) {
            throw new UsageException("--time: '" + timeText + "' is negative; use a duration such as 10m");
        }
        return new Run().call();
    }

    /// Only this class refers to the simulation, so that the other commands do not load its jar.
    private final class Run {
        private long startNanos;
        private long lastProgressNanos;

        Integer call() throws UsageException, InterruptedException {
            SimOptions options = options();
            startNanos = System.nanoTime();
            long first = seed != null ? seed : new SecureRandom().nextLong(1, FIRST_SEED_MAX);
            long count = seeds != null ? seeds : time != null ? Long.MAX_VALUE - first : seed != null ? 1 : 100;
            SeedRun run = new SeedRun(first, count,
                    next -> count > 1 ? announced(run(next, options)) : run(next, options),
                    this::hasTimeLeft, this::showProgress);
            SeedRun.Summary summary = run.run(threads);
            clearProgress();
            printSummary(first, summary);
            for (SimulationResult outcome : summary.violations()) {
                if (!scenario().isEmpty()) {
                    print(outcome.seed(), Objects.requireNonNull(outcome.violation()),
                            "raftd simulate " + scenario() + " --seed " + outcome.seed());
                } else {
                    printViolation(outcome, options);
                }
            }
            if (count > 1 && !summary.violations().isEmpty()) {
                out().println();
                ViolationReport.byRule(summary.violations()).forEach(out()::println);
                out().flush();
            }
            if (trace && summary.violations().isEmpty() && count == 1) {
                Simulation.trace(first, options).forEach(out()::println);
            }
            return summary.violations().isEmpty() ? ExitStatus.OK : ExitStatus.FINDINGS;
        }

        /// The reports follow at the end, which an interrupted search does not reach.
        private SimulationResult announced(SimulationResult result) {
            Violation violation = result.violation();
            if (violation != null) {
                clearProgress();
                System.err.println("found: " + violation.invariant() + " with --seed " + result.seed());
            }
            return result;
        }

        private SimulationResult run(long next, SimOptions options) {
            return switch (scenario()) {
                case "--switch" -> SwitchSimulation.run(next);
                case "--follow" -> FollowSimulation.run(next);
                case "--backup" -> BackupSimulation.run(next);
                case "--self-repair" -> RepairSimulation.run(next);
                case "--life-cycle" -> LifeCycleSimulation.run(next);
                default -> Simulation.run(next, options);
            };
        }

        /// Empty for the main scenario.
        private String scenario() {
            if (switches || follow) {
                return switches ? "--switch" : "--follow";
            }
            if (backup || selfRepair) {
                return backup ? "--backup" : "--self-repair";
            }
            return lifeCycle ? "--life-cycle" : "";
        }

        private SimOptions options() throws UsageException {
            for (String option : List.of("--members", "--clients", "--without", "--faults", "--trace", "--shrink")) {
                if (!scenario().isEmpty() && spec.commandLine().getParseResult().hasMatchedOption(option)) {
                    throw new UsageException(option + " cannot be used with " + scenario() + "; omit one of them");
                }
            }
            Set<String> unknown = new TreeSet<>(without);
            unknown.removeAll(SimOptions.kinds());
            if (!unknown.isEmpty()) {
                throw new UsageException("--without: unknown kind of fault " + String.join(", ", unknown) + "; known kinds are "
                        + String.join(", ", SimOptions.kinds()));
            }
            if (threads < 1 || members < 1 || clients < 1 || seeds != null && seeds < 1) {
                throw new UsageException("--threads, --members, --clients and --seeds must be 1 or more");
            }
            return new SimOptions(SimOptions.DEFAULT.faultMillis(), members, clients, without, faults, Set.of(), false);
        }

        private PrintWriter out() {
            return spec.commandLine().getOut();
        }

        private boolean hasTimeLeft() {
            return time == null || System.nanoTime() - startNanos < time.toNanos();
        }

        private void showProgress(SeedRun.Summary soFar) {
            long now = System.nanoTime();
            if (System.console() == null || now - lastProgressNanos < PROGRESS_NANOS) {
                return;
            }
            lastProgressNanos = now;
            System.err.printf(Locale.ROOT, "\r%d seeds, %d violations ", soFar.seeds(), soFar.violations().size());
            System.err.flush();
        }

        private void clearProgress() {
            if (lastProgressNanos != 0) {
                System.err.print("\r" + " ".repeat(40) + "\r");
                System.err.flush();
            }
        }

        private void printSummary(long first, SeedRun.Summary s) {
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            out().printf(Locale.ROOT, "%d %s from %d: %s; %d steps, %.0f per second, %s of virtual time in %s%n", s.seeds(),
                    s.seeds() == 1 ? "seed" : "seeds",
                    first, s.violations().isEmpty() ? "no violations" : s.violations().size() + " violations", s.steps(),
                    s.steps() / seconds,
                    duration(s.virtualNanos() / 1e9), duration(seconds));
            if (coverage) {
                s.coverage().forEach((situation, times) -> out().printf(Locale.ROOT, "%12d  %s%n", times, situation));
            }
            out().flush();
        }

        private static String duration(double seconds) {
            if (seconds < 120) {
                return String.format(Locale.ROOT, "%.1f s", seconds);
            }
            return seconds < 7200
                    ? String.format(Locale.ROOT, "%.1f min", seconds / 60)
                    : String.format(Locale.ROOT, "%.1f h", seconds / 3600);
        }

        private void printViolation(SimulationResult outcome, SimOptions options) {
            String invariant = Objects.requireNonNull(outcome.violation()).invariant();
            SimOptions smallest = shrink ? shrunk(outcome.seed(), options, invariant) : options;
            Violation v = Objects.requireNonNull(Simulation.run(outcome.seed(), smallest.withTrace(true)).violation(),
                    "a run must be repeatable");
            print(outcome.seed(), v, command(outcome.seed(), smallest));
        }

        private void print(long violatingSeed, Violation v, String command) {
            if (trace) {
                v.lastEvents().forEach(out()::println);
            }
            out().println();
            ViolationReport.of(violatingSeed, v).forEach(out()::println);
            out().println("repeat with: " + command);
            out().flush();
        }

        private static SimOptions shrunk(long seed, SimOptions options, String invariant) {
            long begin = System.nanoTime();
            return Shrinker.shrink(seed, options, invariant, () -> System.nanoTime() - begin < SHRINK_MAX.toNanos());
        }

        private static String command(long seed, SimOptions options) {
            StringBuilder command = new StringBuilder("raftd simulate --seed " + seed);
            if (options.membersMax() != SimOptions.DEFAULT.membersMax()) {
                command.append(" --members ").append(options.membersMax());
            }
            if (options.clientsMax() != SimOptions.DEFAULT.clientsMax()) {
                command.append(" --clients ").append(options.clientsMax());
            }
            if (!options.without().isEmpty()) {
                command.append(" --without ").append(String.join(",", new TreeSet<>(options.without())));
            }
            Set<Integer> only = options.faults();
            if (only != null) {
                command.append(" --faults ").append(new TreeSet<>(only).stream().map(String::valueOf).collect(Collectors.joining(",")));
            }
            return command.toString();
        }
    }
}
