package dev.raftd.server.lifecycle.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Advice;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Outcome;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.store.kv.AuthUser;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.ImportedUsers;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.LeaseCheckpoints;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The cases of forwarding and of a switch that the simulation's source does not have.
final class SwitchStepsTest extends ScriptedCopy {
    private static final Write PUT = Write.put(Bytes.utf8("a"), Bytes.EMPTY);

    /// Returns the step and the detail.
    private String dryRun(boolean skipsClients, SourceMember.SourceUse... reported) {
        if (reported.length > 0) {
            uses.clear();
            uses.addAll(List.of(reported));
        }
        run("events");
        return check(skipsClients);
    }

    private String check(boolean skipsClients) {
        apply(new FollowCommand.RequestSwitch(1L << 40, true, skipsClients, 3_000));
        FollowStatus.SwitchStatus last = run("polls").lastSwitch();
        return last.step() + ": " + last.detail();
    }

    @Test
    void aSwitchImportsTheUsersOfEtcd34Again() {
        version = "3.4.37";
        hasSpaceAlarm = false;
        users = new ImportedUsers(false, 4, List.of(), List.of());
        assertThat(dryRun(true)).startsWith("ready: ");
        assertThat(store.auth().revision()).isEqualTo(4);
        assertThat(driver.status().warnings()).anyMatch(warning -> warning.contains("change none during the switch"));
    }

    @Test
    void clientsThatCannotBeCheckedPreventASwitch() {
        assertThat(dryRun(true)).startsWith("refused: the source has the alarm NOSPACE");
        assertThat(driver.status().lastSwitch().failure())
                .isEqualTo(new Advice("the source has the alarm NOSPACE", SwitchWarnings.ALARM_NEXT));
        hasSpaceAlarm = false;
        assertThat(dryRun(false)).contains("refused: ", "no URL in --follow leads to its member 3", "--skip-client-check");
        closed = "https://replaced";
        start(List.of(URLS.getFirst(), URLS.getLast(), closed));
        assertThat(dryRun(false)).contains("refused: ", "no URL in --follow leads to its member 3");
        closed = "https://member-3";
        start(List.of(URLS.getFirst(), URLS.getLast(), closed));
        assertThat(dryRun(false)).startsWith("ready: ");
        start(URLS);
        voters = 2;
        assertThat(dryRun(false)).startsWith("ready: ").endsWith("no other client uses it");
        down = URLS.getLast();
        assertThat(dryRun(false)).startsWith("refused: the source's clients cannot be checked");
        assertThat(dryRun(true)).startsWith("ready: ").endsWith("its clients were not checked");
    }

    @Test
    void onlyLastingStreamsBeyondTheCopysWatchAreClients() {
        hasSpaceAlarm = false;
        voters = 2;
        SourceMember.SourceUse idle = new SourceMember.SourceUse(5, 0, 0, 0);
        assertThat(dryRun(false, new SourceMember.SourceUse(5, 4, 2, 0), idle)).startsWith("ready: ");
        assertThat(dryRun(false, new SourceMember.SourceUse(5, 0, -1, 0), new SourceMember.SourceUse(5, 0, 1, 0))).startsWith("refused: ");
        assertThat(dryRun(false, new SourceMember.SourceUse(5, 1, 0, 0))).contains("refused: ", "watches: 2, keep-alives: 0");
        assertThat(dryRun(false, new SourceMember.SourceUse(5, 0, 1, 0))).contains("refused: ", "watches: 0, keep-alives: 2");
    }

    @Test
    void metricsThatLackStreamsProveNothing() {
        hasSpaceAlarm = false;
        voters = 2;
        assertThat(dryRun(false)).startsWith("ready: ");
        countedWatch = URLS.get(1 - URLS.indexOf(countedWatch));
        assertThat(check(false)).as("one watch, but on another member").contains("cannot be checked", "own watch");
        countedWatch = "";
        assertThat(check(false)).contains("cannot be checked", "own watch", "--skip-client-check");
        assertThat(dryRun(false, new SourceMember.SourceUse(5, 0, 0, 0, 1))).contains("cannot be checked", "lack some of its streams");
    }

