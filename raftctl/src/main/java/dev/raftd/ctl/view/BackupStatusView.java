package dev.raftd.ctl.view;

import dev.raftd.api.BackupStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.text.DurationText;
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
        out.line(backup.needsAttention() ? Style.BAD : Style.PLAIN, Printable.line("backup: " + backup.location() + extent(backup)
                + (backup.problem() == null ? "" : "; " + backup.problem())));
        if (backup.gap() != null) {
            out.line(Style.BAD, Printable.line("gap: " + backup.gap() + "; run 'raftctl why'"));
        }
        if (backup.notice() != null) {
            out.line(Printable.line("note: " + backup.notice()));
        }
        backup.lost().forEach(lost -> out.line(Style.BAD,
                Printable.line("ALARM rolled_back: " + lost.sentence() + "; 'raftctl why' prints the commands that restore them")));
    }

    private static String extent(BackupStatus backup) {
        if (backup.checking()) {
            return ", being checked by the new leader";
        }
        String lag = DurationText.of(backup.lagMillis());
        return (backup.index() == 0 ? ", nothing is known to be restorable" : ", revision " + backup.revision()) + ", lag " + lag
                + (backup.index() == 0 ? " (assuming the worst)" : "")
                + (backup.lagEntries() == 0 ? "" : ", waiting entries " + backup.lagEntries());
    }
}
