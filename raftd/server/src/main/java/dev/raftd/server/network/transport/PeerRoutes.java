package dev.raftd.server.network.transport;

import static dev.raftd.server.network.transport.EtcdPeerRoute.MEMBERS;
import static dev.raftd.server.network.transport.EtcdPeerRoute.PROBING;
import static dev.raftd.server.network.transport.EtcdPeerRoute.VERSION;
import static io.netty.handler.codec.http.HttpMethod.GET;
import static io.netty.handler.codec.http.HttpMethod.POST;

import dev.raftd.server.network.net.BrowserCheck;
import dev.raftd.server.network.net.TlsHandshake;
import dev.raftd.server.network.transport.PeerServer.PeerServerContext;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.NetUtil;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The table of the peer port's calls, and the checks that a request passes before it reaches its handler. Every call rejects a request
/// that comes from a web page. Immutable.
final class PeerRoutes {
    private static final @Nullable HttpMethod ANY_METHOD = null;
    /// Serves the requests that match no call.
    private static final Route UNKNOWN = new Route(ANY_METHOD, "", Query.ANY, Requires.KNOWN_HOST, headOnly(PeerRoutes::notFound));

    /// What may follow the path.
    private enum Query {
        NONE,
        /// Any query, or none.
        ANY,
        /// Any query; the handler validates it.
        REQUIRED,
        /// `?member=ID`
        MEMBER
    }

    /// How a call keeps out a web page whose own host name resolves to this member (DNS rebinding).
    private enum Requires {
        /// The connection has TLS, or the Host header names a member.
        KNOWN_HOST,
        /// The same, but only if a browser may have sent the request. An SRV record may give a tool a name that is in no peer URL.
        KNOWN_HOST_IF_BROWSER,
        /// The handler checks a [Handshake]. That needs the header Expect, which no browser sends.
        HANDSHAKE
    }

    private interface Handler {
        BodyReader serve(HttpRequest request, PeerResponder responder);
    }

    private record Route(@Nullable HttpMethod method, String path, Query query, Requires requires, Handler handler) {
        boolean matches(HttpRequest request) {
            String uri = request.uri();
            if ((method != null && !method.equals(request.method())) || !uri.startsWith(path)) {
                return false;
            }
            boolean hasQuery = uri.startsWith("?", path.length());
            return switch (query) {
                case NONE -> uri.equals(path);
                case ANY -> uri.equals(path) || hasQuery;
                case REQUIRED -> hasQuery;
                case MEMBER -> RepairClient.memberOf(uri) != 0;
            };
        }
    }

    private final HostCheck hosts;
    private final List<Route> routes;

    PeerRoutes(PeerServerContext server) {
        ClusterView view = server.member().view();
        HandshakeAcceptor handshakes = new HandshakeAcceptor(server);
        StreamHandler streams = new StreamHandler(server, handshakes);
        SnapshotHandler snapshots = new SnapshotHandler(server, handshakes);
        NoticeHandler notices = new NoticeHandler(server.peers(), server.member(), server.senders().notices());
        EchoHandler echoes = new EchoHandler(server);
        MemberQueries queries = new MemberQueries(server.config(), server.peers(), view, server.senders().admission());
        RepairHandler repairs = new RepairHandler(server.config().clusterId(), view, server.senders().admission());
        hosts = new HostCheck(server.config().listenHost(), server.peers(), view);
        routes = List.of(
                new Route(POST, PeerPaths.STREAM, Query.NONE, Requires.HANDSHAKE, streams::open),
                new Route(POST, PeerPaths.EXPRESS, Query.NONE, Requires.HANDSHAKE, streams::openExpress),
                new Route(POST, PeerPaths.SNAPSHOT, Query.NONE, Requires.HANDSHAKE, snapshots::open),
                new Route(POST, PeerPaths.ECHO, Query.NONE, Requires.KNOWN_HOST, echoes::open),
                new Route(POST, PeerPaths.NOTICE, Query.NONE, Requires.KNOWN_HOST, headOnly(notices::receive)),
                new Route(GET, PeerPaths.CLUSTER, Query.NONE, Requires.KNOWN_HOST, headOnly(queries::members)),
                new Route(GET, PeerPaths.HASHES, Query.REQUIRED, Requires.KNOWN_HOST, headOnly(queries::hashes)),
                new Route(GET, PeerPaths.REPAIR, Query.MEMBER, Requires.KNOWN_HOST, headOnly(repairs::state)),
                new Route(POST, PeerPaths.REPAIR, Query.NONE, Requires.KNOWN_HOST, headOnly(repairs::repair)),
                // as in etcd, these answer every method except GET with 405
                new Route(ANY_METHOD, "/members", Query.ANY, Requires.KNOWN_HOST_IF_BROWSER, headOnly(queries.etcd(MEMBERS))),
                new Route(ANY_METHOD, "/version", Query.ANY, Requires.KNOWN_HOST_IF_BROWSER, headOnly(queries.etcd(VERSION))),
                new Route(ANY_METHOD, "/raft/probing", Query.ANY, Requires.KNOWN_HOST_IF_BROWSER, headOnly(queries.etcd(PROBING))));
    }

    /// Serves the first request of a connection, and returns the reader for the rest.
    BodyReader serve(HttpRequest request, PeerResponder responder) {
        if (BrowserCheck.isFromBrowser(request.headers())) {
            responder.refuse(PeerRejection.ORIGIN_REFUSED, "the request comes from a web page");
            return BodyReader.NONE;
        }
        Route route = find(request);
        boolean isHostAllowed = switch (route.requires()) {
            case KNOWN_HOST -> hosts.namesMember(request, responder.channel());
            case KNOWN_HOST_IF_BROWSER ->
                hosts.namesMember(request, responder.channel()) || !BrowserCheck.mayBeFromBrowser(request.headers());
            case HANDSHAKE -> true;
        };
        if (!isHostAllowed) {
            responder.refuse(PeerRejection.HOST_NOT_ALLOWED, "the Host header does not name a member");
            return BodyReader.NONE;
        }
        return route.handler().serve(request, responder);
    }

    private Route find(HttpRequest request) {
        for (Route route : routes) {
            if (route.matches(request)) {
                return route;
            }
        }
        return UNKNOWN;
    }

    /// Adapts a handler that ignores the request's body. It may respond later.
    private static Handler headOnly(BiConsumer<HttpRequest, PeerResponder> handler) {
        return (request, responder) -> {
            responder.stopReading();
            handler.accept(request, responder);
            return BodyReader.NONE;
        };
    }

    private static void notFound(HttpRequest request, PeerResponder responder) {
        responder.refuse(PeerRejection.NOT_FOUND,
                "the peer port serves /raft/v1/stream, /raft/v1/snapshot, /raft/v1/cluster and /raft/v1/hashes");
    }

    private record HostCheck(String listenHost, Supplier<PeerUrls> peers, ClusterView view) {
        boolean namesMember(HttpRequest request, Channel channel) {
            if (TlsHandshake.isSecure(channel)) {
                return true;
            }
            String requested = BrowserCheck.host(request.headers().get(HttpHeaderNames.HOST, ""));
            return requested != null && BrowserCheck.isKnownHost(requested, channel.localAddress(), this::isKnown);
        }

        private boolean isKnown(String host) {
            if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host) || host.equalsIgnoreCase(listenHost)) {
                return true;
            }
            String announcedUrl = view.address().announced(peers.get().ownUrl());
            return Stream.concat(Stream.of(announcedUrl), peers.get().urls().values().stream())
                    .map(PeerUrl::parse).anyMatch(url -> url != null && url.host().equals(host));
        }
    }
}
