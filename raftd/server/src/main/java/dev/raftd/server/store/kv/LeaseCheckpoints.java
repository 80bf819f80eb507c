package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.View;
import java.util.Collections;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/// The remaining time of leases that were not renewed recently, so that a new leader does not start their time to live again. Immutable.
///
///     LEASE_CHECKPOINTS   empty   clockMillis(8)
///     LEASE_CHECKPOINTS   id(8)   endMillis(8)
///
/// The clock counts the time that leaders have reported in [Command.CheckpointLeases], which is never more than the time that has passed.
/// One small entry advances it for all leases, so a lease's row is written only once.
///
/// @param endMillis the time on that clock at which a lease ends, by lease id
public record LeaseCheckpoints(long clockMillis, Map<Long, Long> endMillis) {
    public static final LeaseCheckpoints NONE = new LeaseCheckpoints(0, Map.of());

    /// The time that a lease has left at most; empty if it has no checkpoint, and so its whole time to live.
    public OptionalLong remainingMillis(Lease lease) {
        Long end = endMillis.get(lease.id());
        return end == null ? OptionalLong.empty() : OptionalLong.of(Math.clamp(end - clockMillis, 0, lease.ttlSeconds() * 1_000));
    }

    /// The remaining time as etcd stores it: rounded up, and 0 for a lease without a checkpoint.
    public long remainingSeconds(Lease lease) {
        OptionalLong millis = remainingMillis(lease);
        return millis.isEmpty() ? 0 : Math.max(1, Math.ceilDiv(millis.getAsLong(), 1_000));
    }

    static LeaseCheckpoints of(View view) {
        Map<Long, Long> ends = new TreeMap<>();
        view.rows(SystemTable.LEASE_CHECKPOINTS, Bytes.EMPTY, row -> {
            if (!row.id().isEmpty()) {
                ends.put(Contents.number(row.id()), Contents.number(row.row()));
            }
            return true;
        });
        Bytes clock = view.row(SystemTable.LEASE_CHECKPOINTS, Bytes.EMPTY);
        return new LeaseCheckpoints(clock == null ? 0 : Contents.number(clock), Collections.unmodifiableMap(ends));
    }

    /// Ignores leases that have ended, or whose id now belongs to a later lease.
    static void apply(Contents contents, Command.CheckpointLeases checkpoint) {
        contents.set(SystemTable.LEASE_CHECKPOINTS, Bytes.EMPTY, Contents.id(checkpoint.clockMillis()));
        checkpoint.renewed().forEach(lease -> remove(contents, lease));
        for (Command.CheckpointLeases.IdleLease idle : checkpoint.idle()) {
            Lease lease = LeaseTable.get(contents, idle.id());
            if (lease != null && lease.grantIndex() == idle.grantIndex()) {
                contents.set(SystemTable.LEASE_CHECKPOINTS, Contents.id(idle.id()), Contents.id(idle.endMillis()));
            }
        }
    }

    static void remove(Contents contents, long lease) {
        contents.set(SystemTable.LEASE_CHECKPOINTS, Contents.id(lease), null);
    }
}
