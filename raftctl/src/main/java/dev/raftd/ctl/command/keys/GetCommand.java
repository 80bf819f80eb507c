package dev.raftd.ctl.command.keys;

import dev.raftd.api.Bytes;
import dev.raftd.api.CountResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.GetResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.client.service.KeySpan;
import dev.raftd.ctl.client.service.KvOperation.GetKeys;
import dev.raftd.ctl.client.service.KvOperation.KeyDetail;
import dev.raftd.ctl.client.service.KvOperation.KeyOrder;
import dev.raftd.ctl.client.service.KvOperation;
import dev.raftd.ctl.kv.DecodedOutput;
import dev.raftd.ctl.kv.GatewayOperation;
import dev.raftd.ctl.kv.KeyReader;
import dev.raftd.ctl.kv.Moment;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.KeyConverter;
import dev.raftd.ctl.view.KeyValueView;
import dev.raftd.ctl.view.ValueText;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

@Command(name = "get", description = {
        "Prints the value of a key and a newline. On a terminal, a value that is not printable text is quoted.",
        "With --prefix, prints all keys that start with KEY and their values, one per line.",
        "With END, prints the keys from KEY up to but excluding END in the same way."}, footer = {"",
                "Example: raftctl get KEY --at 1h --decode yaml --for-apply | kubectl apply -f -"})
