package dev.raftd.server.network.transport;

import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.replica.host.Transport.Snapshots.Sink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Snapshots whose transfer was interrupted and can be resumed by a later connection. Thread-safe; all methods may block on disk I/O.
///
///     claim ──> nothing, or the existing part ──> receiving ──> release (complete or invalid) or keep ──> claim or expire
final class PartialSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(PartialSnapshots.class);
    /// Two are enough: two leaders send snapshots at the same time only if one of them does not know yet that it was replaced.
    private static final int KEPT_MAX = 2;
    /// How long to wait for a connection that was just replaced to release its partial snapshot.
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// A partially received snapshot. Confined to the thread that claimed it.
    static final class Partial {
        private final SnapshotMetadata metadata;
        private final Sink sink;
        private long receivedBytes;

        Partial(SnapshotMetadata metadata, Sink sink) {
            this.metadata = metadata;
            this.sink = sink;
        }

        SnapshotMetadata metadata() {
            return metadata;
        }

        long receivedBytes() {
            return receivedBytes;
        }

        void write(byte[] chunk) throws IOException {
            sink.write(ByteBuffer.wrap(chunk));
            receivedBytes += chunk.length;
        }

        void complete() throws IOException {
            sink.complete();
        }

        void close() {
            try {
                sink.close();
            } catch (IOException e) {
                LOG.warn("cannot delete a partially received snapshot: {}", e.getMessage());
            }
        }
    }

    private final Set<SnapshotName> claimed = new HashSet<>();
    /// Oldest first.
    private final Map<SnapshotName, Partial> kept = new LinkedHashMap<>();
    private boolean closed;

    /// Claims a snapshot and returns the part received so far, or null if there is none. The caller must release the claim.
    synchronized @Nullable Partial claim(SnapshotName name) throws InterruptedException {
        long deadline = System.nanoTime() + WAIT_NANOS;
        for (long left = WAIT_NANOS; claimed.contains(name) && left > 0; left = deadline - System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        claimed.add(name);
        return kept.remove(name);
    }

    /// Releases a snapshot without keeping a part.
    synchronized void release(SnapshotName name) {
        claimed.remove(name);
        notifyAll();
    }

    /// Releases a snapshot that has received no data since it was claimed.
    synchronized void releaseUnchanged(SnapshotName name, @Nullable Partial partial) {
        if (partial == null) {
            release(name);
        } else {
            keep(name, partial);
        }
    }

    /// Keeps a partial snapshot after its connection broke.
    synchronized void keep(SnapshotName name, Partial partial) {
        release(name);
        Partial before = closed ? partial : kept.put(name, partial);
        if (before != null) {
            before.close();
        }
        if (kept.size() > KEPT_MAX) {
            drop(kept.keySet().iterator().next());
        }
    }

    /// Deletes a partial snapshot whose transfer was not resumed in time.
    synchronized void expire(SnapshotName name, Partial partial) {
        if (kept.get(name) == partial) {
            LOG.info("deleted {} bytes of the snapshot of index {}, because no member resumed the transfer", partial.receivedBytes(),
                    name.index());
            drop(name);
        }
    }

    private void drop(SnapshotName name) {
        Partial dropped = kept.remove(name);
        if (dropped != null) {
            dropped.close();
        }
    }

    synchronized void close() {
        closed = true;
        List<SnapshotName> names = new ArrayList<>(kept.keySet());
        names.forEach(this::drop);
    }
}
