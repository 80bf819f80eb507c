package dev.raftd.ctl.command.keys;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeySpan;
import dev.raftd.ctl.client.service.KvOperation.DeleteKeys;
import dev.raftd.ctl.kv.GatewayOperation;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.KeyConverter;
import dev.raftd.ctl.view.KeyValueView;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

@Command(name = "del", description = "Deletes a key, all keys with a prefix, or the keys from KEY up to but excluding END.")
public final class DelCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "KEY", description = "The key, as text.")
    private String name = "";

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

    @Option(names = "--prefix", description = "Delete all keys that start with KEY.")
    private boolean prefix;

    public DelCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (prefix && ifRevision != null) {
            throw CommandException.usage("usage", "--prefix and --if-revision cannot be combined",
                    "delete a single key, or use 'raftctl txn' with a condition");
        }
        KeySpan keys = keys();
        Bytes key = keys.key();
        boolean needsGateway = previous || !(prefix || keys.isSingleKey());
        if (needsGateway && ifRevision != null) {
            throw CommandException.usage("usage", "--if-revision cannot be combined with --prev or a range",
                    "use 'raftctl txn' with a condition");
        }
        if (needsGateway || (invocation.isEtcdctlJson() && ifRevision == null)) {
            DeleteKeys delete = new DeleteKeys(keys, previous);
            ObjectNode response = invocation.gateway().run(delete);
            if (keys.isSingleKey() && !invocation.isEtcdctlJson() && response.path("deleted").asLong() == 0) {
                throw notFound();
            }
            return GatewayOperation.show(invocation, delete, response);
        }
        if (prefix) {
            return invocation.show(new KeyClient(invocation.cluster()).deletePrefix(key), KeyValueView::deletedKeys);
        }
        WriteResponse answer = new KeyClient(invocation.cluster()).delete(key, ifRevision);
        if (!answer.existed()) {
            throw notFound();
        }
        return invocation.show(answer, KeyValueView::deleted);
    }

    private KeySpan keys() throws CommandException {
        // an unset variable in a script must not delete everything
        if (prefix && name.isEmpty()) {
            throw CommandException.usage("usage", "KEY: the key is empty", "to delete all keys, run: raftctl del --from-key ''");
        }
        try {
            return KeySpan.of(fromKey ? Bytes.utf8(name) : new KeyConverter().convert(name), Bytes.utf8(end), prefix, fromKey);
        } catch (TypeConversionException e) {
            throw CommandException.usage("usage", "KEY: " + e.getMessage(), "see 'raftctl del --help'");
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("usage", String.valueOf(e.getMessage()), "see 'raftctl del --help'");
        }
    }

    private CommandException notFound() {
        return new CommandException(ExitCode.NOT_FOUND, ErrorCode.KEY_NOT_FOUND.toString(),
                "key " + Printable.quoted(Bytes.utf8(name)) + " does not exist", ErrorCode.KEY_NOT_FOUND.next());
    }
}
