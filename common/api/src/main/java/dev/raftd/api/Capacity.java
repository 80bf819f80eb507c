package dev.raftd.api;

import java.util.LinkedHashMap;
import java.util.Map;

/// How much a member uses of the three limits on the size of its store.
///
/// @param quota   the size of the store, and the cluster's quota
/// @param index   the part of the store that is in the heap, and the index limit that this member applies
/// @param disk    the size of this member's files, and that size plus the free space
/// @param closest the name of the limit with the highest [LimitUse#ratio]: `quota`, `index` or `disk`
public record Capacity(LimitUse quota, LimitUse index, LimitUse disk, String closest) {
    public static final String QUOTA = "quota";
    public static final String INDEX = "index";
    public static final String DISK = "disk";

    /// @param limitBytes 0 if there is no limit, or if it is unknown
    public record LimitUse(long usedBytes, long limitBytes) {
        /// The used share of the limit; 0 without a limit. It exceeds 1 if the limit was lowered.
        public double ratio() {
            return limitBytes == 0 ? 0 : (double) usedBytes / limitBytes;
        }

        /// Rounded down.
        public int percent() {
            return limitBytes == 0 ? 0 : (int) (100.0 * usedBytes / limitBytes);
        }
    }

    public static Capacity of(LimitUse quota, LimitUse index, LimitUse disk) {
        boolean isDisk = disk.ratio() > Math.max(quota.ratio(), index.ratio());
        return new Capacity(quota, index, disk, isDisk ? DISK : index.ratio() > quota.ratio() ? INDEX : QUOTA);
    }

    /// The limits by name.
    public Map<String, LimitUse> limits() {
        Map<String, LimitUse> limits = new LinkedHashMap<>();
        limits.put(QUOTA, quota);
        limits.put(INDEX, index);
        limits.put(DISK, disk);
        return limits;
    }

    /// The use of the closest limit.
    public LimitUse closestUse() {
        return limits().getOrDefault(closest, quota);
    }
}
