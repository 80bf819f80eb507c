package dev.raftd.server.store.kv;

import static dev.raftd.server.store.kv.KeyPermission.Type.READ;
import static dev.raftd.server.store.kv.KeyPermission.Type.READWRITE;
import static dev.raftd.server.store.kv.KeyPermission.Type.WRITE;
import static dev.raftd.server.store.kv.StoreDriver.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.AuthEntries;
import dev.raftd.api.Bytes;
import dev.raftd.backup.StoreTally;
import dev.raftd.raftpb.CodecException;
import dev.raftd.server.store.kv.AuthRefusal.Reason;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A store with authentication enabled, in which user `ann` has the role `app`.
final class AuthStoreTest {
    private static final SecretHash HASH = new SecretHash(Bytes.utf8("secret-hash"));
    private static final ProposalOrigin ORIGIN = new ProposalOrigin(1, 2, 3);

    private StoreDriver driver = new StoreDriver();

    @BeforeEach
    void enable() {
        driver.level = FormatLevel.AUTH;
        List.of(new AuthCommand.AddUser("root", HASH, false), new AuthCommand.GrantRole("root", "root"),
                new AuthCommand.AddUser("ann", HASH, false), new AuthCommand.AddRole("app"), new AuthCommand.GrantRole("ann", "app"),
                new AuthCommand.Enable()).forEach(driver::applied);
    }

    private AuthState auth() {
        return driver.store.publish().auth();
    }

    private Requester user(String name) {
        return new Requester.User(name, auth().revision());
    }

    private @Nullable AuthRefusal refusal(Requester requester, Command command, @Nullable RequestId id) {
        if (driver.write(requester, command, id).result() instanceof WriteResult.WriteRefused refused) {
            assertThat(refused.refusal()).isEqualTo(StoreRefusal.AUTH);
            return refused.auth();
        }
        return null;
    }

    private @Nullable Reason run(Requester requester, Command command) {
        AuthRefusal refusal = refusal(requester, command, null);
        return refusal == null ? null : refusal.reason();
    }

    private @Nullable Reason asAnn(Command command) {
        return run(user("ann"), command);
    }

    private void asRoot(Command command) {
        assertThat(run(user("root"), command)).isNull();
    }

    private static KeyPermission permission(KeyPermission.Type type, String key, String end) {
        return new KeyPermission(type, Bytes.utf8(key), Bytes.utf8(end));
    }

    private void grant(KeyPermission.Type type, String key, String end) {
        asRoot(new AuthCommand.GrantPermission("app", permission(type, key, end)));
    }

    private boolean annReads(String from, String to) {
        return auth().authorize(user("ann"), Requirement.read(new KeyRange(Bytes.utf8(from), Bytes.utf8(to)))) == null;
    }

    private static Write putWithLease(String key, long lease) {
        return Write.of(new Operation.Put(Bytes.utf8(key), Bytes.EMPTY, lease, false));
    }

    @Test
    void theAuthRevisionCountsChangesAsInEtcd() {
        assertThat(AuthState.EMPTY.revision()).isEqualTo(1);
        assertThat(auth().revision()).isEqualTo(6);
        asRoot(new AuthCommand.Enable());
        asRoot(new AuthCommand.GrantRole("ann", "app"));
        asRoot(new AuthCommand.Login("ann", 6, HASH));
        assertThat(auth().revision()).isEqualTo(6);
        grant(READ, "a", "");
        grant(READ, "a", "");
        asRoot(new AuthCommand.Disable());
        asRoot(new AuthCommand.Disable());
        assertThat(auth().revision()).isEqualTo(9);
        assertThat(driver.store.publish().revision()).isEqualTo(1);
    }

    private void assertFails(AuthCommand command, Reason reason) {
        AuthState before = auth();
        assertThat(run(user("root"), command)).as(command.toString()).isEqualTo(reason);
        assertThat(auth()).isSameAs(before);
    }

