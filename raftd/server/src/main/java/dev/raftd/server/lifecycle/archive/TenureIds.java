package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.store.kv.Ancestry;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The id of a tenure also shows the `--backup-to` of its leader. That tells a changed setting from an unmounted volume. An id
/// without the mark is random, and shows no location.
///
///     random (32 bits) | MARK (12) | hash of the location (20)
@NullMarked
final class TenureIds {
    private static final int LOCATION_BITS = 20;
    private static final int MARK = 0x5a7;

    /// The ids of real timelines are random and odd.
    private static final long EXCLUSION = 0x6b65_7074_0000_0000L;
    private static final long EXCLUSION_RANDOM_BITS = 0xffff_fffeL;

    private TenureIds() {}

    /// A timeline id that no archive has. A tenure in it records that the cluster stays out of its target.
    static long exclusion(long random) {
        return EXCLUSION | (random & EXCLUSION_RANDOM_BITS);
    }

    static boolean isExclusion(Ancestry.Tenure tenure) {
        return (tenure.timeline() & ~EXCLUSION_RANDOM_BITS) == EXCLUSION;
    }

    static boolean isAt(String location, Ancestry.Tenure tenure) {
        return (int) tenure.id() == suffix(location);
    }

    static long of(long random, String location) {
        return ((long) Long.hashCode(random) << Integer.SIZE) | suffix(location);
    }

    /// Whether a cluster is known to have written its last backup elsewhere, and none of the recent ones to this location.
    static boolean isNewLocation(String location, Ancestry ancestry) {
        List<Integer> suffixes = ancestry.tenures().stream().filter(tenure -> !tenure.isInherited()).map(tenure -> (int) tenure.id())
                .toList();
        return !suffixes.isEmpty() && suffixes.getLast() >>> LOCATION_BITS == MARK && !suffixes.contains(suffix(location));
    }

    private static int suffix(String location) {
        return (MARK << LOCATION_BITS) | Math.floorMod(location.hashCode(), 1 << LOCATION_BITS);
    }
}
