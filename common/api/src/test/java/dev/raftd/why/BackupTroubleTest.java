package dev.raftd.why;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Alarm;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.BackupStatus.LostRevisions;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BackupTroubleTest extends ThreeMembers {
    private void divergeMemberThree() {
        three.notServingReason = "state_differs";
        three.alarms = List.of(new Alarm("state_differs", "the store of member 3 differs", "replace member 3", null, null));
        one.alarms = List.of(
                new Alarm("invalid_message", "member 3 sent an index beyond the log", "check the memory of member 3", null, null),
                new Alarm("term_jump", "member 2 is far ahead", "stop member 2", null, null));
    }

    @Test
    void aRollbackComesFirstAndExplainsTheMemberFromAnotherMoment() {
        divergeMemberThree();
        one.backup = new BackupStatus("/backup", true, 120, 11, 0, 0, null, false, false, "new", null,
                List.of(new LostRevisions("old", 12, 31, List.of("--timeline", "old"))), null, false);
        List<Cause> causes = newest().causes();
        assertThat(causes).extracting(Cause::code).containsExactly(CauseCode.ROLLED_BACK, CauseCode.STATE_DIFFERS, CauseCode.ALARM);
        assertThat(causes).extracting(Cause::next).noneMatch(next -> next.contains("replace") || next.contains("memory"));
    }

    @Test
    void withoutARollbackTheMemberThatDiffersIsReplaced() {
        divergeMemberThree();
        assertThat(newest().first().next()).contains("replace");
    }

    @Test
    void aSecondWriterIsReportedAtOnce() {
        one.backup = new BackupStatus("/backup", true, 0, 0, 1, 0, "two writers", true, false, null, null, List.of(), null, true);
        assertThat(newest().healthy()).isFalse();
        assertThat(newest().first().sentence()).isEqualTo("two writers");
    }
}
