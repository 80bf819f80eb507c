package dev.raftd.api;

/// A new member that replaces a voter once it has caught up.
public record MemberReplaceRequest(long id, String peerUrl) {}
