package dev.raftd.ctl.command.keys;

import dev.raftd.MemberIds;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ErrorCode;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.kv.DiffOutput;
import dev.raftd.ctl.kv.HistoryPages;
import dev.raftd.ctl.output.PagedJson;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.KeyConverter;
import dev.raftd.ctl.survey.IncidentSurvey;
import dev.raftd.ctl.view.AuthoredHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "history", description = {"Prints the changes to a key that have not been compacted yet, oldest first.",
        "Shows the time and the client of each change that a member still remembers.",
        "Without KEY, shows the incidents of the last hour, like 'why --since 1h'."})
public final class HistoryCommand implements Callable<Integer> {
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

    public HistoryCommand(Invocation invocation) {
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
        HistoryPages history = new HistoryPages(invocation, key, serializable);
        if (history.isEmpty()) {
            throw new CommandException(ExitCode.NOT_FOUND, ErrorCode.KEY_NOT_FOUND.toString(),
                    "key " + Printable.quoted(key) + " never existed, or all its changes have been compacted",
                    diff.isOn() ? "check the key, or read it from the archive with 'get --at'" : ErrorCode.KEY_NOT_FOUND.next());
        }
        Map<Long, ChangeAuthor> authors = authors(key);
        if (diff.isOn()) {
            DiffOutput output = new DiffOutput(invocation, diff.showsSecrets());
            history.forEachPage(page -> output.print(AuthoredHistory.of(page, authors)));
            output.end();
        } else if (invocation.isJson()) {
            AuthoredHistory envelope = new AuthoredHistory(history.revision(), List.of());
            try (PagedJson json = new PagedJson(invocation.out(), "changes")) {
                history.forEachPage(page -> json.add(envelope, AuthoredHistory.of(page, authors).changes()));
                json.end(envelope);
            }
        } else {
            AuthoredHistory.ChangeTable table = new AuthoredHistory.ChangeTable(describe.valueText(invocation), invocation.out());
            history.forEachPage(page -> table.print(AuthoredHistory.of(page, authors)));
        }
        return ExitCode.OK;
    }

    /// By revision; each member remembers a fixed number. The changes are useful without their authors, so a failure is only a warning.
    private Map<Long, ChangeAuthor> authors(Bytes changed) throws CommandException, RequestException {
        Map<Long, ChangeAuthor> authors = new HashMap<>();
        Set<Long> silent = new LinkedHashSet<>();
        try {
            Long before = null;
            do {
                ChangeAuthors page = new DiagnosisClient(invocation.cluster()).authors(changed, before);
                page.changes().forEach(author -> authors.putIfAbsent(author.revision(), author));
                silent.addAll(page.missing());
                before = page.next();
            } while (before != null);
        } catch (RequestException e) {
            if (e.kind() == RequestException.RequestFailure.INTERRUPTED) {
                throw e;
            }
            warn("the authors are missing: " + e.problem().code() + ": " + e.problem().detail());
        }
        if (!silent.isEmpty()) {
            warn(MemberIds.members(List.copyOf(silent)) + " did not answer, so some authors may be missing");
        }
        return authors;
    }

    private void warn(String text) {
        // with JSON output, programs expect only JSON errors on standard error
        if (!invocation.isJson()) {
            invocation.session().err().message(Printable.line("raftctl: " + text));
        }
    }
}
