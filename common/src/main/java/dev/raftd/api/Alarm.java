package dev.raftd.api;

/// A problem of a member that an operator must solve.
///
/// @param code   a stable identifier in lower case
/// @param detail one sentence about this occurrence
/// @param next   the next safe step
public record Alarm(String code, String detail, String next) {}
