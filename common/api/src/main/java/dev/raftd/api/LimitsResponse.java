package dev.raftd.api;

import java.util.List;

/// The limits on clients and prefixes: those on clients first, each kind sorted by name.
public record LimitsResponse(List<Limit> limits) {
    public LimitsResponse {
        limits = List.copyOf(limits);
    }
}