    @Test
    void aFailedCommandReportsEtcdsErrorAndChangesNothing() {
        assertFails(new AuthCommand.AddUser("", HASH, false), Reason.USER_NAME_EMPTY);
        assertFails(new AuthCommand.AddUser("ann", HASH, false), Reason.USER_EXISTS);
        assertFails(new AuthCommand.DeleteUser("root"), Reason.ROOT_PROTECTED);
        assertFails(new AuthCommand.DeleteUser("bob"), Reason.USER_NOT_FOUND);
        assertFails(new AuthCommand.ChangePassword("bob", HASH), Reason.USER_NOT_FOUND);
        assertFails(new AuthCommand.GrantRole("bob", "none"), Reason.USER_NOT_FOUND);
        assertFails(new AuthCommand.GrantRole("ann", "none"), Reason.ROLE_NOT_FOUND);
        assertFails(new AuthCommand.RevokeRole("root", "root"), Reason.ROOT_PROTECTED);
        assertFails(new AuthCommand.RevokeRole("ann", "root"), Reason.ROLE_NOT_GRANTED);
        assertFails(new AuthCommand.AddRole(""), Reason.ROLE_NAME_EMPTY);
        assertFails(new AuthCommand.AddRole("app"), Reason.ROLE_EXISTS);
        assertFails(new AuthCommand.DeleteRole("root"), Reason.ROOT_PROTECTED);
        assertFails(new AuthCommand.GrantPermission("root", permission(READ, "a", "")), Reason.ROLE_NOT_FOUND);
        assertFails(new AuthCommand.RevokePermission("app", Bytes.utf8("a"), Bytes.EMPTY), Reason.PERMISSION_NOT_GRANTED);
        asRoot(new AuthCommand.Disable());
        assertFails(new AuthCommand.Login("ann", auth().revision(), HASH), Reason.NOT_ENABLED);
        asRoot(new AuthCommand.RevokeRole("root", "root"));
        assertFails(new AuthCommand.Enable(), Reason.ROOT_ROLE_MISSING);
        asRoot(new AuthCommand.DeleteUser("root"));
        assertFails(new AuthCommand.Enable(), Reason.ROOT_USER_MISSING);
    }

    @Test
    void aPermissionWithAnEmptyRangeIsRefused() {
        for (KeyPermission empty : List.of(permission(READ, "", ""), permission(READ, "", "\0"), permission(READ, "b", "b"),
                permission(READ, "b", "a"))) {
            assertFails(new AuthCommand.GrantPermission("app", empty), Reason.INVALID_RANGE);
        }
    }

    @Test
    void grantingTheSecondOfTwoRangesWithOneStartReplacesIt() {
        grant(READ, "a", "b");
        grant(READWRITE, "a", "c");
        assertThat(asAnn(put("b", "1"))).isNull();
        grant(READ, "a", "c");
        assertThat(auth().role("app").permissions()).containsExactly(permission(READ, "a", "b"), permission(READ, "a", "c"));
        assertThat(asAnn(put("b", "2"))).isEqualTo(Reason.PERMISSION_DENIED);
    }

    @Test
    void theWholeRangeMustBeCoveredByTheUnionOfAllRoles() {
        grant(READ, "app/", "app0");
        grant(READ, "k", "");
        grant(READ, "m", "n");
        grant(WRITE, "o", "\0");
        asRoot(new AuthCommand.AddRole("more"));
        asRoot(new AuthCommand.GrantPermission("more", permission(READWRITE, "n", "o")));
        asRoot(new AuthCommand.GrantRole("ann", "more"));
        assertThat(annReads("app/x", "app0")).isTrue();
        assertThat(annReads("application/x", "application/x\0")).isFalse();
        assertThat(annReads("k", "k\0")).isTrue();
        assertThat(annReads("k", "")).as("from a readable key to the end").isFalse();
        assertThat(annReads("m", "o")).as("adjacent ranges").isTrue();
        assertThat(annReads("m", "o\0")).as("WRITE does not include READ").isFalse();
        asRoot(new AuthCommand.DeleteRole("more"));
        assertThat(annReads("m", "o")).isFalse();
        assertThat(auth().user("ann").roles()).containsExactly("app");
    }

    @Test
    void aForbiddenKeyIsFoundAtAnyDepthAndInEitherBranch() {
        grant(READWRITE, "a", "");
        KeyRange forbidden = KeyRange.of(Bytes.utf8("z"));
        Write comparing = new Write(List.of(Compare.modRevision(forbidden.from(), 0)), List.of(), List.of());
        for (Operation operation : List.of(put("z", "1"), new Operation.Delete(forbidden, false), RangeQuery.of(forbidden), comparing)) {
            Operation nested = operation;
            for (int depth = 0; depth < 4; depth++) {
                assertThat(asAnn(new Write(List.of(), List.of(put("a", "1")), List.of(nested)))).isEqualTo(Reason.PERMISSION_DENIED);
                assertThat(asAnn(new Write(List.of(), List.of(put("a", "1"), nested), List.of()))).isEqualTo(Reason.PERMISSION_DENIED);
                nested = depth % 2 == 0 ? Write.of(nested) : new Write(List.of(), List.of(), List.of(nested));
            }
        }
        assertThat(driver.store.publish().revision()).isEqualTo(1);
    }

