package dev.raftd.raft;

/// A refused vote or pre-vote.
///
/// @param pre     whether it was a pre-vote
/// @param term    the requested term
/// @param logTerm term of the candidate's last entry
/// @param index   index of the candidate's last entry
/// @param tick    time of the refusal, in ticks since this node started
public record VoteRefusal(long candidate, boolean pre, long term, Reason reason, long logTerm, long index, long tick) {
    /// Why the vote was refused.
    public enum Reason {
        /// This node heard from a leader within the last election timeout.
        LEASE,
        /// This node voted for another candidate in that term, or knows its leader.
        GIVEN,
        /// The candidate's log is less up to date than this node's.
        LOG_OLDER,
        /// The requested term is lower than the current one.
        TERM_OVER
    }
}
