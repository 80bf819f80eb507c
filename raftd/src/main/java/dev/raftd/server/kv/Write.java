package dev.raftd.server.kv;

import dev.raftd.api.Bytes;
import java.util.List;

/// A transaction: runs `operations` if all compares hold, otherwise `otherwise`. Makes all changes in one revision, or none.
///
/// Compares read the state from before the outermost transaction.
public record Write(List<Compare> compares, List<Operation> operations, List<Operation> otherwise) implements Command, Operation {
    /// Maximum nesting depth of a transaction in the log.
    public static final int DEPTH_MAX = 128;

    public Write {
        compares = List.copyOf(compares);
        operations = List.copyOf(operations);
        otherwise = List.copyOf(otherwise);
    }

    /// An unconditional write with one operation.
    public static Write of(Operation operation) {
        return new Write(List.of(), List.of(operation), List.of());
    }

    public static Write put(Bytes key, Bytes value) {
        return of(new Operation.Put(key, value));
    }

    public static Write delete(Bytes key) {
        return of(new Operation.Delete(KeyRange.of(key), false));
    }

    /// The same operations with a condition: the key must have this modification revision, or not exist if it is 0. If the condition fails,
    /// the result contains the key without its value.
    public Write ifRevision(Bytes key, long revision) {
        return new Write(List.of(Compare.modRevision(key, revision)), operations, List.of(RangeQuery.of(KeyRange.of(key)).keysOnly()));
    }

    /// Whether any operation, including nested ones, puts a key.
    public boolean addsData() {
        return addsData(operations) || addsData(otherwise);
    }

    private static boolean addsData(List<Operation> operations) {
        for (Operation o : operations) {
            boolean adds = switch (o) {
                case Operation.Put put -> true;
                case Operation.Delete _,RangeQuery _ -> false;
                case Write write -> write.addsData();
            };
            if (adds) {
                return true;
            }
        }
        return false;
    }

    /// Whether the result may contain more than one key-value. If so, its size must be checked before the write is proposed.
    public boolean mayReturnManyKeys() {
        return keysReturned() > 1;
    }

    /// Whether the result may contain a key-value.
    public boolean mayReturnKeys() {
        return keysReturned() > 0;
    }

    /// Maximum number of key-values in the result; a range counts as two.
    private int keysReturned() {
        return Math.max(keysReturned(operations), keysReturned(otherwise));
    }

    private static int keysReturned(List<Operation> operations) {
        int keys = 0;
        for (Operation o : operations) {
            keys += switch (o) {
                case Operation.Put put -> put.previous() ? 1 : 0;
                case Operation.Delete delete -> !delete.previous() ? 0 : delete.keys().isSingle() ? 1 : 2;
                case RangeQuery range -> range.keys().isSingle() ? 1 : 2;
                case Write write -> write.keysReturned();
            };
        }
        return keys;
    }

    /// Whether no operation, including nested ones, can change a key. Such a write does not need the log; a view can answer it.
    public boolean isReadOnly() {
        return isReadOnly(operations) && isReadOnly(otherwise);
    }

    private static boolean isReadOnly(List<Operation> operations) {
        for (Operation o : operations) {
            boolean readOnly = switch (o) {
                case Operation.Put _,Operation.Delete _ -> false;
                case RangeQuery range -> true;
                case Write write -> write.isReadOnly();
            };
            if (!readOnly) {
                return false;
            }
        }
        return true;
    }
}
