package dev.raftd.ctl.command.cluster;

import dev.raftd.api.RevisionResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "compact", description = {"Discards old versions of all keys.",
        "Members do this automatically; see 'raftd start --help'."})
public final class CompactCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "REVISION", description = "Oldest revision that can still be read afterwards.")
    private long revision;

    @Option(names = "--physical", description = "Has no effect; accepted for etcdctl's scripts.")
    boolean physical;

    public CompactCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        KeyClient client = new KeyClient(invocation.cluster());
        RevisionResponse compacted;
        try (ProgressLine _ = ProgressLine.during(invocation, "compacting")) {
            compacted = client.compact(revision);
        }
        return invocation.show(compacted, (answer, out) -> out.line("compacted revision " + revision));
    }
}
