package dev.raftd.server.network.transport;

import dev.raftd.MemberIds;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import dev.raftd.server.lifecycle.incarnation.IncarnationHistory;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.store.kv.FormatLevel;
import io.netty.handler.codec.http.HttpHeaders;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import okhttp3.Headers;
import org.jspecify.annotations.Nullable;

/// Identifies the sender and the receiver of a connection. Sent in the request's headers, before any frame.
///
/// @param history  the sender's incarnation and its previous starts
/// @param sequence sequence number of this request within the sender's incarnation
/// @param known    the receiver's incarnation as known to the sender, null if none
/// @param level    the highest [FormatLevel] that the sender supports
/// @param url      the sender's peer URL; empty if it does not know it
/// @param lastIndexAtStart where the sender's log ended when its process started
record Handshake(int version, String clusterId, long from, long to, IncarnationHistory history, long sequence,
        @Nullable Incarnation known, int level, String url, long lastIndexAtStart) {
    static final int VERSION = 1;
    private static final String VERSION_HEADER = "Raftd-Protocol";
    private static final String CLUSTER_HEADER = "Raftd-Cluster";
    private static final String FROM_HEADER = "Raftd-From";
    private static final String TO_HEADER = "Raftd-To";
    private static final String INCARNATION_HEADER = "Raftd-Incarnation";
    private static final String PREVIOUS_HEADER = "Raftd-Previous-Starts";
    private static final String NUMBER_HEADER = "Raftd-Number";
    private static final String KNOWN_HEADER = "Raftd-Known-Incarnation";
    private static final String LEVEL_HEADER = "Raftd-Format-Level";
    private static final String URL_HEADER = "Raftd-Peer-Url";
    private static final String LAST_INDEX_HEADER = "Raftd-Last-Index";
    private static final Pattern START_IDS = Pattern.compile("[0-9a-f]{16}(,[0-9a-f]{16})*");
    private static final Pattern INCARNATION = Pattern.compile("([0-9a-f]{16})/(\\d{1,18})/([0-9a-f]{16})");

    Headers headers() {
        Headers.Builder headers = new Headers.Builder().add(VERSION_HEADER, Integer.toString(version))
                .add(CLUSTER_HEADER, clusterId)
                .add(FROM_HEADER, Long.toUnsignedString(from))
                .add(TO_HEADER, Long.toUnsignedString(to))
                .add(INCARNATION_HEADER, formatIncarnation(history.current()))
                .add(LEVEL_HEADER, Integer.toString(level))
                .add(LAST_INDEX_HEADER, Long.toString(lastIndexAtStart))
                .add(NUMBER_HEADER, Long.toUnsignedString(sequence));
        if (!history.previous().isEmpty()) {
            headers.add(PREVIOUS_HEADER,
                    history.previous().stream().map(startId -> String.format(Locale.ROOT, "%016x", startId))
                            .collect(Collectors.joining(",")));
        }
        if (known != null) {
            headers.add(KNOWN_HEADER, formatIncarnation(known));
        }
        if (!url.isEmpty()) {
            // the path of a Unix domain socket may have any characters
            headers.add(URL_HEADER, URLEncoder.encode(url, StandardCharsets.UTF_8));
        }
        return headers.build();
    }

    /// Returns null if a header is missing, repeated or invalid.
    static @Nullable Handshake of(HttpHeaders headers) {
        try {
            int version = Integer.parseInt(singleValue(headers, VERSION_HEADER));
            Incarnation current = incarnation(headers, INCARNATION_HEADER);
            Incarnation known = headers.contains(KNOWN_HEADER) ? incarnation(headers, KNOWN_HEADER) : null;
            int level = Integer.parseInt(singleValue(headers, LEVEL_HEADER));
            long lastIndex = number(headers, LAST_INDEX_HEADER);
            return new Handshake(version, singleValue(headers, CLUSTER_HEADER), number(headers, FROM_HEADER), number(headers, TO_HEADER),
                    new IncarnationHistory(current, previousIds(headers)), number(headers, NUMBER_HEADER), known, level, url(headers),
                    lastIndex);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /// The sender of a handshake from before 0.6.0, which has this protocol version but no last index; null for other headers.
    static @Nullable CallingMember unsupportedSender(HttpHeaders headers) {
        try {
            if (headers.contains(LAST_INDEX_HEADER) || number(headers, VERSION_HEADER) != VERSION) {
                return null;
            }
            return caller(singleValue(headers, CLUSTER_HEADER), number(headers, FROM_HEADER), url(headers), number(headers, TO_HEADER),
                    headers.contains(KNOWN_HEADER));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    CallingMember sender() {
        return caller(clusterId, from, url, to, known != null);
    }

    private static CallingMember caller(String clusterId, long from, String url, long to, boolean hasMet) {
        return new CallingMember(clusterId, from, Objects.toString(PeerUrl.parse(url), ""), to, hasMet);
    }

    private static String url(HttpHeaders headers) {
        return headers.contains(URL_HEADER) ? URLDecoder.decode(singleValue(headers, URL_HEADER), StandardCharsets.UTF_8) : "";
    }

    private static long number(HttpHeaders headers, String name) {
        return Long.parseUnsignedLong(singleValue(headers, name));
    }

    Incarnation incarnation() {
        return history.current();
    }

    private static List<Long> previousIds(HttpHeaders headers) {
        if (!headers.contains(PREVIOUS_HEADER)) {
            return List.of();
        }
        String ids = singleValue(headers, PREVIOUS_HEADER);
        if (!START_IDS.matcher(ids).matches()) {
            throw new IllegalArgumentException(PREVIOUS_HEADER);
        }
        return Arrays.stream(ids.split(",")).map(startId -> Long.parseUnsignedLong(startId, 16)).toList();
    }

    private static String formatIncarnation(Incarnation incarnation) {
        return String.format(Locale.ROOT, "%016x/%d/%016x", incarnation.directoryId(), incarnation.startCount(), incarnation.startId());
    }

    private static Incarnation incarnation(HttpHeaders headers, String name) {
        Matcher parts = INCARNATION.matcher(singleValue(headers, name));
        if (!parts.matches()) {
            throw new IllegalArgumentException(name);
        }
        return new Incarnation(Long.parseUnsignedLong(parts.group(1), 16), Long.parseLong(parts.group(2)),
                Long.parseUnsignedLong(parts.group(3), 16));
    }

    private static String singleValue(HttpHeaders headers, String name) {
        List<String> values = headers.getAll(name);
        if (values.size() != 1) {
            throw new IllegalArgumentException(name);
        }
        return values.getFirst();
    }

    /// Why a handshake is rejected.
    ///
    /// @param detail one sentence that names the ids involved
    record HandshakeRefusal(PeerRejection code, String detail) {}

    /// Why the sender is rejected; null if it is accepted. The cluster is checked first, because ids are meaningless across clusters.
    @Nullable
    HandshakeRefusal refusal(TransportConfig self, PeerUrls peers, ClusterView view, KnownPeers knownPeers) {
        String sender = MemberIds.member(from);
        String receiver = "this is " + MemberIds.member(self.id());
        if (version != VERSION) {
            return new HandshakeRefusal(PeerRejection.WRONG_VERSION,
                    sender + " uses version " + version + " of the peer protocol, but this member uses version " + VERSION);
        }
        if (!clusterId.equals(self.clusterId())) {
            return new HandshakeRefusal(PeerRejection.WRONG_CLUSTER,
                    "the sender is " + sender + " of cluster " + clusterId + "; " + receiver + " of cluster " + self.clusterId());
        }
        if (to != self.id()) {
            PeerRejection code = view.isRemoved(to) ? outdatedSender(view, knownPeers) : PeerRejection.WRONG_RECEIVER;
            return new HandshakeRefusal(code, sender + " sent a request for " + MemberIds.member(to) + "; " + receiver);
        }
        if (from == self.id()) {
            return new HandshakeRefusal(PeerRejection.OWN_ID, "the sender has the same id as this member, " + Long.toUnsignedString(from));
        }
        if (peers.isMember(from) || mayBeGuest(view, knownPeers)) {
            return null;
        }
        return view.isRemovedDurably(from)
                ? new HandshakeRefusal(PeerRejection.MEMBER_REMOVED, "the sender is " + sender + ", which was removed")
                : new HandshakeRefusal(PeerRejection.UNKNOWN_MEMBER, "the sender is " + sender + ", which is not a known member");
    }

    /// The cluster id and TLS admit a sender, which could also add its id through this port. A guest's incarnation is stored like a
    /// member's, so that a later loss of its data is detected.
    private boolean mayBeGuest(ClusterView view, KnownPeers knownPeers) {
        return from > 0 && !view.isRemoved(from) && PeerUrl.parse(url) != null && knownPeers.hasRoomForGuest(from);
    }

    /// The sender expects a removed member at this URL. If all its peers were replaced, only this answer can tell it that it must stop.
    private PeerRejection outdatedSender(ClusterView view, KnownPeers knownPeers) {
        if (view.isRemovedDurably(from)) {
            return PeerRejection.MEMBER_REMOVED;
        }
        return switch (knownPeers.check(from, history, null)) {
            case SENDER_DATA_MISSING -> PeerRejection.DATA_MISSING;
            case SENDER_DATA_ROLLED_BACK -> PeerRejection.DATA_ROLLED_BACK;
            case ACCEPTED, OWN_DATA_MISSING, OWN_DATA_ROLLED_BACK, TOO_MANY -> PeerRejection.WRONG_RECEIVER;
        };
    }
}
