package dev.raftd.it.model;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// What a store holds, as a list of all changes. It shares no code with the daemon, and forgets nothing at a compaction.
final class StoreModel {
    /// Each is a key as it was written. A deletion has the version 0.
    final List<KeyValue> changes = new ArrayList<>();
    final NavigableMap<Bytes, KeyValue> keys = new TreeMap<>();
    /// The TTLs of the live leases.
    final Map<Long, Long> leases = new TreeMap<>();
    long revision = 1;
    long compacted;

    /// @param value null for a deletion
    record Write(Bytes key, Bytes value, long lease) {
        static Write deletion(Bytes key) {
            return new Write(key, null, 0);
        }
    }

    /// Applies the writes of one transaction.
    void apply(List<Write> writes) {
        long next = revision + 1;
        for (Write write : writes) {
            KeyValue old = keys.get(write.key);
            if (write.value != null) {
                keys.put(write.key, new KeyValue(write.key, write.value, old == null ? next : old.createRevision(), next,
                        old == null ? 1 : old.version() + 1, write.lease));
                changes.add(keys.get(write.key));
                revision = next;
            } else if (keys.remove(write.key) != null) {
                changes.add(new KeyValue(write.key, Bytes.EMPTY, 0, next, 0, 0));
                revision = next;
            }
        }
    }

    void revoke(long lease) {
        leases.remove(lease);
        apply(keys.values().stream().filter(kv -> kv.lease() == lease).map(kv -> Write.deletion(kv.key())).toList());
    }

    /// The keys with a prefix as of a revision, in key order.
    List<KeyValue> at(Bytes prefix, long atRevision) {
        NavigableMap<Bytes, KeyValue> past = new TreeMap<>();
        changes.stream().filter(kv -> kv.modRevision() <= atRevision && kv.key().startsWith(prefix)).forEach(kv -> past.put(kv.key(), kv));
        return past.values().stream().filter(kv -> kv.version() > 0).toList();
    }

    List<KeyValue> now(Bytes prefix) {
        return at(prefix, revision);
    }
}
