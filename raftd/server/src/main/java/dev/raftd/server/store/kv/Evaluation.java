package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.VersionMetadata;
import dev.raftd.server.store.mvcc.View;
import dev.raftd.server.store.mvcc.Visitor;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Computes the result and the changes of a [Write] without changing the store.
///
/// Compares and checks see the state before the write; each operation also sees the changes made by earlier operations. Use one instance
/// per write.
final class Evaluation implements RangeReader {
    /// Maximum number of keys that the compares of one write examine. This takes about 0.1 s, during which no other entry is applied.
    static final int KEYS_COMPARED_MAX = 1_000_000;
    /// In a write, a compared value on disk also counts as one key for each this many bytes, which allows 32 MB.
    private static final int BYTES_PER_KEY_COMPARED = 32;
    /// The limit on compared keys at [FormatLevel#BASE].
    static final int BASE_KEYS_COMPARED_MAX = 100_000;

    /// Maximum number of keys read for a result that is built at once. Reading this many takes about 0.1 ms.
    static final int KEYS_READ_MAX = 1_000;
    /// Maximum size of the key-values in a result that is built at once. A larger one is a [LargeResult].
    static final int RESULT_BYTES_MAX = 64 << 10;
    /// The size charged for each key that a scan examines but may not return.
    private static final int EXAMINED_KEY_BYTES = 32;

    /// One change of a key.
    ///
    /// @param before null if the key did not exist
    /// @param after  may be a tombstone
    /// @param value  the command's value, which `after` has a copy of; null for a delete, or if a put keeps the value
    record StoreChange(@Nullable KeyVersion before, KeyVersion after, @Nullable Bytes value) {
        StoreChange(@Nullable KeyVersion before, KeyVersion after) {
            this(before, after, null);
        }

        long grownBytes() {
            return (after.isTombstone() ? 0L : after.size()) - (before == null ? 0 : before.size());
        }
    }

    private final View view;
    private final long revision;
    private final long compacted;
    private final RangeReader before;
    private final List<StoreChange> changes = new ArrayList<>();
    /// The versions that this write has put and not deleted again.
    private final TreeMap<Bytes, KeyVersion> puts = new TreeMap<>();
    /// The ranges that this write has deleted. Later operations skip them, so overlapping deletes visit each key only once.
    private final KeyRangeSet cleared = new KeyRangeSet();
    /// Number of keys that ranges may still read.
    private long keysLeft = Long.MAX_VALUE;
    /// Size of the key-values that may still be copied into the result.
    private long bytesLeft = Long.MAX_VALUE;
    private long bytesBeyondLimit;
    private boolean isComplete = true;
    private boolean avoidsDisk;
    /// Whether the result lacks values because they are on disk.
    private boolean skippedDisk;
    /// Whether the write deletes keys that are not listed in `changes`.
    private boolean markedChanged;
    /// Whether the compares of a write hold. Both [#check(Write)] and [#run(Write)] need the outcome.
    private final IdentityHashMap<Write, Boolean> outcomes = new IdentityHashMap<>(1);
    private long keysCompared;
    private boolean countsValues;
    private int keysComparedMax = KEYS_COMPARED_MAX;
    private long keptBytes;
    private int putCount;
    private int deleteCount;

    /// @param revision  the store's revision at which the write runs: the current one, or an earlier one to reproduce a result
    /// @param compacted the oldest revision that is readable
    Evaluation(View view, long revision, long compacted) {
        this.view = view;
        this.revision = revision;
        this.compacted = compacted;
        before = new ViewReader(view, revision);
    }

    /// Limits the number of keys read for ranges and for the previous values of deletes. Reads beyond the limit return nothing.
    /// The limit does not affect the write's changes.
    Evaluation limitReads(long keys) {
        keysLeft = keys;
        return this;
    }

    /// Limits the size of all key-values in the result, in the same way as [#limitReads], to at most [#RESULT_BYTES_MAX].
    Evaluation limitBytes(long bytes) {
        bytesLeft = Math.min(bytes, RESULT_BYTES_MAX);
        bytesBeyondLimit = bytes - bytesLeft;
        return this;
    }

    /// Leaves values that would be read from disk out of the result. Compares and puts that keep a value still read it.
    Evaluation avoidDisk() {
        avoidsDisk = true;
        return this;
    }

    /// Applies the limits of a format level, so that all members reject the same writes.
    Evaluation atLevel(int level) {
        keysComparedMax = level <= FormatLevel.BASE ? BASE_KEYS_COMPARED_MAX : KEYS_COMPARED_MAX;
        countsValues = level > FormatLevel.BASE;
        return this;
    }

