package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteCheck;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The limits on a single request.
///
/// @param requestBytesMax maximum size of the keys and values in a write
/// @param operationsMax   maximum number of compares or operations in one list of a transaction
public record RequestLimits(int requestBytesMax, int operationsMax) {
    public static final RequestLimits DEFAULT = new RequestLimits(3 << 19, 128);
    /// Maximum size of the value in a [KeyWrite].
    public static final int VALUE_BYTES_MAX = 1 << 20;
    public static final long LEASE_SECONDS_MAX = 9_000_000_000L;
    /// The least that a compare or operation adds to an encoded request.
    private static final int ITEM_BYTES = 6;

    /// Why a transaction is invalid, null if it is valid.
    @Nullable
    Failure check(Write write) {
        WriteCheck.Fault fault = isSingleOperation(write) ? null : WriteCheck.of(write, operationsMax);
        return switch (fault) {
            case null -> null;
            case TOO_MANY_OPERATIONS -> Failure.invalid(Failure.Rule.TOO_MANY_OPERATIONS,
                    "a list of conditions or steps has more than " + operationsMax + " items");
            case TOO_MANY_RANGES -> Failure.invalid(Failure.Rule.TOO_MANY_RANGES,
                    "the transaction reads or compares more than " + 3L * operationsMax + " overlapping key ranges; split it");
            case DUPLICATE_KEY -> Failure.invalid(Failure.Rule.DUPLICATE_KEY, "the transaction changes a key more than once");
        };
    }

    private static boolean isSingleOperation(Write write) {
        return write.compares().isEmpty() && write.otherwise().isEmpty() && write.operations().size() == 1
                && !(write.operations().getFirst() instanceof Write);
    }

    /// Whether a transaction is small enough for the log.
    public boolean fits(Write write) {
        return sizeBytes(write) <= requestBytesMax;
    }

    /// Why a transaction cannot go into the log, null if it can.
    @Nullable
    Failure checkForLog(Write write) {
        Failure invalid = check(write);
        long bytes = sizeBytes(write);
        return invalid != null || bytes <= requestBytesMax
                ? invalid
                : Failure.notApplied(ErrorCode.BODY_TOO_LARGE, "the request has " + bytes + " bytes; the limit is " + requestBytesMax);
    }

    @Nullable
    Failure checkForLog(KeyWrite write) {
        Bytes value = write.value();
        return value != null && value.size() > VALUE_BYTES_MAX
                ? Failure.notApplied(ErrorCode.VALUE_TOO_LARGE, "the value has " + value.size() + " bytes; the limit is " + VALUE_BYTES_MAX)
                : checkForLog(write.command());
    }

    static long sizeBytes(Write write) {
        long bytes = sizeBytes(write.operations()) + sizeBytes(write.otherwise());
        for (Compare compare : write.compares()) {
            bytes += ITEM_BYTES + sizeBytes(compare.keys()) + (compare.operand() instanceof Compare.Value(Bytes value) ? value.size() : 0);
        }
        return bytes;
    }

    private static long sizeBytes(List<Operation> operations) {
        long bytes = 0;
        for (Operation operation : operations) {
            bytes += ITEM_BYTES + switch (operation) {
                case Operation.Put put -> put.key().size() + (put.value() == null ? 0L : put.value().size());
                case Operation.Delete delete -> sizeBytes(delete.keys());
                case RangeQuery query -> sizeBytes(query.keys());
                case Write nested -> sizeBytes(nested);
            };
        }
        return bytes;
    }

    private static long sizeBytes(KeyRange keys) {
        return keys.from().size() + (keys.isSingle() ? 0L : keys.to().size());
    }
}
