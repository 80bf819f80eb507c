package dev.raftd.ctl.kv;

import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The moment after which a command looks at changes. They lead from the keys of `--at` with that moment to the current ones.
public final class SinceOption {
    @Option(names = "--since", paramLabel = Moment.LABEL, //
            description = "Only the changes after a revision, or after a time such as 7:35 or '20 minutes ago'.")
    private @Nullable String since;

    public boolean isGiven() {
        return since != null;
    }

    /// @return 0 without the option
    public long revision(Invocation invocation) throws CommandException, RequestException {
        return since == null ? 0 : Moment.parse("--since", since).revisionOrStart(invocation);
    }
}
