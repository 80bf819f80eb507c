package dev.raftd.server.store.mvcc;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The most recently used versions whose values are on disk, together with these values. Thread-safe.
public final class ValueCache {
    static final ValueCache NONE = new ValueCache(0);

    /// The map's entry and the header of the array.
    private static final int OVERHEAD_BYTES = 64;
    /// One value may take this fraction of the cache, so that a large one does not displace all others.
    private static final int VALUE_DIVISOR = 4;
    /// About as many values as the cache holds.
    private static final int OFFERS_REMEMBERED = 1024;
    /// The values that were just written take this fraction of the cache.
    private static final int WRITTEN_DIVISOR = 8;

    private final Part frequent;
    private final Part written;
    /// The fingerprints of recently offered versions. A new one replaces the one in its slot.
    private final long[] offered = new long[OFFERS_REMEMBERED];

    private static final class Part {
        private final long bytesMax;
        /// From the array in the index, by identity, to the array with the value. Least recently used first.
        private final Map<Object, byte[]> loaded = new LinkedHashMap<>(16, 0.75f, true);
        private long bytes;

        Part(long bytesMax) {
            this.bytesMax = bytesMax;
        }

        void put(byte[] indexed, byte[] withValue) {
            if (size(withValue) > bytesMax / VALUE_DIVISOR || loaded.putIfAbsent(indexed, withValue) != null) {
                return;
            }
            bytes += size(withValue);
            for (Iterator<byte[]> oldest = loaded.values().iterator(); bytes > bytesMax; oldest.remove()) {
                bytes -= size(oldest.next());
            }
        }
    }

    public ValueCache(long bytesMax) {
        written = new Part(bytesMax / WRITTEN_DIVISOR);
        frequent = new Part(bytesMax - written.bytesMax);
    }

    synchronized byte @Nullable [] get(byte[] indexed) {
        byte[] withValue = frequent.loaded.get(indexed);
        return withValue == null ? written.loaded.get(indexed) : withValue;
    }

    synchronized void put(byte[] indexed, byte[] withValue) {
        frequent.put(indexed, withValue);
    }

    /// Keeps a new value until the watches have usually reported it. If it stayed longer, writes would displace the frequent values, and
    /// every value would reach the old generation of the heap.
    synchronized void putWritten(byte[] indexed, byte[] withValue) {
        written.put(indexed, withValue);
    }

    /// Keeps a value only if it was offered recently, like TinyLFU's doorkeeper. Otherwise, reads all over a large store would displace
    /// the frequent values, and move every value that they read into the old generation of the heap.
    ///
    /// @param fingerprint differs between most versions
    synchronized void offer(byte[] indexed, long fingerprint, byte[] withValue) {
        int slot = Math.floorMod(Long.hashCode(fingerprint), offered.length);
        if (offered[slot] == fingerprint) {
            put(indexed, withValue);
        }
        offered[slot] = fingerprint;
    }

    private static long size(byte[] withValue) {
        return (long) withValue.length + OVERHEAD_BYTES;
    }

    public synchronized long bytes() {
        return frequent.bytes + written.bytes;
    }
}
