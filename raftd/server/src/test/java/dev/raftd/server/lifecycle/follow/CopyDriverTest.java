package dev.raftd.server.lifecycle.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Advice;
import dev.raftd.api.FollowStatus;
import dev.raftd.server.lifecycle.follow.SourceException.SourceFault;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.ImportedUsers;
import dev.raftd.server.store.kv.StoreView;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// The cases that the simulation's source does not have.
final class CopyDriverTest extends ScriptedCopy {
    @Test
    void aFullCopyProposesOneEntryPerAttemptAndContinuesWhereItStopped() {
        apply(new Command.Announce(1, "copy", "http://copy", 500));
        send(LongStream.range(2, 100).mapToObj(revision -> created("k" + revision, revision, 1_000)).toList());
        long before = store.appliedIndex();
        assertThat(run("events").problem()).contains("quota", "larger --quota").doesNotContain("delete");
        assertThat(store.appliedIndex() - before).isEqualTo(2);
        apply(new Command.Announce(1, "copy", "http://copy", 1 << 20));
        assertThat(run("events").revision()).isEqualTo(99);
    }

    @Test
    void theNextStepOfAProblemIsNotTakenFromASemicolonInItsFault() {
        refusal = new SourceException(SourceException.SourceFault.REFUSED, "a; b", "do this");
        assertThat(run("events").problemAdvice()).returns("a; b", Advice::fault).matches(advice -> advice.next().startsWith("do this"));
    }

    @Test
    void aCopyWithAFullIndexAdvisesOnlyWhatACopyCanDo() {
        apply(new Command.Announce(1, "copy", "http://copy", 0, 50));
        send(List.of(created("k", 2, 1)));
        assertThat(run("events").problemAdvice().next()).startsWith("restart each member of the copy with a larger heap");
    }

    @Test
    void aSkippedRevisionStopsTheCopyAfterTheEarlierOnes() {
        send(List.of(created("a", 2, 1), created("b", 4, 1)));
        FollowStatus status = run("events");
        assertThat(status.state()).isEqualTo(FollowStatus.STOPPED);
        assertThat(status.revision()).isEqualTo(2);
        assertThat(status.problem()).contains("revision 4 after 2", "start a new copy");
    }

    @Test
    void aStopKeepsTheRevisionOfTheSourceSoThatAPromotionEndsBeyondIt() {
        send(List.of(created("a", 2, 1), created("b", 1_000_009, 1)));
        FollowStatus status = run("events");
        assertThat(status.state()).isEqualTo(FollowStatus.STOPPED);
        assertThat(status.source().revision()).isEqualTo(1_000_009);
        apply(new FollowCommand.Promote(1_000_000));
        assertThat(store.revision()).isEqualTo(2_000_009);
    }

    @Test
    void anEarlierContactDoesNotLowerTheKnownRevisionOfTheSource() {
        apply(new FollowCommand.NoteContact(1, new FollowState.Contact(7, URLS, nowMillis, 50, nowMillis)));
        apply(new FollowCommand.NoteContact(1, new FollowState.Contact(7, URLS, nowMillis, 3, nowMillis)));
        assertThat(driver.status().source().revision()).isEqualTo(50);
    }

    @Test
    void anEventThatDoesNotFitTheKeysStopsTheCopy() {
        send(List.of(created("a", 2, 1), created("a", 3, 1), created("b", 4, 1)));
        FollowStatus status = run("events");
        assertThat(status.state()).isEqualTo(FollowStatus.STOPPED);
        assertThat(status.problem()).contains("revision 3 of the source does not follow");
    }

    @Test
    void aWatchThatOnlyClaimsACompactionIsNoProof() {
        watch.add(new SourceMember.Response(List.of(), false, 9));
        FollowStatus status = run("events");
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(status.problem()).contains("although it has not compacted");
    }

    @Test
    void aMistypedFlagDoesNotStopTheCopyAndACorrectOneReplacesTheStoredUrls() {
        refusal = new SourceException(SourceFault.OTHER_CLUSTER, "belongs to another cluster");
        start(List.of("http://typo"));
        FollowStatus status = run("monitor");
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(status.problem()).isEqualTo("belongs to another cluster");
        refusal = null;
        start(List.of("http://moved"));
        assertThat(run("monitor").problem()).isNull();
        assertThat(store.publish().follow().contact().urls()).containsExactly("http://moved");
    }

    @Test
    void anyAnswerPreventsThePromotionAndOnlyAnUnclearOneCanBeOverridden() {
        assertThat(driver.objectionToPromotion(URLS.getFirst(), true)).contains("still answers");
        for (SourceFault fault : List.of(SourceFault.REFUSED, SourceFault.BROKEN)) {
            refusal = new SourceException(fault, "its reason");
            assertThat(driver.objectionToPromotion(URLS.getFirst(), false)).contains("may still run", "its reason", "--force");
            assertThat(driver.objectionToPromotion(URLS.getFirst(), true)).isNull();
        }
        refusal = new SourceException(SourceFault.UNREACHABLE, "down");
        assertThat(driver.objectionToPromotion(URLS.getFirst(), false)).isNull();
    }

