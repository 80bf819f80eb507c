package dev.raftd.simulation.check;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The state of each key over time, by index, to check results that contain no index.
final class Timelines {
    private final Map<Bytes, TreeMap<Long, Optional<KeyValue>>> keys = new HashMap<>();
    private final Predicate<Bytes> knowsAllWrites;

    /// @param knowsAllWrites whether all writes of a key are known
    Timelines(Predicate<Bytes> knowsAllWrites) {
        this.knowsAllWrites = knowsAllWrites;
    }

    void changed(Bytes key, long index, @Nullable KeyValue to) {
        keys.computeIfAbsent(key, k -> new TreeMap<>()).put(index, Optional.ofNullable(to));
    }

    /// Whether the key matched the predicate at some index from `low` to `high`. Always true if some of its writes are unknown.
    boolean mayHaveBeen(Bytes key, long low, long high, Predicate<@Nullable KeyValue> matches) {
        TreeMap<Long, Optional<KeyValue>> timeline = keys.getOrDefault(key, new TreeMap<>());
        Map.Entry<Long, Optional<KeyValue>> first = timeline.floorEntry(low);
        if (!knowsAllWrites.test(key) || matches.test(first == null ? null : first.getValue().orElse(null))) {
            return true;
        }
        Collection<Optional<KeyValue>> later = low < high ? timeline.subMap(low, false, high, true).values() : List.of();
        return later.stream().anyMatch(kv -> matches.test(kv.orElse(null)));
    }
}
