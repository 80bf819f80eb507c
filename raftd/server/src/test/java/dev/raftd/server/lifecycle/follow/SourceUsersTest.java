package dev.raftd.server.lifecycle.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Outcome;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.AuthUser;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.ImportedUsers;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Nothing that a copy serves or forwards is newer than its users.
final class SourceUsersTest extends ScriptedCopy {
    private static final Write PUT = Write.put(Bytes.utf8("a"), Bytes.EMPTY);
    private static final Requester APP = new Requester.User("app", 4);

    /// Authentication is enabled, and each of these users has the role root.
    private static ImportedUsers admins(long revision, String... names) {
        return new ImportedUsers(true, revision,
                Stream.of(names).map(name -> new AuthUser(name, SecretHash.NONE, true, List.of(AuthState.ROOT), revision)).toList(),
                List.of());
    }

    private void bothHave(ImportedUsers both) {
        users = both;
        apply(new FollowCommand.CopyUsers(1, both));
    }

    /// Runs the task of the users whenever another one waits.
    private void downloadWhileWaiting() {
        onSleep = () -> {
            var _ = driver.tasks().stream().filter(task -> task.thread().equals("follow-users")).findFirst().orElseThrow().run()
                    .getAsLong();
        };
    }

    private Result<WriteResult> forward(Requester requester, Command command) {
        apply(new FollowCommand.SetForwarding(true));
        return driver.forwarder().change(requester, command, false).orElseThrow();
    }

    private Result<StoreView> read() {
        List<Result<StoreView>> results = new ArrayList<>();
        driver.read(results::add);
        run("reads");
        return results.getFirst();
    }

    @Test
    void anEventWaitsForAnEnableThatKeepsTheAuthRevision() {
        bothHave(new ImportedUsers(false, 4, admins(4, "root").users(), List.of()));
        users = admins(4, "root");
        send(List.of(created("secret", 2, 1)));
        FollowStatus held = run("events");
        assertThat(held.revision()).isOne();
        assertThat(held.problem()).contains("users or roles have changed", "holds back");

        downloadWhileWaiting();
        assertThat(run("events").revision()).isEqualTo(2);
        assertThat(store.auth().isEnabled()).isTrue();
    }

