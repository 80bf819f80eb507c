package dev.raftd.server.transport;

import dev.raftd.api.Evidence;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Keeps the last [ProcessNotice] of each peer. An exit notice is kept until the peer connects again. Thread-safe.
final class PeerNotices {
    /// A member repeats its notice every second during a shortage, or less often if it is short of CPU time.
    private static final long SHORTAGE_MILLIS_MAX = 15_000;

    private record ReceivedNotice(ProcessNotice notice, long atNanos) {}

    private final ConcurrentHashMap<Long, ReceivedNotice> lastNotices = new ConcurrentHashMap<>();

    /// @param peer a member; notices from other senders are not kept, which bounds the number of notices
    void received(long peer, ProcessNotice notice) {
        lastNotices.put(peer, new ReceivedNotice(notice, System.nanoTime()));
    }

    void connected(long peer) {
        lastNotices.computeIfPresent(peer, (_, received) -> received.notice.status() == null ? received : null);
    }

    Evidence.@Nullable Exit exit(long peer) {
        ReceivedNotice received = lastNotices.get(peer);
        if (received == null || received.notice.status() == null) {
            return null;
        }
        ProcessNotice notice = received.notice;
        return new Evidence.Exit(notice.status(), notice.code(), notice.message(), PeerLink.millisSince(received.atNanos));
    }

    Evidence.@Nullable Shortage shortage(long peer) {
        ReceivedNotice received = lastNotices.get(peer);
        if (received == null || received.notice.status() != null) {
            return null;
        }
        long agoMillis = PeerLink.millisSince(received.atNanos);
        return agoMillis > SHORTAGE_MILLIS_MAX
                ? null
                : new Evidence.Shortage(received.notice.code(), received.notice.message(), agoMillis);
    }
}
