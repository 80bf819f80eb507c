package dev.raftd.server.protocol.etcd;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.protocol.admin.EtcdVersion;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The JSON documents that tools read from etcd's peer port, byte for byte in etcd's form.
public final class PeerDocuments {
    private PeerDocuments() {}

    /// Null while the members are unknown, because a tool would take an empty list for the answer.
    public static @Nullable String members(@Nullable MembersResponse members) {
        if (members == null || members.members().isEmpty()) {
            return null;
        }
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (Member each : members.members()) {
            EtcdApi.Member member = ClusterService.member(each);
            ObjectNode json = all.addObject().put("id", member.getID());
            member.getPeerURLsList().forEach(json.putArray("peerURLs")::add);
            if (member.getIsLearner()) {
                json.put("isLearner", true);
            }
            if (!member.getName().isEmpty()) {
                json.put("name", member.getName());
            }
            if (member.getClientURLsCount() > 0) {
                member.getClientURLsList().forEach(json.putArray("clientURLs")::add);
            }
        }
        return all + "\n";
    }

    public static String version() {
        return JsonNodeFactory.instance.objectNode().put("etcdserver", EtcdVersion.SERVER).put("etcdcluster", EtcdVersion.CLUSTER)
                .toString();
    }

    public static String probing(Instant now) {
        return JsonNodeFactory.instance.objectNode().put("OK", true).put("Now", now.toString()) + "\n";
    }
}
