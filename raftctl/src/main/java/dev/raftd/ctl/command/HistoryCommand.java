package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.HistoryResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.view.KeyValueView;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "history", description = {"Prints the changes to a key that have not been compacted yet, oldest first.",
        "Without KEY, shows the incidents of the last hour, like 'why --since 1h'."})
final class HistoryCommand implements Callable<Integer> {
    private static final Duration INCIDENTS_PERIOD = Duration.ofHours(1);

    private final Invocation invocation;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", converter = KeyConverter.class, description = "The key, as text.")
    private @Nullable Bytes key;

    HistoryCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (key == null) {
            return IncidentSurvey.show(invocation, Instant.now().minus(INCIDENTS_PERIOD).toEpochMilli());
        }
        HistoryResponse history = invocation.cluster().history(key);
        if (history.changes().isEmpty()) {
            throw new CommandException(ExitCode.NOT_FOUND, ErrorCode.KEY_NOT_FOUND.toString(),
                    "key " + Printable.quoted(key) + " never existed, or all its changes have been compacted",
                    ErrorCode.KEY_NOT_FOUND.next());
        }
        return invocation.show(history, KeyValueView::history);
    }
}
