package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Warns about a continuous backup that lags or fails.
record BackupTrouble(ClusterState state) {
    /// Appends the warnings. The backup delays no entry, so a healthy cluster stays healthy.
    Diagnosis addTo(Diagnosis diagnosis) {
        Evidence leader = state.leader();
        if (leader == null || leader.status() == null) {
            return diagnosis;
        }
        List<Cause> causes = new ArrayList<>(diagnosis.causes());
        BackupStatus backup = backup(leader);
        if (backup == null) {
            state.members().stream().filter(member -> backup(member) != null).findFirst()
                    .ifPresent(member -> causes.add(notConfigured(leader, member)));
        } else if (backup.needsAttention()) {
            causes.add(behind(leader, backup));
        }
        return diagnosis.withCauses(diagnosis.healthy(), causes);
    }

    private static @Nullable BackupStatus backup(Evidence member) {
        StatusResponse status = member.status();
        return status == null ? null : status.backup();
    }

    private static Cause notConfigured(Evidence leader, Evidence other) {
        return new Cause(CauseCode.BACKUP_BEHIND, leader.id(),
                "no backup is written, because the leader, " + MemberIds.member(leader.id()) + ", has no --backup-to",
                "start all members with the same --backup-to", List.of(MemberIds.member(other.id()) + " has --backup-to"), 0);
    }

    private static Cause behind(Evidence leader, BackupStatus backup) {
        return Cause.of(CauseCode.BACKUP_BEHIND, leader.id(),
                "the backup to " + backup.location() + " is " + Phrases.time(backup.lagMillis()) + " behind"
                        + (backup.problem() == null ? "" : ": " + backup.problem()),
                MemberIds.member(leader.id()) + ": entries that are not archived: " + backup.lagEntries());
    }
}
