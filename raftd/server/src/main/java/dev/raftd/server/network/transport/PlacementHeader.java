package dev.raftd.server.network.transport;

import dev.raftd.api.Placement;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Announces a member's [Placement] in its handshake, and again in each [EchoRequest].
///
/// @param startId identifies the sender's process; an echo request counts only if it names the process whose handshake was accepted
record PlacementHeader(long startId, Placement placement) {
    private static final String NAME = "Raftd-Placement";
    /// Later releases may append fields.
    private static final Pattern FIELDS = Pattern.compile("start=([0-9a-f]{1,16}); priority=(-?\\d{1,10}); zone=(|"
            + Placement.ZONE.pattern() + "); majority=(-1|\\d{1,9}); availability=(\\w+)(?:;.*)?");

    HttpHeaders addTo(HttpHeaders headers) {
        return headers.add(NAME, "start=" + Long.toHexString(startId) + "; priority=" + placement.leaderPriority() + "; zone="
                + placement.zone() + "; majority=" + placement.majorityMillis() + "; availability=" + placement.availability());
    }

    /// Returns null if the header is missing or invalid.
    static @Nullable PlacementHeader of(long sender, HttpHeaders headers) {
        Matcher fields = FIELDS.matcher(headers.get(NAME, ""));
        if (!fields.matches()) {
            return null;
        }
        try {
            return new PlacementHeader(Long.parseUnsignedLong(fields.group(1), 16), new Placement(sender, Integer.parseInt(fields.group(2)),
                    fields.group(3), Long.parseLong(fields.group(4)), Placement.Availability.valueOf(fields.group(5))));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
