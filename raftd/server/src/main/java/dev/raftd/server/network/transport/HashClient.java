package dev.raftd.server.network.transport;

import dev.raftd.server.replica.statecheck.HashRequest;
import dev.raftd.server.replica.statecheck.HashResponse;
import dev.raftd.server.replica.statecheck.StateCheck.PeerHashes;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Requests the hashes of other members' stores from their peer ports.
public final class HashClient implements PeerHashes {
    private static final Pattern TARGET = Pattern.compile(PeerPaths.HASHES + "\\?to=(\\d{1,18})&step=(\\d{1,14})&count=(\\d{1,3})");

    private final PeerDialer dialer;
    private final int timeoutMillis;

    public HashClient(PeerDialer dialer) {
        this(dialer, dialer.timeouts().responseMillis());
    }

    HashClient(PeerDialer dialer, int timeoutMillis) {
        this.dialer = dialer;
        this.timeoutMillis = timeoutMillis;
    }

    @Override
    public HashResponse request(String peerUrl, HashRequest request) throws IOException {
        String query = "to=" + request.to() + "&step=" + request.step() + "&count=" + request.count();
        return PeerExchange.getJson(dialer, peerUrl, PeerPaths.HASHES + "?" + query, timeoutMillis, HashResponse.class);
    }

    /// Parses the path and query of a request; null if it is invalid.
    static @Nullable HashRequest parse(String target) {
        Matcher m = TARGET.matcher(target);
        if (!m.matches()) {
            return null;
        }
        try {
            return new HashRequest(Long.parseLong(m.group(1)), Long.parseLong(m.group(2)), Integer.parseInt(m.group(3)));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