    @ParameterizedTest
    @CsvSource({"3.4.34, true", "3.4.35, true", "3.4.36, false", "3.5.16, true", "3.5.17-x, true", "3.5.18, false", "3.5.160, false"})
    void anUnsafeVersionGetsAWarning(String reported, boolean isUnsafe) {
        version = reported;
        assertThat(run("polls").warnings().toString().contains("3.4.36, 3.5.18")).isEqualTo(isUnsafe);
    }

    @Test
    void theQuotaInTheMetricsCountsIfTheStatusHasNone() {
        hasSpaceAlarm = false;
        voters = 2;
        quotaBytes = 0;
        assertThat(dryRun(true, new SourceMember.SourceUse(5, 0, 0, 1_100))).contains("refused: ", "has 1000 bytes", "quota is 1100");
    }

    @Test
    void aCopyThatLagsDoesNotSwitch() {
        hasSpaceAlarm = false;
        writesAfterHash = 1;
        assertThat(dryRun(true)).startsWith("refused: the copy lags by more than 200 ms");
    }

    @Test
    void aVerificationAvoidsTheMemberWhoseEventsForwardedWritesAwait() {
        // the first watch ends, and the second one moves to the next URL
        start(List.of(URLS.getFirst(), "https://watched", URLS.getLast()));
        run("events");
        apply(new FollowCommand.RequestVerification());
        run("polls");
        assertThat(calls).containsExactly("hash " + URLS.getLast());
    }

