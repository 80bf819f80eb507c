package dev.raftd.ctl.command.keys;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.PastChange.ChangeFilter;
import dev.raftd.api.PastChange;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.ChangeSelection;
import dev.raftd.ctl.kv.AuthorLookup;
import dev.raftd.ctl.kv.ChangeFeed;
import dev.raftd.ctl.kv.DiffOutput;
import dev.raftd.ctl.kv.Moment;
import dev.raftd.ctl.kv.NewestChanges;
import dev.raftd.ctl.kv.PrefixOption;
import dev.raftd.ctl.kv.SinceOption;
import dev.raftd.ctl.output.PagedJson;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.survey.IncidentSurvey;
import dev.raftd.ctl.view.AuthoredChange;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "history", description = {"Prints the changes to a key or a prefix, oldest first, with their times and clients.",
        "Reads the compacted changes from the archive. That can take minutes, so use --since to limit it.",
        "Without KEY and --prefix, shows the incidents of the last hour, like 'why --since 1h'."}, footer = {"",
                "Example: raftctl history --prefix /registry/secrets/shop/ --since 6:00 --deleted"})
public final class HistoryCommand implements Callable<Integer> {
    private static final Duration INCIDENTS_PERIOD = Duration.ofHours(1);

    private final Invocation invocation;
    private boolean hasPrinted;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key, as text.")
    private @Nullable String name;

    @Mixin
    private PrefixOption prefixOption = new PrefixOption();

    @Mixin
    private SinceOption since = new SinceOption();

    @Option(names = "--until", paramLabel = Moment.LABEL, description = "Only the changes up to and including this moment (default: now).")
    private @Nullable String until;

    @Option(names = "--deleted", description = "Only deletions.")
    private boolean deletedOnly;

    @Option(names = "--serializable", description = "Read from the connected member without a quorum; the newest changes may be missing.")
    private boolean serializable;

    @Mixin
    private DescribeOption describe = new DescribeOption();

    @Mixin
    private DiffOption diff = new DiffOption();

    /// The JSON output without its changes.
    private record HistoryEnvelope(long revision, List<AuthoredChange> changes) {}

    private interface ChangeSource {
        /// @throws CommandException after the changes that could be read, if there are others
        void forEachPage(Consumer<List<AuthoredChange>> printer) throws CommandException, RequestException;
    }

    public HistoryCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        diff.check();
        String prefix = prefixOption.orKey(name);
        String key = prefix != null ? prefix : name;
        if (key == null && (diff.isOn() || isFiltered())) {
            throw CommandException.usage("usage",
                    (diff.isOn() ? "--diff needs" : "--since, --until and --deleted need") + " a KEY or --prefix",
                    "name the keys, or use --prefix '' for all; 'raftctl why --since' shows incidents");
        }
        if (key == null) {
            return IncidentSurvey.show(invocation, Instant.now().minus(INCIDENTS_PERIOD).toEpochMilli());
        }
        if (prefix == null && key.isEmpty()) {
            throw CommandException.usage("usage", "the key is empty", "name a key, or use --prefix '' for all keys");
        }
        list(new ChangeSelection(Bytes.utf8(key), prefix != null, deletedOnly ? ChangeFilter.DELETED : ChangeFilter.ALL, diff.isOn(),
                serializable));
        return ExitCode.OK;
    }

    private boolean isFiltered() {
        return since.isGiven() || until != null || deletedOnly;
    }

    private void list(ChangeSelection selection) throws CommandException, RequestException {
        Moment end = until == null ? null : Moment.parse("--until", until);
        // only the plain history of a key may begin wherever the user's past begins
        long first = selection.isPrefix() || isFiltered() ? Math.max(1, since.revision(invocation)) : 0;
        long last = end == null ? 0 : end.revisionOrStart(invocation);
        if (end != null && last < first) {
            throw CommandException.usage("usage", "--until is revision " + last + ", which is before --since, revision " + first,
                    "choose a later moment for --until");
        }
        AuthorLookup authors = new AuthorLookup(invocation, selection);
        ChangeFeed feed;
        try {
            feed = new ChangeFeed(invocation, selection);
        } catch (CommandException e) {
            if (!e.code().equals(ChangeFeed.UNSUPPORTED) || selection.isPrefix() || isFiltered()) {
                throw e;
            }
            NewestChanges newest = new NewestChanges(invocation.cluster(), selection.key(), serializable);
            print(selection, newest.revision(), printer -> {
                List<PastChange> changes = newest.changes(diff.isOn());
                if (!changes.isEmpty()) {
                    printer.accept(authors.ofNewest(changes));
                }
                newest.requireWhole();
            });
            return;
        }
        long revision = end == null ? feed.revision() : last;
        print(selection, revision, printer -> requireNone(feed.read(first, revision, page -> printer.accept(authors.of(page)))));
    }

    private static void requireNone(List<ChangeFeed.Gap> gaps) throws CommandException {
        if (!gaps.isEmpty()) {
            throw CommandException.incomplete(gaps.stream().map(ChangeFeed.Gap::text).collect(Collectors.joining("; ")),
                    gaps.getLast().next());
        }
    }

    private void print(ChangeSelection selection, long revision, ChangeSource source) throws CommandException, RequestException {
        if (diff.isOn()) {
            DiffOutput output = new DiffOutput(invocation, selection.isPrefix(), diff.showsSecrets());
            print(selection, source, output::print);
            output.end();
        } else if (invocation.isJson()) {
            HistoryEnvelope envelope = new HistoryEnvelope(revision, List.of());
            try (PagedJson json = new PagedJson(invocation.out(), "changes")) {
                print(selection, source, page -> json.add(envelope, page));
                json.add(envelope, List.of());
                json.end(envelope);
            }
        } else {
            print(selection, source,
                    new AuthoredChange.ChangeTable(selection.isPrefix(), describe.valueText(invocation), invocation.out())::print);
        }
    }

    private void print(ChangeSelection selection, ChangeSource source, Consumer<List<AuthoredChange>> printer)
            throws CommandException, RequestException {
        source.forEachPage(printer.andThen(_ -> hasPrinted = true));
        if (!hasPrinted && !selection.isPrefix() && !isFiltered()) {
            throw new CommandException(ExitCode.NOT_FOUND, ErrorCode.KEY_NOT_FOUND.toString(),
                    "key " + Printable.quoted(selection.key()) + " never existed, or all its changes have been compacted",
                    "check the key, or add --since 1 to see whether changes are missing");
        }
        if (!hasPrinted && !invocation.isJson()) {
            invocation.session().err().message(deletedOnly ? "no deletions" : "no changes");
        }
    }
}
