package dev.raftd.api;

import org.jspecify.annotations.Nullable;

/// @param to the member to transfer leadership to; null for the best other voter
public record TransferRequest(@Nullable Long to) {}