    @Test
    void aSourceThatDoesNotTellItsUsersHoldsEverythingBackUntilItDoes() {
        bothHave(admins(4, "root", "app"));
        deniesUsers = true;
        send(List.of(created("secret", 2, 1)));
        FollowStatus held = run("events");
        assertThat(held.revision()).isOne();
        assertThat(held.problem()).isEqualTo("denies access; grant the role root");
        assertThat(read()).isInstanceOf(Result.Failed.class);
        assertThat(((Result.Failed<WriteResult>) forward(APP, PUT)).failure().outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(calls).isEmpty();

        deniesUsers = false;
        assertThat(run("events").revision()).isEqualTo(2);
    }

    @Test
    void aSourceWithOlderUsersConfirmsNothing() {
        bothHave(admins(4, "root"));
        users = admins(3, "root");
        send(List.of(created("secret", 2, 1)));
        FollowStatus held = run("events");
        assertThat(held.revision()).isOne();
        assertThat(held.problem()).contains("auth revision is 3, but the copy has 4");
    }

    @Test
    void onlyNewEventsOfASourceWithAuthenticationCostAnEntryAndABacklogSharesIt() {
        send(List.of(created("open", 2, 1)));
        assertThat(run("events").revision()).isEqualTo(2);
        assertThat(read()).isInstanceOf(Result.Ok.class);
        bothHave(admins(4, "root"));
        run("events");
        assertThat(authCalls).isZero();

        LongStream.rangeClosed(3, 100).forEach(revision -> send(List.of(created("k" + revision, revision, 1))));
        assertThat(run("events").revision()).isEqualTo(100);
        assertThat(authCalls).isEqualTo(2);
    }

    @Test
    void etcd34IsCopiedOnlyWithoutAuthentication() {
        version = "3.4.37";
        send(List.of(created("open", 2, 1)));
        assertThat(run("events").revision()).isEqualTo(2);
        users = admins(4, "root");
        send(List.of(created("secret", 3, 1)));
        downloadWhileWaiting();
        FollowStatus held = run("events");
        assertThat(held.revision()).isEqualTo(2);
        assertThat(held.problem()).contains("etcd 3.4 does not report changes of users", "upgrade the source to etcd 3.5");

        version = "3.5.30";
        assertThat(run("events").revision()).isEqualTo(3);
    }

    @Test
    void aNewLeaseWaitsForTheUsers() {
        users = admins(4, "root");
        run("polls");
        assertThat(store.publish().leaseCount()).isZero();
        downloadWhileWaiting();
        nowMillis += 10_000;
        run("polls");
        assertThat(store.publish().leaseCount()).isOne();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1})
    void aLinearizableReadOnAnyMemberHasTheCurrentUsers(long term) {
        bothHave(admins(4, "root", "app"));
        leadingTerm = term;
        users = admins(5, "root");
        downloadWhileWaiting();
        try (StoreView view = ((Result.Ok<StoreView>) read()).value()) {
            assertThat(view.auth().users()).containsOnlyKeys("root");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeOfADeletedUserIsNotSent(boolean isGrant) {
        bothHave(admins(4, "root", "app"));
        users = admins(5, "root");
        downloadWhileWaiting();
        assertThat(forward(APP, isGrant ? new Command.GrantLease(3, 5) : PUT))
                .matches(result -> result instanceof Result.Ok<WriteResult>(WriteResult.WriteRefused refused) && refused.auth() != null);
        assertThat(calls).isEmpty();
    }

    @Test
    void aKeepAliveIsCheckedAgainstTheCurrentUsers() {
        bothHave(admins(4, "root", "app"));
        apply(new FollowCommand.SetForwarding(true));
        users = admins(5, "root");
        downloadWhileWaiting();
        Failure denied = Failure.notApplied(ErrorCode.UNAUTHENTICATED, "deleted");
        assertThat(driver.forwarder().lease(9, true, () -> store.auth().user("app") == null ? denied : null))
                .contains(new Result.Failed<>(denied));
    }

    @Test
    void aKeepAliveDoesNotFailDuringALongDownload() {
        bothHave(admins(4, "root", "app"));
        apply(new FollowCommand.SetForwarding(true));
        users = admins(5, "root", "app", "new");
        Failure reached = Failure.notApplied(ErrorCode.UNAUTHENTICATED, "the known users were asked");
        assertThat(driver.forwarder().lease(9, true, () -> reached)).contains(new Result.Failed<>(reached));
    }

    @Test
    void anOpenCopyIsLockedOutUntilItHasTheUsersOfItsSource() {
        run("lockout");
        assertThat(driver.lockout()).isNull();
        version = "3.4.37";
        users = admins(4, "root");
        assertThat(run("lockout").problem()).isEqualTo(driver.lockout()).contains("the source has authentication", "refuses all clients");

        version = "3.5.30";
        run("lockout");
        assertThat(driver.lockout()).contains("until it has downloaded");
        leadingTerm = 0;
        run("users");
        assertThat(store.auth().isEnabled()).isTrue();
        assertThat(driver.lockout()).isNull();
        run("lockout");
        assertThat(storedLockout).isNull();
    }

    @Test
    void aLockoutOutlastsAFullDiskAndARestartWhileTheSourceIsDown() {
        users = admins(4, "root");
        isDiskFull = true;
        run("lockout");
        assertThat(driver.lockout()).isNotNull();
        isDiskFull = false;
        run("lockout");

        down = "https";
        start(List.of());
        assertThat(driver.lockout()).contains("delete wal/lacks-users");
        run("lockout");
        assertThat(driver.lockout()).isNotNull();

        down = "none";
        users = ImportedUsers.NONE;
        run("lockout");
        assertThat(driver.lockout()).isNull();
        assertThat(storedLockout).isNull();
    }

    @Test
    void aLockoutBeginsAlthoughTheCallForTheUsersFailsAndOutlastsAStop() {
        users = admins(4, "root");
        deniesUsers = true;
        run("lockout");
        assertThat(driver.lockout()).contains("has enabled authentication");

        apply(new FollowCommand.StopCopying(1, 1, "the source has compacted"));
        assertThat(run("lockout").problem()).startsWith("the source has compacted; this member refuses all clients").contains("new copy");
    }

    @Test
    void aUrlOfAnotherClusterDoesNotHideTheSourcesAuthentication() {
        refusal = new SourceException(SourceException.SourceFault.UNAUTHORIZED, "needs a login");
        foreign = URLS.getFirst();
        run("lockout");
        assertThat(driver.lockout()).startsWith("needs a login");
    }

    @Test
    void aSourceThatIsDownLocksNoCopyOut() {
        down = "https";
        run("lockout");
        assertThat(driver.lockout()).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theResultOfAWriteIsWithheldOnlyIfItsOwnUserIsDeletedMeanwhile(boolean isDeleted) {
        bothHave(admins(4, "root", "app", "other"));
        answer = new SourceChanges.SourceEffect(2, true, true, 0);
        onApply = () -> {
            bothHave(admins(5, "root", isDeleted ? "other" : "app"));
            apply(new FollowCommand.CopyEvents(1, 2, 0, true, List.of(created("a", 2, 0))));
        };
        Result<WriteResult> result = forward(APP, PUT);
        if (isDeleted) {
            Failure failure = ((Result.Failed<WriteResult>) result).failure();
            assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
            assertThat(failure.detail()).contains("withheld");
        } else {
            assertThat(((Result.Ok<WriteResult>) result).value()).isInstanceOf(WriteResult.Applied.class);
        }
    }
}
