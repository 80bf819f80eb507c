package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Limit;
import dev.raftd.server.store.mvcc.KeySizes;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.Usage;
import dev.raftd.server.store.mvcc.View;
import dev.raftd.server.store.mvcc.Visitor;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The store as of an applied index, readable on any thread. It never changes, and must be closed.
public final class StoreView implements AutoCloseable {
    private final View view;
    private final AuthState recentAuth;
    private int otherUsers;

    /// @param recentAuth the view's users and roles, unless a change was published at the same time
    StoreView(View view, AuthState recentAuth) {
        this.view = view;
        this.recentAuth = recentAuth;
    }

    /// The index of the last applied entry.
    public long appliedIndex() {
        return view.position().index();
    }

    public long revision() {
        return view.position().revision();
    }

    /// The oldest revision that can be read; 0 before the first compaction.
    public long compactedRevision() {
        return view.position().compacted();
    }

    /// See [StoreState#hash].
    public long hash() {
        return view.position().hash();
    }

    public Usage usage() {
        return view.usage();
    }

    /// See [View#sizes].
    public KeySizes sizes() {
        return view.sizes();
    }

    /// See [View#heldBytes].
    public long heldBytes() {
        return view.heldBytes();
    }

    /// See [View#hasValuesOnDisk].
    public boolean hasValuesOnDisk() {
        return view.hasValuesOnDisk();
    }

    /// See [View#keptFileBytes].
    public long keptFileBytes() {
        return view.keptFileBytes();
    }

    /// An upper estimate of the data that some views keep in memory in addition to the newest of them. Views may already be closed.
    public static long retainedBytes(Collection<StoreView> views) {
        List<StoreView> sorted = views.stream().sorted(Comparator.comparingLong(StoreView::appliedIndex)).toList();
        long bytes = 0;
        for (int i = 1; i < sorted.size(); i++) {
            bytes += sorted.get(i - 1).view.bytesBeyond(sorted.get(i).view);
        }
        return bytes;
    }

    public Membership membership() {
        return Membership.of(view);
    }

    public AuthState auth() {
        return AuthTable.header(view).equals(recentAuth.header()) ? recentAuth : AuthTable.read(view);
    }

    /// The refusal for the first requirement that the caller does not meet; null if it meets all.
    public @Nullable AuthRefusal authorize(Requester caller, List<Requirement> requirements) {
        return auth().authorize(caller, requirements, view);
    }

    /// The current key-value, null if the key does not exist.
    public @Nullable KeyValue get(Bytes key) {
        KeyVersion found = view.get(key, View.NEWEST);
        return found == null ? null : RangeReader.keyValue(found);
    }

    /// The version of a key that was current at a revision, null if the key did not exist.
    public @Nullable KeyVersion version(Bytes key, long revision) {
        return view.get(key, revision);
    }

    /// Up to `limit` keys that start with `prefix` and sort after `after`, in key order. To find out whether more keys follow, request one
    /// extra.
    public List<KeyValue> range(Bytes prefix, @Nullable Bytes after, int limit) {
        List<KeyValue> found = new ArrayList<>();
        visit(prefix, after, version -> {
            if (found.size() < limit) {
                found.add(RangeReader.keyValue(version));
            }
            return found.size() < limit;
        });
        return found;
    }

    /// The key at a position in a range; the last one if there are fewer keys, and the start of the range if there are none.
    ///
    /// @param position 1 for the first key
    public Bytes key(KeyRange keys, long revision, long position) {
        Bytes[] found = {keys.from()};
        long[] visited = {0};
        view.range(keys.from(), keys.to(), revision, version -> {
            found[0] = version.key();
            return ++visited[0] < position;
        });
        return found[0];
    }

    /// The number of key-values of a query that fit into `bytesMax`, but at least one. Copies no data.
    public PageSize pageSize(RangeQuery query, int limit, long bytesMax) {
        PageSize[] size = {new PageSize(0, 0, false)};
        boolean withValues = query.detail() == RangeQuery.Detail.KEYS_AND_VALUES;
        view.range(query.keys().from(), query.keys().to(), query.revision() == 0 ? View.NEWEST : query.revision(), version -> {
            PageSize before = size[0];
            long bytes = before.bytes + version.keySize() + (withValues ? version.valueSize() : 0);
            boolean fits = before.count < limit && (bytes <= bytesMax || before.count == 0);
            size[0] = fits ? new PageSize(before.count + 1, bytes, false) : new PageSize(before.count, before.bytes, true);
            return fits;
        });
        return size[0];
    }

    /// @param more whether more keys follow
    public record PageSize(int count, long bytes, boolean more) {}

