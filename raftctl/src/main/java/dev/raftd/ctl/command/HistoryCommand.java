package dev.raftd.ctl.command;

import dev.raftd.MemberIds;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.HistoryResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.view.AuthoredHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "history", description = {"Prints the changes to a key that have not been compacted yet, oldest first.",
        "Shows the time and the client of each change that a member still remembers.",
        "Without KEY, shows the incidents of the last hour, like 'why --since 1h'."})
final class HistoryCommand implements Callable<Integer> {
    private static final Duration INCIDENTS_PERIOD = Duration.ofHours(1);

    private final Invocation invocation;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", converter = KeyConverter.class, description = "The key, as text.")
    private @Nullable Bytes key;

    @Option(names = "--serializable", description = "Read from the connected member without a quorum; the newest changes may be missing.")
    private boolean serializable;

    @Mixin
    private DescribeOption describe = new DescribeOption();

    @Mixin
    private DiffOption diff = new DiffOption();

    HistoryCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        diff.check();
        if (key == null && diff.isOn()) {
            throw CommandException.usage("usage", "--diff needs a KEY", "name a key, or remove --diff");
        }
        if (key == null) {
            return IncidentSurvey.show(invocation, Instant.now().minus(INCIDENTS_PERIOD).toEpochMilli());
        }
        HistoryResponse history = invocation.cluster().history(key, serializable);
        if (history.changes().isEmpty()) {
            throw new CommandException(ExitCode.NOT_FOUND, ErrorCode.KEY_NOT_FOUND.toString(),
                    "key " + Printable.quoted(key) + " never existed, or all its changes have been compacted",
                    diff.isOn() ? "check the key, or read it from the archive with 'get --at'" : ErrorCode.KEY_NOT_FOUND.next());
        }
        AuthoredHistory authored = AuthoredHistory.of(history, authors(key));
        return diff.isOn()
                ? DiffOutput.history(invocation, authored, diff.showsSecrets())
                : invocation.show(authored, (changes, out) -> changes.print(describe.valueText(invocation), out));
    }

    /// The changes are useful without their authors, so a failure is only a warning.
    private List<ChangeAuthor> authors(Bytes changed) throws CommandException, RequestException {
        try {
            ChangeAuthors authors = invocation.cluster().authors(changed);
            if (!authors.missing().isEmpty()) {
                warn(MemberIds.members(authors.missing()) + " did not answer, so some authors may be missing");
            }
            return authors.changes();
        } catch (RequestException e) {
            if (e.kind() == RequestException.RequestFailure.INTERRUPTED) {
                throw e;
            }
            if (!e.is(ErrorCode.NOT_FOUND)) {
                warn("the authors are missing: " + e.problem().code() + ": " + e.problem().detail());
            }
            return List.of();
        }
    }

    private void warn(String text) {
        // with JSON output, programs expect only JSON errors on standard error
        if (!invocation.isJson()) {
            invocation.session().err().message(Printable.line("raftctl: " + text));
        }
    }
}
