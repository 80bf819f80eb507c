package dev.raftd.why;

import dev.raftd.api.StateName;
import java.util.Locale;

/// Phrases shared by several diagnoses.
final class Phrases {
    private static final long SECOND_MILLIS = 1_000;
    private static final long TEN_MINUTES_MILLIS = 600 * SECOND_MILLIS;

    private Phrases() {}

    static String time(long millis) {
        if (millis < SECOND_MILLIS) {
            return millis + " ms";
        }
        return millis < TEN_MINUTES_MILLIS ? String.format(Locale.ROOT, "%.1f s", millis / 1000.0) : millis / 60_000 + " min";
    }

    static String reads(int count) {
        return count == 1 ? "1 read waits" : count + " reads wait";
    }

    static String role(String role) {
        return StateName.displayName(role);
    }
}
