package dev.raftd.ctl.command.experiments;

import dev.raftd.ctl.load.LoadGenerator;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.Invocation;
import picocli.CommandLine.Command;
import picocli.CommandLine;

@Command(name = "bench", description = {"Measures throughput and latency.",
        "Each client waits for a response before it sends its next request.",
        "Uses keys that start with 'bench/' and deletes them at the end."})
public final class BenchCommand implements Configured {
    private final Invocation invocation;

    public BenchCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("put", new BenchRunCommand(invocation, LoadGenerator.LoadKind.PUT));
        self.addSubcommand("get", new BenchRunCommand(invocation, LoadGenerator.LoadKind.GET));
    }
}
