package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.Entry;
import dev.raftd.simulation.check.ReferenceStore.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Replays the committed entries, and compares every result with them.
final class LogReplay extends IndexReplay {
    /// A write, with the operations that requested it and its effects in the log.
    private record ProposedWrite(OperationRequest.WriteRequest write, List<Integer> operations, List<Effect> effects) {
        ProposedWrite(OperationRequest.WriteRequest write) {
            this(write, new ArrayList<>(), new ArrayList<>());
        }
    }

    private final List<Entry> committed;
    private final Map<OperationRequest.WriteRequest, ProposedWrite> requested = new LinkedHashMap<>();
    private final Map<Long, Effect> effects = new HashMap<>();
    private final Timelines timelines = new Timelines(this::knowsAllWrites);
    private final long[] indexes;

    LogReplay(History history, List<Entry> committed, IndexCheck.Contradictions findings) {
        super(history, findings);
        this.committed = committed;
        indexes = operations.stream().mapToLong(RecordedOperation::index).toArray();
        for (int i = 0; i < operations.size(); i++) {
            if (operations.get(i).request() instanceof OperationRequest.WriteRequest w) {
                requested.computeIfAbsent(w, ProposedWrite::new).operations.add(i);
            }
        }
    }

    @Override
    void run() {
        for (Entry e : committed) {
            checkReadsBefore(e.index());
            Effect effect = model.apply(e);
            if (effect != null && index(effect) == e.index()) {
                record(effect);
            }
        }
        checkReadsBefore(committed.size() + 1);
        operations.stream().filter(o -> o.index() > committed.size())
                .forEach(o -> findings
                        .add("a result has an index beyond the last committed one, " + committed.size() + ": [" + o + "]"));
        requested.values().forEach(this::compare);
        requireUniqueIndexes();
    }

    private static long index(Effect effect) {
        return effect.expectedOutcome().index();
    }

    private void record(Effect effect) {
        Bytes key = effect.command().key();
        effects.put(index(effect), effect);
        timelines.changed(key, index(effect), model.get(key));
        ProposedWrite proposed = requested.get(new OperationRequest.WriteRequest(effect.command(), effect.idempotencyKey()));
        if (proposed == null) {
            findings.add("index " + index(effect) + " of the log contains a write that no client requested: " + effect);
        } else {
            proposed.effects.add(effect);
        }
    }

    private void compare(ProposedWrite proposed) {
        List<RecordedOperation> requests = proposed.operations.stream().map(operations::get).toList();
        long rejected = requests.stream().filter(o -> o.outcome() instanceof OperationOutcome.NotApplied).count();
        long written = proposed.effects.stream().filter(e -> e.expectedOutcome() instanceof OperationOutcome.WriteOutcome).count();
        if (proposed.effects.size() > requests.size() || written > requests.size() - rejected) {
            findings.add("a write was requested " + requests.size() + " times and rejected " + rejected + " times, but applied " + written
                    + " times, at "
                    + proposed.effects.stream().map(e -> e.expectedOutcome()).toList() + ": " + requests);
        }
        for (int i : proposed.operations) {
            compare(i, proposed);
        }
    }

    private void compare(int number, ProposedWrite proposed) {
        RecordedOperation o = operations.get(number);
        if (o.index() != OperationOutcome.NO_INDEX) {
            Effect logged = effects.get(o.index());
            if (logged == null || !isEffectOf(logged, proposed.write) || !matches(o.outcome(), logged.expectedOutcome())) {
                findings.add(
                        "the log contradicts a result: " + (logged == null ? "it has no write at that index" : logged) + ": [" + o + "]");
            }
        } else if (o.outcome() instanceof OperationOutcome.CompareFailed result) {
            List<Effect> possible = proposed.effects.stream().filter(e -> matches(result, e.expectedOutcome())).toList();
            if (possible.isEmpty()) {
                findings.add("no entry of the log has this result: [" + o + "]; the write's entries are " + proposed.effects);
            } else if (possible.size() == 1) {
                indexes[number] = index(possible.getFirst());
            }
        } else if (o.outcome() instanceof OperationOutcome.Unknown && proposed.operations.size() == 1 && proposed.effects.size() == 1) {
            indexes[number] = index(proposed.effects.getFirst());
        }
    }

    private static boolean isEffectOf(Effect effect, OperationRequest.WriteRequest write) {
        return effect.command().equals(write.command()) && Objects.equals(effect.idempotencyKey(), write.idempotencyKey());
    }

    private static boolean matches(OperationOutcome result, OperationOutcome expected) {
        return result instanceof OperationOutcome.CompareFailed t && expected instanceof OperationOutcome.CompareFailed e
                ? (t.index() == OperationOutcome.NO_INDEX || t.index() == e.index())
                        && (t.modRevision() == OperationOutcome.NO_REVISION || t.modRevision() == e.modRevision())
                : result.equals(expected);
    }

    private void requireUniqueIndexes() {
        Map<Long, RecordedOperation> byIndex = new HashMap<>();
        for (int i = 0; i < indexes.length; i++) {
            RecordedOperation o = operations.get(i);
            if (o.request() instanceof OperationRequest.WriteRequest && indexes[i] != OperationOutcome.NO_INDEX) {
                RecordedOperation other = byIndex.putIfAbsent(indexes[i], o);
                if (other != null) {
                    findings.add("two writes have the same index: [" + other + "] and [" + o + "]");
                }
            }
        }
    }

    @Override
    long[] indexes() {
        return indexes;
    }

    @Override
    Timelines timelines() {
        return timelines;
    }

    @Override
    boolean knowsAllWrites(Bytes key) {
        return true;
    }

    @Override
    boolean isPossibleRevision(long revision) {
        return revision == model.revision();
    }

    @Override
    boolean isPossibleValue(Bytes key, @Nullable KeyValue found) {
        return false;
    }
}
