package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.WriteResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.view.KeyValueView;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "del", description = "Deletes a key, or all keys with a prefix.")
final class DelCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "KEY", converter = KeyConverter.class, description = "The key, as text.")
    private Bytes key = Bytes.EMPTY;

    @Option(names = "--if-revision", paramLabel = "N", description = "Delete the key only if it was last modified at this revision.")
    private @Nullable Long ifRevision;

    @Option(names = "--prefix", description = "Delete all keys that start with KEY.")
    private boolean prefix;

    DelCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (prefix && ifRevision != null) {
            throw CommandException.usage("usage", "--prefix and --if-revision cannot be combined",
                    "delete a single key, or use 'raftctl txn' with a condition");
        }
        if (prefix) {
            return invocation.show(invocation.cluster().deletePrefix(key), KeyValueView::deletedKeys);
        }
        WriteResponse answer = invocation.cluster().delete(key, ifRevision);
        if (!answer.existed()) {
            throw new CommandException(ExitCode.NOT_FOUND, ErrorCode.KEY_NOT_FOUND.toString(),
                    "key " + Printable.quoted(key) + " does not exist", ErrorCode.KEY_NOT_FOUND.next());
        }
        return invocation.show(answer, KeyValueView::deleted);
    }
}
