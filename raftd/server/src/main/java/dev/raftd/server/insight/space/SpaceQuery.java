package dev.raftd.server.insight.space;

import dev.raftd.api.Bytes;

/// The part of the tree of prefixes that a caller asks for.
///
/// @param depth levels below the prefix
/// @param limit the most children of each prefix
public record SpaceQuery(Bytes prefix, int depth, int limit) {
    public static final int DEPTH_MAX = 8;
    public static final int LIMIT_MAX = 100;
}
