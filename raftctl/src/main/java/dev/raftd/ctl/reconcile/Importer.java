package dev.raftd.ctl.reconcile;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.KeyValue;
import dev.raftd.api.TxnResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.LiveLeases;
import dev.raftd.ctl.files.ImportedKey;
import dev.raftd.ctl.reconcile.Step.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Compares the keys of a file with the store and writes those that differ, with one batch in memory. The keys may come in any order.
/// Confined to one thread.
public final class Importer {
    /// How often a key is read and written while other clients keep changing it.
    private static final int ATTEMPTS_MAX = 10;

    private final Cluster cluster;
    private final boolean dryRun;
    private final Consumer<Step> onUnwritten;
    private final Consumer<Bytes> onLeft;
    private final PutPlanner planner;
    private final StepWriter writer;
    private final Map<Bytes, ImportedKey> batch = new LinkedHashMap<>();
    /// The keys of the batch that must be read again.
    private final List<ImportedKey> stale = new ArrayList<>();
    private int batchBytes;
    /// After a batch of new keys, the next one is written without a read. Its guards reveal the keys that exist.
    private boolean expectsNewKeys;
    private boolean hasReadBatch;
    private long unguardedWrites;
    private long unchanged;
    private long revision;
    /// Null while the writer is at work, which has its own position.
    private @Nullable ImportedKey position;

    /// @param onUnwritten receives the steps that skip or keep a key; in a dry run, all steps
    /// @param onLeft      receives the keys that other clients kept changing
    public Importer(Cluster cluster, LiveLeases leases, boolean detachEndedLeases, boolean dryRun, Consumer<Step> onUnwritten,
            Consumer<Bytes> onLeft) {
        this.cluster = cluster;
        this.dryRun = dryRun;
        this.onUnwritten = onUnwritten;
        this.onLeft = onLeft;
        planner = new PutPlanner(leases, detachEndedLeases);
        writer = new StepWriter(cluster, leases, false, this::left);
    }

    public long written() {
        return writer.written() + unguardedWrites;
    }

    public long unchanged() {
        return unchanged;
    }

    /// The store's revision after the last request.
    public long revision() {
        return Math.max(revision, writer.revision());
    }

    /// After a failed request, the key that has caused the failure, or else the request's first key.
    public ImportedKey position() {
        return position != null ? position : Objects.requireNonNull(batch.get(writer.position()));
    }

    /// If a key comes twice, the last one counts.
    public void add(ImportedKey key) throws RequestException {
        int bytes = Batches.bytes(key.key(), key.value());
        if (!Batches.fits(batch.size() + 1, batchBytes + bytes)) {
            flush();
        }
        if (key.lease() != 0 && key.ttlSeconds() != null) {
            planner.leases().declare(key.lease(), key.ttlSeconds());
        }
        batch.put(key.key(), key);
        batchBytes += bytes;
    }

    public void flush() throws RequestException {
        stale.addAll(batch.values());
        if (expectsNewKeys) {
            create(takeStale());
        }
        for (int attempt = 0; attempt < ATTEMPTS_MAX && !stale.isEmpty(); attempt++) {
            update(takeStale());
        }
        takeStale().forEach(key -> onLeft.accept(key.key()));
        hasReadBatch = false;
        batch.clear();
        batchBytes = 0;
    }

    private List<ImportedKey> takeStale() {
        List<ImportedKey> keys = List.copyOf(stale);
        stale.clear();
        return keys;
    }

    private void create(List<ImportedKey> keys) throws RequestException {
        List<Step> steps = new ArrayList<>();
        for (ImportedKey key : keys) {
            Step step = plan(key, null);
            if (step != null && step.effect() == Effect.CREATE) {
                steps.add(step);
            } else {
                stale.add(key);
            }
        }
        write(steps);
    }

    private void update(List<ImportedKey> keys) throws RequestException {
        Map<Bytes, KeyValue> present = new HashMap<>();
        Batches.bisect(keys, part -> read(part, present), (_, refusal) -> {
            throw refusal;
        });
        hasReadBatch = true;
        expectsNewKeys = present.isEmpty() && !dryRun;
        List<Step> steps = new ArrayList<>();
        for (ImportedKey key : keys) {
            Step step = plan(key, present.get(key.key()));
            if (step == null) {
                unchanged++;
            } else if (dryRun || !step.effect().writes()) {
                onUnwritten.accept(step);
            } else {
                steps.add(step);
            }
        }
        write(steps);
    }

    private @Nullable Step plan(ImportedKey key, @Nullable KeyValue now) throws RequestException {
        position = key;
        return planner.step(key.key(), key.value(), key.lease(), now);
    }

    private void write(List<Step> steps) throws RequestException {
        position = null;
        for (Step step : steps) {
            writer.add(step);
        }
        writer.flush();
    }

    private void left(Step step, @Nullable RequestException refusal) throws RequestException {
        if (refusal == null || refusal.is(ErrorCode.LEASE_NOT_FOUND) || (refusal.is(ErrorCode.BODY_TOO_LARGE) && !hasReadBatch)) {
            // if a lease has ended, the next attempt grants it again, detaches the key or skips it
            stale.add(Objects.requireNonNull(batch.get(step.key())));
        } else if (refusal.is(ErrorCode.BODY_TOO_LARGE)) {
            // an export can have a value that leaves no room in the request for a guard
            revision = BatchJson.unguarded(step).write(cluster).revision();
            unguardedWrites++;
        } else {
            throw refusal;
        }
    }

    /// Reads single keys instead of a range, for which the user may have no permission.
    private void read(List<ImportedKey> keys, Map<Bytes, KeyValue> present) throws RequestException {
        position = keys.getFirst();
        TxnResponse response = BatchJson.gets(Batches.groups(keys.stream().map(ImportedKey::key).toList(), Batches.GROUP_KEYS))
                .read(cluster);
        revision = response.revision();
        collect(response.results(), present);
    }

    private static void collect(List<TxnResponse.OperationOutput> results, Map<Bytes, KeyValue> present) {
        for (TxnResponse.OperationOutput result : results) {
            if (result.txn() != null) {
                collect(result.txn().results(), present);
            } else if (result.kvs() != null) {
                result.kvs().forEach(kv -> present.put(kv.key(), kv));
            }
        }
    }
}
