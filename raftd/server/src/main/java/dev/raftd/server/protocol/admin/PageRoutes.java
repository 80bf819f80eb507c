package dev.raftd.server.protocol.admin;

import dev.raftd.api.Paths;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.network.net.ListenerRole;
import dev.raftd.server.protocol.http.AllowedOrigins;
import dev.raftd.server.protocol.http.Route;
import dev.raftd.server.protocol.http.ServerContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;

/// The routes of the page and of its data.
final class PageRoutes {
    private PageRoutes() {}

    /// @param loop runs the live view's timers
    static List<Route> of(ServerContext context, AllowedOrigins origins, ScheduledExecutorService loop) {
        LiveEndpoint live = new LiveEndpoint(context, loop);
        OverviewEndpoint overview = new OverviewEndpoint(context.config(), context.gate());
        TreeEndpoint tree = new TreeEndpoint(context.gate(), context.config().limits());
        LoginEndpoint login = new LoginEndpoint(context.gate().auth());
        PageEndpoint page = new PageEndpoint(origins);
        List<Route> routes = new ArrayList<>(List.of(
                Route.get(Paths.OVERVIEW, "overview", Access.IDENTITY, overview::overview),
                Route.get(Paths.INCIDENTS_CLUSTER, "incidents_cluster", Access.IDENTITY, overview::incidents),
                Route.get(Paths.TREE, "tree", Access.KEYS, tree::list),
                Route.get(Paths.LIVE, "live", Access.ROOT, live::stream),
                Route.get(Paths.LIVE_FRAMES, "live_frames", Access.ROOT, live::recent).alsoFor(ListenerRole.PEERS),
                Route.post(Paths.LOGIN, "login", Access.NONE, true, login::logIn),
                Route.post(Paths.LOGOUT, "logout", Access.IDENTITY, false, login::logOut),
                Route.get(Paths.PAGE, "page", Access.NONE, page::page)));
        for (PageEndpoint.PageAsset part : PageEndpoint.PageAsset.values()) {
            routes.add(Route.get(AllowedOrigins.ASSETS + part.file, "page_part", Access.NONE,
                    (request, exchange) -> page.asset(part, request, exchange)));
        }
        return routes;
    }
}
