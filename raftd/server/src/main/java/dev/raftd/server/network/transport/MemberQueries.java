package dev.raftd.server.network.transport;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.ApiJson;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/// Serves the calls of the peer port that only read: the members, the store's hashes, and etcd's routes.
final class MemberQueries {
    private static final ObjectWriter MEMBERS = ApiJson.strict().writerFor(MembersResponse.class);
    private static final ObjectWriter HASHES = ApiJson.strict().writerFor(HashResponse.class);

    private final TransportConfig config;
    private final Supplier<PeerUrls> peers;
    private final ClusterView view;
    private final SenderAdmission senders;

    MemberQueries(TransportConfig config, Supplier<PeerUrls> peers, ClusterView view, SenderAdmission senders) {
        this.config = config;
        this.peers = peers;
        this.view = view;
        this.senders = senders;
    }

    void members(HttpRequest request, PeerResponder responder) {
        MembersResponse members = view.members();
        if (members == null) {
            responder.refuse(PeerRejection.UNAVAILABLE, "the members are not known yet");
            return;
        }
        FullHttpResponse response = PeerResponses.response(HttpResponseStatus.OK, "application/json", PeerResponses.json(MEMBERS, members));
        response.headers().set(PeerPaths.MEMBER, Long.toUnsignedString(config.id()));
        response.headers().set(OccupantProbe.HEADER,
                OccupantProbe.header(senders.known().self().current().startId(), view.address().standing(peers.get().ownUrl())));
        responder.respond(response);
    }

    void hashes(HttpRequest request, PeerResponder responder) {
        HashRequest query = HashClient.parse(request.uri());
        if (query == null) {
            responder.refuse(PeerRejection.MALFORMED,
                    "the query must be to=INDEX&step=N&count=N, with count up to " + HashRequest.COUNT_MAX);
            return;
        }
        HashResponse answer = view.hashes(query);
        if (answer == null) {
            responder.refuse(PeerRejection.UNAVAILABLE, "the store is not loaded yet");
        } else {
            responder.respondJson(PeerResponses.json(HASHES, answer));
        }
    }

    /// The handler of one of etcd's routes.
    BiConsumer<HttpRequest, PeerResponder> etcd(EtcdPeerRoute route) {
        return (request, responder) -> responder.respond(etcdDocument(request.method(), route));
    }

    private FullHttpResponse etcdDocument(HttpMethod method, EtcdPeerRoute route) {
        if (!HttpMethod.GET.equals(method)) {
            FullHttpResponse refusal = PeerResponses.response(HttpResponseStatus.METHOD_NOT_ALLOWED, "text/plain; charset=utf-8",
                    Unpooled.copiedBuffer("Method Not Allowed\n", StandardCharsets.UTF_8));
            refusal.headers().set(HttpHeaderNames.ALLOW, "GET");
            return refusal;
        }
        String json = view.document(route);
        if (json == null) {
            return PeerResponses.problem(PeerRejection.UNAVAILABLE, "the members are not known yet");
        }
        FullHttpResponse found = PeerResponses.response(HttpResponseStatus.OK, "application/json",
                Unpooled.copiedBuffer(json, StandardCharsets.UTF_8));
        found.headers().set("X-Etcd-Cluster-Id", Long.toHexString(Long.parseUnsignedLong(config.clusterId(), 16)));
        return found;
    }
}
