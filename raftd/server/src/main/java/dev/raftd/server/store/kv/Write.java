package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import java.util.List;
import java.util.function.Predicate;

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

    /// Whether any compare, including nested ones, covers more than one key. Evaluating such a compare can take long.
    public boolean comparesRanges() {
        return hasCompare(compare -> !compare.keys().isSingle());
    }

    /// Whether any compare, including nested ones, needs a value.
    public boolean comparesValues() {
        return hasCompare(compare -> compare.operand() instanceof Compare.Value);
    }

    private boolean hasCompare(Predicate<Compare> wanted) {
        for (Compare compare : compares) {
            if (wanted.test(compare)) {
                return true;
            }
        }
        return hasCompare(operations, wanted) || hasCompare(otherwise, wanted);
    }

    private static boolean hasCompare(List<Operation> operations, Predicate<Compare> wanted) {
        for (Operation o : operations) {
            if (o instanceof Write nested && nested.hasCompare(wanted)) {
                return true;
            }
        }
        return false;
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
