package dev.raftd.server.base.memory;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// How a member divides its heap. Immutable.
///
/// The runtime, the store and the recordings need a fixed part. Each other share has a minimum, and grows by its percentage of the heap
/// that is left, up to a maximum beyond which it would not help.
public final class MemoryPlan {
    private static final long MIB = 1 << 20;
    /// The smallest supported heap: the default on a machine with 1 GiB.
    public static final long HEAP_BYTES_MIN = 400 * MIB;
    /// Approximate memory of a gRPC call while it waits.
    public static final int CALL_BYTES = 2 << 10;
    private static final long UNLIMITED = Long.MAX_VALUE;
    /// The default limit on the index is taken from the heap above this size.
    private static final long OVERHEAD_BYTES = 280 * MIB;
    private static final long QUOTA_BYTES = 8L << 30;
    /// A member needs up to this multiple of the store's size on disk: three snapshots while one is written, and the log since the oldest.
    public static final int DISK_FACTOR = 6;
    /// The young generation and the member's own objects.
    private static final long RUNTIME_BYTES = 48 * MIB;
    /// Two million idempotency keys and 10,000 sessions.
    private static final long REPEATED_WRITES_BYTES = 76 * MIB;
    private static final int JOURNEY_ENTRY_BYTES = 200;
    private static final int JOURNEY_ENTRIES = 100_000;
    private static final int CONNECTION_BYTES = 4 << 10;
    private static final int CONNECTIONS_MAX = 65_536;
    /// With the default limit, TLS connections can take half of the heap.
    private static final int HEAP_BYTES_PER_CONNECTION = 24 << 10;
    private static final long LENT_BYTES_MAX = 1_024 * MIB;

    /// A part of the heap.
    public enum Share {
        /// The JVM, the free space that its collector needs, and what the two indexes take beyond their counted size.
        RUNTIME,
        /// The index: keys, metadata and small values.
        STORE,
        /// A second index, which [SpareStore] lends.
        SPARE_STORE,
        /// Recently used values that are on disk.
        VALUE_CACHE,
        REPEATED_WRITES,
        JOURNEYS,
        RECORDING,
        READYS,
        CONNECTIONS,
        CALLS(16, 8, 200),
        /// Requests that are being served. More of them would only queue in the replica, where their timeout runs.
        REQUESTS(12, 12, 48),
        /// The encoded commands of writes that are not answered yet. A waiting write keeps its request, too.
        WAITING_WRITE_BYTES(12, 12, UNLIMITED),
        UNCOMMITTED_ENTRIES(16, 14, 256),
        ENTRY_CACHE(8, 8, 32),
        /// Entries that a leader has read for two members that catch up.
        CATCH_UP(8, 8, 64),
        WATCHES(32, 26, UNLIMITED),
        /// Compacted changes that watches have not reported yet.
        WATCH_HISTORY(8, 8, UNLIMITED),
        FORWARDS(4, 2, 32),
        SORTS(4, 2, 64);

        private final long bytesMin;
        private final int percent;
        private final long bytesMax;

        /// A share whose size follows from the settings.
        Share() {
            this(0, 0, 0);
        }

        Share(long mibMin, int percent, long mibMax) {
            bytesMin = mibMin * MIB;
            this.percent = percent;
            bytesMax = mibMax == UNLIMITED ? UNLIMITED : mibMax * MIB;
        }

        /// The name in metrics and messages.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// The settings that affect the plan.
    ///
    /// @param indexBytes   the size that the index can reach
    /// @param cacheBytes   size of the entry cache, 0 to let the plan choose it
    /// @param bodyBytesMax size of the largest request in its largest encoding
    public record MemorySettings(long indexBytes, long cacheBytes, int journeyEntries, int connectionsMax, int bodyBytesMax) {
        /// Settings for requests that fit into the minimum shares.
        public MemorySettings(long indexBytes, long cacheBytes, int journeyEntries, int connectionsMax) {
            this(indexBytes, cacheBytes, journeyEntries, connectionsMax, 0);
        }
    }

    private final long heapBytes;
    private final Map<Share, Long> shares = new EnumMap<>(Share.class);

