package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.Journey;
import dev.raftd.api.LogResponse;
import dev.raftd.api.OverwrittenResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.ReadyResponse.EntryReadys;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.ReadyResponse;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Download;
import dev.raftd.ctl.client.JsonLines;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;
import org.jspecify.annotations.Nullable;

/// Reads the Raft state of the connected member: its status, log, Readys, journeys and recording.
public final class InspectClient {
    private final Cluster cluster;

    public InspectClient(Cluster cluster) {
        this.cluster = cluster;
    }

    public StatusResponse status() throws RequestException {
        return cluster.send(ApiRequest.read(Paths.STATUS, StatusResponse.class));
    }

    /// Downloads the connected member's recording into memory.
    public byte[] recordingBytes() throws RequestException {
        return cluster.downloadBytes(Paths.RECORD);
    }

    public LogResponse log(@Nullable Long from, @Nullable Long to, @Nullable Integer limit) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.LOG);
        if (from != null) {
            target.parameter("from", from);
        }
        if (to != null) {
            target.parameter("to", to);
        }
        if (limit != null) {
            target.parameter("limit", limit);
        }
        return cluster.send(ApiRequest.read(target.toString(), LogResponse.class));
    }

    public OverwrittenResponse overwritten() throws RequestException {
        return cluster.send(ApiRequest.read(Paths.OVERWRITTEN, OverwrittenResponse.class));
    }

    /// Fetches the journey of the entry at `index`. Without an index, uses the newest write of `key`, or of any key if `key` is null.
    public Journey journey(@Nullable Long index, @Nullable Bytes key) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.JOURNEY_CLUSTER);
        if (index != null) {
            target.parameter("index", index);
        } else if (key != null) {
            target.parameter("key", key);
        } else {
            target.parameter("last", true);
        }
        return cluster.send(ApiRequest.read(target.toString(), Journey.class));
    }

    /// Fetches the journey of the entry that created the revision.
    public Journey journeyOfRevision(long revision) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.JOURNEY_CLUSTER).parameter("revision", revision);
        return cluster.send(ApiRequest.read(target.toString(), Journey.class));
    }

    public EntryReadys readysOf(long index) throws RequestException {
        return cluster.send(ApiRequest.read(new RequestTarget(Paths.READY).parameter("entry", index).toString(), EntryReadys.class));
    }

    public ReadyResponse readys(int last) throws RequestException {
        return cluster.send(ApiRequest.read(new RequestTarget(Paths.READY).parameter("last", last).toString(), ReadyResponse.class));
    }

    /// Streams the connected member's new Readys.
    public JsonLines<ReadyTrace> followReadys() throws RequestException {
        return cluster.stream(Paths.READY_STREAM, ReadyTrace.class);
    }

    /// Downloads the connected member's recording.
    public Download recording() throws RequestException {
        return cluster.download(Paths.RECORD);
    }
}
