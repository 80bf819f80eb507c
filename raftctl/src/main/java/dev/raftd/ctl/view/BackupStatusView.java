package dev.raftd.ctl.view;

import dev.raftd.api.BackupStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The line about the continuous backup. Prints nothing if no member has one.
final class BackupStatusView {
    private BackupStatusView() {}

    static void print(List<StatusResponse> members, @Nullable StatusResponse leader, LineOutput out) {
        if (members.stream().allMatch(member -> member.backup() == null)) {
            return;
        }
        BackupStatus backup = leader == null ? null : leader.backup();
        if (backup == null) {
            out.line(Style.BAD, leader == null
                    ? "backup: unknown, because no leader answered"
                    : "backup: not written, because the leader has no --backup-to");
            return;
        }
        String lag = backup.lagMillis() == 0 ? "0s" : ViewText.duration(backup.lagMillis());
        out.line(backup.needsAttention() ? Style.BAD : Style.PLAIN,
                Printable.line("backup: " + backup.location() + (backup.index() == 0 ? "" : ", revision " + backup.revision()) + ", lag "
                        + lag + (backup.lagEntries() == 0 ? "" : ", waiting entries " + backup.lagEntries())
                        + (backup.problem() == null ? "" : "; " + backup.problem())));
    }
}
