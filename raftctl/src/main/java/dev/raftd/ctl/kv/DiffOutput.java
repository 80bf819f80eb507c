package dev.raftd.ctl.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.KeyChange;
import dev.raftd.ctl.kubernetes.ChangeDiff;
import dev.raftd.ctl.kubernetes.DiffView;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.AuthoredHistory.AuthoredChange;
import dev.raftd.ctl.view.AuthoredHistory;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Prints changes for `--diff`. This is a separate class so that a plain `history` or `watch` does not load the decoder.
public final class DiffOutput {
    private final Invocation invocation;
    private final boolean showsSecrets;
    private @Nullable Bytes previous;
    private @Nullable String error;
    private long truncatedRevision;

    /// For the history of one key.
    public DiffOutput(Invocation invocation, boolean showsSecrets) {
        this.invocation = invocation;
        this.showsSecrets = showsSecrets;
    }

    /// Prints the next page.
    public void print(AuthoredHistory history) {
        for (AuthoredChange row : history.changes()) {
            KeyChange change = row.change();
            ChangeAuthor author = row.author();
            ChangeDiff diff = ChangeDiff.of(
                    new KeyChange(change.key(), change.value(), change.revision(), change.version(), change.lease(), previous), author,
                    author == null ? null : Instant.ofEpochMilli(author.atMillis()), showsSecrets);
            invocation.show(diff, (shown, out) -> DiffView.print(shown, false, out));
            previous = change.value();
            truncatedRevision = diff.isTruncated() ? diff.revision() : truncatedRevision;
            if (error == null && diff.error() != null) {
                error = "at revision " + diff.revision() + ", " + diff.error();
            }
        }
    }

    /// @throws CommandException if some changes could not be compared
    public void end() throws CommandException {
        if (error != null) {
            throw new CommandException(ExitCode.DAMAGED, "undecodable", error, "'raftctl get KEY --rev N --raw' prints its bytes");
        }
        if (truncatedRevision != 0) {
            throw CommandException.incomplete("revision " + truncatedRevision + " has more differences than are shown",
                    "compare the outputs of 'raftctl get KEY --rev N --decode yaml'");
        }
    }

    /// A watch does not report the time of a write. The present is right for a new one, and matches no manager for an old one.
    public static void watched(Invocation invocation, KeyChange change, boolean showsSecrets) {
        invocation.show(ChangeDiff.of(change, null, Instant.now(), showsSecrets), (shown, out) -> DiffView.print(shown, true, out));
    }
}
