package dev.raftd.server.store.kv;

import static dev.raftd.server.store.kv.StoreDriver.TERM;
import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.AuthEntries;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.CodecException;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.FollowCommand.CopyEvents;
import dev.raftd.server.store.kv.FollowState.Phase;
import dev.raftd.server.store.mvcc.ValueFiles;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FollowTableTest {
    private static final FollowState.Contact CONTACT = new FollowState.Contact(-7, List.of("http://a:1", "http://b:2"), 1_000, 2, 900);

    private StoreDriver driver = copyOf(imported());

    /// Has the key `a` at revision 2.
    private static KvStore imported() {
        StoreImport source = new StoreImport(ValueFiles.NONE);
        source.put(put("a", "1", 2, 2, 1), 0, 0, 0);
        KvStore store = FoundingStore.of(source.finish(0), List.of(new MemberInfo(1, "http://copy:1", null)), 0, false);
        store.follow(CONTACT);
        return store;
    }

    private static StoreDriver copyOf(KvStore store) {
        StoreDriver copy = new StoreDriver(store);
        copy.level = FormatLevel.FOLLOW;
        return copy;
    }

    private static KeyValue put(String key, String value, long create, long revision, long version) {
        return new KeyValue(Bytes.utf8(key), Bytes.utf8(value), create, revision, version, 0);
    }

    private static KeyValue leased(String key, long revision, long lease) {
        return new KeyValue(Bytes.utf8(key), Bytes.EMPTY, revision, revision, 1, lease);
    }

    private static KeyValue deletion(String key, long revision) {
        return put(key, "", 0, revision, 0);
    }

    private static CopyEvents events(KeyValue... events) {
        return part(0, true, events);
    }

    private static CopyEvents part(int offset, boolean isLast, KeyValue... events) {
        return new CopyEvents(TERM, events[0].modRevision(), offset, isLast, List.of(events));
    }

    private List<String> history() {
        List<String> history = new ArrayList<>();
        try (StoreView view = driver.view()) {
            view.events(2, v -> history.add(v.modRevision() + "." + v.sub() + " " + v.key().asUtf8() + " v" + v.version()));
        }
        return history;
    }

    private List<Lease> leases() {
        try (StoreView view = driver.view()) {
            assertThat(driver.store.publish().leaseCount()).isEqualTo(view.leases().size());
            return view.leases();
        }
    }

    private static ImportedUsers users(boolean isEnabled, long revision, String... passwords) {
        List<AuthUser> users = new ArrayList<>();
        for (String password : passwords) {
            users.add(new AuthUser("u" + users.size(), new SecretHash(Bytes.utf8(password)), false, List.of("r"), revision));
        }
        return new ImportedUsers(isEnabled, revision, users,
                List.of(new AuthRole("r", List.of(new KeyPermission(KeyPermission.Type.READ, Bytes.utf8("a"), Bytes.EMPTY)))));
    }

    private void copyUsers(ImportedUsers users) {
        driver.write(Requester.MEMBER, new FollowCommand.CopyUsers(TERM, users), null);
        driver.store.publish();
    }

    @Test
    void aRevisionKeepsTheOrderOfItsEventsEvenForOneKey() {
        driver.applied(events(put("b", "1", 3, 3, 1), put("a", "2", 2, 3, 2), deletion("a", 3), deletion("b", 3)));
        assertThat(history()).containsExactly("2.0 a v1", "3.0 b v1", "3.1 a v2", "3.2 a v0", "3.3 b v0");
    }

    @Test
    void aRepeatIsIgnoredAndAGapOrAnotherHistoryIsRefusedWhole() {
        driver.applied(events(put("a", "other", 2, 2, 1)));
        assertThat(driver.refusal(events(put("b", "1", 4, 4, 1)))).isEqualTo(StoreRefusal.FUTURE_REVISION);
        for (KeyValue wrong : List.of(put("a", "2", 2, 3, 3), put("a", "2", 1, 3, 2), put("a", "2", 3, 3, 1), put("c", "1", 2, 3, 2),
                deletion("c", 3))) {
            assertThat(driver.refusal(events(put("b", "1", 3, 3, 1), wrong))).as("%s", wrong).isEqualTo(StoreRefusal.OTHER_HISTORY);
        }
        assertThat(history()).containsExactly("2.0 a v1");
    }

    @Test
    void partsBecomeVisibleWithTheLastOneAlsoAcrossASnapshot() throws CodecException {
        driver.applied(part(0, false, put("x", "of a former leader", 3, 3, 1)));
        driver.applied(part(1, false, put("y", "of a former leader", 3, 3, 1), put("z", "", 3, 3, 1), put("zz", "", 3, 3, 1)));
        driver.applied(part(0, false, put("b", "1", 3, 3, 1), deletion("a", 3)));
        assertThat(driver.refusal(part(1, true, put("c", "1", 3, 3, 1)))).isEqualTo(StoreRefusal.FUTURE_REVISION);
        assertThat(history()).containsExactly("2.0 a v1");
        driver = copyOf(StoreDriver.decode(StoreDriver.snapshot(driver.store), 5));
        driver.applied(part(2, true, put("c", "1", 3, 3, 1)));
        assertThat(history()).containsExactly("2.0 a v1", "3.0 b v1", "3.1 a v0", "3.2 c v1");
        assertThat(driver.store.publish().follow().peaks()).isEqualTo(new FollowState.Peaks(4, 2));
    }

    @Test
    void aFullCopyRefusesARevisionAndAcceptsItLater() {
        driver.apply(new Command.SetAlarm(new StoreAlarm(1, StoreAlarm.AlarmCause.NO_SPACE), true));
        assertThat(driver.refusal(events(put("b", "1", 3, 3, 1)))).isEqualTo(StoreRefusal.SPACE_ALARM);
        driver.apply(new Command.SetAlarm(new StoreAlarm(1, StoreAlarm.AlarmCause.NO_SPACE), false));
        assertThat(driver.applied(events(put("b", "1", 3, 3, 1))).revision()).isEqualTo(3);
    }

    @Test
    void theStoreItselfRefusesLocalChanges() {
        driver.applied(events(leased("b", 3, 9)));
        for (Command local : List.of(StoreDriver.put("a", "2"), StoreDriver.delete("a"), new Command.GrantLease(1, 5),
                new Command.RevokeLease(9), new Command.ExpireLease(9, 0, TERM), new Command.Compact(3), new AuthCommand.AddRole("r"))) {
            assertThat(driver.refusal(local)).as("%s", local).isEqualTo(StoreRefusal.READ_ONLY);
        }
        assertThat(driver.refusal(new Command.OpenSession())).isNull();
    }

    @Test
    void aLeaseArrivesWithItsKeyAndLeavesAfterIt() {
        driver.applied(events(leased("b", 3, 9)));
        assertThat(leases()).singleElement().matches(Lease::isPlaceholder);
        driver.applied(new FollowCommand.CopyLeases(TERM, List.of(new Command.GrantLease(9, 20)), List.of()));
        driver.applied(new FollowCommand.CopyLeases(TERM, List.of(), List.of(9L, 10L)));
        assertThat(leases()).singleElement().matches(lease -> !lease.isPlaceholder() && lease.ttlSeconds() == 20);
        driver.applied(events(deletion("b", 4)));
        driver.applied(new FollowCommand.CopyLeases(TERM, List.of(), List.of(9L)));
        assertThat(leases()).isEmpty();
    }

    @Test
    void newUsersEndOnlyTheLoginsOfChangedPasswords() {
        copyUsers(users(false, 5, "same", "old", "deleted"));
        copyUsers(users(true, 5, "same", "old", "deleted"));
        copyUsers(users(true, 8, "same", "new"));
        copyUsers(users(true, 7, "outdated"));
        AuthState auth = driver.store.auth();
        assertThat(auth.users()).containsOnlyKeys("u0", "u1");
        assertThat(auth.isLoginValid("u0", 5)).isTrue();
        assertThat(auth.isLoginValid("u1", 5)).isFalse();
        assertThat(auth.isLoginValid("u1", 8)).isTrue();
        copyUsers(users(false, 9, "same"));
        copyUsers(users(true, 9, "same"));
        assertThat(driver.store.auth().isLoginValid("u0", 5)).isFalse();
    }

    @Test
    void anUpdateNeedsItsTermAndAStopItsRevision() {
        assertThat(driver.refusal(new FollowCommand.CopyCompaction(TERM - 1, 2))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        assertThat(driver.refusal(new FollowCommand.StopCopying(TERM, 1, "outdated"))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        driver.applied(new FollowCommand.StopCopying(TERM, 2, "restored"));
        assertThat(driver.store.publish().follow().stopReason()).isEqualTo("restored");
        assertThat(driver.refusal(events(put("b", "1", 3, 3, 1)))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        assertThat(driver.refusal(StoreDriver.put("b", "1"))).isEqualTo(StoreRefusal.READ_ONLY);
    }

    @Test
    void aPromotionAdvancesBeyondTheSourceOnceAndEndsTheCopy() throws CodecException {
        driver.applied(new FollowCommand.NoteContact(TERM, new FollowState.Contact(-7, List.of(), 0, 50, 0)));
        driver.applied(part(0, false, put("b", "1", 3, 3, 1)));
        assertThat(driver.applied(new FollowCommand.Promote(100)).revision()).isEqualTo(150);
        assertThat(driver.refusal(new FollowCommand.Promote(100))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        assertThat(driver.refusal(events(put("b", "1", 151, 151, 1)))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        assertThat(driver.applied(StoreDriver.put("b", "1")).revision()).isEqualTo(151);
        StoreState loaded = StoreDriver.decode(StoreDriver.snapshot(driver.store), 5).publish();
        assertThat(loaded.position().compacted()).isEqualTo(150);
        assertThat(loaded.usage().keys()).isEqualTo(2);
        assertThat(loaded.follow().phase()).isEqualTo(Phase.PROMOTED);
    }

    @Test
    void aClusterFromACopysDataIsNoCopy() {
        driver.applied(part(0, false, put("b", "1", 3, 3, 1)));
        driver = copyOf(FoundingStore.of(driver.store, List.of(new MemberInfo(2, "http://new:1", null)), 0, false));
        assertThat(driver.store.publish().follow()).isNull();
        assertThat(driver.refusal(new FollowCommand.Promote(1))).isEqualTo(StoreRefusal.NOT_FOLLOWING);
        assertThat(driver.applied(StoreDriver.put("c", "1")).revision()).isEqualTo(3);
    }

    @Test
    void everyCommandSurvivesItsEncodingAndNoPrefixOfItDecodes() {
        for (FollowCommand command : List.of(part(3, false, leased("b", 3, -9), deletion("a", 3)),
                new FollowCommand.CopyLeases(TERM, List.of(new Command.GrantLease(-1, 2)), List.of(Long.MIN_VALUE)),
                new FollowCommand.CopyUsers(TERM, users(true, 4, "hash")), new FollowCommand.CopyCompaction(TERM, 5),
                new FollowCommand.NoteContact(TERM, CONTACT), new FollowCommand.StopCopying(TERM, 2, "ü"),
                new FollowCommand.NoteVerification(TERM, new FollowState.Verification(1, 2, FollowState.Verdict.UNKNOWN, 3, "why")),
                new FollowCommand.RequestVerification(), new FollowCommand.Promote(6))) {
            Proposal proposal = new Proposal(new ProposalOrigin(1, 2, 3), Requester.MEMBER, null, command);
            byte[] data = CommandCodec.encode(proposal);
            assertThat(((DecodedEntry.DecodedCommand) CommandCodec.decode(data)).proposal()).isEqualTo(proposal);
            assertThat(CommandText.of(data)).doesNotContain("hash");
            assertThat(AuthEntries.placeholder(data) != null).isEqualTo(command instanceof FollowCommand.CopyUsers);
            for (int size = 0; size < data.length; size++) {
                assertThat(CommandCodec.decode(Arrays.copyOf(data, size))).isInstanceOf(DecodedEntry.Malformed.class);
            }
        }
    }
}
