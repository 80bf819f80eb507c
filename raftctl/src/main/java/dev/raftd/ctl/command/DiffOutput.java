package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.KeyChange;
import dev.raftd.ctl.kubernetes.ChangeDiff;
import dev.raftd.ctl.kubernetes.DiffView;
import dev.raftd.ctl.view.AuthoredHistory;
import dev.raftd.ctl.view.AuthoredHistory.AuthoredChange;
import java.time.Instant;

/// Prints changes for `--diff`. This is a separate class so that a plain `history` or `watch` does not load the decoder.
final class DiffOutput {
    private DiffOutput() {}

    /// @throws CommandException after all changes, if some cannot be compared
    static int history(Invocation invocation, AuthoredHistory history, boolean showsSecrets) throws CommandException {
        Bytes previous = null;
        String error = null;
        for (AuthoredChange row : history.changes()) {
            KeyChange change = row.change();
            ChangeAuthor author = row.author();
            ChangeDiff diff = ChangeDiff.of(
                    new KeyChange(change.key(), change.value(), change.revision(), change.version(), change.lease(), previous), author,
                    author == null ? null : Instant.ofEpochMilli(author.atMillis()), showsSecrets);
            invocation.show(diff, (shown, out) -> DiffView.print(shown, false, out));
            previous = change.value();
            if (error == null && diff.error() != null) {
                error = "at revision " + diff.revision() + ", " + diff.error();
            }
        }
        if (error != null) {
            throw new CommandException(ExitCode.DAMAGED, "undecodable", error, "'raftctl get KEY --rev N --raw' prints its bytes");
        }
        return ExitCode.OK;
    }

    /// A watch does not report the time of a write. The present is right for a new one, and matches no manager for an old one.
    static void watched(Invocation invocation, KeyChange change, boolean showsSecrets) {
        invocation.show(ChangeDiff.of(change, null, Instant.now(), showsSecrets), (shown, out) -> DiffView.print(shown, true, out));
    }
}
