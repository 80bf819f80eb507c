package dev.raftd.ctl.client;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Limit;
import dev.raftd.api.LimitsResponse;
import dev.raftd.api.Paths;

/// Lists and changes the limits on clients and prefixes. Each call returns all limits.
public final class LimitClient {
    private final Cluster cluster;

    public LimitClient(Cluster cluster) {
        this.cluster = cluster;
    }

    public LimitsResponse list() throws RequestException {
        return send(ApiRequest.read(Paths.LIMITS, LimitsResponse.class));
    }

    public LimitsResponse set(Limit limit) throws RequestException {
        return send(cluster.unrepeatableWrite("PUT", Paths.LIMITS, limit, LimitsResponse.class));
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
        return send(cluster.unrepeatableWrite("DELETE", target.toString(), null, LimitsResponse.class));
    }

    private LimitsResponse send(ApiRequest<LimitsResponse> request) throws RequestException {
        try {
            return cluster.send(request);
        } catch (RequestException e) {
            throw e.is(ErrorCode.NOT_FOUND)
                    ? e.reworded("the member runs a release without limits", "upgrade all members to 0.3.0 or later")
                    : e;
        }
    }
}
