package dev.raftd.server.network.transport;

import dev.raftd.api.Evidence;
import dev.raftd.server.insight.inspect.RecentValues;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Keeps the last [ProcessNotice] of each peer. A notice expires if the peer is still sending messages 15 seconds later. An exit notice is
/// also dropped when the peer reconnects. Thread-safe.
final class PeerNotices {
    private static final int EXITS_WINDOW_SECONDS = 60;
    /// After this long without an exit, earlier exits no longer count.
    private static final long STABLE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private record ReceivedNotice(ProcessNotice notice, long atNanos) {}

    private record RecentExits(RecentValues counts, long lastNanos) {}

    private final ConcurrentHashMap<Long, ReceivedNotice> lastNotices = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<Long, RecentExits> exits = new ConcurrentHashMap<>();

    /// @param peer a member; notices from other senders are not kept, which bounds the number of notices
    void received(long peer, ProcessNotice notice) {
        // a member may still report a shortage while it exits
        lastNotices.merge(peer, new ReceivedNotice(notice, System.nanoTime()),
                (older, newer) -> older.notice.status() != null && notice.status() == null ? older : newer);
        if (notice.status() != null) {
            long nowNanos = System.nanoTime();
            exits.merge(peer, new RecentExits(new RecentValues(Long::sum, EXITS_WINDOW_SECONDS), nowNanos),
                    (older, _) -> new RecentExits(older.counts, nowNanos)).counts.add(1, nowNanos);
        }
    }

    /// See [Evidence.Link#exits].
    int exits(long peer, long nowNanos) {
        RecentExits recent = exits.get(peer);
        return recent == null || nowNanos - recent.lastNanos >= STABLE_NANOS ? 0 : (int) recent.counts.at(nowNanos);
    }

    void connected(long peer) {
        lastNotices.computeIfPresent(peer, (_, received) -> received.notice.status() == null ? received : null);
    }

    /// The shortage has ended, or the exit notice came from a second process with the same id.
    void heard(long peer, long nowNanos) {
        ReceivedNotice received = lastNotices.get(peer);
        if (received != null && TimeUnit.NANOSECONDS.toMillis(nowNanos - received.atNanos) > Evidence.Shortage.VALID_MILLIS) {
            lastNotices.remove(peer, received);
        }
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
        return new Evidence.Shortage(received.notice.code(), received.notice.message(), PeerLink.millisSince(received.atNanos));
    }
}
