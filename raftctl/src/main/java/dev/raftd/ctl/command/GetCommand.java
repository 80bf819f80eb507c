package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.CountResponse;
import dev.raftd.api.GetResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.KeySelection;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.view.KeyValueView;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

@Command(name = "get", description = {"Prints the value of a key, quoted if it is not printable text.",
        "With --prefix, prints all keys that start with KEY and their values, one per line."})
final class GetCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key, as text.")
    private @Nullable String name;

    @Option(names = "--prefix", description = "Read all keys that start with KEY, or all keys if KEY is omitted.")
    private boolean prefix;

    @Option(names = "--keys-only", description = "Print keys without values.")
    private boolean keysOnly;

    @Option(names = {"--count", "--count-only"}, description = "Print only the number of keys.")
    private boolean count;

    @Option(names = "--limit", paramLabel = "N", description = "With --prefix: maximum number of keys (default: all).")
    private long limit = Long.MAX_VALUE;

    @Option(names = "--serializable", description = "Read from the connected member without a quorum; the value may be stale.")
    private boolean serializable;

    @Option(names = {"--rev", "--revision"}, paramLabel = "N", description = "Read as of this revision.")
    private @Nullable Long revision;

    @Option(names = "--raw", description = "Print the exact bytes of the value and nothing else.")
    private boolean raw;

    GetCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        checkOptions();
        return prefix ? getPrefix(Bytes.utf8(name == null ? "" : name)) : getKey();
    }

    private void checkOptions() throws CommandException {
        if (limit < 1 || revision != null && revision < 1) {
            throw new ParameterException(spec.commandLine(), (limit < 1 ? "--limit" : "--rev") + " must be 1 or more");
        }
        if (prefix && raw) {
            throw new ParameterException(spec.commandLine(), "--raw and --prefix cannot be combined");
        }
        if (raw && (count || keysOnly) || count && keysOnly) {
            throw CommandException.usage("usage", "only one of these is allowed: --raw, --count, --keys-only", "see 'raftctl get --help'");
        }
        if (raw && invocation.isJson()) {
            throw CommandException.usage("usage", "--raw and -o json cannot be combined", "use one of them");
        }
        boolean limited = spec.commandLine().getParseResult().hasMatchedOption("--limit");
        if (limited && !prefix) {
            throw CommandException.usage("usage", "--limit needs --prefix", "add --prefix, or remove --limit");
        }
        if (limited && count) {
            throw CommandException.usage("usage", "--count and --limit cannot be combined", "use one of them");
        }
    }

    private int getPrefix(Bytes keyPrefix) throws CommandException, RequestException {
        Cluster cluster = invocation.cluster();
        KeySelection keys = new KeySelection(keyPrefix, revision == null ? 0 : revision, serializable, keysOnly);
        if (count) {
            return invocation.show(cluster.count(keys), KeyValueView::count);
        }
        if (invocation.isJson()) {
            invocation.out().json(cluster.range(keys, limit));
        } else {
            cluster.pages(keys, limit, page -> KeyValueView.lines(page, keysOnly, invocation.out()));
        }
        return ExitCode.OK;
    }

    private Bytes parseKey(String text) {
        try {
            return new KeyConverter().convert(text);
        } catch (TypeConversionException e) {
            throw new ParameterException(spec.commandLine(), "KEY: " + e.getMessage(), e);
        }
    }

    private int getKey() throws CommandException, RequestException {
        if (name == null) {
            throw new ParameterException(spec.commandLine(), "Missing required parameter: 'KEY'");
        }
        Bytes key = parseKey(name);
        Cluster cluster = invocation.cluster();
        GetResponse answer = revision == null ? cluster.get(key, serializable) : cluster.get(key, revision, serializable);
        if (raw) {
            invocation.out().raw(answer.kv().value().array());
            return ExitCode.OK;
        }
        if (count) {
            return invocation.show(new CountResponse(answer.revision(), 1), KeyValueView::count);
        }
        return invocation.show(answer, keysOnly ? KeyValueView::key : KeyValueView::value);
    }
}