    /// The unused part of [#limitBytes].
    long bytesLeft() {
        return bytesLeft + bytesBeyondLimit;
    }

    /// Whether the result is complete, because no limit was reached.
    boolean isComplete() {
        return isComplete && !skippedDisk;
    }

    /// How to read the whole result of a write whose result is not complete.
    WriteResult.DeferredRead deferred(long revisionAfter, Write write) {
        return new WriteResult.DeferredRead(revisionAfter, write, revision, isComplete && changes.size() <= KEYS_READ_MAX);
    }

    /// The changes of the write, in order.
    List<StoreChange> changes() {
        return changes;
    }

    /// The number of put operations that ran.
    int putCount() {
        return putCount;
    }

    /// The number of delete operations that ran, including those that found no key.
    int deleteCount() {
        return deleteCount;
    }

    // checks

    /// Why the write cannot run, null if it can. Only checks the branch that would run. As in etcd, put errors take precedence over range
    /// errors.
    @Nullable
    StoreRefusal check(Write write) {
        StoreRefusal rangeRefusal = null;
        boolean succeeds = succeeds(write);
        if (keysCompared > keysComparedMax) {
            return StoreRefusal.TOO_MANY_COMPARED;
        }
        for (Operation operation : branch(write, succeeds)) {
            StoreRefusal refusal = switch (operation) {
                case Operation.Put put -> check(put);
                case Operation.Delete delete -> null;
                case RangeQuery query -> check(query.revision(), revision, compacted);
                case Write nested -> check(nested);
            };
            if (refusal == StoreRefusal.KEY_NOT_FOUND || refusal == StoreRefusal.LEASE_NOT_FOUND) {
                return refusal;
            }
            rangeRefusal = rangeRefusal == null ? refusal : rangeRefusal;
        }
        return rangeRefusal;
    }

    private @Nullable StoreRefusal check(Operation.Put put) {
        if (put.needsExistingKey()) {
            KeyVersion existing = before.get(put.key());
            if (existing == null) {
                return StoreRefusal.KEY_NOT_FOUND;
            }
            keptBytes += put.value() == null ? existing.size() : 0;
        }
        Long lease = put.lease();
        return lease == null || lease == 0 || LeaseTable.exists(view, lease) ? null : StoreRefusal.LEASE_NOT_FOUND;
    }

    /// The size of the versions that [#run] will copy for puts that keep their value. Known after [#check(Write)].
    long keptBytes() {
        return keptBytes;
    }

    /// Why a revision cannot be read, null if it can.
    ///
    /// @param requested 0 for the current one
    static @Nullable StoreRefusal check(long requested, long revision, long compacted) {
        if (requested > revision) {
            return StoreRefusal.FUTURE_REVISION;
        }
        return requested != 0 && requested < compacted ? StoreRefusal.COMPACTED : null;
    }

    /// Whether a repeated write reads a revision that has been compacted since its first run.
    boolean readsCompacted(Write write) {
        for (Operation operation : branch(write, succeeds(write))) {
            boolean reads = switch (operation) {
                case Operation.Put _,Operation.Delete _ -> false;
                case RangeQuery query -> check(query.revision(), revision, compacted) == StoreRefusal.COMPACTED;
                case Write nested -> readsCompacted(nested);
            };
            if (reads) {
                return true;
            }
        }
        return false;
    }

    boolean succeeds(Write write) {
        return write.compares().isEmpty() || outcomes.computeIfAbsent(write, this::comparesHold);
    }

    private boolean comparesHold(Write write) {
        for (Compare compare : write.compares()) {
            if (!holds(compare)) {
                return false;
            }
        }
        return true;
    }

    private static List<Operation> branch(Write write, boolean succeeds) {
        return succeeds ? write.operations() : write.otherwise();
    }

    private boolean holds(Compare compare) {
        boolean[] holds = {true};
        boolean[] found = new boolean[1];
        before.visit(compare.keys(), version -> {
            found[0] = true;
            keysCompared += countsValues && compare.operand() instanceof Compare.Value ? version.diskBytes() / BYTES_PER_KEY_COMPARED : 0;
            holds[0] = ++keysCompared <= keysComparedMax && holds(compare, version);
            return holds[0];
        });
        return found[0] ? holds[0] : holds(compare, null);
    }

