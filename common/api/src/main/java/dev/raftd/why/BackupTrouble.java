package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.BackupStatus.LostRevisions;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.condition.Effects;
import dev.raftd.text.DurationText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reports a continuous backup that lags, fails or has a gap, and a rollback that the archive has revealed.
record BackupTrouble(ClusterState state) {
    /// Members whose volumes went back to different moments cause these, although none of them is faulty.
    private static final Set<Effects> ALARMS_OF_ROLLBACK = Set.of(Effects.INVALID_MESSAGE, Effects.ENTRIES_MISSING, Effects.DIVERGED,
            Effects.STORES_DIFFER);
    private static final Set<CauseCode> CAUSES_OF_ROLLBACK = Set.of(CauseCode.STATE_DIFFERS, CauseCode.LOST_DATA);

    /// Puts a rollback first, because each write and each replaced member makes it harder to undo.
    Diagnosis withRollbackFirst(Diagnosis diagnosis) {
        List<Cause> causes = new ArrayList<>(diagnosis.causes().stream().filter(cause -> cause.code() == CauseCode.ROLLED_BACK).toList());
        if (causes.isEmpty()) {
            return diagnosis;
        }
        List<String> explained = state.members().stream().flatMap(BackupTrouble::alarmsOfRollback).map(Cause::sentence).toList();
        diagnosis.causes().stream().filter(cause -> cause.code() != CauseCode.ROLLED_BACK && !explained.contains(cause.sentence()))
                .map(cause -> CAUSES_OF_ROLLBACK.contains(cause.code()) ? fromOtherMoment(cause) : cause).forEach(causes::add);
        return diagnosis.withCauses(false, causes);
    }

    private static Stream<Cause> alarmsOfRollback(Evidence member) {
        return ProcessTrouble.alarmsOf(member).filter(alarm -> ALARMS_OF_ROLLBACK.contains(Effects.of(alarm)))
                .map(alarm -> ProcessTrouble.cause(member, alarm));
    }

    private static Cause fromOtherMoment(Cause cause) {
        return new Cause(cause.code(), cause.member(),
                MemberIds.member(cause.member()) + " does not serve; its volume may have gone back to another moment than the others",
                "keep its data, which may have lost writes, and resolve the rollback first; a restore includes this member",
                cause.evidence(), 0);
    }

    /// The backup delays no entry, so its causes follow those of a cluster that has other trouble.
    Diagnosis addTo(Diagnosis diagnosis) {
        Evidence leader = state.leader();
        if (leader == null || leader.status() == null) {
            return diagnosis;
        }
        List<Cause> causes = new ArrayList<>();
        BackupStatus backup = backup(leader);
        // a follower may not have applied the clearing of the alarm yet
        Stream.concat(Stream.of(leader), state.members().stream()).map(BackupTrouble::backup).filter(Objects::nonNull).findFirst()
                .ifPresent(known -> known.lost().forEach(lost -> causes.add(rolledBack(lost))));
        if (backup == null) {
            state.members().stream().filter(member -> backup(member) != null).findFirst()
                    .ifPresent(member -> causes.add(notConfigured(leader, member)));
        } else if (backup.contested()) {
            causes.add(new Cause(CauseCode.BACKUP_BEHIND, leader.id(), String.valueOf(backup.problem()),
                    "decide which cluster keeps the archive, and give the other one its own --backup-to; do not restore", List.of(), 0));
        } else if (backup.needsAttention()) {
            causes.add(behind(leader, backup));
        }
        if (backup != null && backup.gap() != null) {
            causes.add(new Cause(CauseCode.BACKUP_BEHIND, leader.id(), backup.gap() + ", so those moments cannot be restored",
                    "if a copy of the archive has the missing files, put them back; to do without them, run 'raftctl backup accept'",
                    List.of(), 0));
        }
        return diagnosis.withProblems(causes, code -> !diagnosis.healthy() && code != CauseCode.IN_FLIGHT);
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

    private static Cause rolledBack(LostRevisions lost) {
        return new Cause(CauseCode.ROLLED_BACK, 0, lost.sentence(), "to get them back, run 'raftd restore ARCHIVE "
                + String.join(" ", lost.restoreOptions()) + "' for each member, as 'raftctl why' prints it; to do without them, run "
                + "'raftctl backup clear-alarm'", List.of(), 0);
    }

    private static Cause behind(Evidence leader, BackupStatus backup) {
        String extent = backup.index() == 0
                ? " has no revision of this cluster that is known to be restorable"
                : " is " + DurationText.of(backup.lagMillis()) + " behind, at revision " + backup.revision();
        String next = backup.foreign()
                ? "check that the right volume is mounted; restore the archive if it has the data that you want, "
                        + "and otherwise give this cluster another --backup-to"
                : CauseCode.BACKUP_BEHIND.next();
        return new Cause(CauseCode.BACKUP_BEHIND, leader.id(),
                "the backup to " + backup.location() + extent + (backup.problem() == null ? "" : ": " + backup.problem()),
                next, List.of(MemberIds.member(leader.id()) + ": entries that are not archived: " + backup.lagEntries()), 0);
    }
}
