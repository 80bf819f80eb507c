package dev.raftd.ctl.command.diagnosis;

import dev.raftd.api.ClientsResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.ClientsView;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "clients", description = {"Shows which clients load the cluster, and where, summed over all members.",
        "SHARE is a client's part of the load, in which a request counts as much as 4 KiB of keys and values. "
                + "IN/S and OUT/S are the bytes written and read per second."})
public final class ClientsCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Option(names = "--window", paramLabel = "PERIOD", defaultValue = "minute", //
            description = "Period to show, one of: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private Window window = Window.minute;

    @Option(names = "--prefixes", description = "List key prefixes instead of clients.")
    private boolean prefixes;

    /// The constants are lowercase because users type them on the command line.
    enum Window {
        minute,
        hour
    }

    public ClientsCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        ClientsResponse load = new DiagnosisClient(invocation.cluster()).clients(window.name());
        invocation.showNamed(load, prefixes ? ClientsView::prefixes : ClientsView::clients);
        return load.missing().isEmpty() ? ExitCode.OK : ExitCode.INCOMPLETE;
    }
}
