package dev.raftd.api;

import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What fills one member's store, and how fast. At most a few seconds old.
///
/// @param full     the alarm `store_full`; null while the store accepts puts
/// @param oldBytes what a compaction at `revision` frees
/// @param largest  prefixes that do not overlap, largest first; ranked by their number of versions if the index is the closest limit
/// @param expiries the mass expiries of the last minutes, oldest first
public record SpaceTrend(Capacity capacity, @Nullable Alarm full, long revision, long oldBytes, Forecast forecast,
        List<PrefixSpace> largest, Growth growth, List<MassExpiry> expiries) {
    public SpaceTrend {
        largest = List.copyOf(largest);
        expiries = List.copyOf(expiries);
    }

    /// @param limit        the limit of [Capacity] that the store reaches first; without steady growth, the closest one
    /// @param roomBytes    how much more that limit admits before puts are rejected
    /// @param fullInMillis -1 unless the store grows steadily and will reach the limit soon
    public record Forecast(String limit, long roomBytes, long fullInMillis) {}

    /// @param growthBytes the change of both sizes in the period of [Growth]
    public record PrefixSpace(Bytes prefix, long keys, long liveBytes, long oldBytes, long growthBytes) {}

    /// @param periodMillis the period on which the forecast is based; otherwise an hour, or less if the member started recently
    /// @param bytes        the change of all keys and their old versions
    /// @param prefixes     those that grew most, fastest first
    public record Growth(long periodMillis, long bytes, List<PrefixSpace> prefixes) {
        public Growth {
            prefixes = List.copyOf(prefixes);
        }
    }

    /// Many leases that expired at about the same time.
    ///
    /// @param keys      the keys that were deleted with them
    /// @param prefix    where most of the keys were; null if there is no such prefix, or the caller may not read it
    /// @param agoMillis time since the end of the expiry
    public record MassExpiry(long leases, long keys, @Nullable Bytes prefix, long durationMillis, long agoMillis) {}

    /// Without the prefixes that a caller may not read.
    public SpaceTrend restricted(Predicate<Bytes> mayReadPrefix) {
        Predicate<PrefixSpace> isVisible = row -> mayReadPrefix.test(row.prefix);
        return new SpaceTrend(capacity, full, revision, oldBytes, forecast, largest.stream().filter(isVisible).toList(),
                new Growth(growth.periodMillis, growth.bytes, growth.prefixes.stream().filter(isVisible).toList()),
                expiries.stream().map(expiry -> expiry.prefix == null || mayReadPrefix.test(expiry.prefix)
                        ? expiry
                        : new MassExpiry(expiry.leases, expiry.keys, null, expiry.durationMillis, expiry.agoMillis)).toList());
    }
}
