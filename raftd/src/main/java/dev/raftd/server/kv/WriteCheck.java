package dev.raftd.server.kv;

import dev.raftd.api.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Validates a transaction without reading the store. Only writes that pass are proposed. The rules are etcd's.
///
/// 1. No key is put twice, or both put and deleted. Mutually exclusive branches may put the same key. Nested writes are checked together
///    with their parents.
/// 2. As in etcd, a delete without an upper bound is exempt from the first rule: a key that it deletes may be put.
/// 3. However, such a put must not keep the key's value or lease, because the delete has removed them.
public final class WriteCheck {
    /// The kinds of errors in a transaction.
    public enum Fault {
        TOO_MANY_OPERATIONS,
        DUPLICATE_KEY
    }

    private static final class DuplicateKeyException extends Exception {
        private static final long serialVersionUID = 1L;

        DuplicateKeyException() {
            super(null, null, false, false);
        }
    }

    private final TreeSet<Bytes> puts = new TreeSet<>();
    private final List<KeyRange> deletes = new ArrayList<>();

    private WriteCheck() {}

    /// The first error, null if there is none.
    ///
    /// @param operationsMax maximum number of compares or operations in one list, including those of enclosing lists
    public static @Nullable Fault of(Write write, int operationsMax) {
        if (!fits(write, operationsMax, 1)) {
            return Fault.TOO_MANY_OPERATIONS;
        }
        try {
            new WriteCheck().add(write.operations());
            new WriteCheck().add(write.otherwise());
            rejectKeepAfterDelete(write.operations(), new ArrayList<>());
            rejectKeepAfterDelete(write.otherwise(), new ArrayList<>());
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

    private void add(List<Operation> operations) throws DuplicateKeyException {
        for (Operation operation : operations) {
            if (operation instanceof Operation.Delete delete && !delete.keys().to().isEmpty()) {
                deletes.add(delete.keys());
            }
        }
        for (Operation operation : operations) {
            if (operation instanceof Write nested) {
                add(nested);
            }
        }
        for (Operation operation : operations) {
            if (operation instanceof Operation.Put put) {
                add(put.key());
            }
        }
    }

    private void add(Write nested) throws DuplicateKeyException {
        WriteCheck then = new WriteCheck();
        WriteCheck otherwise = new WriteCheck();
        then.add(nested.operations());
        otherwise.add(nested.otherwise());
        for (Bytes key : then.puts) {
            add(key);
        }
        for (Bytes key : otherwise.puts) {
            if (!then.puts.contains(key)) {
                add(key);
            }
        }
        deletes.addAll(then.deletes);
        deletes.addAll(otherwise.deletes);
    }

    private void add(Bytes key) throws DuplicateKeyException {
        if (!puts.add(key) || deletes.stream().anyMatch(keys -> keys.contains(key))) {
            throw new DuplicateKeyException();
        }
    }

    /// @param deleted ranges that earlier operations may have deleted; this method adds the ranges that `operations` delete
    private static void rejectKeepAfterDelete(List<Operation> operations, List<KeyRange> deleted) throws DuplicateKeyException {
        for (Operation operation : operations) {
            switch (operation) {
                case Operation.Put put -> {
                    if (put.needsExistingKey() && deleted.stream().anyMatch(keys -> keys.contains(put.key()))) {
                        throw new DuplicateKeyException();
                    }
                }
                case Operation.Delete delete -> deleted.add(delete.keys());
                case RangeQuery query -> {}
                case Write nested -> {
                    List<KeyRange> otherwise = new ArrayList<>(deleted);
                    rejectKeepAfterDelete(nested.operations(), deleted);
                    rejectKeepAfterDelete(nested.otherwise(), otherwise);
                    deleted.addAll(otherwise);
                }
            }
        }
    }
}
