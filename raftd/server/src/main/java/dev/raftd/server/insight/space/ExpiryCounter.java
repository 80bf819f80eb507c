package dev.raftd.server.insight.space;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyPrefixes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Counts the leases that expire between two calls of [#take], and samples the prefixes of their keys. Thread-safe.
public final class ExpiryCounter {
    private static final int SAMPLES_MAX = 16;

    /// @param prefixes of evenly spaced leases among those with keys; see [KeyPrefixes#of]
    public record Expired(long leases, long keys, List<Bytes> prefixes) {}

    private long leases;
    private long keys;
    private long leasesWithKeys;
    private long stride = 1;
    private List<Bytes> prefixes = new ArrayList<>();

    /// @param key one of the lease's keys; null if it had none
    public synchronized void add(int keyCount, @Nullable Bytes key) {
        leases++;
        keys += keyCount;
        if (key != null && leasesWithKeys++ % stride == 0) {
            if (prefixes.size() == SAMPLES_MAX) {
                prefixes = new ArrayList<>(IntStream.range(0, SAMPLES_MAX / 2).mapToObj(i -> prefixes.get(2 * i)).toList());
                stride *= 2;
            }
            prefixes.add(KeyPrefixes.of(key));
        }
    }

    /// The counts since the previous call.
    public synchronized Expired take() {
        Expired taken = new Expired(leases, keys, List.copyOf(prefixes));
        leases = 0;
        keys = 0;
        leasesWithKeys = 0;
        stride = 1;
        prefixes.clear();
        return taken;
    }
}