    private static boolean holds(Compare compare, @Nullable KeyVersion v) {
        return switch (compare.operand()) {
            case Compare.VersionOperand o -> holds(compare.relation(), Long.compare(v == null ? 0 : v.version(), o.version()));
            case Compare.CreateRevision o -> holds(compare.relation(), Long.compare(v == null ? 0 : v.createRevision(), o.revision()));
            case Compare.ModRevision o -> holds(compare.relation(), Long.compare(v == null ? 0 : v.modRevision(), o.revision()));
            case Compare.LeaseOperand o -> holds(compare.relation(), Long.compare(v == null ? 0 : v.lease(), o.lease()));
            case Compare.Value o -> v != null && holds(compare.relation(), order(v, compare.relation(), o.value()));
        };
    }

    /// A test for equality needs no order, and so rarely needs to read a value that differs.
    private static int order(KeyVersion v, Compare.Relation relation, Bytes value) {
        return switch (relation) {
            case EQUAL, NOT_EQUAL -> v.hasValue(value.array()) ? 0 : 1;
            case GREATER, LESS -> v.compareValue(value.array(), 0);
        };
    }

    private static boolean holds(Compare.Relation relation, int order) {
        return switch (relation) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
        };
    }

    // operations

    /// Runs a write that [#check] accepts.
    WriteResult.Applied run(Write write) {
        boolean succeeds = succeeds(write);
        List<OperationResult> results = run(branch(write, succeeds));
        return new WriteResult.Applied(revisionNow(), succeeds, results);
    }

    private List<OperationResult> run(List<Operation> operations) {
        List<OperationResult> results = new ArrayList<>(operations.size());
        for (Operation operation : operations) {
            results.add(switch (operation) {
                case Operation.Put put -> put(put);
                case Operation.Delete delete -> delete(delete);
                case RangeQuery query -> range(query);
                case Write nested -> nested(nested);
            });
        }
        return results;
    }

    private OperationResult nested(Write write) {
        boolean succeeds = succeeds(write);
        return new OperationResult.NestedResult(succeeds, run(branch(write, succeeds)));
    }

    OperationResult put(Operation.Put put) {
        putCount++;
        KeyVersion existing = get(put.key());
        Bytes value = put.value() != null ? put.value() : existing == null ? Bytes.EMPTY : existing.value();
        long lease = put.lease() != null ? put.lease() : existing == null ? 0 : existing.lease();
        long next = revision + 1;
        long created = existing == null ? next : existing.createRevision();
        long version = existing == null ? 1 : existing.version() + 1;
        KeyValue after = new KeyValue(put.key(), value, created, next, version, lease);
        VersionMetadata metadata = new VersionMetadata(next, changes.size(), created, version, lease, StateHash.of(after));
        KeyVersion added = put.value() == null && existing != null
                ? existing.withMetadata(metadata)
                : KeyVersion.put(put.key(), value, metadata);
        changes.add(new StoreChange(existing, added, put.value()));
        puts.put(put.key(), added);
        return new OperationResult.PutResult(next, created, version,
                put.previous() && existing != null && mayCopy(existing.size(), existing.needsDisk())
                        ? RangeReader.keyValue(existing)
                        : null);
    }

    private OperationResult delete(Operation.Delete delete) {
        deleteCount++;
        List<KeyVersion> deleted = new ArrayList<>();
        visit(delete.keys(), deleted::add);
        for (KeyVersion existing : deleted) {
            changes.add(new StoreChange(existing, KeyVersion.tombstone(existing.key(), revision + 1, changes.size())));
        }
        clear(delete.keys());
        boolean returnsPrevious = delete.previous() && (delete.keys().isSingle() || chargeReads(deleted.size()));
        List<KeyValue> previous = returnsPrevious ? RangeReader.copy(deleted, true, this::mayCopy) : List.of();
        return new OperationResult.Deleted(revisionNow(), deleted.size(), previous);
    }

    /// Hides a deleted range from the following operations.
    void clear(KeyRange keys) {
        puts(keys).clear();
        cleared.add(keys);
    }

    /// Records that the write creates a revision, for a caller that does not need the list of changes.
    void markChanged() {
        markedChanged = true;
    }

    private OperationResult range(RangeQuery query) {
        if (!isComplete || !query.keys().isSingle() && !mayScan(query)) {
            return new RangeResult(revisionNow(), List.of(), false, 0);
        }
        return reader(query).range(query, revisionNow(), this::mayCopy);
    }

    /// The keys that a query sees after the operations so far.
    RangeReader reader(RangeQuery query) {
        return query.revision() == 0 ? this : new ViewReader(view, query.revision());
    }

    private boolean mayScan(RangeQuery query) {
        if (keysLeft == Long.MAX_VALUE) {
            return true;
        }
        // a scan also examines the write's own changes
        long ownChanges = puts.size() + cleared.size();
        return chargeBytes(ownChanges * EXAMINED_KEY_BYTES) && chargeReads(cost(query)) && chargeBytes(sortedBytes(query));
    }

    /// The size of the data that a query may compare to sort its keys.
    private long sortedBytes(RangeQuery query) {
        long[] bytes = new long[1];
        if (!query.order().equals(RangeQuery.RangeOrder.BY_KEY)) {
            boolean byValue = query.order().target() == RangeQuery.Target.VALUE;
            visit(query.keys(), version -> {
                bytes[0] += version.keySize() + (byValue ? version.valueSize() : 0);
                isComplete &= !(avoidsDisk && byValue && version.isOnDisk());
                return true;
            });
        }
        return bytes[0];
    }

    /// Counts keys against the read limit. Returns false if they exceed it; the result must then leave them out.
    private boolean chargeReads(long keys) {
        if (keysLeft != Long.MAX_VALUE) {
            isComplete &= keysLeft > 0 && keys <= keysLeft;
            keysLeft -= isComplete ? keys : 0;
        }
        return isComplete;
    }

    private boolean mayCopy(long bytes, boolean needsDisk) {
        skippedDisk |= avoidsDisk && needsDisk;
        return chargeBytes(bytes) && !skippedDisk;
    }

    /// Like [#chargeReads], for the limit in bytes.
    private boolean chargeBytes(long bytes) {
        isComplete &= bytes <= bytesLeft;
        bytesLeft -= isComplete ? bytes : 0;
        return isComplete;
    }

    /// Maximum number of keys that a query reads. Unknown for a past revision, because counting the keys would mean reading them.
    private long cost(RangeQuery query) {
        if (query.revision() != 0) {
            return Long.MAX_VALUE;
        }
        long all = before.count(query.keys());
        boolean stopsAtLimit = query.limit() > 0 && query.order().equals(RangeQuery.RangeOrder.BY_KEY)
                && query.filter().equals(RangeQuery.Filter.NONE);
        return stopsAtLimit ? Math.min(query.limit(), all) : all;
    }

    long revisionNow() {
        return changes.isEmpty() && !markedChanged ? revision : revision + 1;
    }

    // the state including the changes so far

    @Override
    public @Nullable KeyVersion get(Bytes key) {
        KeyVersion put = puts.get(key);
        return put != null || cleared.contains(key) ? put : before.get(key);
    }

    @Override
    public void visit(KeyRange keys, Visitor<KeyVersion> visitor) {
        MergingVisitor merged = new MergingVisitor(puts(keys).values().iterator(), visitor);
        cleared.visitGaps(keys, gap -> {
            before.visit(gap, merged);
            return merged.wantsMore;
        });
        merged.finish();
    }

    /// Merges the write's puts into the stored versions, in key order.
    private static final class MergingVisitor implements Visitor<KeyVersion> {
        private final Iterator<KeyVersion> puts;
        private final Visitor<KeyVersion> visitor;
        private @Nullable KeyVersion nextPut;
        private boolean wantsMore = true;

        MergingVisitor(Iterator<KeyVersion> puts, Visitor<KeyVersion> visitor) {
            this.puts = puts;
            this.visitor = visitor;
            nextPut = puts.hasNext() ? puts.next() : null;
        }

        @Override
        public boolean visit(KeyVersion stored) {
            while (wantsMore && nextPut != null && RangeReader.compareKeys(nextPut, stored) < 0) {
                visitPut(nextPut);
            }
            if (wantsMore && nextPut != null && RangeReader.compareKeys(nextPut, stored) == 0) {
                visitPut(nextPut);
            } else if (wantsMore) {
                wantsMore = visitor.visit(stored);
            }
            return wantsMore;
        }

        void finish() {
            while (wantsMore && nextPut != null) {
                visitPut(nextPut);
            }
        }

        private void visitPut(KeyVersion put) {
            wantsMore = visitor.visit(put);
            nextPut = puts.hasNext() ? puts.next() : null;
        }
    }

    private SortedMap<Bytes, KeyVersion> puts(KeyRange keys) {
        return keys.select(puts);
    }

    @Override
    public long count(KeyRange keys) {
        long[] count = new long[1];
        cleared.visitGaps(keys, gap -> {
            count[0] += before.count(gap);
            return true;
        });
        puts(keys).keySet().forEach(key -> count[0] += cleared.contains(key) || before.get(key) == null ? 1 : 0);
        return count[0];
    }
}
