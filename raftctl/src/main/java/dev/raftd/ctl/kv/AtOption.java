package dev.raftd.ctl.kv;

import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The moment at which a command reads keys: `--at`, or etcdctl's `--rev`.
public final class AtOption {
    @Option(names = "--at", paramLabel = Moment.LABEL, description = "Read as of a revision, or a time such as 7:35 or "
            + "'20 minutes ago', from the history or else from the archive.")
    private @Nullable String at;

    @Option(names = {"--rev", "--revision"}, paramLabel = "N", //
            description = "Read as of this revision, from the history only; 0 is the current one.")
    private long revision;

    /// Whether the command reads a compacted revision from the archive.
    public boolean usesArchive() {
        return at != null;
    }

    /// Whether the moment is that before each key's deletion, which is no single revision.
    public boolean isBeforeDeletion() {
        return DeletedKeys.MOMENT.equals(at) && revision == 0;
    }

    /// @return 0 for the current revision
    public long revision(Invocation invocation) throws CommandException, RequestException {
        if (revision < 0) {
            throw CommandException.usage("usage", "--rev is " + revision, "use 0 or more");
        }
        if (at != null && revision != 0) {
            throw CommandException.usage("usage", "--at and --rev cannot be combined", "use one of them");
        }
        if (isBeforeDeletion()) {
            throw CommandException.usage("usage", "only 'get' can read keys " + at, "use 'raftctl get', or a revision or a time");
        }
        return at == null ? revision : Moment.parse("--at", at).revision(invocation);
    }
}