    @Test
    void thePreviousValueNeedsReadAlsoInANestedTransaction() {
        grant(WRITE, "a", "");
        Bytes key = Bytes.utf8("a");
        assertThat(asAnn(put("a", "1"))).isNull();
        for (Operation operation : List.of(new Operation.Put(key, key, 0L, true), new Operation.Delete(KeyRange.of(key), true))) {
            assertThat(refusal(user("ann"), Write.of(Write.of(operation)), null).message())
                    .isEqualTo("user \"ann\" lacks READ on key \"a\"");
        }
    }

    @Test
    void aLeaseWithAForbiddenKeyCannotBeUsedReadOrRevoked() {
        grant(READWRITE, "a", "c");
        assertThat(asAnn(new Command.GrantLease(7, 60))).isNull();
        assertThat(asAnn(putWithLease("a", 7))).isNull();
        asRoot(putWithLease("z", 7));
        assertThat(asAnn(Write.of(putWithLease("b", 7)))).isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(refusal(user("ann"), new Command.RevokeLease(7), null).message())
                .isEqualTo("user \"ann\" lacks WRITE on every key of lease 7");
        try (StoreView view = driver.view()) {
            assertThat(view.authorize(user("ann"), List.of(new Requirement.LeaseKeys(READ, 7))).reason())
                    .isEqualTo(Reason.PERMISSION_DENIED);
        }
        asRoot(put("z", "without the lease"));
        assertThat(asAnn(new Command.RevokeLease(7))).isNull();
    }

    @Test
    void theKeysOfALeaseMayBeSpreadOverGrantsButNotLieBetweenThem() {
        grant(WRITE, "a", "c");
        grant(WRITE, "c", "");
        grant(WRITE, "e", "g");
        grant(WRITE, "x", "\0");
        asRoot(new Command.GrantLease(7, 60));
        asRoot(new Command.GrantLease(8, 60));
        asRoot(putWithLease("d", 8));
        List.of("a", "b", "c", "e", "f").forEach(key -> asRoot(putWithLease(key, 7)));
        assertThat(asAnn(putWithLease("y", 7))).isNull();
        for (String forbidden : List.of("0", "c\0", "d", "g", "w")) {
            asRoot(putWithLease(forbidden, 7));
            assertThat(asAnn(putWithLease("a", 7))).as(forbidden).isEqualTo(Reason.PERMISSION_DENIED);
            asRoot(StoreDriver.delete(forbidden));
            assertThat(asAnn(putWithLease("a", 7))).as(forbidden).isNull();
        }
    }

    private @Nullable StoreRefusal inSession(Requester requester, long session, long sequence, Write write) {
        WriteResult result = driver.write(requester, write, new RequestId.SessionRequestId(session, sequence)).result();
        return result instanceof WriteResult.WriteRefused refused ? refused.refusal() : null;
    }

    @Test
    void aSessionBelongsToItsUserWhileAuthenticationIsEnabled() throws CodecException {
        grant(WRITE, "a", "");
        long session = driver.write(user("ann"), new Command.OpenSession(), null).index();
        assertThat(inSession(user("ann"), session, 1, put("a", "1"))).isNull();
        driver = new StoreDriver(StoreDriver.decode(StoreDriver.snapshot(driver.store), 100));
        driver.level = FormatLevel.AUTH;
        assertThat(inSession(user("root"), session, 1, put("a", "1"))).isEqualTo(StoreRefusal.SESSION_EXPIRED);
        assertThat(inSession(user("root"), session, 2, put("a", "other"))).isEqualTo(StoreRefusal.SESSION_EXPIRED);
        assertThat(inSession(user("ann"), session, 2, put("a", "2"))).isNull();
        asRoot(new AuthCommand.Disable());
        assertThat(inSession(Requester.ANONYMOUS, session, 3, put("a", "3"))).isNull();
    }

    @Test
    void aSessionFromBeforeAuthenticationHasNoOwner() {
        asRoot(new AuthCommand.Disable());
        long session = driver.write(new Command.OpenSession(), null).index();
        driver.applied(new AuthCommand.Enable());
        assertThat(inSession(user("root"), session, 1, put("a", "1"))).isNull();
    }

