package dev.raftd.ctl.command.keys;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KvOperation.PutKey;
import dev.raftd.ctl.kv.SingleOperation;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.KeyConverter;
import dev.raftd.ctl.session.LeaseArgument;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.session.ValueSource;
import dev.raftd.ctl.survey.JourneySurvey;
import dev.raftd.ctl.view.KeyValueView;
import dev.raftd.ctl.view.ValueText;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "put", description = "Writes a value to a key.", footer = {"",
        "After '--', a value is always text, even '-' or '-1'. In a script, use:", "  raftctl put -- \"$key\" \"$value\""})
public final class PutCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "KEY", converter = KeyConverter.class, description = "The key, as text.")
    private Bytes key = Bytes.EMPTY;

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", //
            description = "Value as text. With '-', or without VALUE in a pipeline, the bytes of standard input.")
    private @Nullable String value;

    @Option(names = {"-f", "--file"}, paramLabel = "FILE", description = "Read the value from this file, byte for byte.")
    private @Nullable Path file;

    @Option(names = "--if-revision", paramLabel = "N", //
            description = "Write only if the key was last modified at this revision. With 0, write only if the key does not exist.")
    private @Nullable Long ifRevision;

    @Option(names = "--lease", paramLabel = "ID", description = "Delete the key when this lease ends; see 'raftctl lease'.")
    private @Nullable String lease;

    @Option(names = {"--prev", "--prev-kv"}, description = "Also print the previous value.")
    private boolean previous;

    @Option(names = "--ignore-value", description = "Keep the key's current value, for example to change only its lease.")
    private boolean ignoreValue;

    @Option(names = "--ignore-lease", description = "Keep the key's current lease.")
    private boolean ignoreLease;

    @Option(names = "--journey", description = "Also show when the write passed each stage on each member, as 'raftctl journey' does.")
    private boolean journey;

    public PutCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        boolean keepsPart = ignoreValue || ignoreLease;
        boolean needsLogPosition = ifRevision != null || journey;
        if (keepsPart && needsLogPosition) {
            throw CommandException.usage("usage", "--ignore-value and --ignore-lease cannot be combined with --if-revision or --journey",
                    "use 'raftctl txn' for a condition");
        }
        Bytes bytes = value();
        if (keepsPart || (invocation.isEtcdctlJson() && !needsLogPosition)) {
            return SingleOperation.run(invocation,
                    new PutKey(key, bytes, lease == null ? 0 : LeaseArgument.id(lease), previous, ignoreValue, ignoreLease),
                    ValueText.LITERAL);
        }
        Cluster cluster = invocation.cluster();
        WriteResponse written = put(cluster, bytes);
        int status = previous ? showWithPrevious(cluster, written) : invocation.show(written, KeyValueView::written);
        return journey ? Math.max(status, showJourney(cluster, written)) : status;
    }

    private Bytes value() throws CommandException {
        Session session = invocation.session();
        if (value != null || file != null) {
            if (ignoreValue) {
                throw CommandException.usage("usage", "--ignore-value and a value cannot be combined", "remove one of them");
            }
            return new ValueSource(session.in()).ofLast(spec, value, file);
        }
        if (ignoreValue) {
            return Bytes.EMPTY;
        }
        Bytes piped = session.isTerminal() || session.isShell() ? Bytes.EMPTY : new ValueSource(session.in()).of("-", null);
        if (piped.isEmpty()) {
            throw CommandException.usage("usage", "VALUE is missing", "pass it after the key, or use --file");
        }
        return piped;
    }

    private WriteResponse put(Cluster cluster, Bytes bytes) throws RequestException {
        try {
            return new KeyClient(cluster).put(key, bytes, ifRevision, "0".equals(lease) ? null : lease);
        } catch (RequestException e) {
            if (ifRevision != null && ifRevision == 0 && e.problem().code().equals(ErrorCode.COMPARE_FAILED.toString())) {
                throw e.reworded("the key already exists (" + e.problem().detail() + ")", "remove --if-revision to overwrite it");
            }
            throw e;
        }
    }

    /// The result of a write, with the previous value. `previous` is null if the key did not exist.
    private record PutOutput(long index, long term, long revision, @Nullable Bytes previous) {}

    private int showWithPrevious(Cluster cluster, WriteResponse written) {
        try {
            PutOutput result = new PutOutput(written.index(), written.term(), written.revision(), previousValue(cluster, written));
            return invocation.show(result, (done, out) -> {
                KeyValueView.written(written, out);
                out.line("was " + (done.previous == null ? "(no key)" : Printable.word(done.previous)));
            });
        } catch (RequestException e) {
            invocation.show(written, KeyValueView::written);
            return warn("previous_not_shown", "the previous value was not read: " + e.problem().detail(),
                    "try 'raftctl history " + Printable.word(key) + "'");
        }
    }

    /// Reads the replaced value. This usually works after the write, because the store keeps old versions until they are compacted.
    private @Nullable Bytes previousValue(Cluster cluster, WriteResponse written) throws RequestException {
        return written.existed() ? new KeyClient(cluster).get(key, written.revision() - 1).kv().value() : null;
    }

    private int showJourney(Cluster cluster, WriteResponse written) {
        try {
            JourneySurvey.show(invocation, new JourneySurvey(cluster).fetch(written));
            return ExitCode.OK;
        } catch (RequestException e) {
            return warn("journey_not_shown", "its journey cannot be shown: " + e.problem().detail(),
                    "try 'raftctl journey " + written.index() + "'");
        } catch (CommandException e) {
            return warn("journey_not_shown", e.sentence(), e.next());
        }
    }

    /// The status of the failure itself would say that nothing was applied.
    private int warn(String code, String sentence, String next) {
        invocation.session().err().message(Printable.line("raftctl: " + code + ": the write is applied, but " + sentence + "; " + next));
        return ExitCode.INCOMPLETE;
    }
}
