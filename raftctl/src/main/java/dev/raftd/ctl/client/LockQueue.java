package dev.raftd.ctl.client;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.api.TxnRequest.TxnOperation;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnResponse;
import dev.raftd.api.WatchFrame;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// Queue of the clients waiting for a lock or an election, in arrival order. Compatible with etcd's locks and elections.
///
///     NAME/1a2b  created 7   owner; 7 is its fencing token
///     NAME/77f0  created 9   waits until NAME/1a2b is deleted
///
/// Each key is attached to its client's lease, so the key of a failed client is deleted. A client keeps its position if a member fails.
///
/// This class ignores other keys under the prefix, such as those of a lock named NAME/other. etcd's clients wait for those keys too, so
/// they may wait longer. There is still only one owner, because both kinds of client wait for every older client of the same lock.
public record LockQueue(Cluster cluster, Bytes name) {
    /// The clients in queue order, starting with the owner.
    public List<KeyValue> clients() throws RequestException {
        return clientsByArrival(keys());
    }

    private RangeResponse keys() throws RequestException {
        return cluster.range(KeySelection.of(key("")), Long.MAX_VALUE);
    }

    private List<KeyValue> clientsByArrival(RangeResponse keys) {
        return keys.kvs().stream().filter(kv -> kv.lease() != 0 && kv.key().equals(key(Long.toHexString(kv.lease()))))
                .sorted(Comparator.comparingLong(KeyValue::createRevision)).toList();
    }

    private Bytes key(String lease) {
        byte[] tail = ("/" + lease).getBytes(StandardCharsets.US_ASCII);
        byte[] all = Arrays.copyOf(name.array(), name.size() + tail.length);
        System.arraycopy(tail, 0, all, name.size(), tail.length);
        return Bytes.of(all);
    }

    /// Joins the queue and waits until this client is first, or until [Cluster#cancel] is called.
    ///
    /// @return the fencing token, which is larger than any previous owner's token
    public long await(String lease, Bytes value) throws RequestException {
        Bytes ownKey = key(lease);
        TxnResponse joined = cluster.transaction(
                new TxnRequest(List.of(TxnCondition.exists(ownKey, false)), List.of(TxnOperation.put(ownKey, value, lease)),
                        List.of(TxnOperation.get(ownKey, false))));
        long token = joined.succeeded() ? joined.revision() : existingCreateRevision(joined);
        while (true) {
            RangeResponse keys = keys();
            List<KeyValue> clients = clientsByArrival(keys);
            int position = clients.stream().map(KeyValue::createRevision).toList().indexOf(token);
            if (position < 0) {
                throw RequestException.leaseEnded(lease);
            }
            if (position == 0) {
                return token;
            }
            awaitDeletion(clients.get(position - 1).key(), keys.revision());
        }
    }

    private static long existingCreateRevision(TxnResponse joined) {
        List<KeyValue> kvs = joined.results().getFirst().kvs();
        return kvs == null ? 0 : kvs.getFirst().createRevision();
    }

    private void awaitDeletion(Bytes key, long revision) throws RequestException {
        try (KeyWatch watch = new KeyWatch(cluster, KeyWatch.Keys.one(key), revision, _ -> {})) {
            WatchFrame frame = watch.next();
            while (frame != null && frame.compacted() == null && frame.changes().stream().noneMatch(change -> change.value() == null)) {
                frame = watch.next();
            }
            if (frame == null) {
                throw RequestException.interrupted(false);
            }
        }
    }
}
