package dev.raftd.ctl.reconcile;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.TxnResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.LiveLeases;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Writes steps in batches, each only if its key has not changed since it was read. Confined to one thread.
///
/// The keys of a group share a nested transaction, which is cheap. If a guard fails, the group is sent again with a transaction for
/// each key, so that a key that has changed does not hold up the others.
public final class StepWriter {
    /// Receives each step that is not written, and may end the work by throwing the refusal.
    public interface LeftHandler {
        /// @param refusal null if the key has changed since it was read
        void left(Step step, @Nullable RequestException refusal) throws RequestException;
    }

    private final Cluster cluster;
    private final LiveLeases leases;
    private final boolean detachEndedLeases;
    private final LeftHandler handler;
    private final List<Step> batch = new ArrayList<>();
    private int batchBytes;
    private long written;
    private long revision;
    private Bytes position = Bytes.EMPTY;

    /// @param detachEndedLeases whether a key whose lease has ended since it was planned is written without it
    public StepWriter(Cluster cluster, LiveLeases leases, boolean detachEndedLeases, LeftHandler handler) {
        this.cluster = cluster;
        this.leases = leases;
        this.detachEndedLeases = detachEndedLeases;
        this.handler = handler;
    }

    public long written() {
        return written;
    }

    /// The store's revision after the last request.
    public long revision() {
        return revision;
    }

    /// The first key of the last request. If one key has caused a refusal, it is that key.
    public Bytes position() {
        return position;
    }

    public void add(Step step) throws RequestException {
        if (!step.effect().writes()) {
            return;
        }
        int bytes = Batches.bytes(step.key(), step.value());
        if (!Batches.fits(batch.size() + 1, batchBytes + bytes)) {
            flush();
        }
        batch.add(step);
        batchBytes += bytes;
    }

    public void flush() throws RequestException {
        if (!batch.isEmpty()) {
            write(batch, Batches.GROUP_KEYS);
        }
        batch.clear();
        batchBytes = 0;
    }

    private void write(List<Step> steps, int groupKeys) throws RequestException {
        List<List<Step>> failed = new ArrayList<>();
        Batches.bisect(steps, part -> failed.addAll(send(part, groupKeys)), (step, refusal) -> {
            if (detachEndedLeases && refusal.is(ErrorCode.LEASE_NOT_FOUND)) {
                write(List.of(step.withoutLease()), 1);
            } else {
                handler.left(step, refusal);
            }
        });
        for (List<Step> group : failed) {
            if (group.size() == 1) {
                handler.left(group.getFirst(), null);
            } else {
                write(group, 1);
            }
        }
    }

    /// @return the groups in which a guard has failed
    private List<List<Step>> send(List<Step> steps, int groupKeys) throws RequestException {
        position = steps.getFirst().key();
        List<Long> needed = steps.stream().filter(step -> step.lease() != 0).map(Step::lease).toList();
        leases.grantDeclared(needed);
        List<List<Step>> groups = Batches.groups(steps, groupKeys);
        TxnResponse response;
        try {
            response = BatchJson.guarded(groups).write(cluster);
        } catch (RequestException e) {
            if (e.is(ErrorCode.LEASE_NOT_FOUND)) {
                leases.forget(needed);
            }
            throw e;
        }
        revision = response.revision();
        List<List<Step>> failed = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            if (groups.size() == 1 ? response.succeeded() : Objects.requireNonNull(response.results().get(i).txn()).succeeded()) {
                written += groups.get(i).size();
            } else {
                failed.add(groups.get(i));
            }
        }
        return failed;
    }
}
