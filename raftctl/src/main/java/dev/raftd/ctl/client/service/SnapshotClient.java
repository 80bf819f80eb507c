package dev.raftd.ctl.client.service;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Paths;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Download;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Downloads snapshots.
public final class SnapshotClient {
    private static final long BYTES_PER_TIMEOUT = 512 << 20;

    private final Cluster cluster;

    public SnapshotClient(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Downloads a snapshot with every write that has been acknowledged.
    ///
    /// @param serializable whether what the connected member has applied is enough
    /// @param part         the part received so far; the download resumes after it if the member still has that snapshot
    public Download download(boolean serializable, Download.@Nullable DownloadedPart part) throws RequestException {
        String target = serializable ? new RequestTarget(Paths.SNAPSHOT).parameter("serializable", true).toString() : Paths.SNAPSHOT;
        try {
            return cluster.download(target, part, this::idleTimeout);
        } catch (RequestException e) {
            // a member of 0.6.0 rejects the parameter, and serves only such snapshots
            if (serializable && e.is(ErrorCode.INVALID_ARGUMENT)) {
                return download(false, part);
            }
            throw e;
        }
    }

    /// The member writes and verifies the whole snapshot before it sends the first byte, so the time for that grows with its store.
    private Duration idleTimeout(Endpoint endpoint) {
        Attempt<StatusResponse> status = cluster.attempt(endpoint, ApiRequest.read(Paths.STATUS, StatusResponse.class));
        long storeBytes = status instanceof Attempt.Answered<StatusResponse>(StatusResponse answer) ? answer.store().size().bytes() : 0;
        return cluster.downloadIdleTimeout().multipliedBy(1 + storeBytes / BYTES_PER_TIMEOUT);
    }
}