    private void visit(Bytes prefix, @Nullable Bytes after, Visitor<KeyVersion> visitor) {
        KeyRange all = KeyRange.prefix(prefix);
        boolean startsLater = after != null && after.compareTo(all.from()) >= 0;
        KeyRange rest = startsLater ? new KeyRange(KeyRange.after(after), all.to()) : all;
        view.range(rest.from(), rest.to(), View.NEWEST, visitor);
    }

    /// Why a revision cannot be read: [StoreRefusal#COMPACTED] or [StoreRefusal#FUTURE_REVISION]; null if it can.
    ///
    /// @param revision 0 for the current one
    public @Nullable StoreRefusal check(long revision) {
        return Evaluation.check(revision, revision(), compactedRevision());
    }

    /// Answers a query. Its revision must pass [#check].
    public RangeResult range(RangeQuery query) {
        return reader(query).range(query, revision());
    }

    /// The key-values of a query, without copying them. Its revision must pass [#check], and this view must stay open during the scan.
    public KeyValueScan scan(RangeQuery query) {
        return KeyValueScan.of(reader(query), query);
    }

    private RangeReader reader(RangeQuery query) {
        return new ViewReader(view, query.revision() == 0 ? revision() : query.revision());
    }

    /// Runs a read-only transaction, see [Write#isReadOnly].
    public WriteResult read(Write transaction) {
        if (!transaction.isReadOnly()) {
            throw new IllegalArgumentException("only a read-only transaction can run on a view");
        }
        Evaluation evaluation = new Evaluation(view, revision(), compactedRevision());
        StoreRefusal refusal = evaluation.check(transaction);
        return refusal == null ? evaluation.run(transaction) : new WriteResult.WriteRefused(revision(), refusal);
    }

    /// Like [#read(Write)], but returns a [WriteResult.DeferredRead] instead of a result that is large, takes long to read or needs the disk.
    public WriteResult readIfSmall(Write transaction) {
        if (!transaction.isReadOnly()) {
            throw new IllegalArgumentException("only a read-only transaction can run on a view");
        }
        Evaluation evaluation = new Evaluation(view, revision(), compactedRevision()).limitReads(Evaluation.KEYS_READ_MAX)
                .limitBytes(Evaluation.RESULT_BYTES_MAX).avoidDisk();
        StoreRefusal refusal = evaluation.check(transaction);
        if (refusal != null) {
            return new WriteResult.WriteRefused(revision(), refusal);
        }
        WriteResult result = evaluation.run(transaction);
        return evaluation.isComplete() ? result : evaluation.deferred(revision(), transaction);
    }

    /// The result of a transaction that the source of this copy has run; null if this store's history does not show that effect.
    ///
    /// @param before the source's revision before the transaction
    /// @param after  its revision afterwards, which this store must have reached
    public @Nullable WriteResult resultOnSource(Write write, long before, long after, boolean succeeded) {
        Evaluation evaluation = new Evaluation(view, before, compactedRevision()).limitReads(Evaluation.KEYS_READ_MAX)
                .limitBytes(Evaluation.RESULT_BYTES_MAX).avoidDisk();
        if (before < compactedRevision() || evaluation.readsCompacted(write)) {
            return new WriteResult.AppliedBefore(after);
        }
        WriteResult.Applied result = evaluation.run(write);
        if (result.succeeded() != succeeded || result.revision() != after || !haveHappened(evaluation.changes())) {
            return null;
        }
        return evaluation.isComplete() ? result : evaluation.deferred(after, write);
    }

    /// Compares only the first change, which tells one revision from another.
    private boolean haveHappened(List<Evaluation.StoreChange> changes) {
        if (changes.isEmpty()) {
            return true;
        }
        KeyVersion expected = changes.getFirst().after();
        boolean[] isEqual = {false};
        view.events(expected.modRevision(), event -> {
            isEqual[0] = event.key().equals(expected.key()) && event.hash() == expected.hash();
            return false;
        });
        return isEqual[0];
    }

    /// Opens the result of a transaction whose ranges were not read yet; null if a compaction has dropped its data.
    public @Nullable LargeResult open(WriteResult.DeferredRead deferred) {
        boolean isCompacted = deferred.before() < compactedRevision()
                || new Evaluation(view, deferred.before(), compactedRevision()).readsCompacted(deferred.write());
        return isCompacted ? null : new LargeResult(view, deferred);
    }

    /// The number of current keys in those ranges of the operations that are sorted or filtered. Does not visit the keys.
    public long keysToScan(List<Operation> operations) {
        long keys = 0;
        for (Operation operation : operations) {
            if (operation instanceof RangeQuery query && KeyValueScan.isSortedOrFiltered(query)) {
                keys += view.count(query.keys().from(), query.keys().to(), View.NEWEST);
            }
        }
        return keys;
    }

