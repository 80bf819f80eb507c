package dev.raftd.server.protocol.http;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.network.net.ListenerRole;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds the route for a method and path among those of one listener role. Immutable.
final class Router {
    private static final Set<HttpMethod> METHODS = Set.of(HttpMethod.GET, HttpMethod.PUT, HttpMethod.POST, HttpMethod.DELETE);
    /// The routes that stay available after a connection limit is exceeded.
    private static final Set<String> DIAGNOSTIC_ROUTES = Set.of("health", "metrics", "status", "why", "overview", "incidents", "members",
            "process_log", "record");
    /// As in etcd, the answer does not depend on the path. Browsers send such requests before a call, and HAProxy as its default check.
    private static final Route OPTIONS = new Route(HttpMethod.OPTIONS, "/", "options", Access.NONE, Route.BodyKind.IGNORED,
            (request, exchange) -> {
                exchange.header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS");
                exchange.header(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization");
                exchange.ok("text/plain", new byte[0]);
            });

    /// A path with a placeholder. A key may contain slashes; an id may not.
    private record Template(String prefix, String suffix, boolean allowsSlashes, List<Route> routes) {
        static Template of(String path, List<Route> routes) {
            return new Template(path.substring(0, path.indexOf('{')), path.substring(path.indexOf('}') + 1), path.endsWith("{key}"),
                    routes);
        }

        boolean matches(String path) {
            int end = path.length() - suffix.length();
            return end >= prefix.length() && path.startsWith(prefix) && path.endsWith(suffix)
                    && (allowsSlashes || path.indexOf('/', prefix.length(), end) < 0);
        }
    }

    private final ListenerRole role;
    private final Map<String, List<Route>> fixed = new HashMap<>();
    private final List<Template> templates = new ArrayList<>();

    Router(List<Route> all, ListenerRole role) {
        this.role = role;
        all.stream().filter(route -> route.listeners().contains(role))
                .collect(Collectors.groupingBy(Route::path, LinkedHashMap::new, Collectors.toList())).forEach((path, routes) -> {
                    if (path.contains("{")) {
                        templates.add(Template.of(path, routes));
                    } else {
                        fixed.put(path, routes);
                    }
                });
    }

    /// Whether the route stays available after a connection limit is exceeded.
    static boolean isDiagnostic(Route route) {
        return DIAGNOSTIC_ROUTES.contains(route.name());
    }

    Route route(HttpRequest head) throws BadRequestException {
        HttpMethod method = head.method();
        String path = ClientRequest.path(head.uri());
        if (method.equals(HttpMethod.OPTIONS) && role == ListenerRole.CLIENTS && path.startsWith("/")
                && (!path.startsWith("/v1/") || head.headers().contains(HttpHeaderNames.ORIGIN))) {
            return OPTIONS;
        }
        List<Route> found = find(path);
        for (Route r : found) {
            if (r.method().equals(method) || method.equals(HttpMethod.HEAD) && r.body() == Route.BodyKind.IGNORED) {
                return r;
            }
        }
        if (!METHODS.contains(method)) {
            throw BadRequestException.methodNotAllowed(method, "GET, PUT, POST, DELETE");
        }
        if (found.isEmpty()) {
            throw new BadRequestException(ErrorCode.NOT_FOUND, "nothing is served at " + BadRequestException.quoted(path) + switch (role) {
                case CLIENTS -> "";
                case METRICS -> "; this address serves only /metrics, /health, /livez and /readyz";
                case PEERS -> "; the peer port serves only the calls that members forward";
            });
        }
        throw BadRequestException.methodNotAllowed(method, found.stream().map(r -> r.method().name()).collect(Collectors.joining(", ")));
    }

    private List<Route> find(String path) {
        List<Route> routes = fixed.get(path);
        if (routes != null) {
            return routes;
        }
        for (Template template : templates) {
            if (template.matches(path)) {
                return template.routes;
            }
        }
        return List.of();
    }
}
