package dev.raftd.server.insight.inspect;

import io.prometheus.metrics.core.metrics.Histogram;

/// Histograms of durations, all with the same buckets: 250 µs to 8 s.
final class Durations {
    /// 0.25, 0.5 and 1 are thresholds of alert rules, which would otherwise fire on interpolated values.
    private static final double[] BOUNDS = {0.000_25, 0.000_5, 0.001, 0.002, 0.004, 0.008, 0.016, 0.032, 0.064, 0.128, 0.25, 0.256, 0.5,
            0.512, 1, 2,
            4, 8};

    private Durations() {}

    static Histogram histogram(String name, String help) {
        return Histogram.builder().name(name).help(help).classicOnly().classicUpperBounds(BOUNDS).withoutExemplars().build();
    }
}
