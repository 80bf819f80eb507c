package dev.raftd.ctl.command.keys;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.Bytes;
import dev.raftd.api.CountResponse;
import dev.raftd.api.GetResponse;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.TxnResponse.OperationOutput;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeySpan;
import dev.raftd.ctl.client.service.KvOperation.GetKeys;
import dev.raftd.ctl.client.service.KvOperation.KeyDetail;
import dev.raftd.ctl.client.service.KvOperation.KeyOrder;
import dev.raftd.ctl.client.service.KvOperation;
import dev.raftd.ctl.client.service.TxnAnswer;
import dev.raftd.ctl.kv.AtOption;
import dev.raftd.ctl.kv.DecodedOutput;
import dev.raftd.ctl.kv.DeletedKeys.FoundKeys;
import dev.raftd.ctl.kv.DeletedKeys;
import dev.raftd.ctl.kv.KeyReader;
import dev.raftd.ctl.kv.KeySource;
import dev.raftd.ctl.kv.PrefixOption;
import dev.raftd.ctl.kv.SinceOption;
import dev.raftd.ctl.kv.SingleOperation;
import dev.raftd.ctl.output.PagedJson;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.KeyConverter;
import dev.raftd.ctl.view.EtcdctlJson;
import dev.raftd.ctl.view.KeyValueView;
import dev.raftd.ctl.view.ValueText;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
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
        "With --prefix, prints all keys that start with PREFIX and their values, one per line.",
        "With END, prints the keys from KEY up to but excluding END in the same way."}, footer = {"",
                "'--at before-deletion' prints a deleted key as it last was. With --prefix and",
                "--since, it prints all keys that were deleted since then.", "",
                "Example: raftctl get KEY --at before-deletion --decode yaml --for-apply"})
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

    @Mixin
    private PrefixOption prefixOption = new PrefixOption();

    @Option(names = "--keys-only", description = "Print keys without values.")
    private boolean keysOnly;

    @Option(names = {"--count", "--count-only"}, description = "Print only the number of keys.")
    private boolean count;

    @Option(names = "--limit", paramLabel = "N", description = "Maximum number of keys, or 0 for all (default: all).")
    private long limit;

    @Option(names = "--serializable", description = "Read from the connected member without a quorum; the value may be stale.")
    private boolean serializable;

    @Option(names = "--raw", description = "Print the exact bytes of the value and nothing else.")
    private boolean raw;

    @Mixin
    private AtOption at = new AtOption();

    @Mixin
    private SinceOption since = new SinceOption();

    @Option(names = "--decode", paramLabel = "json|yaml", description = "Print a Kubernetes object, or any JSON, as kubectl does.")
    private @Nullable String decode;

    @Option(names = "--for-apply", description = "With --decode, omit the status and what Kubernetes assigns, and leave finished Jobs "
            + "and Pods out of a list. Use 'kubectl apply' for a deleted object, and 'kubectl replace' to undo a change.")
    private boolean forApply;

    @Mixin
    private DescribeOption describe = new DescribeOption();

    /// Null without `--prefix`.
    private @Nullable String prefix;

    public GetCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        prefix = prefixOption.orKey(name);
        checkOptions();
        checkDecoding();
        KeySpan keys = keys();
        KeyOrder keyOrder = parse(() -> KeyOrder.of(sortBy, order));
        KeyDetail detail = parse(() -> KeyDetail.of(keysOnly, valuesOnly, count));
        boolean isSerializable = parse(() -> KvOperation.isSerializable(consistency)) || serializable;
        // the store lists keys in pages only in their own order
        boolean isSorted = !keyOrder.equals(KeyOrder.BY_KEY) && !keys.isSingleKey() && !count;
        if ((at.usesArchive() || decode != null) && (isSorted || invocation.isEtcdctlJson() || (isRange() && prefix == null))) {
            throw CommandException.usage("usage", (at.usesArchive() ? "--at" : "--decode") + " reads one key, or a prefix in key order",
                    "remove END, --from-key, --sort-by, --order and -w json");
        }
        if (since.isGiven() && !at.isBeforeDeletion()) {
            throw CommandException.usage("usage", "--since needs --at " + DeletedKeys.MOMENT,
                    "add that, or use 'raftctl history' to list changes");
        }
        if (at.isBeforeDeletion()) {
            return print(deletedKeys(keys.key(), isSerializable), detail);
        }
        GetKeys get = new GetKeys(keys, at.revision(invocation), limit, isSerializable, detail, keyOrder);
        if (isSorted || (invocation.isEtcdctlJson() && (keys.isSingleKey() || count))) {
            return SingleOperation.run(invocation, get, values());
        }
        if (invocation.isEtcdctlJson()) {
            return getRangeAsEtcdctl(get);
        }
        return print(new KeyReader(invocation, get.selection(get.revision()), at.usesArchive()), detail);
    }

    private KeySource deletedKeys(Bytes key, boolean isSerializable) throws CommandException, RequestException {
        if (prefix != null && !since.isGiven()) {
            throw CommandException.usage("usage", "--at " + DeletedKeys.MOMENT + " with --prefix needs --since",
                    "add a moment before the deletions, such as --since '1 hour ago'");
        }
        FoundKeys found = prefix == null
                ? DeletedKeys.one(invocation, key, since.revision(invocation), isSerializable)
                : DeletedKeys.withPrefix(invocation, key, since.revision(invocation), isSerializable);
        return forApply ? found.inOrderOfCreation() : keysOnly && prefix != null ? found.withoutValues() : found;
    }

    private int print(KeySource keys, KeyDetail detail) throws CommandException, RequestException {
        if (decode != null) {
            DecodedOutput output = new DecodedOutput(invocation, decode.equals("yaml"), forApply);
            return isRange() ? output.list(keys, keysMax()) : output.one(keys.key().kv());
        }
        return isRange() ? getRange(keys, detail) : getKey(keys.key());
    }

    private KeySpan keys() {
        if (name == null && prefix == null) {
            throw new ParameterException(spec.commandLine(), "Missing required parameter: 'KEY'");
        }
        Bytes key = isRange() ? Bytes.utf8(prefix != null ? prefix : Objects.requireNonNull(name)) : parseKey();
        return parse(() -> KeySpan.of(key, Bytes.utf8(end), prefix != null, fromKey));
    }

    private <T> T parse(Supplier<T> options) {
        try {
            return options.get();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private long keysMax() {
        return limit == 0 ? Long.MAX_VALUE : limit;
    }

    /// `--print-value-only` asks for the values themselves, also on a terminal.
    private ValueText values() {
        return valuesOnly && !describe.isForced() ? invocation.literalValues() : describe.valueText(invocation);
    }

    private boolean isRange() {
        return prefix != null || fromKey || !end.isEmpty();
    }

    private void checkOptions() throws CommandException {
        if (limit < 0) {
            throw new ParameterException(spec.commandLine(), "--limit must be 0 or more");
        }
        if (isRange() && raw) {
            throw new ParameterException(spec.commandLine(),
                    "--raw and " + (prefix != null ? "--prefix" : "a range") + " cannot be combined");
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

    private int getRange(KeySource reader, KeyDetail detail) throws RequestException {
        if (count) {
            return invocation.show(reader.count(), KeyValueView::count);
        }
        if (invocation.isJson()) {
            reader.printJson(keysMax(), invocation.out());
        } else {
            ValueText values = values();
            reader.pages(keysMax(), page -> KeyValueView.lines(page.kvs(), detail, values, invocation.out()));
        }
        return ExitCode.OK;
    }

    /// Asks for the header and the count, and then reads pages, which wait for a slow reader and survive the failure of a member.
    private int getRangeAsEtcdctl(GetKeys get) throws CommandException, RequestException {
        GetKeys counting = new GetKeys(get.keys(), get.revision(), 0, get.serializable(), KeyDetail.COUNT, get.order());
        ObjectNode header;
        long total;
        long revision;
        try (TxnAnswer answer = SingleOperation.open(invocation, counting)) {
            header = EtcdctlJson.header(answer);
            total = Objects.requireNonNull(answer.onlyResult().count());
            revision = get.revision() == 0 ? answer.revision() : get.revision();
        }
        OperationOutput result = new OperationOutput(null, total, total > keysMax(), null, null, null, null);
        try (PagedJson json = new PagedJson(invocation.out(), "kvs")) {
            RangeResponse last = new KeyReader(invocation, get.selection(revision), false).pages(keysMax(),
                    page -> json.add(EtcdctlJson.result(header, result, page.kvs()), EtcdctlJson.keys(page.kvs())));
            json.end(EtcdctlJson.result(header, result, last.kvs()));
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
                ? (got, out) -> KeyValueView.lines(List.of(got.kv()), KeyDetail.KEYS, values(), out)
                : (got, out) -> values().printValue(got.kv(), out));
    }
}
