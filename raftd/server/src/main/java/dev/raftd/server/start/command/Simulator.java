package dev.raftd.server.start.command;

import dev.raftd.server.base.exit.UsageException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What `raftd simulate` runs. The simulation depends on the daemon, so the command finds it as a service. Other commands never load it.
public interface Simulator {
    /// The options of the command. Null stands for an option that was omitted.
    ///
    /// @param scenario the option that selects it, such as `--backup`; empty for the main scenario
    record Request(String scenario, Seeds seeds, Bounds bounds, boolean trace, boolean shrink, boolean coverage) {}

    record Seeds(@Nullable Long first, @Nullable Long count, @Nullable Duration time, int threads) {}

    /// What a run of the main scenario may contain.
    record Bounds(@Nullable Integer members, @Nullable Integer clients, Set<String> without, @Nullable Set<Integer> faults) {}

    /// Prints the report, and returns the exit status.
    int run(Request request, PrintWriter out) throws UsageException, InterruptedException;
}