    /// Copies the whole result of a transaction whose ranges were not read yet.
    public WriteResult read(WriteResult.DeferredRead deferred) {
        LargeResult result = open(deferred);
        return result == null ? new WriteResult.AppliedBefore(deferred.revision()) : result.collect();
    }

    /// Visits puts and tombstones of all keys in the order of their revisions, starting at a revision that passes [#check].
    public void events(long fromRevision, Visitor<KeyVersion> visitor) {
        view.events(fromRevision, visitor);
    }

    /// Visits the versions from a revision on, in the order in which they were written. For a single key, they can begin with the version
    /// that it had at the last compaction. For a range, they begin after that compaction, and include the versions of all other keys.
    ///
    /// @param skipped the number of versions to leave out at the start
    void changes(KeyRange keys, long fromRevision, int skipped, Visitor<KeyVersion> visitor) {
        if (!keys.isSingle()) {
            view.events(Math.max(fromRevision, compactedRevision() + 1), skipped, visitor);
            return;
        }
        List<KeyVersion> history = history(keys.from());
        long position = (long) KeyVersion.countUpTo(history, fromRevision - 1) + skipped;
        while (position < history.size() && visitor.visit(history.get((int) position))) {
            position++;
        }
    }

    /// The key before the revision of a version; null if it did not exist, or is compacted. If a key was deleted and put again in one
    /// revision, only the tombstone has a previous version.
    public @Nullable KeyVersion previous(KeyVersion version) {
        long before = version.modRevision() - 1;
        boolean created = !version.isTombstone() && version.createRevision() == version.modRevision();
        return !created && before >= compactedRevision() && before > 0 ? version(version.key(), before) : null;
    }

    /// See [View#eventCount].
    public int eventCount(long fromRevision) {
        return view.eventCount(fromRevision);
    }

    /// See [View#findEvents].
    public @Nullable List<KeyVersion> findEvents(KeyRange keys, long fromRevision, int effortMax) {
        return view.findEvents(keys.from(), keys.to(), fromRevision, effortMax);
    }

    /// See [View#rowBytes].
    public long rowBytes() {
        return view.rowBytes();
    }

    /// The [KeyVersion#hash] that an event has in a store; version 0 stands for a deletion.
    public static long hashOf(KeyValue event) {
        return event.version() == 0 ? 0 : StateHash.of(event);
    }

    /// Visits the keys that exist at a revision that passes [#check].
    public void keysAt(long revision, Visitor<KeyVersion> visitor) {
        view.range(KeyRange.ALL.from(), KeyRange.ALL.to(), revision, visitor);
    }

    /// Visits every version that is not compacted, including tombstones, sorted by key and from old to new.
    public void versions(KeyRange keys, Visitor<KeyVersion> visitor) {
        view.versions(keys.from(), keys.to(), visitor);
    }

    /// See [View#history].
    public List<KeyVersion> history(Bytes key) {
        return view.history(key);
    }

    /// The alarms that stay active until a client clears them.
    public List<StoreAlarm> alarms() {
        return AlarmTable.all(view);
    }

    /// See [FormatLevel].
    public int level() {
        return FormatLevel.of(view);
    }

    public Ancestry ancestry() {
        return Ancestry.of(view);
    }

    /// The revision of the empty record that etcd's hash covers after `etcdutl snapshot restore --bump-revision`; 0 for none.
    public long bumpRecord() {
        Bytes row = view.row(SystemTable.BUMP_RECORD, Bytes.EMPTY);
        return row == null ? 0 : Contents.number(row);
    }

    /// The limits on clients, and then those on prefixes.
    public List<Limit> limits() {
        return LimitTable.withSizes(view);
    }

    /// Returns null if the lease does not exist.
    public @Nullable Lease lease(long id) {
        return LeaseTable.get(view, id);
    }

    /// All leases, sorted by unsigned id.
    public List<Lease> leases() {
        return LeaseTable.all(view);
    }

    /// Reads all keys that are attached to leases.
    public long leasesWithKeys() {
        return LeaseTable.countWithKeys(view);
    }

    public LeaseCheckpoints leaseCheckpoints() {
        return LeaseCheckpoints.of(view);
    }

    /// The keys attached to a lease, sorted.
    public List<Bytes> leaseKeys(long lease) {
        return LeaseTable.keys(view, lease);
    }

    /// For the snapshot encoder.
    View view() {
        return view;
    }

    /// Keeps this view open for one more user, who must close it, too.
    public synchronized StoreView retain() {
        otherUsers++;
        return this;
    }

    private synchronized boolean removeUser() {
        return otherUsers-- <= 0;
    }

    @Override
    public void close() {
        if (removeUser()) {
            view.close();
        }
    }
}
