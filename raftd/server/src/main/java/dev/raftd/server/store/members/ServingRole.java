package dev.raftd.server.store.members;

/// A member's role as clients of etcd's API see it.
public enum ServingRole {
    /// A voter, or a learner that the leader will promote. etcd's API lists both as voters.
    FULL,
    /// A learner until an operator promotes it.
    LEARNER,
    /// A new member that has not applied the log up to its own first start.
    CATCHING_UP
}
