package dev.raftd.server.lease;

import dev.raftd.server.kv.Lease;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The deadlines of all leases while this member is the leader.
public final class LeaseClock {
    /// The lifetime of a lease.
    ///
    /// @param grantedSeconds   time to live after a keep-alive
    /// @param remainingSeconds time until the lease expires, rounded down
    public record LeaseTime(long id, long grantedSeconds, long remainingSeconds) {}

    /// Maximum number of leases whose expiry is proposed but not applied yet, so that a mass expiry does not delay other writes.
    private static final int EXPIRING_MAX = 1_000;
    private static final Comparator<Timer> BY_DEADLINE = Comparator.<Timer>comparingLong(t -> t.deadlineTick)
            .thenComparingLong(t -> t.lease.id());

    private static final class Timer {
        private final Lease lease;
        private long deadlineTick;
        /// Whether the expiry has been proposed, so that the lease can no longer be renewed.
        private boolean expiring;

        private Timer(Lease lease, long deadlineTick) {
            this.lease = lease;
            this.deadlineTick = deadlineTick;
        }
    }

    private final long tickMillis;
    private final int retryTicks;
    private final Map<Long, Timer> timers = new HashMap<>();
    /// The timers that are not expiring.
    private final TreeSet<Timer> byDeadline = new TreeSet<>(BY_DEADLINE);
    /// The expiring timers; their deadline is the time of the next retry.
    private final TreeSet<Timer> retries = new TreeSet<>(BY_DEADLINE);
    private boolean leading;
    private long tick;

    /// @param retryTicks ticks after which the expiry is proposed again if the lease still exists
    public LeaseClock(long tickMillis, int retryTicks) {
        this.tickMillis = tickMillis;
        this.retryTicks = retryTicks;
    }

    /// Called when this member becomes the leader: every lease gets its full time to live.
    public void lead(Collection<Lease> leases) {
        follow();
        leading = true;
        leases.forEach(this::granted);
    }

    /// Called when this member is no longer the leader.
    public void follow() {
        leading = false;
        timers.clear();
        byDeadline.clear();
        retries.clear();
    }

    public void granted(Lease lease) {
        if (leading) {
            Timer timer = new Timer(lease, tick + ticks(lease));
            timers.put(lease.id(), timer);
            byDeadline.add(timer);
        }
    }

    /// The time to live in ticks: rounded up, plus one because the next tick may be about to happen.
    private long ticks(Lease lease) {
        return (lease.ttlSeconds() * 1_000 + tickMillis - 1) / tickMillis + 1;
    }

    /// Called when the store has deleted the lease.
    public void ended(long lease) {
        Timer timer = timers.remove(lease);
        if (timer != null) {
            (timer.expiring ? retries : byDeadline).remove(timer);
        }
    }

    /// Advances the time. Call it again with the same tick after leases have ended, because more may then expire.
    ///
    /// @return leases that have expired and must now be proposed for deletion
    public List<Lease> ticked(long now) {
        tick = now;
        List<Lease> expired = new ArrayList<>();
        for (Timer timer = pollDue(); timer != null; timer = pollDue()) {
            expired.add(timer.lease);
            timer.expiring = true;
            timer.deadlineTick = tick + retryTicks;
            retries.add(timer);
        }
        return expired;
    }

    /// Removes and returns the earliest timer whose expiry can be proposed now; null if there is none.
    private @Nullable Timer pollDue() {
        boolean mayAdd = !byDeadline.isEmpty() && retries.size() < EXPIRING_MAX;
        boolean isNewFirst = mayAdd && (retries.isEmpty() || BY_DEADLINE.compare(byDeadline.first(), retries.first()) < 0);
        TreeSet<Timer> next = isNewFirst ? byDeadline : retries;
        return next.isEmpty() || next.first().deadlineTick > tick ? null : next.pollFirst();
    }

    /// Renews a lease. An overdue lease can be renewed until its expiry is proposed.
    ///
    /// @param requestTick the tick at which the client's request arrived; the new time to live starts there
    /// @return false if the lease does not exist or has expired
    public boolean renew(long lease, long requestTick) {
        Timer timer = timers.get(lease);
        if (timer == null || timer.expiring) {
            return false;
        }
        byDeadline.remove(timer);
        timer.deadlineTick = Math.max(timer.deadlineTick, requestTick + ticks(timer.lease));
        byDeadline.add(timer);
        return true;
    }

    /// Returns null if the lease does not exist or has expired.
    public @Nullable LeaseTime time(long lease) {
        Timer timer = timers.get(lease);
        return timer == null || timer.expiring
                ? null
                : new LeaseTime(lease, timer.lease.ttlSeconds(), remainingSeconds(timer));
    }

    /// Always less than the time to live, even right after the grant. etcd's clients expect this.
    private long remainingSeconds(Timer timer) {
        return Math.max(0, (timer.deadlineTick - tick - 1) * tickMillis - 1) / 1_000;
    }
}