    private MemoryPlan(long heapBytes, MemorySettings settings, long unreservedBytes) {
        this.heapBytes = heapBytes;
        for (Share share : Share.values()) {
            shares.put(share, share.bytesMin);
        }
        // a limit above the heap is not reached, and must not overflow the sum
        shares.put(Share.STORE, Math.min(settings.indexBytes, heapBytes));
        shares.put(Share.SPARE_STORE, bytes(Share.STORE));
        shares.put(Share.RUNTIME, RUNTIME_BYTES + heapBytes / 16 + uncountedBytes(bytes(Share.STORE)));
        shares.put(Share.VALUE_CACHE, Math.min(8 * MIB, heapBytes / 200));
        shares.put(Share.REPEATED_WRITES, REPEATED_WRITES_BYTES);
        shares.put(Share.JOURNEYS, (long) settings.journeyEntries * JOURNEY_ENTRY_BYTES);
        shares.put(Share.RECORDING, Math.min(16 * MIB, heapBytes / 50));
        shares.put(Share.READYS, Math.min(16 * MIB, heapBytes / 100));
        shares.put(Share.CONNECTIONS, Math.min((long) settings.connectionsMax * CONNECTION_BYTES, Math.min(32 * MIB, heapBytes / 64)));
        shares.merge(Share.REQUESTS, (long) settings.bodyBytesMax, Math::max);
        shares.merge(Share.WAITING_WRITE_BYTES, (long) settings.bodyBytesMax, Math::max);
        if (settings.cacheBytes > 0) {
            shares.put(Share.ENTRY_CACHE, settings.cacheBytes);
        }
        long reservedIndexBytes = bytes(Share.STORE) - unreservedBytes;
        long left = Math.max(0,
                heapBytes - totalBytes() + 2 * unreservedBytes + uncountedBytes(bytes(Share.STORE)) - uncountedBytes(reservedIndexBytes));
        for (Share share : Share.values()) {
            if (share.percent > 0 && (share != Share.ENTRY_CACHE || settings.cacheBytes == 0)) {
                shares.put(share, Math.min(share.bytesMax, bytes(share) + left / 100 * share.percent));
            }
        }
    }

    /// Object headers make each of the two indexes about 5 % larger than the store counts it. That count is replicated state, so it
    /// cannot follow the JVM.
    private static long uncountedBytes(long indexBytes) {
        return 2 * indexBytes / 20;
    }

    public static MemoryPlan of(long heapBytes, MemorySettings settings) {
        return of(heapBytes, settings, 0);
    }

    /// @param unreservedBytes the part of the index for which the other shares do not shrink, even if the plan then does not fit
    public static MemoryPlan of(long heapBytes, MemorySettings settings, long unreservedBytes) {
        return new MemoryPlan(heapBytes, settings, unreservedBytes);
    }

    /// The plan for the default settings.
    public static MemoryPlan of(long heapBytes) {
        return of(heapBytes, new MemorySettings(defaultIndexBytes(heapBytes), 0, JOURNEY_ENTRIES, defaultConnectionsMax(heapBytes)));
    }

    /// The size to which this process's heap can grow.
    public static long processHeapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /// The default limit on the index leaves enough heap for a second one.
    public static long defaultIndexBytes(long heapBytes) {
        return Math.max(heapBytes / 16, (heapBytes - OVERHEAD_BYTES) / 100 * 36);
    }

    /// The default limit on the index for a configured quota. A quota of up to half of the heap can be reached with any keys and values.
    public static long defaultIndexBytes(long heapBytes, long quotaBytes) {
        return Math.max(defaultIndexBytes(heapBytes), quotaBytes <= heapBytes / 2 ? quotaBytes : 0);
    }

    /// The default quota is 8 GiB if the disk has room for that, but never less than the index may take.
    ///
    /// @param diskBytes size of the file system, 0 if it is unknown
    public static long defaultQuotaBytes(long heapBytes, long diskBytes) {
        return Math.max(defaultIndexBytes(heapBytes), diskBytes == 0 ? QUOTA_BYTES : Math.min(QUOTA_BYTES, diskBytes / DISK_FACTOR));
    }

    public static int defaultConnectionsMax(long heapBytes) {
        return Math.clamp(heapBytes / HEAP_BYTES_PER_CONNECTION, 1, CONNECTIONS_MAX);
    }

    public long bytes(Share share) {
        return shares.getOrDefault(share, 0L);
    }

    /// The limit of [ClientMemory]: its own shares, and what the store does not use of its three.
    ///
    /// @param storeBytes the use of [Share#STORE], [Share#SPARE_STORE] and [Share#REPEATED_WRITES]
    public long clientBytes(long storeBytes) {
        long unused = bytes(Share.STORE) + bytes(Share.SPARE_STORE) + bytes(Share.REPEATED_WRITES) - storeBytes;
        long missing = Math.max(0, totalBytes() - heapBytes);
        return bytes(Share.CONNECTIONS) + bytes(Share.CALLS) + bytes(Share.WATCHES) + Math.clamp(unused - missing, 0, LENT_BYTES_MAX);
    }

    public long totalBytes() {
        return shares.values().stream().mapToLong(Long::longValue).sum();
    }

    /// Why this plan does not fit into the heap, with the next step; null if it fits.
    public @Nullable String warning() {
        if (totalBytes() <= heapBytes) {
            return null;
        }
        String next = heapBytes < HEAP_BYTES_MIN
                ? "the smallest supported heap is " + HEAP_BYTES_MIN / MIB + " MiB"
                : "lower --index-limit, --cache-size, --journey-entries, --max-connections or --max-request-bytes";
        return "this member can use " + Math.ceilDiv(totalBytes(), MIB) + " MiB at its limits, but its heap is " + heapBytes / MIB
                + " MiB, so it may run out of memory under load; " + next + "; set the heap with RAFTD_JAVA_OPTS=-Xmx...";
    }
}
