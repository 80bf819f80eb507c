package dev.raftd.server.replica.storage;

import dev.raftd.api.ErrorCode;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.replica.host.Transport;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.members.MemberView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Requests for a copy of the store. Each waits for a snapshot that contains everything applied when the request arrived. Confined to the
/// raft loop, except for opening files.
public final class Backups {
    /// A backup may take this many request timeouts, because the store may be large.
    private static final int TIMEOUT_FACTOR = 12;
    /// It may take as long again for each this many bytes of the store.
    private static final long BYTES_PER_TIMEOUT = 512 << 20;

    /// @param index the applied index when the request arrived
    private record PendingBackup(long index, Reply<Backup> reply, long deadlineTick) {}

    private final SnapshotFiles files;
    private final Compactor compactor;
    private final Executor background;
    private final int timeoutTicks;
    private final List<PendingBackup> waiting = new ArrayList<>();
    private final Conditions conditions;
    private final long clusterId;

    public Backups(SnapshotFiles files, Compactor compactor, Executor background, int requestTimeoutTicks, long clusterId,
            Conditions conditions) {
        this.files = files;
        this.compactor = compactor;
        this.background = background;
        timeoutTicks = TIMEOUT_FACTOR * requestTimeoutTicks;
        this.conditions = conditions;
        this.clusterId = clusterId;
    }

    /// @param term term of the entry at the store's applied index
    public void add(Reply<Backup> reply, MemberView view, long term, long tick) {
        if (view.store().appliedIndex() == 0) {
            reply.failed(Failure.notApplied(ErrorCode.STORE_EMPTY, "this member has not applied any entry yet"));
            return;
        }
        waiting.add(new PendingBackup(view.store().appliedIndex(), reply,
                tick + timeoutTicks * (1 + view.store().usage().bytes() / BYTES_PER_TIMEOUT)));
        serve(view, term);
    }

    public void ticked(MemberView view, long term, long tick) {
        if (waiting.isEmpty()) {
            return;
        }
        fail(w -> w.deadlineTick <= tick, ErrorCode.TIMEOUT, "the snapshot did not complete in time");
        serve(view, term);
    }

    /// Answers the requests that an existing snapshot satisfies. If any requests remain, takes a new snapshot as soon as possible.
    private void serve(MemberView view, long term) {
        if (waiting.isEmpty()) {
            return;
        }
        if (conditions.any(Effects::isWithdrawn)) {
            for (PendingBackup request : take(_ -> true)) {
                StoreView store = view.reader().get();
                SnapshotMetadata metadata = new SnapshotMetadata(view.conf(), store.appliedIndex(), term);
                background.execute(() -> RescueSnapshot.serve(store, clusterId, metadata, request.reply));
            }
            return;
        }
        SnapshotMetadata newest = newest(view.store().appliedIndex());
        if (newest != null) {
            List<PendingBackup> available = take(w -> w.index <= newest.index());
            available.forEach(w -> background.execute(() -> open(newest, w.reply)));
        }
        if (!waiting.isEmpty()) {
            compactor.take(view, term, () -> failAll(ErrorCode.NO_SPACE, "the disk has no space for a snapshot"));
        }
    }

    private List<PendingBackup> take(Predicate<PendingBackup> which) {
        List<PendingBackup> taken = waiting.stream().filter(which).toList();
        waiting.removeAll(taken);
        return taken;
    }

    /// Excludes snapshots that were received but not installed yet.
    private @Nullable SnapshotMetadata newest(long applied) {
        return files.store().list().stream().map(info -> info.metadata()).filter(m -> m.index() <= applied).findFirst().orElse(null);
    }

    private void open(SnapshotMetadata metadata, Reply<Backup> reply) {
        Backup backup;
        try {
            Transport.Snapshots.SnapshotBytes file = files.openToSend(metadata);
            if (file == null) {
                reply.failed(Failure.notApplied(ErrorCode.SNAPSHOT_REPLACED, "a newer snapshot replaced this one before it was opened"));
                return;
            }
            backup = new Backup(metadata, file);
        } catch (IOException e) {
            reply.failed(Failure.notApplied(ErrorCode.INTERNAL, "cannot read the snapshot"));
            return;
        }
        reply.ok(backup);
    }

    public void failAll(ErrorCode code, String detail) {
        fail(w -> true, code, detail);
    }

    private void fail(Predicate<PendingBackup> which, ErrorCode code, String detail) {
        take(which).forEach(w -> w.reply.failed(Failure.notApplied(code, detail)));
    }
}