    @Test
    void aCommandThatWasAdmittedWithoutAUserIsRefusedAfterAuthenticationWasEnabled() {
        for (Command command : List.of(put("a", "1"), new Command.GrantLease(7, 60), new Command.RevokeLease(7), new Command.Compact(1),
                new Command.OpenSession(), new Command.SetAlarm(new StoreAlarm(1, StoreAlarm.AlarmCause.CORRUPT), true),
                new AuthCommand.Disable())) {
            assertThat(run(Requester.ANONYMOUS, command)).as(command.toString()).isEqualTo(Reason.NO_IDENTITY);
        }
        assertThat(run(Requester.MEMBER, new Command.Compact(1))).isNull();
    }

    @Test
    void administrationNeedsTheRoleRoot() {
        assertThat(asAnn(new AuthCommand.ChangePassword("ann", HASH))).isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(asAnn(new Command.Compact(1))).isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(run(user("unknown"), new Command.Compact(1))).isEqualTo(Reason.USER_NOT_FOUND);
        assertThat(run(user("unknown"), put("a", "1"))).isEqualTo(Reason.PERMISSION_DENIED);
        assertThat(run(user("unknown"), new Command.GrantLease(7, 60))).isNull();
    }

    @Test
    void anOldRevisionEndsAccessToKeysAndANewPasswordAlsoEndsAdministration() {
        Requester earlier = user("root");
        assertThat(run(earlier, new AuthCommand.AddRole("one"))).isNull();
        assertThat(run(earlier, put("a", "1"))).isEqualTo(Reason.OLD_REVISION);
        assertThat(run(earlier, new AuthCommand.ChangePassword("root", HASH))).isNull();
        assertThat(run(earlier, new AuthCommand.AddRole("two"))).isEqualTo(Reason.OLD_REVISION);
    }

    @Test
    void aLoginFailsIfItsPasswordWasReplacedAfterItWasVerified() {
        for (List<AuthCommand> changes : List.<List<AuthCommand>>of(List.of(new AuthCommand.ChangePassword("ann", HASH)),
                List.of(new AuthCommand.DeleteUser("ann"), new AuthCommand.AddUser("ann", HASH, false)),
                List.of(new AuthCommand.Disable(), new AuthCommand.Enable()))) {
            AuthCommand login = new AuthCommand.Login("ann", auth().revision(), HASH);
            grant(READ, "unrelated", "");
            assertThat(run(Requester.ANONYMOUS, login)).isNull();
            changes.forEach(this::asRoot);
            assertThat(run(Requester.ANONYMOUS, login)).isEqualTo(Reason.LOGIN_FAILED);
        }
    }

    @Test
    void aUserWithoutAPasswordNeverGetsOne() {
        asRoot(new AuthCommand.AddUser("cert", HASH, true));
        asRoot(new AuthCommand.ChangePassword("cert", HASH));
        assertThat(auth().user("cert").password()).isEqualTo(SecretHash.NONE);
    }

    @Test
    void aRepeatedRequestIsCheckedAgainAndARefusalIsNotRemembered() {
        RequestId id = new RequestId.IdempotencyKey(Bytes.utf8("once"));
        assertThat(refusal(user("ann"), put("a", "1"), id)).isNotNull();
        grant(WRITE, "a", "");
        assertThat(refusal(user("ann"), put("a", "1"), id)).isNull();
        grant(WRITE, "b", "");
        assertThat(refusal(user("ann"), put("a", "1"), id)).as("with a newer auth revision").isNull();
        assertThat(driver.store.publish().revision()).isEqualTo(2);
        assertThat(refusal(user("unknown"), put("a", "1"), id)).isNotNull();
    }

    @Test
    void anAlarmDoesNotLockOutTheAdministrator() {
        for (StoreAlarm.AlarmCause cause : StoreAlarm.AlarmCause.values()) {
            asRoot(new Command.SetAlarm(new StoreAlarm(1, cause), true));
        }
        asRoot(new AuthCommand.Login("root", auth().revision(), HASH));
        asRoot(new AuthCommand.AddUser("bob", HASH, false));
    }

    @Test
    void aViewKeepsTheUsersOfItsIndex() {
        try (StoreView before = driver.view()) {
            asRoot(new AuthCommand.DeleteUser("ann"));
            AuthState newer = auth();
            assertThat(before.auth().users()).containsOnlyKeys("ann", "root");
            assertThat(new StoreView(before.view(), newer).auth().users()).as("opened during a change").containsOnlyKeys("ann", "root");
        }
    }

