package dev.raftd.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What takes the space under a prefix, in one member's store. Counts only keys that the caller may read.
///
/// @param growthMillis the period of [SpaceNode#growthBytes]: an hour, or less if the member started recently; 0 if it is not known yet
/// @param partial      whether the caller may read only a part of the prefix, or none of it; null from a member of 0.6.0
public record SpaceResponse(long member, long revision, long growthMillis, SpaceNode root, @Nullable Boolean partial) {
    /// @param prefix      ends with a separator (see [KeyPrefixes#isSeparator]), unless it is the requested prefix or a whole key
    /// @param keys        keys that exist now
    /// @param liveBytes   size of their current versions
    /// @param oldVersions superseded versions and deletions that are not compacted yet
    /// @param growthBytes change of `liveBytes` plus `oldBytes`
    /// @param children    the largest parts, largest first; they need not add up to this node
    public record SpaceNode(Bytes prefix, long keys, long liveBytes, long oldVersions, long oldBytes, long growthBytes,
            List<SpaceNode> children) {
        public SpaceNode {
            children = List.copyOf(children);
        }
    }
}
