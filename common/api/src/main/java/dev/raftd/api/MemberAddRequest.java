package dev.raftd.api;

/// A member to add. After adding it, start it with `--join`.
///
/// @param learner whether it stays a learner; otherwise it is promoted automatically once it has caught up
public record MemberAddRequest(long id, String peerUrl, boolean learner) {}
