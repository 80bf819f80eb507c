package dev.raftd.it.campaign;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.simulation.check.OperationOutcome;
import dev.raftd.simulation.check.OperationRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// A client that sends one random request after the other to random members. If the outcome of a write with an idempotency key is unknown,
/// it sometimes retries the write. Confined to its thread.
final class Worker implements Callable<Void> {
    private static final int ATTEMPTS_MAX = 5;
    private static final int PAUSE_MICROS_MAX = 20_000;
    private static final int PAUSE_REFUSED_MICROS_MAX = 200_000;
    private static final int LARGE_VALUE_BYTES = 8 << 10;
    private static final String LARGE = "x".repeat(LARGE_VALUE_BYTES);

    private final Client client;
    private final CampaignHistory recorder;
    private final Keys keys;
    private final List<Host> hosts;
    private final Scope scope;
    private final RandomGenerator random;
    private final BooleanSupplier stop;
    private final Map<Bytes, Long> knownRevisions = new HashMap<>();
    private long process;
    private long writes;

    /// @param slots slots of the keys that the client uses, see [Keys]
    /// @param all   whether the client also reads all keys at once
    record Scope(List<Integer> slots, boolean all) {}

    Worker(Client client, CampaignHistory recorder, Keys keys, List<Host> hosts, Scope scope, RandomGenerator random,
            BooleanSupplier stop) {
        this.client = client;
        this.recorder = recorder;
        this.keys = keys;
        this.hosts = hosts;
        this.scope = scope;
        this.random = random;
        this.stop = stop;
        process = recorder.newProcess();
    }

    @Override
    public Void call() throws InterruptedException {
        while (!stop.getAsBoolean()) {
            OperationOutcome outcome = runOperation();
            int pauseMicrosMax = outcome instanceof OperationOutcome.NotApplied ? PAUSE_REFUSED_MICROS_MAX : PAUSE_MICROS_MAX;
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(random.nextInt(pauseMicrosMax)));
        }
        return null;
    }

    private OperationOutcome runOperation() throws InterruptedException {
        Bytes key = keys.next(scope.slots.get(random.nextInt(scope.slots.size())));
        OperationRequest request = request(key);
        int operation = recorder.begin(process, request);
        OperationOutcome outcome = outcome(request);
        recorder.end(operation, outcome);
        if (outcome instanceof OperationOutcome.Unknown) {
            process = recorder.newProcess();
        }
        remember(key, request, outcome);
        return outcome;
    }

    private OperationRequest request(Bytes key) {
        int dice = random.nextInt(100);
        if (dice < 25) {
            return new OperationRequest.Get(key, false);
        }
        if (dice < 35) {
            return Client.range(key, false);
        }
        if (dice < 40 && scope.all) {
            return Client.range(Bytes.utf8("k"), false);
        }
        if (dice < 45) {
            return new OperationRequest.Get(key, true);
        }
        long ifRevision = dice < 68 ? knownRevisions.getOrDefault(key, KeyWrite.ABSENT) : KeyWrite.UNCONDITIONAL;
        KeyWrite command = random.nextInt(8) == 0 ? KeyWrite.delete(key, ifRevision) : KeyWrite.put(key, value(), ifRevision);
        return new OperationRequest.WriteRequest(command, random.nextInt(4) == 0 ? null : Bytes.utf8("i" + process + "-" + ++writes));
    }

    /// A value that no other write uses.
    private Bytes value() {
        return Bytes.utf8("v" + process + "-" + ++writes + (random.nextInt(50) == 0 ? LARGE : ""));
    }

    private OperationOutcome outcome(OperationRequest request) throws InterruptedException {
        boolean repeatable = request instanceof OperationRequest.WriteRequest w && w.idempotencyKey() != null && random.nextBoolean();
        int attempts = repeatable ? ATTEMPTS_MAX : 1;
        OperationOutcome last = client.send(host(), request);
        for (int i = 1; i < attempts && last instanceof OperationOutcome.Unknown; i++) {
            OperationOutcome next = client.send(host(), request);
            // if the retry is rejected, the first attempt may still be applied
            if (!(next instanceof OperationOutcome.NotApplied)) {
                last = next;
            }
        }
        return last;
    }

    private Host host() {
        return hosts.get(random.nextInt(hosts.size()));
    }

    private void remember(Bytes key, OperationRequest request, OperationOutcome outcome) {
        switch (outcome) {
            case OperationOutcome.WriteOutcome o when request instanceof OperationRequest.WriteRequest w ->
                knownRevisions.put(key, w.command().isPut() ? o.revision() : KeyWrite.ABSENT);
            case OperationOutcome.GetOutcome o -> remember(key, o.kv());
            case OperationOutcome.CompareFailed o -> knownRevisions.put(key, o.modRevision());
            case OperationOutcome.WriteOutcome o -> {}
            case OperationOutcome.RangeOutcome o -> {}
            case OperationOutcome.NotApplied o -> {}
            case OperationOutcome.Unknown o -> {}
        }
    }

    private void remember(Bytes key, @org.jspecify.annotations.Nullable KeyValue found) {
        knownRevisions.put(key, found == null ? KeyWrite.ABSENT : found.modRevision());
    }
}
