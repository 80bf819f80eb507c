package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The operations on one key, sorted by call time.
record KeyHistory(Bytes key, List<KeyOperation> operations) {
    private record OperationOnKey(RecordedOperation source, KeyOperation.KeyEffect effect) {}

    /// Every put writes a unique value. So if a put's outcome is unknown, a read that returns its value proves that the put was applied,
    /// and reveals its revision.
    private record ObservedValue(long revision, long ret) {
        ObservedValue earlier(ObservedValue o) {
            return o.ret < ret ? o : this;
        }
    }

    private static final ObservedValue NEVER_SEEN = new ObservedValue(0, RecordedOperation.NEVER);

    KeyHistory {
        operations = List.copyOf(operations);
    }

    /// Splits the history by key. Omits serializable reads, which have no real-time guarantees.
    static List<KeyHistory> of(History history) {
        TreeMap<Bytes, List<OperationOnKey>> parts = new TreeMap<>();
        history.operations().forEach(o -> keysOf(o).forEach(key -> parts.putIfAbsent(key, new ArrayList<>())));
        for (RecordedOperation o : history.operations()) {
            if (!o.isSerializable()) {
                split(o, parts);
            }
        }
        List<KeyHistory> all = new ArrayList<>();
        parts.forEach((key, operations) -> all.add(new KeyHistory(key, toKeyOperations(operations))));
        return all;
    }

    private static TreeSet<Bytes> keysOf(RecordedOperation o) {
        TreeSet<Bytes> keys = new TreeSet<>();
        switch (o.request()) {
            case OperationRequest.WriteRequest r -> keys.add(r.command().key());
            case OperationRequest.Get r -> keys.add(r.key());
            case OperationRequest.RangeRead r -> {
                if (o.outcome() instanceof OperationOutcome.RangeOutcome result) {
                    result.kvs().forEach(kv -> keys.add(kv.key()));
                }
            }
        }
        return keys;
    }

    private static void split(RecordedOperation o, TreeMap<Bytes, List<OperationOnKey>> parts) {
        switch (o.request()) {
            case OperationRequest.WriteRequest r -> {
                if (!(o.outcome() instanceof OperationOutcome.NotApplied)) {
                    OperationOutcome result = o.isCompleted() ? o.outcome() : null;
                    parts.get(r.command().key()).add(new OperationOnKey(o, new KeyOperation.WriteEffect(r.command(), result)));
                }
            }
            case OperationRequest.Get r -> {
                if (o.outcome() instanceof OperationOutcome.GetOutcome result) {
                    parts.get(r.key()).add(new OperationOnKey(o, new KeyOperation.ReadEffect(result.kv(), result.revision())));
                }
            }
            case OperationRequest.RangeRead r -> {
                if (o.outcome() instanceof OperationOutcome.RangeOutcome result) {
                    split(o, r, result, parts);
                }
            }
        }
    }

    /// Splits a range into one read per key. This loses the fact that all keys were read at the same moment; [IndexCheck] verifies
    /// that instead.
    private static void split(RecordedOperation o, OperationRequest.RangeRead r, OperationOutcome.RangeOutcome result,
            TreeMap<Bytes, List<OperationOnKey>> parts) {
        Map<Bytes, KeyValue> found = new HashMap<>();
        result.kvs().forEach(kv -> found.put(kv.key(), kv));
        Bytes last = result.more() ? result.kvs().getLast().key() : null;
        for (Map.Entry<Bytes, List<OperationOnKey>> e : parts.tailMap(r.prefix(), true).entrySet()) {
            if (!e.getKey().startsWith(r.prefix()) || last != null && e.getKey().compareTo(last) > 0) {
                return;
            }
            if (r.after() == null || e.getKey().compareTo(r.after()) > 0) {
                e.getValue().add(new OperationOnKey(o, new KeyOperation.ReadEffect(found.get(e.getKey()), result.revision())));
            }
        }
    }

    private static List<KeyOperation> toKeyOperations(List<OperationOnKey> parts) {
        List<KeyOperation> raw = new ArrayList<>();
        for (OperationOnKey p : parts) {
            raw.add(new KeyOperation(p.source, raw.size(), p.effect, p.source.ret(), 0, KeyState.ABSENT));
        }
        return toKeyOperations(raw, Long.MAX_VALUE);
    }

    /// The operations that were called before `time`, with the results received by then.
    KeyHistory until(long time) {
        List<KeyOperation> kept = new ArrayList<>();
        for (KeyOperation o : operations) {
            if (o.call() <= time && (o.ret() <= time || o.effect() instanceof KeyOperation.WriteEffect)) {
                kept.add(o);
            }
        }
        return new KeyHistory(key, toKeyOperations(kept, time));
    }

    /// Removes reads. If the remaining history is illegal, the original is illegal, too.
    KeyHistory without(List<KeyOperation> reads) {
        List<KeyOperation> kept = new ArrayList<>(operations);
        kept.removeAll(reads);
        return new KeyHistory(key, toKeyOperations(kept, Long.MAX_VALUE));
    }

    private static List<KeyOperation> toKeyOperations(List<KeyOperation> raw, long time) {
        Map<Bytes, Integer> puts = new HashMap<>();
        Map<Bytes, ObservedValue> seen = new HashMap<>();
        for (int i = 0; i < raw.size(); i++) {
            KeyOperation o = raw.get(i);
            switch (o.effect()) {
                case KeyOperation.WriteEffect w when w.command().value() != null -> puts.put(w.command().value(), i);
                case KeyOperation.ReadEffect r when r.found() != null ->
                    seen.merge(r.found().value(), new ObservedValue(r.found().modRevision(), o.ret()), ObservedValue::earlier);
                case KeyOperation.WriteEffect w -> {}
                case KeyOperation.ReadEffect r -> {}
            }
        }
        List<KeyOperation> all = new ArrayList<>();
        for (KeyOperation o : raw) {
            all.add(switch (o.effect()) {
                case KeyOperation.WriteEffect w -> write(o, w, all.size(), time, seen);
                case KeyOperation.ReadEffect r -> new KeyOperation(o.source(), all.size(), r, o.ret(), 0, putNumber(r.found(), puts));
            });
        }
        return all;
    }

    private static KeyOperation write(KeyOperation o, KeyOperation.WriteEffect w, int number, long time, Map<Bytes, ObservedValue> seen) {
        if (w.result() != null && o.ret() <= time) {
            return new KeyOperation(o.source(), number, w, o.ret(), revision(w), KeyState.ABSENT);
        }
        Bytes value = w.command().value();
        ObservedValue observed = value == null ? NEVER_SEEN : seen.getOrDefault(value, NEVER_SEEN);
        // if a read saw the value, the write took effect no later than that read's return time
        long ret = Math.max(o.call(), observed.ret);
        return new KeyOperation(o.source(), number, new KeyOperation.WriteEffect(w.command(), null), ret, observed.revision,
                KeyState.ABSENT);
    }

    private static long revision(KeyOperation.WriteEffect w) {
        return w.result() instanceof OperationOutcome.WriteOutcome result && (w.command().isPut() || result.existed())
                ? result.revision()
                : 0;
    }

    private static int putNumber(@Nullable KeyValue found, Map<Bytes, Integer> puts) {
        return found == null ? KeyState.ABSENT : puts.getOrDefault(found.value(), KeyState.ABSENT);
    }
}
