package dev.raftd.simulation.clients;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Outcome;
import dev.raftd.api.WriteResponse;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.simulation.check.OperationRequest;
import dev.raftd.simulation.rules.ClientRecords;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// A client that sends one request at a time to any member, waits for the response or a timeout, and retries if necessary.
public final class SimClient {
    private static final int ATTEMPTS_MAX = 4;
    /// Larger than the number of clients in any run.
    private static final int CLIENTS_MAX = 1_000_000;

    /// One operation, which may take several attempts.
    private static final class ClientOperation {
        final @Nullable KeyWrite command;
        final boolean serializable;
        final List<Bytes> keys;
        final @Nullable Bytes idempotencyKey;
        final long acknowledgedBefore;
        final int operation;
        int attempts;
        /// Whether an attempt may have been applied, or may be applied later.
        boolean mayBeApplied;
        boolean isDone;

        ClientOperation(@Nullable KeyWrite command, boolean serializable, List<Bytes> keys, @Nullable Bytes idempotencyKey,
                long acknowledgedBefore, int operation) {
            this.command = command;
            this.serializable = serializable;
            this.keys = keys;
            this.idempotencyKey = idempotencyKey;
            this.acknowledgedBefore = acknowledgedBefore;
            this.operation = operation;
        }
    }

    private final SimClients workload;
    private final World world;
    private final int id;
    private final SeededRandom random;
    private long target;
    /// The process id in the recorded history. It changes after each operation with an unknown outcome.
    private long processId;
    private long lastRevision;
    private int operationCount;
    private boolean retired;
    private int pendingRequests;

    public SimClient(SimClients workload, int id) {
        this.workload = workload;
        world = workload.world;
        this.id = id;
        random = world.random.fork("client", id);
        processId = id;
    }

    public void begin() {
        world.events.after(random.exponential(world.parameters.workload().thinkNanos()), this::next);
    }

    /// Stops sending requests.
    public void retire() {
        retired = true;
    }

    public int pendingRequests() {
        return pendingRequests;
    }

    private void next() {
        if (retired) {
            return;
        }
        operationCount++;
        Bytes key = key();
        int kind = random.below(100);
        long before = workload.rules.stores.acknowledged();
        if (kind < 30) {
            boolean serializable = random.percent(20);
            List<Bytes> keys = kind < 25 ? List.of(key) : allKeys();
            int operation = workload.rules.records.begin(processId, ClientRecords.read(keys, serializable));
            attempt(new ClientOperation(null, serializable, keys, null, before, operation));
        } else {
            Bytes idempotencyKey = random.percent(50) ? Bytes.utf8("i" + id + "-" + operationCount) : null;
            KeyWrite command = command(kind, key);
            int operation = workload.rules.records.begin(processId, new OperationRequest.WriteRequest(command, idempotencyKey));
            attempt(new ClientOperation(command, false, List.of(), idempotencyKey, before, operation));
        }
    }

    private Bytes key() {
        return Bytes.utf8("k" + random.below(world.parameters.workload().keys()));
    }

    private List<Bytes> allKeys() {
        List<Bytes> keys = new ArrayList<>();
        for (int i = 0; i < world.parameters.workload().keys(); i++) {
            keys.add(Bytes.utf8("k" + i));
        }
        return keys;
    }

    private KeyWrite command(int kind, Bytes key) {
        long condition = kind < 60 ? KeyWrite.UNCONDITIONAL : kind < 70 ? KeyWrite.ABSENT : Math.max(0, lastRevision);
        if (kind >= 92) {
            return KeyWrite.delete(key, kind < 97 ? KeyWrite.UNCONDITIONAL : condition);
        }
        String padding = random.percent(10) ? "x".repeat(random.below(2_000)) : "";
        return KeyWrite.put(key, Bytes.utf8("v" + id + "-" + operationCount + padding), condition);
    }

    // requests

    private void attempt(ClientOperation op) {
        op.attempts++;
        pendingRequests++;
        if (target == 0 || op.attempts > 1 || random.percent(10)) {
            target = random.pick(List.copyOf(world.nodes.keySet()));
        }
        long member = target;
        boolean[] answered = new boolean[1];
        world.events.after(delay(), () -> arrive(op, member, answered));
        long timeout = 2 * world.parameters.limits().requestTimeoutTicks() * world.parameters.tickMillis() * RunParameters.MILLIS;
        world.events.after(random.percent(5) ? random.between(1, timeout) : 2 * timeout, () -> once(answered, () -> unknown(op)));
    }

    private long delay() {
        return 20_000 + random.exponential(300_000);
    }

    private void once(boolean[] answered, Runnable action) {
        if (!answered[0]) {
            answered[0] = true;
            pendingRequests--;
            action.run();
        }
    }