public final class GetCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key, as text.")
    private @Nullable String name;

    @Parameters(index = "1", arity = "0..1", paramLabel = "END", description = "End of the range; not included.")
    private String end = "";

    @Option(names = "--from-key", description = "Read all keys from KEY on.")
    private boolean fromKey;

    @Option(names = "--sort-by", paramLabel = "FIELD", description = "Sort by KEY, CREATE, MODIFY, VALUE or VERSION (default: KEY).")
    private @Nullable String sortBy;

    @Option(names = "--order", paramLabel = "ORDER", description = "Sort order: ASCEND or DESCEND (default: ASCEND).")
    private @Nullable String order;

    @Option(names = "--print-value-only", description = "Print values without keys.")
    private boolean valuesOnly;

    @Option(names = "--consistency", paramLabel = "l|s", description = "etcdctl's option: s is the same as --serializable.")
    private @Nullable String consistency;

    @Option(names = "--prefix", description = "Read all keys that start with KEY, or all keys if KEY is omitted.")
    private boolean prefix;

    @Option(names = "--keys-only", description = "Print keys without values.")
    private boolean keysOnly;

    @Option(names = {"--count", "--count-only"}, description = "Print only the number of keys.")
    private boolean count;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys, or 0 for all (default: all).")
    private long limit;

    @Option(names = "--serializable", description = "Read from the connected member without a quorum; the value may be stale.")
    private boolean serializable;

    @Option(names = {"--rev", "--revision"}, paramLabel = "N", description = "Read as of this revision, or 0 for the current one.")
    private long revision;

    @Option(names = "--raw", description = "Print the exact bytes of the value and nothing else.")
    private boolean raw;

    @Option(names = "--at", paramLabel = "REVISION|TIME", description = "Read as of a revision, or a time such as 7:35 or "
            + "'20 minutes ago', from the history or else from the archive.")
    private @Nullable String at;

    @Option(names = "--decode", paramLabel = "json|yaml", description = "Print a Kubernetes object, or any JSON, as kubectl does.")
    private @Nullable String decode;

    @Option(names = "--for-apply", description = "With --decode, omit the status and what Kubernetes assigns, and leave finished Jobs "
            + "and Pods out of a list. Use 'kubectl apply' for a deleted object, and 'kubectl replace' to undo a change.")
    private boolean forApply;

    @Mixin
    private DescribeOption describe = new DescribeOption();

    public GetCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        checkOptions();
        checkDecoding();
        GetKeys get = operation();
        boolean isKeyOrPlainPrefix = get.keys().isSingleKey() || (prefix && !valuesOnly && get.order().equals(KeyOrder.BY_KEY));
        if (invocation.isEtcdctlJson() || !isKeyOrPlainPrefix) {
            if (at != null || decode != null) {
                throw CommandException.usage("usage", (at != null ? "--at" : "--decode") + " reads one key, or a prefix in key order",
                        "remove END, --from-key, --sort-by, --order, --print-value-only and -w json");
            }
            return GatewayOperation.show(invocation, get, invocation.gateway().run(get), values());
        }
        long readRevision = at == null ? revision : Moment.parse("--at", at).revision(invocation);
        KeyReader reader = new KeyReader(invocation, new KeySelection(get.keys().key(), readRevision, get.serializable(), keysOnly),
                at != null);
        long keysMax = limit == 0 ? Long.MAX_VALUE : limit;
        if (decode != null) {
            return getDecoded(reader, keysMax);
        }
        return prefix ? getPrefix(reader, keysMax) : getKey(reader.key());
    }

    private GetKeys operation() {
        if (name == null && !prefix) {
            throw new ParameterException(spec.commandLine(), "Missing required parameter: 'KEY'");
        }
        Bytes key = Bytes.utf8(name == null ? "" : name);
        try {
            return new GetKeys(KeySpan.of(isRange() ? key : parseKey(), Bytes.utf8(end), prefix, fromKey), revision, limit,
                    KvOperation.isSerializable(consistency) || serializable, KeyDetail.of(keysOnly, valuesOnly, count),
                    KeyOrder.of(sortBy, order));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    /// `--print-value-only` asks for the values themselves, also on a terminal.
    private ValueText values() {
        return valuesOnly && !describe.isForced() ? invocation.literalValues() : describe.valueText(invocation);
    }

    private boolean isRange() {
        return prefix || fromKey || !end.isEmpty();
    }

    private void checkOptions() throws CommandException {
        if (limit < 0 || revision < 0) {
            throw new ParameterException(spec.commandLine(), (limit < 0 ? "--limit" : "--rev") + " must be 0 or more");
        }
        if (isRange() && raw) {
            throw new ParameterException(spec.commandLine(), "--raw and " + (prefix ? "--prefix" : "a range") + " cannot be combined");
        }
        if (raw && (count || keysOnly) || count && keysOnly) {
            throw CommandException.usage("usage", "only one of these is allowed: --raw, --count, --keys-only", "see 'raftctl get --help'");
        }
        if (raw && invocation.isJson()) {
            throw CommandException.usage("usage", "--raw and -o json cannot be combined", "use one of them");
        }
        if (raw && describe.isForced()) {
            throw CommandException.usage("usage", "--raw and --describe cannot be combined", "use one of them");
        }
        if (limit > 0 && !isRange() && !invocation.isEtcdctlJson()) {
            throw CommandException.usage("usage", "--limit needs --prefix", "add --prefix, or remove --limit");
        }
        if (limit > 0 && count) {
            throw CommandException.usage("usage", "--count and --limit cannot be combined", "use one of them");
        }
    }

    private void checkDecoding() throws CommandException {
        if (at != null && revision != 0) {
            throw CommandException.usage("usage", "--at and --rev cannot be combined", "use one of them");
        }
        if (decode == null && forApply) {
            throw CommandException.usage("usage", "--for-apply needs --decode", "add --decode yaml");
        }
        if (decode != null && !decode.equals("json") && !decode.equals("yaml")) {
            throw CommandException.usage("usage", "--decode is '" + decode + "'", "use json or yaml");
        }
        if (decode != null && (raw || count || keysOnly || describe.isForced())) {
            throw CommandException.usage("usage", "only one of these is allowed: --decode, --raw, --count, --keys-only, --describe",
                    "see 'raftctl get --help'");
        }
    }

    private int getDecoded(KeyReader reader, long keysMax) throws CommandException, RequestException {
        DecodedOutput output = new DecodedOutput(invocation, "yaml".equals(decode), forApply);
        try {
            return prefix ? output.list(reader, keysMax) : output.one(reader.key().kv());
        } catch (RequestException e) {
            throw revision != 0 && e.is(ErrorCode.REVISION_COMPACTED)
                    ? e.reworded(e.problem().detail(), "use --at instead of --rev to read the archive")
                    : e;
        }
    }

    private int getPrefix(KeyReader reader, long keysMax) throws RequestException {
        if (count) {
            return invocation.show(reader.count(), KeyValueView::count);
        }
        if (invocation.isJson()) {
            invocation.out().json(reader.range(keysMax));
        } else {
            ValueText values = values();
            reader.forEach(keysMax, kv -> KeyValueView.line(kv, keysOnly, values, invocation.out()));
        }
        return ExitCode.OK;
    }

    private Bytes parseKey() {
        try {
            return new KeyConverter().convert(name == null ? "" : name);
        } catch (TypeConversionException e) {
            throw new ParameterException(spec.commandLine(), "KEY: " + e.getMessage(), e);
        }
    }

    private int getKey(GetResponse answer) {
        if (raw) {
            invocation.out().raw(answer.kv().value().array());
            return ExitCode.OK;
        }
        if (count) {
            return invocation.show(new CountResponse(answer.revision(), 1), KeyValueView::count);
        }
        return invocation.show(answer, keysOnly
                ? (got, out) -> KeyValueView.line(got.kv(), true, values(), out)
                : (got, out) -> values().printValue(got.kv(), out));
    }
}
