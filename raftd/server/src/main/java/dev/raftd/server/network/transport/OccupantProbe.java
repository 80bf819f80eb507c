package dev.raftd.server.network.transport;

import com.fasterxml.jackson.databind.ObjectReader;
import dev.raftd.api.ApiJson;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.lifecycle.incarnation.Occupant;
import dev.raftd.server.lifecycle.incarnation.Occupant.Presence;
import dev.raftd.server.lifecycle.incarnation.Occupant.Standing;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Asks a peer URL which process of which member answers there.
public final class OccupantProbe {
    /// In the response with the list of members: the start id, and the [Standing].
    static final String HEADER = "Raftd-Process";
    private static final Pattern PROCESS = Pattern.compile("([0-9a-f]{1,16}) (AT_STORED_URL|UNCHECKED|MOVED|CONFIRMED|WITHDRAWN)");
    private static final ObjectReader MEMBERS = ApiJson.lenient().readerFor(MembersResponse.class);

    private OccupantProbe() {}

    static String header(long startId, Standing standing) {
        return Long.toHexString(startId) + " " + standing;
    }

    /// Blocks, but not for a slow name server.
    public static Occupant ask(PeerDialer dialer, String peerUrl) {
        PeerUrl url = PeerUrl.parse(peerUrl);
        if (url == null) {
            return Occupant.none(Presence.NO_MEMBER);
        }
        try {
            Duration timeout = Duration.ofMillis(dialer.timeouts().callMillis());
            Occupant found = FanOut.ask(List.of(url), timeout, _ -> request(dialer, url)).getFirst().value();
            return found == null ? Occupant.none(Presence.SILENT) : found;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Occupant.none(Presence.SILENT);
        }
    }

    private static Occupant request(PeerDialer dialer, PeerUrl url) {
        boolean isConnected = false;
        try (PeerExchange exchange = new PeerExchange(dialer, url, dialer.timeouts().connectMillis())) {
            isConnected = true;
            exchange.send("GET", PeerPaths.CLUSTER, EmptyHttpHeaders.INSTANCE, dialer.timeouts().responseMillis());
            return parse(exchange.response(dialer.timeouts().responseMillis()));
        } catch (InterruptedIOException e) {
            return Occupant.none(Presence.SILENT);
        } catch (IOException e) {
            return Occupant.none(isConnected || e instanceof ConnectException ? Presence.NO_MEMBER : Presence.SILENT);
        }
    }

    private static Occupant parse(PeerExchange.Response response) throws IOException {
        long id = UrlProbe.id(response.header(PeerPaths.MEMBER));
        MembersResponse members = id == 0 ? null : MEMBERS.readValue(response.body());
        if (members == null) {
            return Occupant.none(Presence.NO_MEMBER);
        }
        Matcher process = PROCESS.matcher(response.header(HEADER));
        return process.matches()
                ? new Occupant(Presence.MEMBER, members.clusterId(), id, Long.parseUnsignedLong(process.group(1), 16),
                        Standing.valueOf(process.group(2)))
                : Occupant.none(Presence.SILENT);
    }
}