    @Test
    void aSnapshotHasTheSameUsersAndGivesTheSameDecisions() throws CodecException {
        grant(WRITE, "a", "");
        List.of("\uffff", "😀").forEach(name -> asRoot(new AuthCommand.AddUser(name, HASH, true)));
        AuthState before = auth();
        byte[] snapshot = StoreDriver.snapshot(driver.store);
        driver = new StoreDriver(StoreDriver.decode(snapshot, 7));
        driver.level = FormatLevel.AUTH;
        assertThat(auth().header()).isEqualTo(before.header());
        assertThat(auth().users()).isEqualTo(before.users());
        assertThat(auth().users().keySet()).as("in the order of UTF-8").containsExactly("ann", "root", "\uffff", "😀");
        assertThat(auth().roles()).isEqualTo(before.roles());
        assertThat(asAnn(put("a", "1"))).isNull();
        assertThat(asAnn(put("b", "1"))).isEqualTo(Reason.PERMISSION_DENIED);

        StoreTally tally = new StoreTally();
        for (byte b : snapshot) {
            tally.add(new byte[]{b});
        }
        assertThat(List.of(tally.users(), tally.roles(), tally.keys())).containsExactly(4L, 1L, 0L);
    }

    @Test
    void theStateHashCoversPasswordsAndPermissions() throws CodecException {
        byte[] snapshot = StoreDriver.snapshot(driver.store);
        List<AuthCommand> changes = List.of(new AuthCommand.ChangePassword("ann", HASH),
                new AuthCommand.ChangePassword("ann", SecretHash.NONE),
                new AuthCommand.GrantPermission("app", permission(READ, "a", "")),
                new AuthCommand.GrantPermission("app", permission(WRITE, "a", "")), new AuthCommand.Disable());
        List<Long> hashes = new ArrayList<>();
        for (AuthCommand change : changes) {
            driver = new StoreDriver(StoreDriver.decode(snapshot, snapshot.length));
            driver.level = FormatLevel.AUTH;
            asRoot(change);
            hashes.add(driver.store.hash());
        }
        assertThat(hashes).doesNotHaveDuplicates();
    }

    @Test
    void commandsAreReadBackAndNoDescriptionShowsAHash() {
        List<AuthCommand> commands = List.of(new AuthCommand.Enable(), new AuthCommand.Disable(),
                new AuthCommand.AddUser("a\nb", HASH, false),
                new AuthCommand.DeleteUser("u"), new AuthCommand.ChangePassword("u", HASH), new AuthCommand.GrantRole("u", "r"),
                new AuthCommand.RevokeRole("u", "r"), new AuthCommand.AddRole("r"), new AuthCommand.DeleteRole("r"),
                new AuthCommand.GrantPermission("r", permission(WRITE, "a", "\0")),
                new AuthCommand.RevokePermission("r", Bytes.utf8("a"), Bytes.utf8("b")), new AuthCommand.Login("u", 5, HASH));
        assertThat(commands).hasSameSizeAs(AuthCommand.class.getPermittedSubclasses());
        for (AuthCommand command : commands) {
            Proposal proposal = new Proposal(ORIGIN, new Requester.User("x\ny", -1), null, command);
            byte[] data = CommandCodec.encode(proposal, FormatLevel.AUTH);
            assertThat(CommandCodec.decode(data)).isEqualTo(new DecodedEntry.DecodedCommand(proposal, 0, FormatLevel.AUTH));
            byte[] malformed = Arrays.copyOf(data, data.length + 1);
            assertThat(List.of(CommandText.of(data), CommandText.complete(malformed), AuthEntries.placeholder(data)))
                    .allSatisfy(text -> assertThat(text).doesNotContain("secret", "\n"));
            assertThat(command.toString()).doesNotContain("secret");
            data[0] = FormatLevel.BASE;
            assertThat(CommandCodec.decode(data)).isInstanceOf(DecodedEntry.UnknownFormat.class);
        }
    }

    @Test
    void onlyAnEntryWithARequesterHasMoreBytes() {
        byte[] anonymous = CommandCodec.encode(new Proposal(ORIGIN, null, new Command.Compact(9)), FormatLevel.AUTH);
        assertThat(HexFormat.of().formatHex(anonymous)).isEqualTo("0305" + "0300000000000000" + "0200000000000000" + "01" + "00" + "09");
        for (Requester requester : List.of(Requester.MEMBER, new Requester.User("ann", 300))) {
            byte[] data = CommandCodec.encode(new Proposal(ORIGIN, requester, new RequestId.SessionRequestId(1, 2), put("key", "v")));
            assertThat(CommandCodec.keyHash(data)).isEqualTo(CommandCodec.keyHash(Bytes.utf8("key")));
        }
    }
}
