package dev.raftd.server.insight.space;

import dev.raftd.api.Capacity;
import dev.raftd.api.Capacity.LimitUse;
import dev.raftd.api.SpaceTrend.Forecast;
import dev.raftd.server.insight.space.Timeline.Point;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.mvcc.Usage;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/// Predicts when the store reaches a limit. Confined to one thread.
///
/// Only steady growth counts: the store must have grown in every quarter of a period. A forecast reaches at most [#HORIZON_PERIODS] periods
/// ahead, so ten seconds of growth can predict the next two minutes, and an hour can predict half a day.
final class FillForecast {
    private static final int HORIZON_PERIODS = 12;
    private static final int QUARTERS = 4;
    /// In each quarter, the rate must be at least the period's rate divided by this.
    private static final int STEADY_DIVISOR = 4;
    private static final int FILE_BYTES_PER_BYTE_MAX = 6;
    /// Longest first. Short growth in an emptier store is usually an import that will end.
    private static final List<Period> PERIODS = List.of(new Period(3600, 0), new Period(1800, 0), new Period(900, 33), new Period(480, 33),
            new Period(240, 33), new Period(120, 33), new Period(60, 33), new Period(32, 50), new Period(16, 50), new Period(8, 50),
            new Period(4, 50));

    /// @param usedPercentMin the use of a limit from which this period counts
    private record Period(int seconds, int usedPercentMin) {}

    /// @param periodMillis the period on which the forecast is based; an hour if it predicts nothing
    record Outlook(Forecast forecast, long periodMillis) {}

    private Timeline<Usage> usages = new Timeline<>(16);
    /// The most that old versions took before a compaction in the last hour. Up to this size, the next compaction will free them again.
    private long oldPeakBytes;
    private long oldIndexPeakBytes;
    private long oldPeakMillis;

    /// @param keepsOldVersions whether old versions can fill the store, because they do not give way
    Outlook sample(long nowMillis, Usage usage, Capacity capacity, boolean keepsOldVersions) {
        rememberPeak(nowMillis, usage);
        usages = usages.plus(nowMillis, usage);
        Outlook first = new Outlook(
                new Forecast(capacity.closest(), roomBytes(capacity.closest(), capacity.closestUse(), keepsOldVersions), -1),
                Timeline.HOUR_MILLIS);
        for (Map.Entry<String, LimitUse> limit : capacity.limits().entrySet()) {
            for (Period period : PERIODS) {
                long fullInMillis = fullInMillis(limit.getKey(), limit.getValue(), period, keepsOldVersions);
                // a longer period is more reliable, unless the growth has become much faster
                if (fullInMillis >= 0 && (first.forecast.fullInMillis() < 0 || fullInMillis < first.forecast.fullInMillis() / 2)) {
                    first = new Outlook(
                            new Forecast(limit.getKey(), roomBytes(limit.getKey(), limit.getValue(), keepsOldVersions), fullInMillis),
                            period.seconds * 1_000L);
                }
            }
        }
        return first;
    }

    private void rememberPeak(long nowMillis, Usage usage) {
        if (nowMillis - oldPeakMillis > Timeline.HOUR_MILLIS) {
            oldPeakBytes = 0;
            oldIndexPeakBytes = 0;
        }
        long oldBytes = usages.points().isEmpty() ? 0 : usages.points().getLast().value().oldBytes();
        if (usage.oldBytes() < oldBytes) {
            // a peak that is only a little lower renews the highest one
            oldPeakMillis = 2 * oldBytes >= oldPeakBytes ? nowMillis : oldPeakMillis;
            oldPeakBytes = Math.max(oldPeakBytes, oldBytes);
            oldIndexPeakBytes = Math.max(oldIndexPeakBytes, usages.points().getLast().value().oldIndexBytes());
        }
    }

    private long roomBytes(String limit, LimitUse use, boolean keepsOldVersions) {
        return Math.max(0, fullBytes(limit, use) - usedBytes(limit, use, keepsOldVersions));
    }

    /// Old versions that give way count as room.
    private long usedBytes(String limit, LimitUse use, boolean keepsOldVersions) {
        Usage now = usages.points().getLast().value();
        if (keepsOldVersions || limit.equals(Capacity.DISK)) {
            return use.usedBytes();
        }
        return limit.equals(Capacity.INDEX) ? liveIndexBytes(now) : now.liveBytes();
    }

    private static long fullBytes(String limit, LimitUse use) {
        return limit.equals(Capacity.DISK) ? use.limitBytes() : StoreState.fullBytes(use.limitBytes());
    }

    /// -1 if this period predicts nothing.
    private long fullInMillis(String limit, LimitUse use, Period period, boolean keepsOldVersions) {
        Usage now = usages.points().getLast().value();
        long usedBytes = usedBytes(limit, use, keepsOldVersions);
        double rate;
        if (limit.equals(Capacity.INDEX)) {
            rate = steadyRate(period,
                    usage -> liveIndexBytes(usage) + (keepsOldVersions ? Math.max(usage.oldIndexBytes(), oldIndexPeakBytes) : 0));
        } else {
            rate = steadyRate(period, usage -> usage.liveBytes() + (keepsOldVersions ? Math.max(usage.oldBytes(), oldPeakBytes) : 0));
            if (limit.equals(Capacity.DISK)) {
                // the files themselves grow and shrink with each snapshot
                rate *= Math.clamp((double) usedBytes / Math.max(1, now.bytes()), 1, FILE_BYTES_PER_BYTE_MAX);
            }
        }
        if (rate == 0 || use.limitBytes() == 0 || 100.0 * usedBytes / use.limitBytes() < period.usedPercentMin) {
            return -1;
        }
        double millis = Math.max(0, fullBytes(limit, use) - usedBytes) / rate;
        return millis <= HORIZON_PERIODS * 1_000.0 * period.seconds ? (long) millis : -1;
    }

    /// An estimate if some values are on disk.
    private static long liveIndexBytes(Usage usage) {
        return usage.indexBytes() - usage.oldIndexBytes();
    }

    /// Bytes per millisecond; 0 unless the size grew throughout the period.
    private double steadyRate(Period period, ToLongFunction<Usage> size) {
        long nowMillis = usages.points().getLast().millis();
        long quarterMillis = period.seconds * 1_000L / QUARTERS;
        if (size.applyAsLong(usages.points().getLast().value()) <= size.applyAsLong(usages.nearest(nowMillis - quarterMillis).value())) {
            return 0;
        }
        List<Point<Usage>> points = IntStream.rangeClosed(0, QUARTERS)
                .mapToObj(i -> usages.nearest(nowMillis - (QUARTERS - i) * quarterMillis)).toList();
        if (nowMillis - points.getFirst().millis() < QUARTERS * quarterMillis - quarterMillis / 2) {
            return 0;
        }
        double rate = rate(points.getFirst(), points.getLast(), size);
        return IntStream.range(0, QUARTERS).allMatch(i -> rate(points.get(i), points.get(i + 1), size) >= rate / STEADY_DIVISOR)
                ? Math.max(0, rate)
                : 0;
    }

    private static double rate(Point<Usage> from, Point<Usage> to, ToLongFunction<Usage> size) {
        return (size.applyAsLong(to.value()) - size.applyAsLong(from.value())) / (double) Math.max(1, to.millis() - from.millis());
    }
}
