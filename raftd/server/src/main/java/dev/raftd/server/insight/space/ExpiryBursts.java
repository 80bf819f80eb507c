package dev.raftd.server.insight.space;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyPrefixes;
import dev.raftd.api.SpaceTrend.MassExpiry;
import dev.raftd.server.insight.space.ExpiryCounter.Expired;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Tells mass expiries from the steady expiry of keys with a time to live. Confined to one thread.
///
/// In a mass expiry, far more leases expire than just before. Also, the number of leases falls, which it does not when a steady workload
/// begins. If the clients replace their leases at once, only a very sharp rise counts.
final class ExpiryBursts {
    private static final long WINDOW_MILLIS = 30_000;
    private static final int LEASES_MIN = 1_000;
    /// This many leases matter even if they are a small share of all.
    private static final int MANY_LEASES = 5_000;
    private static final long SPIKE_MILLIS = 3_000;
    private static final int RISE_FACTOR = 4;
    /// A sample with less than the peak divided by this does not prolong a burst.
    private static final int PEAK_DIVISOR = 10;
    private static final long QUIET_MILLIS = 5_000;
    /// A burst is reported when it pauses, so that the history gets its full size, but at the latest after this time.
    private static final long REPORT_MILLIS = 15_000;
    private static final long BURST_MILLIS_MAX = 120_000;
    private static final long SHOWN_MILLIS = 300_000;
    private static final int SHOWN_MAX = 4;

    /// @param leasesBefore the number of leases at `fromMillis`
    private record Interval(long fromMillis, long toMillis, long leasesBefore, Expired expired) {}

    private final List<Interval> intervals = new ArrayList<>();
    private final List<Burst> bursts = new ArrayList<>();
    private @Nullable Burst running;
    private long endedMillis = Long.MIN_VALUE;
    /// A member that catches up applies the steady expiries of a long time at once.
    private long upToDateMillis;
    private long leaseCount;

    /// @param leases    the number of leases that exist now
    /// @param hasLeader whether this member follows the log
    /// @return the mass expiries of the last minutes, oldest first
    List<MassExpiry> sample(long nowMillis, Expired expired, long leases, boolean hasLeader) {
        long fromMillis = intervals.isEmpty() ? nowMillis : intervals.getLast().toMillis;
        if (!hasLeader || intervals.isEmpty() || nowMillis - fromMillis > SPIKE_MILLIS) {
            upToDateMillis = nowMillis + QUIET_MILLIS;
        }
        intervals.add(new Interval(fromMillis, nowMillis, leaseCount, expired));
        intervals.removeIf(interval -> interval.toMillis <= nowMillis - 2 * WINDOW_MILLIS);
        leaseCount = leases;
        if (running == null) {
            running = detect(nowMillis);
        } else {
            running.add(intervals.getLast());
        }
        if (running != null) {
            advance(running, nowMillis);
        }
        bursts.removeIf(burst -> nowMillis - burst.endMillis > SHOWN_MILLIS);
        return bursts.stream().map(burst -> burst.report(nowMillis)).toList();
    }

    private void advance(Burst burst, long nowMillis) {
        long ageMillis = nowMillis - burst.parts.getFirst().fromMillis;
        if (!bursts.contains(burst) && (burst.endMillis < nowMillis || ageMillis >= REPORT_MILLIS)) {
            bursts.add(burst);
            if (bursts.size() > SHOWN_MAX) {
                bursts.removeFirst();
            }
        }
        if (nowMillis - burst.endMillis >= QUIET_MILLIS || ageMillis >= BURST_MILLIS_MAX) {
            running = null;
            endedMillis = nowMillis;
        }
    }

    private @Nullable Burst detect(long nowMillis) {
        List<Interval> recent = after(nowMillis - WINDOW_MILLIS);
        long leasesMax = recent.stream().mapToLong(Interval::leasesBefore).max().orElse(0);
        long lost = leasesMax - leaseCount;
        if (isRise(recent) && lost >= Math.clamp(leasesMax / 4, LEASES_MIN, MANY_LEASES) && 3 * lost >= expired(recent)) {
            return burst(recent);
        }
        List<Interval> spike = after(nowMillis - SPIKE_MILLIS);
        return nowMillis >= upToDateMillis && expired(spike) >= MANY_LEASES && isRise(spike) ? burst(spike) : null;
    }

    /// Leaves out the intervals of the previous burst.
    private List<Interval> after(long millis) {
        return intervals.stream().filter(interval -> interval.toMillis > Math.max(millis, endedMillis)).toList();
    }

    private boolean isRise(List<Interval> newest) {
        return expired(newest) >= Math.max(LEASES_MIN, RISE_FACTOR * (expired(intervals) - expired(newest)));
    }

    private static long expired(List<Interval> some) {
        return some.stream().mapToLong(interval -> interval.expired.leases()).sum();
    }

    private Burst burst(List<Interval> newest) {
        long peak = newest.stream().mapToLong(interval -> interval.expired.leases()).max().orElse(0);
        int first = 0;
        while (newest.get(first).expired.leases() < peak / PEAK_DIVISOR) {
            first++;
        }
        // the burst may have begun at the very end of the interval before
        int start = Math.max(0, intervals.size() - newest.size() + first - 1);
        Burst burst = new Burst(Math.min(peak / 2, start == 0 ? 0 : 2 * expired(intervals.subList(0, start)) / start));
        intervals.subList(start, intervals.size()).forEach(burst::add);
        return burst;
    }

    private static final class Burst {
        /// An interval with at most this many expiries is not part of the burst.
        private final long usualLeases;
        private final List<Interval> parts = new ArrayList<>();
        /// The estimated number of keys under each prefix.
        private final Map<Bytes, Double> prefixKeys = new HashMap<>();
        private long peakLeases;
        private long endMillis;

        Burst(long usualLeases) {
            this.usualLeases = usualLeases;
        }

        void add(Interval interval) {
            Expired expired = interval.expired;
            if (expired.leases() <= usualLeases) {
                return;
            }
            parts.add(interval);
            peakLeases = Math.max(peakLeases, expired.leases());
            endMillis = expired.leases() >= peakLeases / PEAK_DIVISOR ? interval.toMillis : endMillis;
            for (Bytes prefix : expired.prefixes()) {
                for (int size = 1; size <= prefix.size(); size++) {
                    if (size == prefix.size() || (size > 1 && KeyPrefixes.isSeparator(prefix.array()[size - 1]))) {
                        prefixKeys.merge(Bytes.of(Arrays.copyOf(prefix.array(), size)), (double) expired.keys() / expired.prefixes().size(),
                                Double::sum);
                    }
                }
            }
        }

        /// Names the longest prefix with two thirds of the keys.
        MassExpiry report(long nowMillis) {
            long keys = parts.stream().mapToLong(part -> part.expired.keys()).sum();
            Bytes prefix = prefixKeys.entrySet().stream().filter(entry -> 3 * entry.getValue() >= 2 * keys).map(Map.Entry::getKey)
                    .max(Comparator.comparingInt(Bytes::size)).orElse(null);
            return new MassExpiry(expired(parts), keys, prefix, endMillis - parts.getFirst().fromMillis, nowMillis - endMillis);
        }
    }
}
