package dev.raftd.simulation.check;

import dev.raftd.api.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result that a client received.
public sealed interface OperationOutcome {
    /// Used when the response contained no index.
    long NO_INDEX = 0;
    /// Used when the response contained no revision.
    long NO_REVISION = -1;

    default long index() {
        return NO_INDEX;
    }

    /// @param revision the store's revision after the write
    /// @param existed  whether the key existed before
    record WriteOutcome(long index, long term, long revision, boolean existed) implements OperationOutcome {
        @Override
        public String toString() {
            return "written at index " + index + ", revision " + revision + (existed ? "" : ", created");
        }
    }

    /// The write's condition did not hold.
    ///
    /// @param index       [#NO_INDEX] if unknown
    /// @param modRevision the key's revision, 0 if it does not exist, [#NO_REVISION] if unknown
    record CompareFailed(long index, long modRevision) implements OperationOutcome {
        @Override
        public String toString() {
            return "compare failed" + (modRevision == NO_REVISION ? "" : ", the key's revision is " + modRevision) + at(index);
        }
    }

    /// @param index    the applied index of the read, [#NO_INDEX] if unknown
    /// @param revision the store's revision at that index, [#NO_REVISION] if unknown
    /// @param kv       null if the key does not exist
    record GetOutcome(long index, long revision, @Nullable KeyValue kv) implements OperationOutcome {
        @Override
        public String toString() {
            return (kv == null ? "not found" : text(kv)) + at(index);
        }
    }

    /// @param more whether keys were omitted because of the limit or the response size
    record RangeOutcome(long index, long revision, List<KeyValue> kvs, boolean more) implements OperationOutcome {
        public RangeOutcome {
            kvs = List.copyOf(kvs);
        }

        @Override
        public String toString() {
            return kvs.stream().map(kv -> kv.key() + "=" + text(kv)).toList() + at(index);
        }
    }

    /// Definitely rejected: it had no effect and never will.
    record NotApplied() implements OperationOutcome {
        @Override
        public String toString() {
            return "not applied";
        }
    }

    /// The write may have been applied, may be applied later, or may never be.
    record Unknown() implements OperationOutcome {
        @Override
        public String toString() {
            return "unknown";
        }
    }

    private static String text(KeyValue kv) {
        return OperationRequest.shortened(kv.value()) + " (created " + kv.createRevision() + ", modified " + kv.modRevision() + ", version "
                + kv.version() + ")";
    }

    private static String at(long index) {
        return index == NO_INDEX ? "" : " at index " + index;
    }
}