    private void arrive(ClientOperation op, long member, boolean[] answered) {
        SimProcess process = world.node(member).process();
        if (process == null || !process.isServing()) {
            once(answered, () -> rejected(op, null));
            return;
        }
        if (process.node().isPaused()) {
            world.events.at(process.node().pausedUntilNanos(), () -> arrive(op, member, answered));
            return;
        }
        KeyWrite command = op.command;
        if (command == null) {
            process.read(op.serializable, answer -> world.events.after(delay(), () -> readAnswered(op, process, answered, answer)));
        } else {
            RequestId id = op.idempotencyKey == null ? null : new RequestId.IdempotencyKey(op.idempotencyKey);
            process.requests().write(workload.users.root(), command, id,
                    answer -> reply(process, answered, () -> written(op, process, answer)));
        }
        process.wakeLoop();
    }

    private void reply(SimProcess process, boolean[] answered, Runnable action) {
        if (process.isAlive()) {
            world.events.after(delay(), () -> once(answered, action));
        }
    }

    // responses

    /// Closes the store view even if the client has given up or the process has ended.
    private void readAnswered(ClientOperation op, SimProcess process, boolean[] answered, Result<StoreView> answer) {
        boolean isDelivered = !answered[0] && process.readValues(() -> {
            if (answer instanceof Result.Ok<StoreView>(StoreView store)) {
                workload.rules.stores.read(store, op.acknowledgedBefore, op.serializable, op.keys);
            }
        });
        if (isDelivered) {
            process.observe(() -> once(answered, () -> read(op, answer)));
        }
        if (answer instanceof Result.Ok<StoreView>(StoreView store)) {
            process.close(store);
        }
    }

    private void read(ClientOperation op, Result<StoreView> answer) {
        switch (answer) {
            case Result.Ok<StoreView>(StoreView store) -> {
                KeyValue kv = store.get(op.keys.getFirst());
                lastRevision = kv == null ? 0 : kv.modRevision();
                world.coverage.hit(op.serializable ? "serializable read" : "linearizable read");
                done(op, operation -> workload.rules.records.readCompleted(operation, op.keys, store));
            }
            case Result.Failed<StoreView> failed -> rejected(op, failed.failure());
        }
    }

    private void written(ClientOperation op, SimProcess process, Result<WriteResponse> answer) {
        switch (answer) {
            case Result.Ok<WriteResponse> ok -> {
                workload.rules.stores.written(process, ok.value(), op.acknowledgedBefore);
                lastRevision = ok.value().revision();
                world.coverage.hit("write acknowledged");
                done(op, operation -> workload.rules.records.writeCompleted(operation, ok.value()));
            }
            case Result.Failed<WriteResponse> failed -> {
                if (failed.failure().outcome() == Outcome.UNKNOWN) {
                    unknown(op);
                } else {
                    rejected(op, failed.failure());
                }
            }
        }
    }

    /// Handles an attempt that definitely had no effect.
    private void rejected(ClientOperation op, @Nullable Failure failure) {
        boolean isFinal = failure != null && (failure.code() == ErrorCode.COMPARE_FAILED || failure.code() == ErrorCode.INVALID_ARGUMENT);
        if (isFinal) {
            world.coverage.hit("write rejected by the store");
            reportNotApplied(op);
            done(op, failure.code() == ErrorCode.COMPARE_FAILED
                    ? workload.rules.records::compareFailed
                    : workload.rules.records::notApplied);
        } else {
            retry(op);
        }
    }

    private void unknown(ClientOperation op) {
        op.mayBeApplied |= op.command != null;
        world.coverage.hit(op.command == null ? "read timed out" : "write with unknown outcome");
        retry(op);
    }

    /// Retries the operation only if it cannot be applied twice.
    private void retry(ClientOperation op) {
        boolean isRepeatable = !op.mayBeApplied || op.idempotencyKey != null;
        if (isRepeatable && op.attempts < ATTEMPTS_MAX && !retired) {
            world.coverage.hit("request repeated");
            world.events.after(world.parameters.tickMillis() * RunParameters.MILLIS, () -> attempt(op));
        } else {
            reportNotApplied(op);
            done(op, op.mayBeApplied ? this::recordUnknown : workload.rules.records::notApplied);
        }
    }

    private void recordUnknown(int operation) {
        workload.rules.records.unknown(operation);
        processId += CLIENTS_MAX;
    }

    private void reportNotApplied(ClientOperation op) {
        if (!op.mayBeApplied && op.command != null && op.command.value() != null) {
            workload.rules.stores.notApplied(op.command.value());
        }
    }

    private void done(ClientOperation op, IntConsumer record) {
        if (!op.isDone) {
            op.isDone = true;
            record.accept(op.operation);
            begin();
        }
    }
}
