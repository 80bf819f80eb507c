package dev.raftd.server.protocol.admin;

import dev.raftd.server.protocol.http.AllowedOrigins;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/// Serves the live page and its assets. The files are resources in this package and need no build step.
public final class PageEndpoint {
    private static final String CSS = "text/css; charset=utf-8";
    private static final String JAVASCRIPT = "text/javascript; charset=utf-8";
    private static final AsciiString REFERRER_POLICY = AsciiString.cached("Referrer-Policy");

    /// A file that belongs to the page.
    public enum PageAsset {
        PAGE("page.html", "text/html; charset=utf-8"),
        COLOURS("colours.css", CSS),
        STYLE("page.css", CSS),
        CLUSTER_STYLE("cluster.css", CSS),
        LOGS_STYLE("logs.css", CSS),
        JOURNEY_STYLE("journey.css", CSS),
        OVERVIEW_STYLE("overview.css", CSS),
        KEYS_STYLE("keys.css", CSS),
        ICON("icon.svg", "image/svg+xml"),
        MAIN("main.js", JAVASCRIPT),
        DOM("dom.js", JAVASCRIPT),
        MODEL("model.js", JAVASCRIPT),
        LOGIN("login.js", JAVASCRIPT),
        STREAMS("streams.js", JAVASCRIPT),
        CLUSTER("cluster.js", JAVASCRIPT),
        MESSAGES("messages.js", JAVASCRIPT),
        LOGS("logs.js", JAVASCRIPT),
        JOURNEY("journey.js", JAVASCRIPT),
        EVENTS("events.js", JAVASCRIPT),
        INCIDENTS("incidents.js", JAVASCRIPT),
        SETTINGS("settings.js", JAVASCRIPT),
        API("api.js", JAVASCRIPT),
        BYTES("bytes.js", JAVASCRIPT),
        FORMAT("format.js", JAVASCRIPT),
        TABS("tabs.js", JAVASCRIPT),
        HEALTH("health.js", JAVASCRIPT),
        CHARTS("charts.js", JAVASCRIPT),
        SPACE("space.js", JAVASCRIPT),
        CLIENTS("clients.js", JAVASCRIPT),
        TREE("tree.js", JAVASCRIPT),
        KEY("key.js", JAVASCRIPT),
        EDITOR("editor.js", JAVASCRIPT),
        KUBERNETES("kubernetes.js", JAVASCRIPT);

        public final String file;
        private final String mediaType;
        private final byte[] content;

        PageAsset(String file, String mediaType) {
            this.file = file;
            this.mediaType = mediaType;
            content = read("page/" + file);
        }

        private static byte[] read(String resource) {
            try (InputStream in = PageEndpoint.class.getResourceAsStream(resource)) {
                if (in == null) {
                    throw new IllegalStateException("the resource " + resource + " is missing");
                }
                return in.readAllBytes();
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private final AllowedOrigins origins;

    public PageEndpoint(AllowedOrigins origins) {
        this.origins = origins;
    }

    void page(ClientRequest request, Exchange exchange) throws BadRequestException {
        exchange.header(HttpHeaderNames.CONTENT_SECURITY_POLICY, policy(origins.members()));
        asset(PageAsset.PAGE, request, exchange);
    }

    void asset(PageAsset asset, ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        exchange.header(HttpHeaderNames.CACHE_CONTROL, "no-store");
        exchange.header(REFERRER_POLICY, "no-referrer");
        exchange.ok(asset.mediaType, asset.content);
    }

    /// The content security policy: allows only the member's own assets and data from members, and no embedding in other pages.
    private static String policy(List<String> members) {
        return "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self' " + String.join(" ", members)
                + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
    }
}
