package dev.raftd.server.store.kv;

/// Identifies a proposal, so that the proposing member can find the waiting request, and a proposal that arrives twice is applied once.
///
/// @param member      the proposing member
/// @param incarnation random id of the member's process, so that a restarted member ignores results meant for its previous process
/// @param sequence    sequence number, assigned in the order in which the process passes its proposals to Raft
public record ProposalOrigin(long member, long incarnation, long sequence) {}
