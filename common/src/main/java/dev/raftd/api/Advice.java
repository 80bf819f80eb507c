package dev.raftd.api;

import org.jspecify.annotations.Nullable;

/// A fault, and what to do about it.
///
/// @param next null if no next step is known
public record Advice(String fault, @Nullable String next) {}
