package dev.raftd.simulation.check;

import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.KeyWrite;
import org.jspecify.annotations.Nullable;

/// An operation on one key.
///
/// @param source   the original operation; a range is split into one read per key
/// @param number   position among the key's operations, sorted by call time
/// @param ret      the time by which it took effect; [RecordedOperation#NEVER] if unknown
/// @param revision for a write that changed the key, the store's revision after it; 0 if unknown
/// @param put      for a read that found a value, the number of the put that wrote it; [KeyState#ABSENT] if there is none
record KeyOperation(RecordedOperation source, int number, KeyEffect effect, long ret, long revision, int put) {
    /// The operation and its result.
    sealed interface KeyEffect {}

    /// @param result null if the outcome is unknown
    record WriteEffect(KeyWrite command, @Nullable OperationOutcome result) implements KeyEffect {}

    /// @param storeRevision revision of the read, [OperationOutcome#NO_REVISION] if unknown
    record ReadEffect(@Nullable KeyValue found, long storeRevision) implements KeyEffect {}

    long call() {
        return source.call();
    }

    /// Whether the operation must be part of the order.
    boolean isCompleted() {
        return ret != RecordedOperation.NEVER;
    }

    /// Whether a client received the operation's result.
    boolean isAnswered() {
        return switch (effect) {
            case ReadEffect r -> true;
            case WriteEffect w -> w.result != null;
        };
    }

    /// Returns the key's state after the operation, or null if the operation is impossible in this state. An unknown write that would have
    /// no effect can be left out of the order.
    @Nullable
    KeyState applyTo(KeyState before) {
        return switch (effect) {
            case ReadEffect r -> afterRead(before, r);
            case WriteEffect w -> switch (w.result) {
                case null -> afterUnknownWrite(before, w.command);
                case OperationOutcome.WriteOutcome result -> afterWrite(before, w.command, result);
                case OperationOutcome.CompareFailed result -> afterFailedCompare(before, w.command.ifRevision(), result.modRevision());
                case OperationOutcome.GetOutcome _,OperationOutcome.RangeOutcome _,OperationOutcome.NotApplied _ -> throw mismatch();
                case OperationOutcome.Unknown _ -> throw mismatch();
            };
        };
    }

    private @Nullable KeyState afterRead(KeyState before, ReadEffect r) {
        KeyValue kv = r.found;
        long minRevision = kv == null ? before.highestRevision() : kv.modRevision();
        if (r.storeRevision != OperationOutcome.NO_REVISION && r.storeRevision < minRevision) {
            return null;
        }
        if (kv == null) {
            return before.exists() ? null : before;
        }
        boolean matches = before.put() == put && before.exists() && before.version() == kv.version()
                && before.mayHaveModRevision(kv.modRevision())
                && (before.createRevision() == 0 || before.createRevision() == kv.createRevision());
        return matches ? before.withModRevision(kv.modRevision()).withCreateRevision(kv.createRevision()) : null;
    }

    private @Nullable KeyState afterUnknownWrite(KeyState before, KeyWrite command) {
        if (!before.mayPass(command.ifRevision()) || revision != 0 && revision <= before.highestRevision()) {
            return null;
        }
        if (command.isPut()) {
            return before.put(isCompleted() ? number : KeyState.UNSEEN, revision);
        }
        return before.exists() ? before.delete(revision) : null;
    }

    private @Nullable KeyState afterWrite(KeyState before, KeyWrite command, OperationOutcome.WriteOutcome result) {
        if (!before.mayPass(command.ifRevision()) || result.existed() != before.exists()) {
            return null;
        }
        if (!command.isPut() && !before.exists()) {
            return result.revision() >= before.highestRevision() ? before : null;
        }
        if (result.revision() <= before.highestRevision()) {
            return null;
        }
        return command.isPut() ? before.put(number, result.revision()) : before.delete(result.revision());
    }

    private static @Nullable KeyState afterFailedCompare(KeyState before, long ifRevision, long modRevision) {
        if (!before.mayFail(ifRevision)) {
            return null;
        }
        if (modRevision == OperationOutcome.NO_REVISION) {
            return before;
        }
        if (modRevision == KeyWrite.ABSENT) {
            return before.exists() ? null : before;
        }
        return modRevision != ifRevision && before.mayHaveModRevision(modRevision) ? before.withModRevision(modRevision) : null;
    }

    /// Unknown writes with equal conditions are interchangeable in the search.
    WriteCondition condition() {
        return switch (effect) {
            case ReadEffect r -> throw mismatch();
            case WriteEffect w -> new WriteCondition(w.command.isPut(), w.command.ifRevision());
        };
    }

    record WriteCondition(boolean isPut, long ifRevision) {}

    private IllegalStateException mismatch() {
        return new IllegalStateException("not an operation on one key: " + source);
    }
}
