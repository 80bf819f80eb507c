package dev.raftd.server.network.transport;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The requests of a member that starts with `--self-repair`, and their encoding. The methods that send block until the response arrives.
public final class RepairClient {
    static final ObjectMapper JSON = ApiJson.lenient();
    private static final String STATE_PREFIX = PeerPaths.REPAIR + "?member=";
    private static final String REQUEST = "Raftd-Repair";

    private RepairClient() {}

    /// @param id the member whose incarnation the peer should look up
    public static PeerState state(PeerDialer dialer, String peerUrl, long id, int timeoutMillis) throws IOException {
        return PeerExchange.getJson(dialer, peerUrl, STATE_PREFIX + Long.toUnsignedString(id), timeoutMillis, PeerState.class);
    }

    public static RepairAnswer ask(PeerDialer dialer, String leaderUrl, RepairRequest request, int timeoutMillis) throws IOException {
        PeerUrl url = PeerUrl.parse(leaderUrl);
        if (url == null) {
            throw new IOException("invalid URL: " + leaderUrl);
        }
        try (PeerExchange exchange = new PeerExchange(dialer, url, timeoutMillis)) {
            exchange.send("POST", PeerPaths.REPAIR, new DefaultHttpHeaders().add("Content-Length", "0").add(REQUEST,
                    URLEncoder.encode(JSON.writeValueAsString(request), StandardCharsets.UTF_8)), timeoutMillis);
            PeerExchange.Response response = exchange.response(timeoutMillis);
            RepairAnswer answer = response.status() == 200 ? JSON.readValue(response.body(), RepairAnswer.class) : null;
            if (answer == null) {
                throw new IOException("it answered " + response.status());
            }
            return answer;
        }
    }

    /// The member that a request for the state names; 0 if the target is not such a request.
    static long memberOf(String target) {
        try {
            return target.startsWith(STATE_PREFIX) ? Long.parseUnsignedLong(target.substring(STATE_PREFIX.length())) : 0;
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    /// Returns null if the headers contain no valid request.
    static @Nullable RepairRequest requestOf(HttpHeaders headers) {
        try {
            return JSON.readValue(URLDecoder.decode(headers.get(REQUEST, ""), StandardCharsets.UTF_8), RepairRequest.class);
        } catch (JsonProcessingException | IllegalArgumentException e) {
            return null;
        }
    }

    static byte[] json(Object value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }
}
