package dev.raftd.server.store.kv;

import static dev.raftd.server.store.kv.StoreDriver.delete;
import static dev.raftd.server.store.kv.StoreDriver.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.InvariantError;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.ConfChange;
import dev.raftd.raftpb.ConfChangeSingle;
import dev.raftd.raftpb.ConfChangeTransition;
import dev.raftd.raftpb.ConfChangeType;
import dev.raftd.raftpb.ConfChangeV2;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.store.mvcc.MemoryVersions;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.View;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KvStoreTest {
    private static final Bytes A = Bytes.utf8("a");
    private static final Bytes B = Bytes.utf8("b");

    private final StoreDriver driver = new StoreDriver();
    private final KvStore store = driver.store;

    private long revision(Command command) {
        return driver.apply(command).revision();
    }

    private @Nullable KeyValue get(String key) {
        try (StoreView view = driver.view()) {
            return view.get(Bytes.utf8(key));
        }
    }

    // revisions

    @Test
    void revisionsStartAtOneAndIncreaseOnlyWithChanges() {
        assertThat(driver.view().revision()).isEqualTo(1);
        assertThat(revision(put("a", "1"))).isEqualTo(2);
        assertThat(revision(put("a", "1"))).as("the same value again").isEqualTo(3);
        assertThat(revision(delete("b"))).as("nothing to delete").isEqualTo(3);
        assertThat(revision(put("a", "2").ifRevision(A, 2))).as("condition does not hold").isEqualTo(3);
        assertThat(revision(Write.of(RangeQuery.of(KeyRange.ALL)))).isEqualTo(3);
        assertThat(revision(new Command.GrantLease(5, 10))).isEqualTo(3);
        assertThat(revision(delete("a"))).isEqualTo(4);
    }

    @Test
    void aKeyHasCreateRevisionModRevisionAndVersion() {
        driver.apply(put("other", "x"));
        driver.apply(put("a", "1"));
        driver.apply(put("a", "2"));
        assertThat(get("a")).isEqualTo(new KeyValue(A, Bytes.utf8("2"), 3, 4, 2, 0));
        driver.apply(delete("a"));
        assertThat(get("a")).isNull();
        driver.apply(put("a", "3"));
        assertThat(get("a")).isEqualTo(new KeyValue(A, Bytes.utf8("3"), 6, 6, 1, 0));
    }

    @Test
    void aTransactionHasOneRevisionAndItsOperationsSeeEarlierOnes() {
        driver.apply(put("b", "old"));
        Write transfer = new Write(List.of(Compare.modRevision(A, 0)),
                List.of(new Operation.Put(A, Bytes.utf8("1")), RangeQuery.of(KeyRange.ALL), new Operation.Delete(KeyRange.of(B), true)),
                List.of());
        WriteResult.Applied done = driver.applied(transfer);
        KeyValue a = new KeyValue(A, Bytes.utf8("1"), 3, 3, 1, 0);
        KeyValue b = new KeyValue(B, Bytes.utf8("old"), 2, 2, 1, 0);
        assertThat(done).isEqualTo(new WriteResult.Applied(3, true, List.of(new OperationResult.PutResult(3, 3, 1, null),
                new RangeResult(3, List.of(a, b), false, 2), new OperationResult.Deleted(3, 1, List.of(b)))));
        assertThat(driver.applied(transfer)).isEqualTo(new WriteResult.Applied(3, false, List.of()));
    }

    @Test
    void aTransactionThatCannotRunCompletelyChangesNothing() {
        Operation a = new Operation.Put(A, Bytes.utf8("1"));
        assertThat(driver.refusal(new Write(List.of(), List.of(a, new Operation.Put(B, null, 0L, false)), List.of())))
                .isEqualTo(StoreRefusal.KEY_NOT_FOUND);
        assertThat(driver.refusal(new Write(List.of(), List.of(a, new Operation.Put(B, Bytes.EMPTY, 9L, false)), List.of())))
                .isEqualTo(StoreRefusal.LEASE_NOT_FOUND);
        assertThat(driver.refusal(new Write(List.of(), List.of(a, RangeQuery.of(KeyRange.ALL).at(2)), List.of())))
                .isEqualTo(StoreRefusal.FUTURE_REVISION);
        assertThat(driver
                .refusal(new Write(List.of(), List.of(RangeQuery.of(KeyRange.ALL).at(2), new Operation.Put(B, Bytes.EMPTY, 9L, false)),
                        List.of())))
                .as("puts are checked first").isEqualTo(StoreRefusal.LEASE_NOT_FOUND);
        assertThat(get("a")).isNull();
        assertThat(driver.view().revision()).isEqualTo(1);
    }

    @Test
    void aKeyDeletedByAnOpenRangeCanBePutInTheSameTransaction() {
        driver.apply(put("a", "1"));
        Write replace = new Write(List.of(),
                List.of(new Operation.Delete(KeyRange.ALL, false), new Operation.Put(A, Bytes.utf8("2"))), List.of());
        assertThat(WriteCheck.of(replace, 128)).isNull();
        driver.apply(replace);
        assertThat(get("a")).isEqualTo(new KeyValue(A, Bytes.utf8("2"), 3, 3, 1, 0));
        assertThat(driver.view().range(RangeQuery.of(KeyRange.ALL).at(2)).kvs()).extracting(KeyValue::modRevision).containsExactly(2L);
    }

    @Test
    void largeRangesOfATransactionAreReadLaterWithTheSameResult() {
        int keys = 2_000;
        for (int i = 0; i < keys; i++) {
            driver.apply(put("k" + i, "1"));
        }
        RangeQuery all = RangeQuery.of(KeyRange.ALL).countOnly();
        Write write = new Write(List.of(),
                List.of(new Operation.Put(A, Bytes.utf8("1")), all, new Operation.Delete(KeyRange.from(B), false),
                        all, all.at(keys)),
                List.of());
        RequestId id = new RequestId.IdempotencyKey(B);
        WriteResult.DeferredRead unread = (WriteResult.DeferredRead) driver.write(write, id).result();
        driver.apply(put("later", "1"));
        int revision = keys + 2;
        WriteResult.Applied result = new WriteResult.Applied(revision, true,
                List.of(new OperationResult.PutResult(revision, revision, 1, null), new RangeResult(revision, List.of(), false, keys + 1),
                        new OperationResult.Deleted(revision, keys, List.of()), new RangeResult(revision, List.of(), false, 1),
                        new RangeResult(revision, List.of(), false, keys - 1)));
        assertThat(driver.view().read(unread)).isEqualTo(result);
        assertThat(driver.view().read((WriteResult.DeferredRead) driver.write(write, id).result())).as("repeated").isEqualTo(result);
        driver.apply(new Command.Compact(revision));
        assertThat(driver.view().read(unread)).isEqualTo(new WriteResult.AppliedBefore(revision));
    }

    /// Each member applies the delete, but only one of them needs the values.
    @Test
    void previousValuesOfALargeDeleteAreReadFromAView() {
        int keys = 2_000;
        for (int i = 0; i < keys; i++) {
            driver.apply(put("k" + i, "1"));
        }
        WriteResult.DeferredRead unread = (WriteResult.DeferredRead) driver.apply(Write.of(new Operation.Delete(KeyRange.ALL, true)));
        WriteResult.Applied result = (WriteResult.Applied) driver.view().read(unread);
        assertThat(result.results()).singleElement().isInstanceOfSatisfying(OperationResult.Deleted.class, deleted -> {
            assertThat(deleted.count()).isEqualTo(keys);
            assertThat(deleted.previous()).hasSize(keys);
        });
    }

    // old revisions

    @Test
    void oldRevisionsCanBeReadUntilTheirCompaction() {
        driver.apply(put("a", "1"));
        driver.apply(put("a", "2"));
        driver.apply(delete("a"));
        driver.apply(put("a", "3"));
        assertThat(driver.applied(new Command.Compact(3))).isEqualTo(new WriteResult.Applied(5));
        try (StoreView view = driver.view()) {
            assertThat(view.check(2)).isEqualTo(StoreRefusal.COMPACTED);
            assertThat(view.check(3)).isNull();
            assertThat(view.check(6)).isEqualTo(StoreRefusal.FUTURE_REVISION);
            assertThat(view.range(RangeQuery.of(KeyRange.of(A)).at(3)).kvs()).extracting(kv -> kv.value().toString()).containsExactly("2");
            assertThat(view.range(RangeQuery.of(KeyRange.of(A)).at(4)).kvs()).isEmpty();
        }
        assertThat(driver.refusal(new Command.Compact(3))).isEqualTo(StoreRefusal.COMPACTED);
        assertThat(driver.refusal(new Command.Compact(6))).isEqualTo(StoreRefusal.FUTURE_REVISION);
    }

    // leases

    @Test
    void revokingALeaseDeletesItsKeysInOneRevision() {
        driver.apply(new Command.GrantLease(7, 10));
        driver.apply(Write.of(new Operation.Put(B, Bytes.EMPTY, 7L, false)));
        driver.apply(Write.of(new Operation.Put(A, Bytes.EMPTY, 7L, false)));
        driver.apply(Write.of(new Operation.Put(Bytes.utf8("c"), Bytes.EMPTY, 7L, false)));
        driver.apply(put("c", "without a lease"));
        assertThat(driver.view().leaseKeys(7)).containsExactly(A, B);
        assertThat(revision(new Command.RevokeLease(7))).isEqualTo(6);
        assertThat(driver.view().range(RangeQuery.of(KeyRange.ALL)).kvs()).extracting(KeyValue::key).containsExactly(Bytes.utf8("c"));
        assertThat(driver.view().leases()).isEmpty();
        assertThat(driver.refusal(new Command.RevokeLease(7))).isEqualTo(StoreRefusal.LEASE_NOT_FOUND);
    }

    @Test
    void anExpiryOfAnEarlierLeaseOrTermIsRejected() {
        driver.apply(new Command.GrantLease(7, 10));
        long grant = store.appliedIndex();
        assertThat(driver.refusal(new Command.GrantLease(7, 10))).isEqualTo(StoreRefusal.LEASE_EXISTS);
        assertThat(driver.refusal(new Command.ExpireLease(7, grant, StoreDriver.TERM - 1))).as("by an earlier leader").isNotNull();
        assertThat(driver.refusal(new Command.ExpireLease(7, grant - 1, StoreDriver.TERM))).as("an earlier lease with the same id")
                .isNotNull();
        assertThat(driver.view().lease(7)).isEqualTo(new Lease(7, 10, grant));
        assertThat(driver.refusal(new Command.ExpireLease(7, grant, StoreDriver.TERM))).isNull();
        assertThat(driver.view().lease(7)).isNull();
    }

    // repeated commands

    private static RequestId key(String key) {
        return new RequestId.IdempotencyKey(Bytes.utf8(key));
    }

    @Test
    void aWriteRepeatedWithItsIdempotencyKeyIsAppliedOnce() {
        driver.apply(put("a", "0"));
        Write write = new Write(List.of(), List.of(new Operation.Put(A, Bytes.utf8("1"), 0L, true), RangeQuery.of(KeyRange.ALL)),
                List.of());
        ApplyResult.AppliedWrite first = driver.write(write, key("once"));
        driver.apply(put("b", "later"));
        driver.apply(put("a", "later"));
        ApplyResult.AppliedWrite again = driver.write(write, key("once"));
        assertThat(again.index()).isEqualTo(first.index());
        assertThat(driver.view().read((WriteResult.DeferredRead) again.result())).isEqualTo(first.result());
        assertThat(get("a").value()).isEqualTo(Bytes.utf8("later"));
    }

    @Test
    void aRejectedWriteIsRejectedAgainWhenRepeated() {
        Write write = Write.of(new Operation.Put(A, null, 0L, false));
        assertThat(driver.write(write, key("once")).result()).isEqualTo(new WriteResult.WriteRefused(1, StoreRefusal.KEY_NOT_FOUND));
        driver.apply(put("a", "1"));
        assertThat(driver.write(write, key("once")).result()).isEqualTo(new WriteResult.WriteRefused(1, StoreRefusal.KEY_NOT_FOUND));
    }

    @Test
    void aRepeatedWriteWithACompactedResultIsReportedAsApplied() {
        driver.write(put("a", "1"), key("once"));
        driver.apply(put("a", "2"));
        driver.apply(new Command.Compact(3));
        assertThat(driver.write(put("a", "1"), key("once")).result()).isEqualTo(new WriteResult.AppliedBefore(2));
    }

    /// The revision of the write is not compacted, but the revision that it read is.
    @Test
    void aRepeatedWriteThatReadANowCompactedRevisionIsReportedAsApplied() {
        driver.apply(put("a", "1"));
        driver.apply(put("a", "2"));
        Write single = new Write(List.of(), List.of(new Operation.Put(B, B), RangeQuery.of(KeyRange.of(A)).at(2)), List.of());
        Write range = new Write(List.of(), List.of(new Operation.Put(B, B), RangeQuery.of(KeyRange.ALL).at(2)), List.of());
        driver.write(single, key("single"));
        WriteResult.DeferredRead unread = (WriteResult.DeferredRead) driver.write(range, key("range")).result();
        driver.apply(new Command.Compact(3));
        assertThat(driver.view().read(unread)).isEqualTo(new WriteResult.AppliedBefore(5));
        assertThat(driver.write(single, key("single")).result()).isEqualTo(new WriteResult.AppliedBefore(4));
        assertThat(driver.write(range, key("range")).result()).isEqualTo(new WriteResult.AppliedBefore(5));
    }

    @Test
    void anotherWriteWithAUsedIdempotencyKeyIsRejected() {
        driver.write(put("Aa", "1"), key("once"));
        assertThat(driver.write(put("BB", "1"), key("once")).result())
                .isEqualTo(new WriteResult.WriteRefused(2, StoreRefusal.REQUEST_ID_REUSED));
    }

    @Test
    void anIdempotencyKeyIsRememberedForAMinuteAtFullSpeed() {
        assertThat(IdempotencyTable.ENTRIES_KEPT).isGreaterThanOrEqualTo(60 * 30_000);
        driver.write(put("a", "first"), key("first"));
        for (int i = 1; i < IdempotencyTable.ENTRIES_KEPT; i++) {
            driver.skip();
        }
        driver.write(put("a", "first"), key("first"));
        assertThat(driver.view().revision()).isEqualTo(2);
        driver.write(put("a", "first"), key("first"));
        assertThat(driver.view().revision()).as("repeated too late").isEqualTo(3);
    }

    /// With this many keys, hundreds share their bucket with another one.
    @Test
    void idempotencyKeysInTheSameBucketAreAllRemembered() {
        Contents contents = new Contents(new MemoryVersions(), 0);
        List<RememberedResult> results = IntStream.rangeClosed(1, 10_000).mapToObj(i -> new RememberedResult(i, i, 1, i, true, null))
                .toList();
        results.forEach(result -> IdempotencyTable.add(contents, Bytes.utf8("key" + result.index()), result));
        for (RememberedResult result : results) {
            assertThat(IdempotencyTable.find(contents, Bytes.utf8("key" + result.index()), results.size() + 1)).isEqualTo(result);
        }
    }

    @Test
    void outdatedIdempotencyKeysAreDropped() {
        MemoryVersions versions = new MemoryVersions();
        Contents contents = new Contents(versions, 0);
        int writes = 300_000;
        for (long i = 1; i <= writes; i++) {
            IdempotencyTable.add(contents, Bytes.utf8("key" + i), new RememberedResult(i, i * 1_000, 1, i, true, null));
        }
        long[] bytes = {0};
        try (View view = versions.writerView()) {
            view.rows(SystemTable.IDEMPOTENCY_KEYS, Bytes.EMPTY, row -> {
                bytes[0] += row.row().size();
                return true;
            });
        }
        assertThat(bytes[0]).isLessThan(writes / 3 * 30L);
    }

    @Test
    void aSessionAppliesEachSequenceNumberOnce() {
        long session = driver.write(new Command.OpenSession(), null).index();
        ApplyResult.AppliedWrite first = driver.write(put("a", "1"), new RequestId.SessionRequestId(session, 1));
        assertThat(driver.write(put("a", "1"), new RequestId.SessionRequestId(session, 1)).index()).isEqualTo(first.index());
        for (int i = 3; i <= Sessions.COMMANDS_KEPT + 2; i++) {
            driver.write(put("a", "x"), new RequestId.SessionRequestId(session, i));
        }
        long before = driver.view().revision();
        assertThat(driver.write(put("a", "1"), new RequestId.SessionRequestId(session, 1)).result())
                .isEqualTo(new WriteResult.WriteRefused(before, StoreRefusal.SEQUENCE_TOO_OLD));
        assertThat(driver.write(put("a", "1"), new RequestId.SessionRequestId(session + 1, 1)).result())
                .isEqualTo(new WriteResult.WriteRefused(before, StoreRefusal.SESSION_EXPIRED));
    }

    @Test
    void concurrentCommandsOfASessionMayArriveInAnyOrder() {
        long session = driver.write(new Command.OpenSession(), null).index();
        for (int sequence : List.of(3, 1, 2, 1, 3, 2)) {
            assertThat(driver.write(put("a", "1"), new RequestId.SessionRequestId(session, sequence)).result())
                    .isInstanceOf(WriteResult.Applied.class);
        }
        assertThat(get("a").version()).as("each was applied once").isEqualTo(3);
    }

    @Test
    void theLeastRecentlyUsedSessionEndsWhenThereAreTooMany() {
        long unused = driver.write(new Command.OpenSession(), null).index();
        long used = driver.write(new Command.OpenSession(), null).index();
        for (int i = 2; i < Sessions.SESSIONS_MAX; i++) {
            driver.apply(new Command.OpenSession());
        }
        driver.write(put("a", "1"), new RequestId.SessionRequestId(unused, 1));
        driver.apply(new Command.OpenSession());
        assertThat(driver.write(put("a", "2"), new RequestId.SessionRequestId(unused, 2)).result())
                .isInstanceOf(WriteResult.Applied.class);
        assertThat(driver.write(put("a", "2"), new RequestId.SessionRequestId(used, 1)).result())
                .isEqualTo(new WriteResult.WriteRefused(3, StoreRefusal.SESSION_EXPIRED));
    }

    @Test
    void aProposalDeliveredTwiceIsAppliedOnce() {
        byte[] data = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 77, 5), null, put("a", "1")));
        byte[] overtaken = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 77, 4), null, put("a", "0")));
        byte[] nextRun = CommandCodec.encode(new Proposal(new ProposalOrigin(1, 78, 1), null, put("a", "2")));
        assertThat(store.apply(new Entry(1, 1, EntryType.NORMAL, data))).isInstanceOf(ApplyResult.AppliedWrite.class);
        assertThat(store.apply(new Entry(2, 2, EntryType.NORMAL, data))).isEqualTo(new ApplyResult.Repeated(new ProposalOrigin(1, 77, 5)));
        assertThat(store.apply(new Entry(2, 3, EntryType.NORMAL, overtaken))).isInstanceOf(ApplyResult.Repeated.class);
        assertThat(store.apply(new Entry(2, 4, EntryType.NORMAL, nextRun))).isInstanceOf(ApplyResult.AppliedWrite.class);
        assertThat(store.apply(new Entry(2, 5, EntryType.NORMAL, data))).as("from an earlier run").isInstanceOf(ApplyResult.Repeated.class);
        assertThat(driver.view().revision()).isEqualTo(3);
        assertThat(store.lastSequence(1, 78)).isEqualTo(1);
        assertThat(store.lastSequence(2, 78)).isZero();
    }

    // quota

    @Test
    void aFullStoreRejectsOnlyPuts() {
        change(ConfChangeType.ADD_NODE, 1, "http://one");
        change(ConfChangeType.ADD_NODE, 2, "http://two");
        announce(1, 1_000_000);
        announce(2, 5_000);
        String value = "x".repeat(1_000);
        long puts = 0;
        while (driver.refusal(put("a" + puts, value)) == null) {
            puts++;
        }
        assertThat(puts).as("the smallest quota of all members applies").isEqualTo(4);
        assertThat(driver.refusal(put("b", value))).isEqualTo(StoreRefusal.STORE_FULL);
        assertThat(driver.refusal(delete("a0"))).isNull();
        assertThat(driver.refusal(put("b", value))).as("the old version is still there").isEqualTo(StoreRefusal.STORE_FULL);
        assertThat(driver.refusal(new Command.Compact(driver.view().revision()))).isNull();
        assertThat(driver.refusal(put("b", value))).isNull();
    }

    @Test
    void leasesAndTheirKeysFillTheStore() {
        change(ConfChangeType.ADD_NODE, 1, "http://one");
        announce(1, 10_000);
        long leases = 0;
        while (driver.refusal(new Command.GrantLease(leases + 1, 10)) == null) {
            leases++;
        }
        assertThat(leases).isBetween(50L, 150L);
        assertThat(driver.view().usage().bytes()).isBetween(9_800L, 10_000L);
        for (long lease = 2; lease <= leases; lease++) {
            assertThat(driver.refusal(new Command.RevokeLease(lease))).isNull();
        }
        Bytes key = Bytes.of(new byte[5_000]);
        Write put = Write.of(new Operation.Put(key, Bytes.EMPTY, 1L, false));
        assertThat(driver.refusal(put)).as("a leased key is stored twice").isEqualTo(StoreRefusal.STORE_FULL);
        assertThat(driver.refusal(Write.of(new Operation.Put(key, Bytes.EMPTY, 0L, false)))).isNull();
    }

    @Test
    void aSpaceAlarmSetByAClientRejectsNewDataUntilItIsCleared() {
        StoreAlarm alarm = new StoreAlarm(7, StoreAlarm.AlarmCause.NO_SPACE);
        driver.apply(put("a", "1"));
        assertThat(driver.refusal(new Command.SetAlarm(alarm, true))).isNull();
        assertThat(driver.view().alarms()).containsExactly(alarm);
        assertThat(driver.refusal(put("b", "1"))).isEqualTo(StoreRefusal.SPACE_ALARM);
        assertThat(driver.refusal(new Command.GrantLease(7, 10))).isEqualTo(StoreRefusal.SPACE_ALARM);
        assertThat(driver.refusal(delete("a"))).isNull();
        assertThat(driver.refusal(new Command.SetAlarm(alarm, false))).isNull();
        assertThat(driver.view().alarms()).isEmpty();
        assertThat(driver.refusal(put("b", "1"))).isNull();
    }

    @Test
    void aCorruptionAlarmSetByAClientRejectsAllChangesUntilItIsCleared() {
        StoreAlarm alarm = new StoreAlarm(7, StoreAlarm.AlarmCause.CORRUPT);
        driver.apply(put("a", "1"));
        driver.apply(new Command.GrantLease(7, 10));
        driver.apply(new Command.SetAlarm(alarm, true));
        for (Command command : List.of(put("b", "1"), delete("a"), new Command.GrantLease(8, 10), new Command.RevokeLease(7))) {
            assertThat(driver.refusal(command)).isEqualTo(StoreRefusal.CORRUPT);
        }
        assertThat(driver.refusal(new Command.SetAlarm(alarm, false))).isNull();
        assertThat(driver.refusal(delete("a"))).isNull();
    }

    @Test
    void comparesExamineALimitedNumberOfKeys() {
        driver.apply(new Write(List.of(), IntStream.range(0, Evaluation.BASE_KEYS_COMPARED_MAX).<Operation>mapToObj(
                i -> new Operation.Put(Bytes.utf8("k" + i), Bytes.EMPTY)).toList(), List.of()));
        Compare all = new Compare(KeyRange.prefix(Bytes.utf8("k")), Compare.Relation.GREATER, new Compare.VersionOperand(0));
        Write write = new Write(List.of(all), List.of(new Operation.Put(Bytes.utf8("done"), Bytes.EMPTY)), List.of());
        assertThat(driver.refusal(write)).isNull();
        driver.apply(put("k", ""));
        assertThat(driver.refusal(write)).isEqualTo(StoreRefusal.TOO_MANY_COMPARED);
        try (StoreView view = driver.view()) {
            assertThat(view.read(new Write(List.of(all), List.of(), List.of()))).as("a read does not depend on the level")
                    .isInstanceOf(WriteResult.Applied.class);
        }
        driver.level = FormatLevel.AUTH;
        assertThat(driver.applied(write).succeeded()).isTrue();
        assertThat(driver.applied(new Write(Collections.nCopies(9, all), write.operations(), List.of())).succeeded()).isTrue();
        assertThat(driver.refusal(new Write(Collections.nCopies(10, all), write.operations(), List.of())))
                .isEqualTo(StoreRefusal.TOO_MANY_COMPARED);
    }

    /// The raft loop of every member would read them from disk.
    @Test
    void comparesOfAWriteReadALimitedSizeOfValues() {
        driver.level = FormatLevel.AUTH;
        Compare all = new Compare(KeyRange.prefix(Bytes.utf8("k")), Compare.Relation.GREATER, new Compare.Value(Bytes.EMPTY));
        Write write = new Write(List.of(all), List.of(new Operation.Put(Bytes.utf8("done"), Bytes.EMPTY)), List.of());
        for (int i = 0; i <= 32; i++) {
            assertThat(driver.refusal(write)).isNull();
            driver.apply(Write.put(Bytes.utf8("k" + i), Bytes.of(new byte[999_000])));
        }
        assertThat(driver.refusal(write)).isEqualTo(StoreRefusal.TOO_MANY_COMPARED);
    }

    private void announce(long id, long quota) {
        long index = store.appliedIndex() + 1;
        Command announce = new Command.Announce(id, "name", "http://client", quota);
        store.apply(
                new Entry(1, index, EntryType.NORMAL, CommandCodec.encode(new Proposal(new ProposalOrigin(1, 77, index), null, announce))));
    }

    // ranges of the /v1 API

    @Test
    void rangesSupportPrefixStartKeyAndLimit() {
        for (String key : List.of("b", "a/3", "a/1", "a", "a/2", "a0")) {
            driver.apply(put(key, key));
        }
        assertThat(keys("a/", null, 10)).containsExactly("a/1", "a/2", "a/3");
        assertThat(keys("a/", "a/1", 1)).containsExactly("a/2");
        assertThat(keys("a/", "a", 10)).containsExactly("a/1", "a/2", "a/3");
        assertThat(keys("a/", "b", 10)).isEmpty();
        assertThat(keys("", null, 10)).containsExactly("a", "a/1", "a/2", "a/3", "a0", "b");
    }

    private List<String> keys(String prefix, @Nullable String after, int limit) {
        Bytes from = after == null ? null : Bytes.utf8(after);
        return driver.view().range(Bytes.utf8(prefix), from, limit).stream().map(kv -> kv.key().toString()).toList();
    }

    // members

    private void change(ConfChangeType type, long id, String url) {
        ConfChange change = new ConfChange(0, type, id, Bytes.utf8(url).array());
        store.applyConfChange(new Entry(3, store.appliedIndex() + 1, EntryType.CONF_CHANGE, new byte[0]), change);
    }

    private void change(ConfChangeType type, long id, String url, PlannedRole role) {
        change(type, id, new String(new MemberContext(url, role).encode()));
    }

    @Test
    void membersCanBeAddedPromotedAndRemoved() {
        change(ConfChangeType.ADD_NODE, 1, "http://one");
        change(ConfChangeType.ADD_LEARNER_NODE, 2, "http://two");
        announce(2, 9);
        announce(9, 9);
        change(ConfChangeType.ADD_NODE, 2, "");
        assertThat(store.publish().members().values()).containsExactly(new MemberInfo(1, "http://one", null),
                new MemberInfo(2, "http://two", "http://client", PlannedRole.STAYS, 9, "name"));
        change(ConfChangeType.REMOVE_NODE, 1, "");
        StoreState state = store.publish();
        assertThat(state.members()).containsOnlyKeys(2L);
        assertThat(state.wasRemoved(1)).isTrue();
        assertThat(state.wasRemoved(2)).isFalse();
    }

    @Test
    void thePlannedRoleOfALearnerIsKeptUntilItsPromotion() {
        change(ConfChangeType.ADD_NODE, 1, "http://one");
        change(ConfChangeType.ADD_LEARNER_NODE, 2, "http://two", PlannedRole.BECOMES_VOTER);
        change(ConfChangeType.ADD_LEARNER_NODE, 3, "http://three", PlannedRole.replaces(1));
        assertThat(store.publish().members().get(2L).plannedRole()).isEqualTo(PlannedRole.BECOMES_VOTER);
        assertThat(store.publish().members().get(3L).plannedRole()).isEqualTo(PlannedRole.replaces(1));
        change(ConfChangeType.UPDATE_NODE, 2, "http://new");
        assertThat(store.publish().members().get(2L)).isEqualTo(new MemberInfo(2, "http://new", null, PlannedRole.BECOMES_VOTER, 0, ""));
        change(ConfChangeType.ADD_NODE, 2, "");
        assertThat(store.publish().members().get(2L)).isEqualTo(new MemberInfo(2, "http://new", null));
    }

    @Test
    void aReplacedMemberIsRemovedWhenTheJointConfigurationEnds() {
        change(ConfChangeType.ADD_NODE, 1, "http://one");
        change(ConfChangeType.ADD_LEARNER_NODE, 2, "http://two", PlannedRole.replaces(1));
        joint(new ConfChangeV2(ConfChangeTransition.AUTO, List.of(new ConfChangeSingle(ConfChangeType.ADD_NODE, 2),
                new ConfChangeSingle(ConfChangeType.REMOVE_NODE, 1)), new byte[0]));
        assertThat(store.publish().members().values()).containsExactly(
                new MemberInfo(1, "http://one", null, PlannedRole.LEAVES, 0, ""), new MemberInfo(2, "http://two", null));
        assertThat(store.publish().wasRemoved(1)).isFalse();
        joint(ConfChangeV2.leaveJoint());
        assertThat(store.publish().members()).containsOnlyKeys(2L);
        assertThat(store.publish().wasRemoved(1)).isTrue();
    }

    private void joint(ConfChangeV2 change) {
        store.applyConfChange(new Entry(1, store.appliedIndex() + 1, EntryType.CONF_CHANGE_V2, new byte[0]), change);
    }

    // entries

    @Test
    void anEntryOfANewerFormatIsNotApplied() {
        assertThat(store.apply(new Entry(1, 1, EntryType.NORMAL, new byte[]{99, 1})))
                .isEqualTo(new ApplyResult.NewerFormat(99, "command format 99"));
        assertThat(store.appliedIndex()).isZero();
    }

    @Test
    void aMalformedEntryIsSkipped() {
        assertThat(store.apply(new Entry(1, 1, EntryType.NORMAL, new byte[]{0}))).isInstanceOf(ApplyResult.Skipped.class);
        assertThat(store.appliedIndex()).isEqualTo(1);
    }

    @Test
    void entriesAreAppliedInOrderWithoutGaps() {
        assertThatThrownBy(() -> store.apply(new Entry(1, 2, EntryType.NORMAL, new byte[0]))).isInstanceOf(InvariantError.class);
    }

    @Test
    void aCompactionKeepsUpWithTransactionsThatWriteManyKeys() {
        StoreDriver writer = new StoreDriver();
        List<Operation> puts = IntStream.range(0, 100).mapToObj(i -> Write.put(Bytes.utf8("k" + i), Bytes.EMPTY).operations().getFirst())
                .toList();
        Write write = new Write(List.of(), puts, List.of());
        writer.apply(write);
        long revision = writer.applied(write).revision();
        writer.store.compactAfterWrites();
        writer.apply(new Command.Compact(revision));
        writer.store.compactAfterWrites();
        assertThat(writer.store.continueCompaction(0)).as("complete without further writes").isFalse();
        writer.apply(write);
        writer.store.compactAfterWrites();
        assertThat(writer.store.continueCompaction(0)).as("complete after one transaction").isTrue();
    }

    /// A large new value counts as many versions, so that the compaction keeps up with the bytes that are written.
    @Test
    void aCompactionKeepsUpWithLargeValues() {
        StoreDriver writer = new StoreDriver();
        IntStream.range(0, 2_000).forEach(i -> writer.apply(Write.put(Bytes.utf8("small" + i / 2), Bytes.EMPTY)));
        long revision = writer.applied(Write.put(Bytes.utf8("last"), Bytes.EMPTY)).revision();
        writer.store.compactAfterWrites();
        writer.apply(new Command.Compact(revision));
        writer.apply(Write.put(Bytes.utf8("large"), Bytes.of(new byte[200_000])));
        writer.store.compactAfterWrites();
        assertThat(writer.store.continueCompaction(0)).isTrue();
    }

    @Test
    void theNumberOfLeasesSurvivesASnapshot() throws CodecException {
        List.of(1L, 2L, 2L, 3L).forEach(id -> driver.apply(new Command.GrantLease(id, 60)));
        List.of(3L, 4L).forEach(id -> driver.apply(new Command.RevokeLease(id)));
        assertThat(store.publish().leaseCount()).isEqualTo(2);
        assertThat(StoreDriver.decode(StoreDriver.snapshot(store), 100).publish().leaseCount()).isEqualTo(2);
    }

    private @Nullable StoreRefusal setAlarm(long member, StoreAlarm.AlarmCause cause, boolean active) {
        return driver.refusal(new Command.SetAlarm(new StoreAlarm(member, cause), active));
    }

    @Test
    void theNumberOfAlarmsIsLimitedForEachCause() {
        StoreAlarm.AlarmCause corrupt = StoreAlarm.AlarmCause.CORRUPT;
        IntStream.range(0, 256).forEach(member -> assertThat(setAlarm(member, corrupt, true)).isNull());
        assertThat(setAlarm(256, corrupt, true)).isEqualTo(StoreRefusal.TOO_MANY_ALARMS);
        assertThat(setAlarm(0, corrupt, true)).as("already active").isNull();
        assertThat(setAlarm(256, StoreAlarm.AlarmCause.NO_SPACE, true)).isNull();
        assertThat(setAlarm(0, corrupt, false)).isNull();
        assertThat(setAlarm(256, corrupt, true)).isNull();
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aFullBucketOfIdempotencyKeysRejectsNewKeysAndKeepsTheOldOnes() {
        List<RequestId.IdempotencyKey> ids = IntStream.iterate(0, i -> i + 1).mapToObj(Contents::id)
                .filter(key -> StateHash.of(key) >>> 48 == 0).limit(257).map(RequestId.IdempotencyKey::new).toList();
        ids.subList(0, 256).forEach(id -> driver.write(put("a", "1"), id));
        assertThat(driver.write(put("a", "1"), ids.getLast()).result())
                .isEqualTo(new WriteResult.WriteRefused(257, StoreRefusal.TOO_MANY_IDEMPOTENCY_KEYS));
        assertThat(driver.write(put("a", "1"), ids.getFirst()).result().revision()).as("repeated").isEqualTo(2);
        IntStream.range(0, IdempotencyTable.ENTRIES_KEPT).forEach(_ -> driver.skip());
        assertThat(driver.write(put("a", "1"), ids.getLast()).result().revision()).as("after the old keys have expired").isEqualTo(258);
    }
}
