package dev.raftd.server.network.transport;

/// A running member that has connected to a member which has not started yet.
///
/// @param url        its peer URL; empty if it does not know it
/// @param expectedId the member that it expects at this address
/// @param hasMet     whether it has ever heard from that member
public record CallingMember(String clusterId, long id, String url, long expectedId, boolean hasMet) {}
