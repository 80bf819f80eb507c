package dev.raftd.ctl.revert;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.TxnRequest.TxnCondition;
import dev.raftd.api.TxnRequest.TxnOperation;
import dev.raftd.api.TxnRequest;
import dev.raftd.api.TxnResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.revert.RevertPlan.Effect;
import dev.raftd.ctl.revert.RevertPlan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;

/// Writes the steps of a [RevertPlan] in batches. Each step is a nested transaction with its own guard, so a key that has changed does
/// not hold up the others. Confined to one thread.
public final class RevertWriter {
    /// By default, a transaction is limited to 128 operations and 1.5 MiB. JSON needs up to six bytes for each byte of a value.
    private static final int BATCH_KEYS = 100;
    private static final int BATCH_BYTES = 192 << 10;

    private final Cluster cluster;
    private final boolean detachEndedLeases;
    private final BiConsumer<Bytes, String> onLeft;
    private final List<Step> batch = new ArrayList<>();
    private int batchBytes;
    private long written;
    private long left;
    private long revision;

    /// @param onLeft receives each key that is not written, with the reason
    public RevertWriter(Cluster cluster, boolean detachEndedLeases, BiConsumer<Bytes, String> onLeft) {
        this.cluster = cluster;
        this.detachEndedLeases = detachEndedLeases;
        this.onLeft = onLeft;
    }

    public long written() {
        return written;
    }

    public long left() {
        return left;
    }

    /// The store's revision after the last request.
    public long revision() {
        return revision;
    }

    public void add(Step step) throws RequestException {
        if (!step.effect().writes()) {
            return;
        }
        if (batch.size() == BATCH_KEYS || batchBytes + step.bytes() > BATCH_BYTES) {
            flush();
        }
        batch.add(step);
        batchBytes += step.bytes();
    }

    public void flush() throws RequestException {
        if (!batch.isEmpty()) {
            write(batch);
        }
        batch.clear();
        batchBytes = 0;
    }

    /// Splits a batch that the cluster rejects because of a lower limit or because of one of its keys.
    private void write(List<Step> steps) throws RequestException {
        try {
            send(steps);
        } catch (RequestException e) {
            boolean leaseEnded = e.is(ErrorCode.LEASE_NOT_FOUND);
            boolean isTooLarge = e.is(ErrorCode.BODY_TOO_LARGE);
            if (steps.size() > 1 && (leaseEnded || isTooLarge || e.is(ErrorCode.INVALID_ARGUMENT))) {
                write(steps.subList(0, steps.size() / 2));
                write(steps.subList(steps.size() / 2, steps.size()));
            } else if (leaseEnded && detachEndedLeases) {
                send(List.of(steps.getFirst().withoutLease()));
            } else if (leaseEnded || isTooLarge) {
                leave(steps.getFirst(), leaseEnded ? "its lease has ended since the preview" : "the write exceeds --max-request-bytes");
            } else {
                throw e;
            }
        }
    }

    private void send(List<Step> steps) throws RequestException {
        Step first = steps.getFirst();
        if (steps.size() == 1) {
            TxnResponse response = new KeyClient(cluster).transaction(transaction(first));
            revision = response.revision();
            count(first, response.succeeded());
        } else {
            TxnResponse response = new KeyClient(cluster).transaction(new TxnRequest(null, steps.stream()
                    .map(step -> new TxnOperation(null, null, null, null, null, null, transaction(step))).toList(),
                    null));
            revision = response.revision();
            for (int i = 0; i < steps.size(); i++) {
                count(steps.get(i), Objects.requireNonNull(response.results().get(i).txn()).succeeded());
            }
        }
    }

    private static TxnRequest transaction(Step step) {
        TxnOperation operation = step.effect() == Effect.DELETE
                ? TxnOperation.delete(step.key(), false)
                : TxnOperation.put(step.key(), step.value(), step.lease() == 0 ? null : Long.toHexString(step.lease()));
        TxnCondition isUnchanged = new TxnCondition(step.key(), null, step.modRevision(), null, null, null, null, null);
        return new TxnRequest(List.of(isUnchanged), List.of(operation), List.of());
    }

    private void count(Step step, boolean succeeded) {
        if (succeeded) {
            written++;
        } else {
            leave(step, "it has changed since the preview");
        }
    }

    private void leave(Step step, String reason) {
        left++;
        onLeft.accept(step.key(), reason);
    }
}
