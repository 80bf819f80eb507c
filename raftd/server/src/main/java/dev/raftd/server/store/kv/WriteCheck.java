package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Validates a transaction without reading the store. Only writes that pass are proposed. Most rules are etcd's.
///
/// 1. No key is put twice, or both put and deleted. Mutually exclusive branches may put the same key. Nested writes are checked together
///    with their parents.
/// 2. As in etcd, a delete without an upper bound is exempt from the first rule: a key that it deletes may be put.
/// 3. However, such a put must not keep the key's value or lease, because the delete has removed them.
/// 4. Unlike in etcd, nesting does not allow more scans of the same key than a flat transaction can contain. A scan may have to skip
///    every deleted key that is not compacted yet, and no other limit counts those.
public final class WriteCheck {
    /// The kinds of errors in a transaction.
    public enum Fault {
        TOO_MANY_OPERATIONS,
        TOO_MANY_RANGES,
        DUPLICATE_KEY
    }

    private static final class DuplicateKeyException extends Exception {
        private static final long serialVersionUID = 1L;

        DuplicateKeyException() {
            super(null, null, false, false);
        }
    }

    // the keys that some operations may put and delete
    private TreeSet<Bytes> puts = new TreeSet<>();
    private KeyRangeSet deletes = new KeyRangeSet();

    private WriteCheck() {}

    /// The first error, null if there is none.
    ///
    /// @param operationsMax maximum number of compares or operations in one list, including those of enclosing lists
    public static @Nullable Fault of(Write write, int operationsMax) {
        if (!fits(write, operationsMax, 1)) {
            return Fault.TOO_MANY_OPERATIONS;
        }
        List<KeyRange> scans = new ArrayList<>();
        addRangeScans(write, scans);
        // a flat transaction has three lists
        if (overlapMoreThan(scans, 3L * operationsMax)) {
            return Fault.TOO_MANY_RANGES;
        }
        try {
            rejectDuplicates(write.operations());
            rejectDuplicates(write.otherwise());
            rejectKeepAfterDelete(write.operations());
            rejectKeepAfterDelete(write.otherwise());
            return null;
        } catch (DuplicateKeyException duplicate) {
            return Fault.DUPLICATE_KEY;
        }
    }

    private static boolean fits(Write write, int operationsMax, int depth) {
        int largest = Math.max(write.compares().size(), Math.max(write.operations().size(), write.otherwise().size()));
        return largest <= operationsMax && depth <= Write.DEPTH_MAX
                && nestedWritesFit(write.operations(), operationsMax - largest, depth + 1)
                && nestedWritesFit(write.otherwise(), operationsMax - largest, depth + 1);
    }

    private static boolean nestedWritesFit(List<Operation> operations, int operationsMax, int depth) {
        for (Operation operation : operations) {
            if (operation instanceof Write nested && !fits(nested, operationsMax, depth)) {
                return false;
            }
        }
        return true;
    }

    /// Adds the compares and reads of more than one key, in all branches.
    private static void addRangeScans(Write write, List<KeyRange> scans) {
        for (Compare compare : write.compares()) {
            addRangeScan(compare.keys(), scans);
        }
        addRangeScans(write.operations(), scans);
        addRangeScans(write.otherwise(), scans);
    }

    private static void addRangeScans(List<Operation> operations, List<KeyRange> scans) {
        for (Operation operation : operations) {
            switch (operation) {
                case Operation.Put put -> {}
                case Operation.Delete delete -> {
                    if (delete.previous()) {
                        addRangeScan(delete.keys(), scans);
                    }
                }
                case RangeQuery query -> addRangeScan(query.keys(), scans);
                case Write nested -> addRangeScans(nested, scans);
            }
        }
    }

    private static void addRangeScan(KeyRange keys, List<KeyRange> scans) {
        if (!keys.isSingle() && !keys.isEmpty()) {
            scans.add(keys);
        }
    }

    /// Whether any key is in more than `max` of the ranges.
    private static boolean overlapMoreThan(List<KeyRange> ranges, long max) {
        if (ranges.size() <= max) {
            return false;
        }
        List<Bytes> starts = ranges.stream().map(KeyRange::from).sorted().toList();
        List<Bytes> ends = ranges.stream().map(KeyRange::to).filter(to -> !to.isEmpty()).sorted().toList();
        int ended = 0;
        for (int started = 1; started <= starts.size(); started++) {
            while (ended < ends.size() && ends.get(ended).compareTo(starts.get(started - 1)) <= 0) {
                ended++;
            }
            if (started - ended > max) {
                return true;
            }
        }
        return false;
    }

    /// Checks the first two rules, in the same order as etcd.
    private static WriteCheck rejectDuplicates(List<Operation> operations) throws DuplicateKeyException {
        WriteCheck all = new WriteCheck();
        for (Operation operation : operations) {
            if (operation instanceof Operation.Delete delete && !delete.keys().to().isEmpty()) {
                all.deletes.add(delete.keys());
            }
        }
        for (Operation operation : operations) {
            if (operation instanceof Write nested) {
                all.append(rejectDuplicates(nested.operations()).merge(rejectDuplicates(nested.otherwise())));
            }
        }
        for (Operation operation : operations) {
            if (operation instanceof Operation.Put put) {
                all.append(put.key());
            }
        }
        return all;
    }

    /// Checks the third rule. The result only contains the puts that keep a value or lease.
    private static WriteCheck rejectKeepAfterDelete(List<Operation> operations) throws DuplicateKeyException {
        WriteCheck all = new WriteCheck();
        for (Operation operation : operations) {
            switch (operation) {
                case Operation.Put put -> {
                    if (put.needsExistingKey()) {
                        all.append(put.key());
                    }
                }
                case Operation.Delete delete -> all.deletes.add(delete.keys());
                case RangeQuery query -> {}
                case Write nested ->
                    all.append(rejectKeepAfterDelete(nested.operations()).merge(rejectKeepAfterDelete(nested.otherwise())));
            }
        }
        return all;
    }

    private void append(Bytes key) throws DuplicateKeyException {
        if (!puts.add(key) || deletes.contains(key)) {
            throw new DuplicateKeyException();
        }
    }

    private void append(WriteCheck later) throws DuplicateKeyException {
        int distinctPuts = puts.size() + later.puts.size();
        if (deletes.containsAny(later.puts) || merge(later).puts.size() < distinctPuts) {
            throw new DuplicateKeyException();
        }
    }

    /// Takes over the keys of `other`, which is unusable afterwards. Copies the smaller sets, so that deep nesting does not copy a key at
    /// every level.
    private WriteCheck merge(WriteCheck other) {
        TreeSet<Bytes> smaller = puts.size() < other.puts.size() ? puts : other.puts;
        puts = smaller == puts ? other.puts : puts;
        puts.addAll(smaller);
        deletes = KeyRangeSet.union(deletes, other.deletes);
        return this;
    }
}
