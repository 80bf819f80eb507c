package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;

/// @param draining whether the member reports that it is not ready, and sends its clients and its leadership elsewhere
/// @param lasting  whether that lasts until the member restarts or the drain is cancelled; always false in release 0.6.0
public record DrainResponse(boolean draining, @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean lasting) {}
