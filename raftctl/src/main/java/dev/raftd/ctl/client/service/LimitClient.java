package dev.raftd.ctl.client.service;

import dev.raftd.api.Bytes;
import dev.raftd.api.Limit;
import dev.raftd.api.LimitsResponse;
import dev.raftd.api.Paths;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.RequestTarget;

/// Lists and changes the limits on clients and prefixes. Each call returns all limits.
public final class LimitClient {
    private final Cluster cluster;

    public LimitClient(Cluster cluster) {
        this.cluster = cluster;
    }

    public LimitsResponse list() throws RequestException {
        return cluster.send(ApiRequest.read(Paths.LIMITS, LimitsResponse.class));
    }

    public LimitsResponse set(Limit limit) throws RequestException {
        return cluster.send(cluster.unrepeatableWrite("PUT", Paths.LIMITS, limit, LimitsResponse.class));
    }

    public LimitsResponse remove(Limit selector) throws RequestException {
        RequestTarget target = new RequestTarget(Paths.LIMITS);
        if (selector.client() != null) {
            target.parameter("client", Bytes.utf8(selector.client()));
        }
        if (selector.agent() != null) {
            target.parameter("agent", Bytes.utf8(selector.agent()));
        }
        if (selector.prefix() != null) {
            target.parameter("prefix", selector.prefix());
        }
        return cluster.send(cluster.unrepeatableWrite("DELETE", target.toString(), null, LimitsResponse.class));
    }
}
