package dev.raftd.server.archive;

import dev.raftd.server.kv.Ancestry;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// The id of a tenure also shows the `--backup-to` of its leader. That tells a changed setting from an unmounted volume, in the format
/// that earlier releases read. Their ids are random, and show no location.
///
///     random (32 bits) | MARK (12) | hash of the location (20)
@NullMarked
final class TenureIds {
    private static final int LOCATION_BITS = 20;
    private static final int MARK = 0x5a7;

    private TenureIds() {}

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
