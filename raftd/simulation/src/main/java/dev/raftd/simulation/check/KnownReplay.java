package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.KeyWrite;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Replays the writes whose index is known. For keys with unknown writes, the model only contains the last known write.
final class KnownReplay extends IndexReplay {
    /// @param value null if the key was deleted
    private record LastValue(long revision, @Nullable Bytes value) {}

    private static final LastValue NONE = new LastValue(0, null);

    private final Map<Bytes, Set<Bytes>> unknownPuts = new HashMap<>();
    private final Set<Bytes> unknownDeletes = new HashSet<>();
    private final Map<Bytes, LastValue> last = new HashMap<>();
    private final Timelines timelines = new Timelines(this::knowsAllWrites);
    private final NavigableSet<Long> otherRevisions;
    private long unknownWrites;
    private long lastIndex;
    private long lastTerm;

    /// @param otherRevisions revisions created by writes that are not in the history
    KnownReplay(History history, NavigableSet<Long> otherRevisions, IndexCheck.Contradictions findings) {
        super(history, findings);
        this.otherRevisions = otherRevisions;
        for (RecordedOperation o : operations) {
            if (o.outcome() instanceof OperationOutcome.Unknown && o.request() instanceof OperationRequest.WriteRequest w) {
                addUnknownWrite(w.command());
            }
        }
    }

    private void addUnknownWrite(KeyWrite command) {
        unknownWrites++;
        if (command.value() == null) {
            unknownDeletes.add(command.key());
        } else {
            unknownPuts.computeIfAbsent(command.key(), key -> new HashSet<>()).add(command.value());
        }
    }

    @Override
    void run() {
        List<RecordedOperation> writes = operations.stream().filter(o -> o.request() instanceof OperationRequest.WriteRequest)
                .filter(o -> o.index() != OperationOutcome.NO_INDEX).sorted(Comparator.comparingLong(RecordedOperation::index)).toList();
        for (RecordedOperation o : writes) {
            checkReadsBefore(o.index());
            if (o.index() == lastIndex) {
                findings.add("two writes have the same index: [" + o + "]");
            }
            lastIndex = o.index();
            replayWrite(o, ((OperationRequest.WriteRequest) o.request()).command());
        }
        checkReadsBefore(Long.MAX_VALUE);
    }

    private void replayWrite(RecordedOperation o, KeyWrite command) {
        if (o.outcome() instanceof OperationOutcome.WriteOutcome result) {
            if (result.term() < lastTerm) {
                findings.add("the term decreases while the index increases: [" + o + "]");
            }
            lastTerm = result.term();
            replaySuccessfulWrite(o, command, result);
        } else if (knowsAllWrites(command.key())) {
            compare(o, model.apply(command, o.index(), 0));
        }
    }

    private void replaySuccessfulWrite(RecordedOperation o, KeyWrite command, OperationOutcome.WriteOutcome result) {
        boolean changesKey = command.isPut() || result.existed();
        long before = changesKey ? result.revision() - 1 : result.revision();
        long skipped = skippedBefore(before);
        if (skipped < 0 || skipped > unknownWrites) {
            findings.add("a write returns revision " + result.revision() + ", but according to the previous writes it should be "
                    + (model.revision() + (changesKey ? 1 : 0)) + ": [" + o + "]");
        }
        unknownWrites -= Math.max(0, skipped);
        model.skipTo(before);
        Bytes key = command.key();
        if (knowsAllWrites(key)) {
            compare(o, model.apply(command, result.index(), result.term()));
            timelines.changed(key, result.index(), model.get(key));
        } else {
            model.skipTo(result.revision());
            last.put(key, new LastValue(result.revision(), command.value()));
        }
    }

    /// Counts the revisions between the model's revision (exclusive) and `revision` that only unknown writes can have created. Negative
    /// if `revision` is below the model's revision.
    private long skippedBefore(long revision) {
        long from = model.revision();
        return revision <= from ? revision - from : revision - from - otherRevisions.subSet(from, false, revision, true).size();
    }

    private void compare(RecordedOperation o, OperationOutcome expected) {
        boolean revisionUnknown = o.outcome() instanceof OperationOutcome.CompareFailed result
                && result.modRevision() == OperationOutcome.NO_REVISION;
        if (!(revisionUnknown ? expected instanceof OperationOutcome.CompareFailed : expected.equals(o.outcome()))) {
            findings.add("a write's result should be [" + expected + "]: [" + o + "]");
        }
    }

    @Override
    long[] indexes() {
        return operations.stream().mapToLong(RecordedOperation::index).toArray();
    }

    @Override
    Timelines timelines() {
        return timelines;
    }

    @Override
    boolean knowsAllWrites(Bytes key) {
        return !unknownPuts.containsKey(key) && !unknownDeletes.contains(key);
    }

    @Override
    boolean isPossibleRevision(long revision) {
        long skipped = skippedBefore(revision);
        return skipped >= 0 && skipped <= unknownWrites;
    }

    @Override
    boolean isPossibleValue(Bytes key, @Nullable KeyValue found) {
        LastValue known = last.getOrDefault(key, NONE);
        if (found == null) {
            return known.value == null || unknownDeletes.contains(key);
        }
        return found.modRevision() == known.revision
                ? Objects.equals(known.value, found.value())
                : found.modRevision() > known.revision && unknownPuts.getOrDefault(key, Set.of()).contains(found.value());
    }
}
