package dev.raftd.server.replica.membership;

import dev.raftd.Invariant;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.raftpb.ConfState;
import java.util.HashSet;
import java.util.Set;

/// Decides when a removed member may shut down: not before the remaining members can work without it.
///
/// Example: member 1 is removed from a cluster of members 1 and 2. Both must commit the removal. If member 1 stopped before member 2
/// learned that the removal is committed, member 2 could never get a majority. A removed member therefore keeps taking part in Raft until a
/// majority of the others has rejected its connections because of the removal. The rejections prove that those members have applied the
/// removal. Confined to the raft loop.
public final class RemovalShutdown {
    /// Election timeouts to wait for a majority if the member has not applied its removal. Its list of members may then be outdated, so the
    /// majority that it waits for may not exist any more.
    private static final int UNAPPLIED_TIMEOUTS = 10;

    private final long self;
    private final int electionTicks;
    private final Set<Long> confirmingMembers = new HashSet<>();
    private long removedTick = -1;
    private boolean isShutDown;

    public RemovalShutdown(long self, int electionTicks) {
        this.self = self;
        this.electionTicks = electionTicks;
    }

    public void removed(long tick) {
        Invariant.check(removedTick < 0, "member %d is removed twice", self);
        removedTick = tick;
    }

    public void confirmedBy(long member) {
        confirmingMembers.add(member);
    }

    /// Whether the member must shut down now. Returns true only once.
    ///
    /// @param applied whether the member has applied its own removal
    public boolean isDue(ConfState conf, boolean applied, long tick) {
        if (removedTick < 0 || isShutDown || tick - removedTick < electionTicks) {
            return false;
        }
        int others = (int) conf.voters().stream().filter(id -> id != self).count();
        long confirmed = conf.voters().stream().filter(id -> id != self && confirmingMembers.contains(id)).count();
        isShutDown = confirmed >= MajorityConfig.quorum(others)
                || !applied && tick - removedTick >= (long) UNAPPLIED_TIMEOUTS * electionTicks;
        return isShutDown;
    }
}
