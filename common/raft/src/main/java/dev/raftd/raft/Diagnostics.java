package dev.raftd.raft;

import dev.raftd.quorum.Vote;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Details that [Status] does not contain, for finding out why a node makes no progress. Times are in ticks since this node started.
///
/// @param electionElapsed ticks since the node last heard from a leader or granted a vote
/// @param electionTimeout ticks after which the node campaigns, if it is eligible
/// @param inLease         whether the node heard from a leader so recently that it grants no votes
/// @param promotable      whether the node is a voter and has no snapshot waiting to be installed
/// @param changeUnapplied whether the next batch to apply contains a configuration change, which keeps the node from campaigning
/// @param votes           responses in the current election, by voter
/// @param refusals        the most recent vote refusal for each candidate, oldest first
/// @param leading         null if the node is not the leader
public record Diagnostics(long tick, int electionElapsed, int electionTimeout, boolean inLease, boolean promotable, boolean changeUnapplied,
        SortedMap<Long, Vote> votes, List<VoteRefusal> refusals, @Nullable LeaderDiagnostics leading) {
    /// The last append that a peer rejected.
    ///
    /// @param index index of the entry preceding the append; the peer lacks this entry or has it with a different term
    /// @param hint  highest index at which the peer's log may match
    /// @param tick  time of the rejection, in ticks since this node started
    public record AppendRejection(long peer, long index, long hint, long tick) {}

    /// Details that only a leader has.
    ///
    /// @param uncommittedBytes payload that counts against the uncommitted size limit
    /// @param limitHitTick     when the limit last rejected a proposal, -1 for never
    /// @param pendingConfIndex the next configuration change must wait until this index is applied
    /// @param firstIndexOfTerm the first entry of the leader's term; the commit index cannot advance until this entry is committed
    /// @param readsUnconfirmed reads waiting for a quorum to confirm the leadership
    /// @param readsEarly       reads waiting for the first commit of the term
    /// @param transferTick     when the ongoing leadership transfer started, -1 for none
    /// @param rejections       the last rejected append of each peer
    public record LeaderDiagnostics(long uncommittedBytes, long limitHitTick, long pendingConfIndex, long firstIndexOfTerm,
            int readsUnconfirmed,
            int readsEarly, long transferTick, List<AppendRejection> rejections) {}
}
