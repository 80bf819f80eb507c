package dev.raftd.ctl.lock;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.GetResponse;
import dev.raftd.api.KeyValue;
import dev.raftd.api.RangeResponse;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.api.TxnRequest.TxnOperation;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnResponse;
import dev.raftd.api.WatchFrame;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.client.service.KeyWatch;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Queue of the clients waiting for a lock or an election, in arrival order. Compatible with etcd's locks and elections.
///
///     NAME/1a2b  created 7   owner; 7 is its fencing token
///     NAME/77f0  created 9   waits until NAME/1a2b is deleted
///
/// Each key is attached to its client's lease, so the key of a failed client is deleted. A client keeps its position if a member fails.
///
/// As for etcd's clients, every key under `NAME/` is in the queue, however it is spelled. That includes the keys of a lock `NAME/other`.
public record LockQueue(Cluster cluster, Bytes name) {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// A client's key.
    ///
    /// @param token the revision that created it, which is larger than any previous owner's token
    public record Place(Bytes key, long token) {
        /// A current revision at which the key exists; empty if it was deleted.
        public OptionalLong confirm(Cluster cluster) throws RequestException {
            try {
                GetResponse read = new KeyClient(cluster).get(key, false);
                return read.kv().createRevision() == token ? OptionalLong.of(read.revision()) : OptionalLong.empty();
            } catch (RequestException e) {
                if (e.is(ErrorCode.KEY_NOT_FOUND)) {
                    return OptionalLong.empty();
                }
                throw e;
            }
        }
    }

    /// The clients in queue order, starting with the owner.
    public List<KeyValue> clients() throws RequestException {
        return clientsByArrival(keys());
    }

    private RangeResponse keys() throws RequestException {
        return new KeyClient(cluster).range(KeySelection.of(key("")), Long.MAX_VALUE);
    }

    private static List<KeyValue> clientsByArrival(RangeResponse keys) {
        return keys.kvs().stream().sorted(Comparator.comparingLong(KeyValue::createRevision)).toList();
    }

    private Bytes key(String lease) {
        byte[] tail = ("/" + lease).getBytes(StandardCharsets.US_ASCII);
        byte[] all = Arrays.copyOf(name.array(), name.size() + tail.length);
        System.arraycopy(tail, 0, all, name.size(), tail.length);
        return Bytes.of(all);
    }

    /// Joins the end of the queue.
    public Place join(String lease, Bytes value) throws RequestException {
        Bytes ownKey = key(lease);
        TxnResponse joined = new KeyClient(cluster).transaction(
                new TxnRequest(List.of(TxnCondition.exists(ownKey, false)), List.of(TxnOperation.put(ownKey, value, lease)),
                        List.of(TxnOperation.get(ownKey, false))));
        return new Place(ownKey, joined.succeeded() ? joined.revision() : existingCreateRevision(joined));
    }

    /// Waits until the client is first, or until [Cluster#cancel] is called.
    ///
    /// @param beforeWait receives the owner before each wait
    /// @return false if the client's key was deleted
    public boolean await(Place own, Consumer<KeyValue> beforeWait) throws RequestException {
        while (true) {
            RangeResponse keys = keys();
            List<KeyValue> clients = clientsByArrival(keys);
            int position = clients.stream().map(KeyValue::createRevision).toList().indexOf(own.token);
            if (position <= 0) {
                return position == 0;
            }
            beforeWait.accept(clients.getFirst());
            awaitDeletion(clients.get(position - 1).key(), keys.revision());
        }
    }

    /// Changes the value of a client's key.
    ///
    /// @return false if the key was deleted
    public boolean update(Place own, String lease, Bytes value) throws RequestException {
        TxnCondition exists = new TxnCondition(own.key, null, null, own.token, null, null, null, null);
        return new KeyClient(cluster).transaction(new TxnRequest(List.of(exists), List.of(TxnOperation.put(own.key, value, lease)), null))
                .succeeded();
    }

    /// Runs the action on another thread when the client's key is deleted.
    ///
    /// @return ends the watch with [Cluster#cancel]
    public Runnable onDeletion(Place own, Runnable action) {
        // the pollers of a virtual thread would delay the end of the process by 300 ms
        Thread watcher = Thread.ofPlatform().daemon().name("lock-key").start(() -> {
            while (true) {
                try {
                    OptionalLong revision = own.confirm(cluster);
                    if (revision.isEmpty() || awaitDeletion(own.key, revision.getAsLong())) {
                        action.run();
                        return;
                    }
                } catch (RequestException e) {
                    if (e.kind() == RequestException.RequestFailure.INTERRUPTED) {
                        return;
                    }
                    LockSupport.parkNanos(RETRY_NANOS);
                }
            }
        });
        return () -> {
            cluster.cancel();
            try {
                watcher.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        };
    }

    private static long existingCreateRevision(TxnResponse joined) {
        List<KeyValue> kvs = joined.results().getFirst().kvs();
        return kvs == null ? 0 : kvs.getFirst().createRevision();
    }

    /// @return false if a compaction has ended the wait
    private boolean awaitDeletion(Bytes key, long revision) throws RequestException {
        try (KeyWatch watch = new KeyWatch(cluster, KeyWatch.Keys.one(key), revision, _ -> {})) {
            WatchFrame frame = watch.next();
            while (frame != null && frame.compacted() == null && frame.changes().stream().noneMatch(change -> change.value() == null)) {
                frame = watch.next();
            }
            if (frame == null) {
                throw RequestException.interrupted(false);
            }
            return frame.compacted() == null;
        }
    }
}
