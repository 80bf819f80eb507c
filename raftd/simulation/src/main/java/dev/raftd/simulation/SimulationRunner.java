package dev.raftd.simulation;

import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.command.Simulator;
import dev.raftd.simulation.scenarios.BackupSimulation;
import dev.raftd.simulation.scenarios.FollowSimulation;
import dev.raftd.simulation.scenarios.LifeCycleSimulation;
import dev.raftd.simulation.scenarios.RepairSimulation;
import dev.raftd.simulation.scenarios.Simulation;
import dev.raftd.simulation.scenarios.SitesSimulation;
import dev.raftd.simulation.scenarios.SwitchSimulation;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.SimulationResult.Violation;
import dev.raftd.text.DurationText;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Carries out `raftd simulate`: runs the seeds of a scenario, and prints their violations. It is the only class of the simulation that
/// reads the real clock.
public final class SimulationRunner {
    private static final Duration SHRINK_MAX = Duration.ofMinutes(2);
    private static final long FIRST_SEED_MAX = 1L << 40;
    private static final long PROGRESS_NANOS = 200_000_000L;

    private final Simulator.Request request;
    private final PrintWriter out;
    private final long startNanos = System.nanoTime();
    private long lastProgressNanos;

    /// The service that the command loads.
    public static final class Service implements Simulator {
        @Override
        public int run(Request request, PrintWriter out) throws UsageException, InterruptedException {
            return new SimulationRunner(request, out).call();
        }
    }

    private SimulationRunner(Simulator.Request request, PrintWriter out) {
        this.request = request;
        this.out = out;
    }

    private int call() throws UsageException, InterruptedException {
        SimOptions options = options();
        Long seed = request.seeds().first();
        Long seeds = request.seeds().count();
        long first = seed != null ? seed : new SecureRandom().nextLong(1, FIRST_SEED_MAX);
        long count = seeds != null ? seeds : request.seeds().time() != null ? Long.MAX_VALUE - first : seed != null ? 1 : 100;
        SeedRun run = new SeedRun(first, count,
                next -> count > 1 ? announced(run(next, options)) : run(next, options),
                this::hasTimeLeft, this::showProgress);
        SeedRun.Summary summary = run.run(request.seeds().threads());
        clearProgress();
        printSummary(first, summary);
        for (SimulationResult outcome : summary.violations()) {
            if (!request.scenario().isEmpty()) {
                print(outcome.seed(), Objects.requireNonNull(outcome.violation()),
                        "raftd simulate " + request.scenario() + " --seed " + outcome.seed());
            } else {
                printViolation(outcome, options);
            }
        }
        if (count > 1 && !summary.violations().isEmpty()) {
            out.println();
            ViolationReport.byRule(summary.violations()).forEach(out::println);
            out.flush();
        }
        if (request.trace() && summary.violations().isEmpty() && count == 1) {
            Simulation.trace(first, options).forEach(out::println);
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
        return switch (request.scenario()) {
            case "--switch" -> SwitchSimulation.run(next);
            case "--follow" -> FollowSimulation.run(next);
            case "--backup" -> BackupSimulation.run(next);
            case "--self-repair" -> RepairSimulation.run(next);
            case "--life-cycle" -> LifeCycleSimulation.run(next);
            case "--sites" -> SitesSimulation.run(next);
            default -> Simulation.run(next, options);
        };
    }

    private SimOptions options() throws UsageException {
        Simulator.Bounds bounds = request.bounds();
        Set<String> unknown = new TreeSet<>(bounds.without());
        unknown.removeAll(SimOptions.kinds());
        if (!unknown.isEmpty()) {
            throw new UsageException("--without: unknown kind of fault " + String.join(", ", unknown) + "; known kinds are "
                    + String.join(", ", SimOptions.kinds()));
        }
        int members = Objects.requireNonNullElse(bounds.members(), SimOptions.MEMBERS_DEFAULT);
        int clients = Objects.requireNonNullElse(bounds.clients(), SimOptions.CLIENTS_DEFAULT);
        Long seeds = request.seeds().count();
        if (request.seeds().threads() < 1 || members < 1 || clients < 1 || (seeds != null && seeds < 1)) {
            throw new UsageException("--threads, --members, --clients and --seeds must be 1 or more");
        }
        return new SimOptions(SimOptions.DEFAULT.faultMillis(), members, clients, bounds.without(), bounds.faults(), Set.of(), false);
    }

    private boolean hasTimeLeft() {
        Duration time = request.seeds().time();
        return time == null || System.nanoTime() - startNanos < time.toNanos();
    }

    @SuppressWarnings("SystemConsoleNull") // since JDK 25, it is null again without a terminal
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
        out.printf(Locale.ROOT, "%d %s from %d: %s; %d steps, %.0f per second, %s of virtual time in %s%n", s.seeds(),
                s.seeds() == 1 ? "seed" : "seeds",
                first, s.violations().isEmpty() ? "no violations" : s.violations().size() + " violations", s.steps(),
                s.steps() / seconds,
                DurationText.of(s.virtualNanos() / 1_000_000), DurationText.of(Math.round(seconds * 1_000)));
        if (request.coverage()) {
            s.coverage().forEach((situation, times) -> out.printf(Locale.ROOT, "%12d  %s%n", times, situation));
        }
        out.flush();
    }

    private void printViolation(SimulationResult outcome, SimOptions options) {
        String invariant = Objects.requireNonNull(outcome.violation()).invariant();
        SimOptions smallest = request.shrink() ? shrunk(outcome.seed(), options, invariant) : options;
        Violation v = Objects.requireNonNull(Simulation.run(outcome.seed(), smallest.withTrace(true)).violation(),
                "a run must be repeatable");
        print(outcome.seed(), v, command(outcome.seed(), smallest));
    }

    private void print(long violatingSeed, Violation v, String command) {
        if (request.trace()) {
            v.lastEvents().forEach(out::println);
        }
        out.println();
        ViolationReport.of(violatingSeed, v).forEach(out::println);
        out.println("repeat with: " + command);
        out.flush();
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
