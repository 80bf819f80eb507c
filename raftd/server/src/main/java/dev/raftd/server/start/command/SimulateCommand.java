package dev.raftd.server.start.command;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.OptionValues;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.Callable;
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
    @Option(names = "--seed", paramLabel = "N", description = "First seed (default: random).")
    private @Nullable Long seed;

    @Option(names = "--seeds", paramLabel = "COUNT", description = "Number of seeds (default: 1 with --seed, otherwise 100; unlimited with --time).")
    private @Nullable Long seeds;

    @Option(names = "--time", paramLabel = "TIME", description = "Stop starting new seeds after this time.")
    private @Nullable String timeText;

    @Option(names = "--threads", paramLabel = "COUNT", description = "Number of seeds to run in parallel (default: number of CPU cores).")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(names = "--members", paramLabel = "COUNT", description = "Maximum number of initial members (default: 7).")
    private @Nullable Integer members;

    @Option(names = "--clients", paramLabel = "COUNT", description = "Maximum number of clients (default: 8).")
    private @Nullable Integer clients;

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

    @Option(names = "--sites", description = "Simulate several sites with slow links and leader priorities, amid drains, stops and faults.")
    private boolean sites;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws UsageException, InterruptedException {
        Duration time = timeText == null ? null : OptionValues.duration("--time", timeText);
        if (time != null && time.isNegative()) {
            throw new UsageException("--time: '" + timeText + "' is negative; use a duration such as 10m");
        }
        for (String option : List.of("--members", "--clients", "--without", "--faults", "--trace", "--shrink")) {
            if (!scenario().isEmpty() && spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new UsageException(option + " cannot be used with " + scenario() + "; omit one of them");
            }
        }
        Simulator simulator = ServiceLoader.load(Simulator.class).findFirst()
                .orElseThrow(() -> new UsageException("lib/raftd-sim.jar is missing; install raftd again"));
        return simulator.run(new Simulator.Request(scenario(), new Simulator.Seeds(seed, seeds, time, threads),
                new Simulator.Bounds(members, clients, without, faults), trace, shrink, coverage), spec.commandLine().getOut());
    }

    /// Empty for the main scenario.
    private String scenario() {
        if (switches || follow) {
            return switches ? "--switch" : "--follow";
        }
        if (backup || selfRepair) {
            return backup ? "--backup" : "--self-repair";
        }
        if (lifeCycle || sites) {
            return lifeCycle ? "--life-cycle" : "--sites";
        }
        return "";
    }
}
