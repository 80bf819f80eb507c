package dev.raftd.server.transport;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks up the URLs of unknown senders by asking the known members. Releases up to 0.4.0 do not tell it in their handshake.
///
/// A member that is far behind does not know the recently added members. One of them may be the leader, and only the leader can send the
/// missing entries. Thread-safe.
final class UnknownPeerLookup {
    private static final Logger LOG = LoggerFactory.getLogger(UnknownPeerLookup.class);
    private static final int RESPONSE_TIMEOUT_MILLIS = 2_000;
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    /// Maximum number of unknown senders to look up; far more than a cluster has members.
    private static final int UNKNOWN_MAX = 64;

    private final TransportConfig config;
    private final PeerDialer dialer;
    private final BiConsumer<Long, String> found;
    private final Set<Long> unknownIds = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile long lastLookupNanos = System.nanoTime() - PAUSE_NANOS;

    /// @param found receives the id and peer URL of a sender that a known member lists
    UnknownPeerLookup(TransportConfig config, PeerDialer dialer, BiConsumer<Long, String> found) {
        this.config = config;
        this.dialer = dialer;
        this.found = found;
    }

    /// Called when an unknown sender was rejected. Starts the lookup, whose result applies to the sender's next attempt.
    void unknown(long id, Map<Long, String> known) {
        if (unknownIds.size() < UNKNOWN_MAX) {
            unknownIds.add(id);
        }
        if (System.nanoTime() - lastLookupNanos >= PAUSE_NANOS && !running.getAndSet(true)) {
            Thread.ofVirtual().name("peer-lookup").start(() -> ask(known));
        }
    }

    private void ask(Map<Long, String> known) {
        try {
            List<String> urls = known.entrySet().stream().filter(e -> e.getKey() != config.id()).map(Map.Entry::getValue).toList();
            for (FanOut.PeerAnswer<String, MembersResponse> answer : FanOut.ask(urls, LOOKUP_TIMEOUT, this::acceptListed)) {
                if (answer.failure() != null) {
                    LOG.debug("cannot ask {} about an unknown sender: {}", answer.member(), answer.failure().getMessage());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            lastLookupNanos = System.nanoTime();
            unknownIds.clear();
            running.set(false);
        }
    }

    /// Acts on the response at once, so that a silent member does not delay the sender.
    private MembersResponse acceptListed(String url) throws IOException {
        MembersResponse members = ClusterClient.members(dialer, url, RESPONSE_TIMEOUT_MILLIS);
        for (Member m : members.members()) {
            if (members.clusterId().equals(config.clusterId()) && unknownIds.remove(m.id())) {
                LOG.info("{} lists the unknown member {} at {}, which is now accepted", url, Long.toUnsignedString(m.id()), m.peerUrl());
                found.accept(m.id(), m.peerUrl());
            }
        }
        return members;
    }
}
