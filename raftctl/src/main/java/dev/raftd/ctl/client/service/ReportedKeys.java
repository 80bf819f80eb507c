package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The keys that the reader of a watch knows, so that it can catch up after a compaction. Confined to one thread.
public final class ReportedKeys {
    private final Map<Bytes, Long> modRevisions = new HashMap<>();

    public void add(KeyChange change) {
        if (change.value() == null) {
            modRevisions.remove(change.key());
        } else {
            modRevisions.put(change.key(), change.revision());
        }
    }

    /// The changes that lead to these keys. Deletions come first, and have the revision of the read, because their own is unknown.
    public List<KeyChange> changesTo(RangeResponse current) {
        Map<Bytes, Long> gone = new HashMap<>(modRevisions);
        List<KeyChange> puts = new ArrayList<>();
        for (KeyValue kv : current.kvs()) {
            Long known = gone.remove(kv.key());
            if (known == null || known != kv.modRevision()) {
                puts.add(new KeyChange(kv.key(), kv.value(), kv.modRevision(), kv.version(),
                        kv.lease() == 0 ? null : Long.toHexString(kv.lease()), null));
            }
        }
        List<KeyChange> changes = new ArrayList<>();
        gone.keySet().stream().sorted().forEach(key -> changes.add(new KeyChange(key, null, current.revision(), 0, null, null)));
        changes.addAll(puts);
        return changes;
    }
}
