package dev.raftd.ctl.command.keys;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.TxnResponse.OperationOutput;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeySpan;
import dev.raftd.ctl.client.service.KvOperation.DeleteKeys;
import dev.raftd.ctl.client.service.TxnAnswer;
import dev.raftd.ctl.kv.PrefixOption;
import dev.raftd.ctl.kv.SingleOperation;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.KeyConverter;
import dev.raftd.ctl.view.KeyResultView;
import dev.raftd.ctl.view.KeyValueView;
import dev.raftd.ctl.view.ValueText;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(name = "del", description = "Deletes a key, all keys with a prefix, or the keys from KEY up to but excluding END.")
public final class DelCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", arity = "0..1", paramLabel = "KEY", description = "The key, as text.")
    private @Nullable String name;

    @Parameters(index = "1", arity = "0..1", paramLabel = "END", description = "End of the range; not included.")
    private String end = "";

    @Option(names = "--from-key", description = "Delete all keys from KEY on.")
    private boolean fromKey;

    @Option(names = {"--prev", "--prev-kv"}, description = "Also print the deleted keys and values.")
    private boolean previous;

    @Option(names = "--range", description = "Has no effect; accepted for etcdctl's scripts.")
    boolean range;

    @Option(names = "--if-revision", paramLabel = "N", description = "Delete the key only if it was last modified at this revision.")
    private @Nullable Long ifRevision;

    @Mixin
    private PrefixOption prefixOption = new PrefixOption();

    public DelCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        String prefix = prefixOption.orKey(name);
        if (prefix != null && ifRevision != null) {
            throw CommandException.usage("usage", "--prefix and --if-revision cannot be combined",
                    "delete a single key, or use 'raftctl txn' with a condition");
        }
        KeySpan keys = keys(prefix);
        boolean isPlain = keys.isSingleKey() && !previous;
        if (!isPlain && ifRevision != null) {
            throw CommandException.usage("usage", "--if-revision cannot be combined with --prev or a range",
                    "use 'raftctl txn' with a condition");
        }
        if (!isPlain || (invocation.isEtcdctlJson() && ifRevision == null)) {
            return deleteInTransaction(new DeleteKeys(keys, previous));
        }
        WriteResponse answer = new KeyClient(invocation.cluster()).delete(keys.key(), ifRevision);
        if (!answer.existed()) {
            throw notFound(keys.key());
        }
        return invocation.show(answer, KeyValueView::deleted);
    }

    private int deleteInTransaction(DeleteKeys delete) throws CommandException, RequestException {
        try (TxnAnswer answer = SingleOperation.open(invocation, delete)) {
            OperationOutput result = answer.onlyResult();
            if (delete.keys().isSingleKey() && !invocation.isEtcdctlJson() && Objects.equals(result.deleted(), 0L)) {
                throw notFound(delete.keys().key());
            }
            new KeyResultView(answer, invocation.format(), ValueText.LITERAL, invocation.out()).operation(delete, result);
        }
        return ExitCode.OK;
    }

    private KeySpan keys(@Nullable String prefix) throws CommandException {
        // an unset variable in a script must not delete everything
        if (prefix != null && prefix.isEmpty()) {
            throw CommandException.usage("usage", "the prefix is missing or empty", "to delete all keys, run: raftctl del --from-key ''");
        }
        String first = prefix != null ? prefix : name;
        if (first == null) {
            throw CommandException.usage("usage", "KEY is missing", "see 'raftctl del --help'");
        }
        try {
            return KeySpan.of(fromKey ? Bytes.utf8(first) : new KeyConverter().convert(first), Bytes.utf8(end), prefix != null, fromKey);
        } catch (TypeConversionException e) {
            throw CommandException.usage("usage", "KEY: " + e.getMessage(), "see 'raftctl del --help'");
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("usage", String.valueOf(e.getMessage()), "see 'raftctl del --help'");
        }
    }

    private static CommandException notFound(Bytes key) {
        return new CommandException(ExitCode.NOT_FOUND, ErrorCode.KEY_NOT_FOUND.toString(),
                "key " + Printable.quoted(key) + " does not exist", ErrorCode.KEY_NOT_FOUND.next());
    }
}
