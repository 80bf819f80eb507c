package dev.raftd.ctl.kv;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.api.KeyChange;
import dev.raftd.ctl.kubernetes.ChangeDiff;
import dev.raftd.ctl.kubernetes.DiffView;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.AuthoredChange;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints changes for `--diff`. This is a separate class so that a plain `history` or `watch` does not load the decoder.
public final class DiffOutput {
    private final Invocation invocation;
    private final boolean showsSecrets;
    private final boolean showsKeys;
    private @Nullable String error;
    private long truncatedRevision;

    /// A difference as `history` prints it.
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record DatedDiff(@JsonUnwrapped ChangeDiff diff, @Nullable Long atMillis, @Nullable String user) {}

    /// For `history`.
    public DiffOutput(Invocation invocation, boolean showsKeys, boolean showsSecrets) {
        this.invocation = invocation;
        this.showsKeys = showsKeys;
        this.showsSecrets = showsSecrets;
    }

    /// Prints the next page, whose changes have their previous values.
    public void print(List<AuthoredChange> page) {
        for (AuthoredChange row : page) {
            Long atMillis = row.atMillis();
            ChangeDiff diff = ChangeDiff.of(row.change(), row.author(), atMillis == null ? null : Instant.ofEpochMilli(atMillis),
                    showsSecrets);
            invocation.show(new DatedDiff(diff, atMillis, row.user()),
                    (_, out) -> DiffView.print(diff, showsKeys, row.timeAndClient(), out));
            truncatedRevision = diff.isTruncated() ? diff.revision() : truncatedRevision;
            if (error == null && diff.error() != null) {
                error = (showsKeys ? "for " + Printable.quoted(diff.key()) + " " : "") + "at revision " + diff.revision() + ", "
                        + diff.error();
            }
        }
    }

    /// @throws CommandException if some changes could not be compared
    public void end() throws CommandException {
        if (error != null) {
            throw new CommandException(ExitCode.DAMAGED, "undecodable", error, "'raftctl get KEY --at N --raw' prints its bytes");
        }
        if (truncatedRevision != 0) {
            throw CommandException.incomplete("revision " + truncatedRevision + " has more differences than are shown",
                    "compare the outputs of 'raftctl get KEY --at N --decode yaml'");
        }
    }

    /// A watch does not report the time of a write. The present is right for a new one, and matches no manager for an old one.
    public static void watched(Invocation invocation, KeyChange change, boolean showsSecrets) {
        invocation.show(ChangeDiff.of(change, null, Instant.now(), showsSecrets), (shown, out) -> DiffView.print(shown, true, "", out));
    }
}