    @Test
    void oneMemberWithAnotherHistoryDoesNotStopTheCopy() {
        damaged = URLS.getFirst();
        send(List.of(created("a", 2, 1), created("b", 3, 1)));
        assertThat(run("events").revision()).isEqualTo(3);
        FollowStatus status = run("monitor");
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
        assertThat(status.source().revision()).isEqualTo(3);
    }

    @Test
    void aFollowerWithAnotherHashCountsOnlyIfAllMembersAgreeWithIt() {
        damaged = URLS.getLast();
        apply(new FollowCommand.RequestVerification());
        assertThat(run("polls").verification().detail()).contains("the copy and https://leader", "because at revision 1, https://follower");
        down = URLS.getFirst();
        apply(new FollowCommand.RequestVerification());
        FollowStatus status = run("polls");
        assertThat(status.verification().verdict()).isEqualTo("unknown");
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
    }

    @Test
    void aResultThatCannotBeStoredDoesNotHashTheSourceAgain() {
        run("polls");
        apply(new FollowCommand.RequestVerification());
        isDiskFull = true;
        assertThat(run("polls").problem()).contains("disk is full");
        isDiskFull = false;
        assertThat(run("polls").verification().verdict()).isEqualTo("equal");
        assertThat(calls).hasSize(1);
    }

    @Test
    void aBugInAPollOrAVerificationIsReportedAndNotRepeatedAtOnce() {
        hasBug = true;
        assertThatThrownBy(() -> run("users")).isInstanceOf(IllegalStateException.class);
        assertThat(driver.status().problem()).contains("internal error");
        apply(new FollowCommand.RequestVerification());
        assertThatThrownBy(() -> run("polls")).isInstanceOf(IllegalStateException.class);
        assertThat(run("polls").verification().verdict()).isEqualTo("unknown");
        assertThat(calls).hasSize(1);
    }

    @Test
    void onlyAVerificationHashesAndItSparesTheLeaderAndRereadsTheLeases() {
        run("polls");
        assertThat(calls).isEmpty();
        leaseSeconds = 50;
        apply(new FollowCommand.RequestVerification());
        assertThat(run("polls").verification().verdict()).isEqualTo("equal");
        assertThat(calls).containsExactly("hash https://follower");
        try (StoreView view = store.view()) {
            assertThat(view.lease(9).ttlSeconds()).isEqualTo(50);
        }
    }

    @Test
    void aVerificationWithoutTheSourceIsUnknownAndStopsNothing() {
        refusal = new SourceException(SourceFault.UNREACHABLE, "down");
        apply(new FollowCommand.RequestVerification());
        FollowStatus status = run("polls");
        assertThat(status.verification().verdict()).isEqualTo("unknown");
        assertThat(status.verifying()).isFalse();
        assertThat(status.state()).isEqualTo(FollowStatus.STANDBY);
    }

    @Test
    void theUsersOfEtcd34AreCopiedByAVerification() {
        version = "3.4.37";
        users = new ImportedUsers(false, 4, List.of(), List.of());
        assertThat(run("polls").warnings()).anyMatch(warning -> warning.contains("etcd 3.4 does not report changes of users"));
        run("users");
        assertThat(store.auth().revision()).isEqualTo(1);
        apply(new FollowCommand.RequestVerification());
        run("polls");
        assertThat(store.auth().revision()).isEqualTo(4);
    }

    @Test
    void theStatusNamesWhatWouldBreakAfterASwitch() {
        send(List.of(created("a", 2, 200), created("b", 2, 200), created("c", 2, 200)));
        run("events");
        apply(new Command.Announce(1, "copy", "http://copy", 1_000));
        assertThat(run("polls").warnings()).satisfiesExactly(warning -> assertThat(warning).contains("the quota is", "raise --quota"),
                warning -> assertThat(warning).contains("603 bytes", "--max-request-bytes"),
                warning -> assertThat(warning).contains("3 puts", "--max-txn-ops"),
                warning -> assertThat(warning).contains("3 voters", "has 1"), warning -> assertThat(warning).contains("may grow to 2 GiB"),
                warning -> assertThat(warning).contains("uses TLS"), warning -> assertThat(warning).contains("NOSPACE"));
        assertThat(driver.status().sourceAlarms())
                .containsExactly(new Advice("the source has the alarm NOSPACE, which is not copied", SwitchWarnings.ALARM_NEXT));
    }
}
