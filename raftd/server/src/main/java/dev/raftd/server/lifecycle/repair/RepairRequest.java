package dev.raftd.server.lifecycle.repair;

import java.util.Objects;

/// A starting member asks the leader for an id.
///
/// @param token     its cluster token, which keeps it out of a cluster that it reaches by mistake
/// @param formerId  the id that it had in this cluster, 0 if it is unknown
/// @param offeredId the id from an earlier answer, which it has never run with; 0 for none
/// @param hasData   whether its directory contains data of an earlier run
public record RepairRequest(String name, String peerUrl, String token, long formerId, long offeredId, boolean hasData) {
    public RepairRequest {
        Objects.requireNonNull(name);
        Objects.requireNonNull(token);
        if (!peerUrl.matches("[!-~]+")) {
            throw new IllegalArgumentException("the peer URL is empty or has invalid characters");
        }
    }
}
