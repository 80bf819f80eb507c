package dev.raftd.ctl.client.service;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.MemberIds;
import dev.raftd.api.Paths;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;

/// Sends requests that are not about keys to the members' JSON gateway of etcd's API: for alarms, and for etcdctl's output format.
/// Responses are in protobuf's JSON format. The gateway cannot recognize a retry, so a write is sent only once.
public final class EtcdGateway {
    private final Cluster cluster;

    public EtcdGateway(Cluster cluster) {
        this.cluster = cluster;
    }

    public ObjectNode grantLease(long ttlSeconds) throws RequestException {
        return call("lease/grant", object().put("TTL", ttlSeconds), true);
    }

    public ObjectNode lease(long id, boolean keys) throws RequestException {
        return call("lease/timetolive", object().put("ID", Long.toString(id)).put("keys", keys), false);
    }

    public ObjectNode leases() throws RequestException {
        return call("lease/leases", object(), false);
    }

    public ObjectNode members() throws RequestException {
        return call("cluster/member/list", object(), false);
    }

    public ObjectNode alarms() throws RequestException {
        return call("maintenance/alarm", object().put("action", "GET"), false);
    }

    /// The response lists the alarm only if it was stored.
    public ObjectNode disarm(long member, String alarm) throws RequestException {
        return call("maintenance/alarm",
                object().put("action", "DEACTIVATE").put("memberID", MemberIds.text(member)).put("alarm", alarm), true);
    }

    public ObjectNode status() throws RequestException {
        return call("maintenance/status", object(), false);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private ObjectNode call(String method, ObjectNode request, boolean write) throws RequestException {
        return cluster.post((cluster.security().hasIdentity() ? Paths.ETCD : ApiRequest.GATEWAY_PATH) + method, request, write);
    }
}
