package dev.raftd.server.replica.statecheck;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/// The store's hashes at the most recently applied indexes, in bounded memory. The raft loop writes; any thread reads without locking.
public final class HashRing {
    /// Number of indexes: enough for the entries that a busy member applies between two comparisons. Takes up to 8 MiB, allocated on
    /// demand.
    static final int SIZE = 1 << 20;
    private static final int CHUNK = 1 << 12;

    private final AtomicReferenceArray<AtomicLongArray> chunks = new AtomicReferenceArray<>(SIZE / CHUNK);
    // All indexes in [first, last] are readable: `first` is raised before a slot is reused, `last` after it is filled.
    private final AtomicLong first = new AtomicLong();
    private final AtomicLong last = new AtomicLong();

    /// @param index the initial store's index
    public HashRing(long index, long hash) {
        reset(index, hash);
    }

    /// Adds the hash of the next applied index.
    public void add(long hash) {
        long index = last.getPlain() + 1;
        if (index - first.getPlain() >= SIZE) {
            first.setRelease(index - SIZE + 1);
        }
        put(index, hash);
    }

    /// Restarts the history after a snapshot replaced the store.
    public void reset(long index, long hash) {
        first.setRelease(index);
        put(index, hash);
    }

    private void put(long index, long hash) {
        int slot = (int) (index % SIZE);
        AtomicLongArray chunk = chunks.getPlain(slot / CHUNK);
        if (chunk == null) {
            chunk = new AtomicLongArray(CHUNK);
            chunks.setRelease(slot / CHUNK, chunk);
        }
        chunk.setRelease(slot % CHUNK, hash);
        last.setRelease(index);
    }

    long first() {
        return first.getAcquire();
    }

    /// The last applied index.
    long last() {
        return last.getAcquire();
    }

    /// The hash at an index; null if it is not in the history.
    @Nullable
    Long at(long index) {
        if (index < first() || index > last()) {
            return null;
        }
        int slot = (int) (index % SIZE);
        AtomicLongArray chunk = chunks.getAcquire(slot / CHUNK);
        long hash = chunk == null ? 0 : chunk.getAcquire(slot % CHUNK);
        // null if the slot was reused meanwhile
        return chunk == null || index < first() ? null : (Long) hash;
    }

    /// Answers another member's request.
    public HashResponse answer(HashRequest request, String clusterId, long member, int format) {
        long to = Math.min(request.to(), last());
        List<Long> hashes = new ArrayList<>();
        for (long index = to; hashes.size() < request.count(); index -= request.step()) {
            Long hash = at(index);
            if (hash == null) {
                break;
            }
            hashes.add(hash);
        }
        return new HashResponse(clusterId, member, format, first(), to, hashes);
    }
}
