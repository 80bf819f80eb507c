package dev.raftd.server.protocol.http;

import dev.raftd.server.access.gate.Access;
import dev.raftd.server.network.net.ListenerRole;
import io.netty.handler.codec.http.HttpMethod;
import java.util.Objects;
import java.util.Set;

/// A method and path with its handler, and what a caller needs for it.
///
/// @param path      may contain `{id}` for one segment, or end with `{key}` for any number of them
/// @param name      the route's label in metrics
/// @param listeners the listeners that serve the route
public record Route(HttpMethod method, String path, String name, Access access, Set<ListenerRole> listeners, BodyKind body,
        Handler handler) {
    /// An encoded gRPC message may exceed the request size limit by this many bytes, as in etcd.
    public static final int EXTRA_BYTES_MAX = 512 << 10;

    /// The kind of body that a route requires.
    public enum BodyKind {
        NONE,
        /// Any body, which has no meaning. etcd ignores it on its health and version paths, and Patroni sends one.
        IGNORED,
        /// JSON with the Content-Type application/json.
        JSON,
        /// JSON, or the bytes of a value as `application/octet-stream`.
        JSON_OR_RAW,
        /// JSON with any Content-Type, as in etcd's gateway.
        UNLABELLED_JSON
    }

    public Route {
        Objects.requireNonNull(access, "a route must declare its access");
    }

    /// A route for clients only.
    public Route(HttpMethod method, String path, String name, Access access, BodyKind body, Handler handler) {
        this(method, path, name, access, Set.of(ListenerRole.CLIENTS), body, handler);
    }

    /// The same route, served to clients and on the listeners of another role.
    public Route alsoFor(ListenerRole role) {
        return new Route(method, path, name, access, Set.of(ListenerRole.CLIENTS, role), body, handler);
    }

    boolean takesBody() {
        return body != BodyKind.NONE;
    }

    /// The maximum size of the body. JSON may be a third larger than a gRPC message because of base64; the gate checks the decoded size.
    ///
    /// @param configured the configured request size limit
    int bodyBytesMax(int configured) {
        return body == BodyKind.JSON || body == BodyKind.UNLABELLED_JSON ? jsonBytesMax(configured) : configured;
    }

    /// The size of the largest body that any route accepts.
    public static int jsonBytesMax(int configured) {
        return (configured + EXTRA_BYTES_MAX) / 3 * 4;
    }

    /// Serves a request. Called on the event loop. A thrown exception is sent as an error response.
    @FunctionalInterface
    public interface Handler {
        void handle(ClientRequest request, Exchange exchange) throws BadRequestException;
    }

    public static Route get(String path, String name, Access access, Handler handler) {
        return new Route(HttpMethod.GET, path, name, access, BodyKind.NONE, handler);
    }

    /// A path that etcd serves to everyone, too.
    public static Route probe(String path, String name, Handler handler) {
        return new Route(HttpMethod.GET, path, name, Access.NONE, BodyKind.IGNORED, handler);
    }

    public static Route put(String path, String name, Access access, Handler handler) {
        return new Route(HttpMethod.PUT, path, name, access, BodyKind.JSON_OR_RAW, handler);
    }

    public static Route delete(String path, String name, Access access, Handler handler) {
        return new Route(HttpMethod.DELETE, path, name, access, BodyKind.NONE, handler);
    }

    public static Route post(String path, String name, Access access, boolean takesBody, Handler handler) {
        return new Route(HttpMethod.POST, path, name, access, takesBody ? BodyKind.JSON : BodyKind.NONE, handler);
    }
}