    private void advanceTo(SwitchStep... steps) {
        apply(new FollowCommand.RequestSwitch(1L << 40, false, true, 20_000));
        long request = store.appliedIndex();
        for (SwitchStep step : steps) {
            apply(new FollowCommand.AdvanceSwitch(1, request, step, "", store.revision(), 0));
        }
        alarms.add(store.publish().follow().attempt().fence());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChoiceOfForwardingCancelsTheChecks(boolean isOn) {
        hasSpaceAlarm = false;
        advanceTo();
        onConnect = () -> apply(new FollowCommand.SetForwarding(isOn));
        FollowStatus status = run("polls");
        assertThat(status.state()).isEqualTo(isOn ? FollowStatus.FORWARDING : FollowStatus.STANDBY);
        assertThat(status.lastSwitch().step()).isEqualTo(FollowStatus.SwitchStatus.REFUSED);
        assertThat(calls).doesNotContain("raise");
    }

    private Result<WriteResult> forward(Requester requester, Command command) {
        apply(new FollowCommand.SetForwarding(true));
        return driver.forwarder().change(requester, command, false).orElseThrow();
    }

    private Failure failureOf(Command command) {
        return ((Result.Failed<WriteResult>) forward(Requester.MEMBER, command)).failure();
    }

    @Test
    void aFullCopyForwardsNoPut() {
        apply(new FollowCommand.CopyEvents(1, 2, 0, true, List.of(created("a", 2, 1_000))));
        apply(new Command.Announce(1, "copy", "http://copy", 500));
        assertThat(failureOf(PUT).code()).isEqualTo(ErrorCode.STORE_FULL);
        assertThat(calls).isEmpty();
    }

    @Test
    void aWriteThatTheCopyDoesNotGetOrGetsDifferentlyHasAnUnknownOutcome() {
        answer = new SourceChanges.SourceEffect(2, true, true, 0);
        assertThat(failureOf(PUT).outcome()).isEqualTo(Outcome.UNKNOWN);
        onSleep = () -> apply(new FollowCommand.CopyEvents(1, 2, 0, true, List.of(created("other", 2, 0))));
        assertThat(failureOf(PUT).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void aWriteThatAnUnfencedSourceAppliesAfterTheSwitchIsNotAcknowledged() {
        answer = new SourceChanges.SourceEffect(2, true, true, 0);
        onSleep = () -> {
            advanceTo(SwitchStep.PAUSING, SwitchStep.DONE);
            apply(PUT);
        };
        assertThat(failureOf(PUT).outcome()).isEqualTo(Outcome.UNKNOWN);
    }

    @Test
    void aWriteWaitsAsLongAsTheSwitchMayPauseAndAKeepAliveNotAtAll() {
        advanceTo(SwitchStep.PAUSING);
        long startMillis = nowMillis;
        assertThat(driver.forwarder().lease(9, true, () -> null)).contains(new Result.Ok<>(new SourceMember.SourceLease(5, 5)));
        assertThat(nowMillis).isEqualTo(startMillis);
        assertThat(failureOf(PUT).outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(nowMillis - startMillis).isGreaterThan(20_000);
        assertThat(calls).isEmpty();
    }

    @Test
    void callsShareOneConnectionAndKeepItWhileTheSourceIsFull() {
        answer = new SourceChanges.SourceFailure(Failure.unknown(ErrorCode.STORE_FULL, "full"));
        onConnect = () -> {
            onConnect = () -> {};
            assertThat(failureOf(PUT).detail()).contains("takes too long");
        };
        failureOf(PUT);
        failureOf(PUT);
        assertThat(connections).isOne();
    }

    @Test
    void theRightToALeaseIsCheckedOnTheSourcesCurrentKeys() {
        users = new ImportedUsers(true, 4, List.of(new AuthUser("app", new SecretHash(Bytes.EMPTY), true, List.of(), 4)), List.of());
        apply(new FollowCommand.CopyUsers(1, users));
        sourceRevision = 2;
        onSleep = () -> apply(
                new FollowCommand.CopyEvents(1, 2, 0, true, List.of(new KeyValue(Bytes.utf8("protected"), Bytes.EMPTY, 2, 2, 1, 9))));
        assertThat(forward(new Requester.User("app", 4), new Command.RevokeLease(9)))
                .matches(result -> result instanceof Result.Ok<WriteResult>(WriteResult.WriteRefused refused) && refused.auth() != null);
        assertThat(calls).isEmpty();
    }

    @Test
    void aStoppedSourceReleasesALeaseOnlyIfAllItsVotersWereSeen() {
        apply(new FollowCommand.CopyLeases(1, List.of(new Command.GrantLease(9, 5)), List.of()));
        advanceTo(SwitchStep.PAUSING, SwitchStep.DONE);
        leases.lead(1, List.of(new Lease(9, 5, 1)), LeaseCheckpoints.NONE);
        assertThat(leases.ticked(100, _ -> true)).isEmpty();
        run("leases");
        closed = "https";
        assertThat(run("leases").problem()).contains("cannot expire", "follow finish");
        assertThat(leases.ticked(200, _ -> true)).isEmpty();

        closed = "none";
        voters = 2;
        run("leases");
        closed = "https";
        run("leases");
        assertThat(leases.ticked(300, _ -> true)).hasSize(1);
    }

    @Test
    void aSourceThatIsSilentAfterTheSwitchIsReportedAndAStoppedOneIsNot() {
        advanceTo(SwitchStep.PAUSING, SwitchStep.DONE);
        down = "https";
        assertThat(run("fence").problem()).contains("its fence cannot be checked");
        closed = "https";
        assertThat(run("fence").problem()).isNull();
    }

    @Test
    void aSpaceAlarmMakesTheLeaderProveTheFence() {
        advanceTo(SwitchStep.PAUSING, SwitchStep.DONE);
        hasSpaceAlarm = false;
        run("fence");
        assertThat(calls).isEmpty();
        hasSpaceAlarm = true;
        answer = new SourceChanges.SourceRefusal(StoreRefusal.LEASE_NOT_FOUND);
        assertThat(run("fence").problem()).contains("cannot be fenced again");
        assertThat(calls).containsSubsequence("clear", "raise");
    }
}
