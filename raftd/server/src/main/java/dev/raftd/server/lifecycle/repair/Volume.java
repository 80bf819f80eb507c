package dev.raftd.server.lifecycle.repair;

import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.store.log.Identity;
import org.jspecify.annotations.Nullable;

/// What a starting member finds in its data directory.
public sealed interface Volume {
    record Blank() implements Volume {}

    /// The data is not known to be damaged or outdated.
    ///
    /// @param next the incarnation that a start would have; null if the member has never started here
    /// @param hasRunApart whether its last process has not met all its peers, and so may have served writes that one of them lacks
    record Intact(Identity identity, @Nullable IncarnationHistory next, boolean isRemoved, boolean hasRunApart) implements Volume {}

    /// A founding or a repair has begun.
    record Noted(RepairNote note) implements Volume {}
}
