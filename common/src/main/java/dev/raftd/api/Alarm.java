package dev.raftd.api;

/// A problem on a member that requires operator action.
///
/// @param code   a stable identifier in lower case
/// @param detail one sentence about this occurrence
/// @param next   the next safe step
public record Alarm(String code, String detail, String next) {}
