package dev.raftd.simulation.world;

/// The invariants that a simulation checks.
public enum Rule {
    /// There is at most one leader per term.
    ELECTION_SAFETY,
    /// Entries with the same index and term are equal, and so are all entries before them.
    LOG_MATCHING,
    /// A new leader has all entries that were committed in earlier terms.
    LEADER_COMPLETENESS,
    /// Stores at the same applied index are equal on all members.
    STATE_MACHINE_SAFETY,
    /// A committed entry is never replaced, and the commit and applied indexes are consistent.
    COMMITTED_STAYS,
    /// Commit index, applied index and term never decrease while a process runs.
    MONOTONIC,
    /// A member votes at most once per term, even across restarts.
    ONE_VOTE,
    /// Votes and acknowledgements are durable before they are sent.
    PROMISE_DURABLE,
    /// Votes and acknowledged entries survive a crash.
    PROMISE_KEPT,
    /// An entry is committed only if it is durable on a quorum.
    COMMIT_QUORUM,
    /// An acknowledged write is committed, and is ordered after every write that was acknowledged before it started.
    ACKNOWLEDGED,
    /// A write reported as not applied is not in the log.
    NOT_APPLIED,
    /// A read returns correct data, and sees every write that was acknowledged before the read started.
    READ,
    /// A member stops if it cannot read a value, or reads a damaged one.
    VALUE,
    /// A transaction is applied completely or not at all, and only if its compares hold.
    TRANSACTION,
    /// A lease ends exactly when it expires or is revoked, and its keys are deleted with it.
    LEASE,
    /// Commands have the same results as in a simple model of the store, and each command that changes keys creates one revision.
    STORE,
    /// Only a client compacts the history, unless the members have the default retention.
    RETENTION,
    /// A watch reports every change to its keys once and in order, and never reports progress beyond an unreported change.
    WATCH,
    /// A write that is retried in a session is applied once.
    SESSION,
    /// A command is permitted or denied as in a simple model of the users and roles.
    PERMISSION,
    /// Configurations change one at a time, and consecutive configurations have overlapping quorums.
    CONFIGURATION,
    /// Corrupted or replayed data is never accepted as a message.
    BYTES,
    /// The id of a read index request is never reused.
    READ_ID,
    /// Queues and files stay within their limits, and every view of the store and every deleted file is closed after use.
    RESOURCES,
    /// A process stops only because of injected faults.
    NO_BUG,
    /// A member can start after any crash, unless its disk was damaged.
    STARTS,
    /// A leader has the durable votes of a quorum.
    ELECTED,
    /// A member requests votes in a new term only after a majority has granted its pre-vote, and a leader grants none.
    UNDISTURBED,
    /// A leader that does not hear from a majority steps down.
    STEPS_DOWN,
    /// A leader counts replicas only for entries of its own term.
    OWN_TERM,
    /// A member that lost its data is rejected by the others.
    LOST_DATA,
    /// The cluster serves requests whenever a quorum is healthy.
    LIVENESS,
    /// A single slow or unstable member does not affect the others.
    STEADY,
    /// A leader reads and sends the backlog of a returning member in small steps and at most four times, and keeps its term.
    CATCH_UP,
    /// A dead leader is replaced at once and a silent one after one election timeout, but link faults depose no leader.
    FAILOVER,
    /// At the end, all members have the same state, in memory and on disk.
    CONVERGENCE,
    /// `why --check` is not OK while a member refuses writes.
    HEALTH,
    /// A log that is assembled from damaged disks gives a store that the cluster had; from intact ones, it has every acknowledged write.
    ASSEMBLY,
    /// The clients' history is linearizable.
    HISTORY
}
