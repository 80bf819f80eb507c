package dev.raftd.server.insight.space;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/// Values of the last hour. The older they are, the fewer of them are kept. Immutable.
///
/// @param density the gap between two values may be their age divided by this
/// @param points  oldest first
record Timeline<T>(int density, List<Point<T>> points) {
    static final long HOUR_MILLIS = 3_600_000;
    private static final long GAP_MILLIS_MAX = 300_000;

    record Point<T>(long millis, T value) {}

    Timeline(int density) {
        this(density, List.of());
    }

    Timeline<T> plus(long nowMillis, T value) {
        List<Point<T>> kept = new ArrayList<>();
        for (int i = 0; i < points.size(); i++) {
            long nextMillis = i + 1 < points.size() ? points.get(i + 1).millis : nowMillis;
            boolean isNeeded = kept.isEmpty()
                    || nextMillis - kept.getLast().millis > Math.min(GAP_MILLIS_MAX, (nowMillis - nextMillis) / density);
            if (isNeeded && nowMillis - points.get(i).millis <= HOUR_MILLIS) {
                kept.add(points.get(i));
            }
        }
        kept.add(new Point<>(nowMillis, value));
        return new Timeline<>(density, List.copyOf(kept));
    }

    /// The timeline must not be empty.
    Point<T> nearest(long millis) {
        int at = Collections.binarySearch(points, new Point<>(millis, points.getFirst().value), Comparator.comparingLong(Point::millis));
        int after = Math.min(at >= 0 ? at : -1 - at, points.size() - 1);
        boolean isEarlierNearer = after > 0 && millis - points.get(after - 1).millis < points.get(after).millis - millis;
        return points.get(isEarlierNearer ? after - 1 : after);
    }
}
