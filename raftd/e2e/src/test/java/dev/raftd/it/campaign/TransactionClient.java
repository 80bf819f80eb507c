package dev.raftd.it.campaign;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Outcome;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.api.TxnRequest.TxnOperation;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.it.campaign.TransactionHistory.Committed;
import dev.raftd.it.campaign.TransactionHistory.Compared;
import dev.raftd.it.campaign.TransactionHistory.Rejected;
import dev.raftd.it.campaign.TransactionHistory.Transaction;
import dev.raftd.it.campaign.TransactionHistory.TransactionResult;
import dev.raftd.it.campaign.TransactionHistory.Unanswered;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// A client that repeatedly puts several keys in one transaction, on the condition that it knows their latest revisions. Confined to its
/// thread, except for [#interrupt].
final class TransactionClient implements Callable<Void> {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int KEYS = 6;
    private static final int KEYS_PER_TRANSACTION = 3;
    private static final int TRANSACTIONS_PER_MEMBER = 20;
    private static final int PAUSE_MILLIS_MAX = 60;

    private final int number;
    private final TransactionHistory history;
    private final List<Host> hosts;
    private final RandomGenerator random;
    private final BooleanSupplier stop;
    private final MemberConnections connections = new MemberConnections();
    private final Map<Bytes, Long> knownRevisions = new HashMap<>();
    private long transactions;

    /// @param number identifies the client
    TransactionClient(int number, TransactionHistory history, List<Host> hosts, RandomGenerator random, BooleanSupplier stop) {
        this.number = number;
        this.history = history;
        this.hosts = hosts;
        this.random = random;
        this.stop = stop;
    }

    @Override
    public Void call() {
        try (connections) {
            while (!stop.getAsBoolean()) {
                Host host = hosts.get(random.nextInt(hosts.size()));
                Cluster cluster = new Cluster(connections, List.of(new Endpoint(host.location.clientUrl())), TIMEOUT);
                for (int i = 0; i < TRANSACTIONS_PER_MEMBER && !stop.getAsBoolean() && run(cluster); i++) {
                    pause();
                }
                pause();
            }
        }
        return null;
    }

    private void pause() {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(PAUSE_MILLIS_MAX)));
    }

    /// Cancels its requests so that [#call] returns.
    void interrupt() {
        connections.cancelAll();
    }

    /// Returns whether the member answered.
    private boolean run(Cluster cluster) {
        Map<Bytes, Long> revisions = new TreeMap<>();
        Map<Bytes, Bytes> puts = new TreeMap<>();
        Bytes value = Bytes.utf8("x" + number + "-" + ++transactions);
        while (puts.size() < KEYS_PER_TRANSACTION) {
            Bytes key = Bytes.utf8("txn" + random.nextInt(KEYS));
            revisions.put(key, knownRevisions.getOrDefault(key, 0L));
            puts.put(key, value);
        }
        long callNanos = System.nanoTime();
        TransactionResult result = send(cluster, revisions, puts);
        history.add(new Transaction(revisions, puts, callNanos, System.nanoTime(), result));
        switch (result) {
            case Committed committed -> puts.keySet().forEach(key -> knownRevisions.put(key, committed.revision()));
            case Compared compared -> compared.found().forEach(kv -> knownRevisions.put(kv.key(), kv.modRevision()));
            case Rejected _ -> {}
            case Unanswered _ -> {}
        }
        return result instanceof Committed || result instanceof Compared;
    }

    private static TransactionResult send(Cluster cluster, Map<Bytes, Long> revisions, Map<Bytes, Bytes> puts) {
        List<TxnCondition> conditions = revisions.entrySet().stream()
                .map(e -> new TxnCondition(e.getKey(), null, e.getValue(), null, null, null, null, null)).toList();
        List<TxnOperation> then = puts.entrySet().stream().map(e -> TxnOperation.put(e.getKey(), e.getValue(), null)).toList();
        List<TxnOperation> otherwise = puts.keySet().stream().map(key -> TxnOperation.get(key, false)).toList();
        try {
            TxnResponse response = new KeyClient(cluster).transaction(new TxnRequest(conditions, then, otherwise));
            return response.succeeded() ? new Committed(response.revision()) : new Compared(response.revision(), found(response));
        } catch (RequestException e) {
            boolean isRejected = switch (e.kind()) {
                case REFUSED -> e.problem().outcome() == Outcome.NOT_APPLIED;
                case UNREACHABLE -> true;
                case OUTCOME_UNKNOWN, INTERRUPTED -> false;
            };
            return isRejected ? new Rejected(e.toString()) : new Unanswered();
        }
    }

    private static List<KeyValue> found(TxnResponse response) {
        return response.results().stream().flatMap(result -> result.kvs().stream()).toList();
    }
}
