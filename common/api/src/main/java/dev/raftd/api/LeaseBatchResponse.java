package dev.raftd.api;

import java.util.List;

/// The result of a [LeaseBatchRequest] after which at least one of its leases exists.
///
/// @param failed the ids of the leases that may still be missing, in hexadecimal; a request for only these reports why
public record LeaseBatchResponse(List<String> failed) {
    public LeaseBatchResponse {
        failed = List.copyOf(failed);
    }
}
