package dev.raftd.server.replica.lease;

import dev.raftd.Invariant;
import dev.raftd.server.insight.space.ExpiryCounter;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.LeaseCheckpoints;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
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
    /// The usual time until a held lease is released.
    private static final int HOLD_TICKS = 3;
    /// No deadline overflows, whatever time to live an entry has.
    private static final long MILLIS_MAX = Long.MAX_VALUE / 4;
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

    /// @param electionTicks    the election timeout: the extension after a leader change, and the time after which an expiry is proposed
    ///                         again if the lease still exists
    /// @param checkpointMillis the longest time between two checkpoints; 0 to write none
    public record Timing(long tickMillis, int electionTicks, long checkpointMillis) {}

    private final Timing timing;
    private final long tickMillis;
    private final int retryTicks;
    private final Map<Long, Timer> timers = new HashMap<>();
    /// The timers that are not expiring.
    private final TreeSet<Timer> byDeadline = new TreeSet<>(BY_DEADLINE);
    /// The expiring timers; their deadline is the time of the next retry.
    private final TreeSet<Timer> retries = new TreeSet<>(BY_DEADLINE);
    /// Null unless this member leads.
    private @Nullable CheckpointSchedule checkpoints;
    private long tick;
    private final ExpiryCounter expiries = new ExpiryCounter();
    private final LeaseHolds holds = new LeaseHolds();

    public LeaseClock(Timing timing) {
        this.timing = timing;
        tickMillis = timing.tickMillis;
        retryTicks = timing.electionTicks;
    }

    /// Called when this member leads and has applied all entries of earlier terms. Every lease gets the time that its checkpoint shows, or
    /// else its full time to live. As in etcd, it also gets one election timeout, in which its client can find the new leader.
    public void lead(long term, Collection<Lease> leases, LeaseCheckpoints stored) {
        follow();
        checkpoints = new CheckpointSchedule(term, tick, stored.clockMillis(), timing);
        for (Lease lease : leases) {
            OptionalLong remaining = stored.remainingMillis(lease);
            start(lease, ticks(remaining.orElse(lease.ttlSeconds() * 1_000)), timing.electionTicks, remaining.isPresent());
        }
    }

    /// Called when this member's term as the leader has ended.
    public void follow() {
        CheckpointSchedule ended = checkpoints;
        checkpoints = null;
        timers.clear();
        byDeadline.clear();
        retries.clear();
        holds.clear();
        if (ended != null) {
            ended.failRenewals();
        }
    }

    /// The checkpoints of this member's term; null before [#lead] and after [#follow].
    public @Nullable CheckpointSchedule checkpoints() {
        return checkpoints;
    }

    /// Counts the expiries that the store applies, on followers too. Thread-safe.
    public ExpiryCounter expiries() {
        return expiries;
    }

    /// Thread-safe.
    public LeaseHolds holds() {
        return holds;
    }

    public void granted(Lease lease) {
        start(lease, ticks(lease), 0, false);
    }

    private void start(Lease lease, long ticks, long extraTicks, boolean hasCheckpoint) {
        if (checkpoints != null) {
            Timer timer = new Timer(lease, tick + ticks + extraTicks);
            timers.put(lease.id(), timer);
            byDeadline.add(timer);
            checkpoints.add(lease, tick, tick + ticks, hasCheckpoint);
        }
    }

    private long ticks(Lease lease) {
        return ticks(lease.ttlSeconds() * 1_000);
    }

    /// A duration in ticks: rounded up, plus one because the next tick may be about to happen.
    private long ticks(long millis) {
        return (Math.min(millis, MILLIS_MAX) + tickMillis - 1) / tickMillis + 1;
    }

    /// Called when the store has deleted the lease.
    public void ended(long lease) {
        holds.forget(lease);
        Timer timer = timers.remove(lease);
        if (timer != null) {
            (timer.expiring ? retries : byDeadline).remove(timer);
        }
        if (checkpoints != null) {
            checkpoints.remove(lease);
        }
    }

    /// Advances the time. Call it again with the same tick after leases have ended, because more may then expire.
    ///
    /// @return leases that have expired and must now be proposed for deletion
    public List<Lease> ticked(long now) {
        return ticked(now, _ -> false);
    }

    /// Like [#ticked(long)], but some leases stay alive and renewable until they are released in [#holds].
    public List<Lease> ticked(long now, Predicate<Lease> needsRelease) {
        Invariant.check(now >= tick, "the clock of the leases goes back from tick %d to %d", tick, now);
        Invariant.check(timers.size() == byDeadline.size() + retries.size(), "%d leases have %d deadlines and %d retries", timers.size(),
                byDeadline.size(), retries.size());
        tick = now;
        List<Lease> expired = new ArrayList<>();
        for (Timer timer = pollDue(); timer != null; timer = pollDue()) {
            if (!timer.expiring && needsRelease.test(timer.lease) && holds.holds(timer.lease.id())) {
                timer.deadlineTick = tick + HOLD_TICKS;
                byDeadline.add(timer);
                continue;
            }
            Invariant.check(checkpoints != null && checkpoints.endTick(timer.lease.id()) <= tick, "lease %x expires early, at tick %d",
                    timer.lease.id(), tick);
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

    /// Called when a renewal arrives. The lease gets no new checkpoint, and an existing one is removed while the leadership is being
    /// confirmed. That saves a round trip to the followers.
    public void prepareRenewal(long lease) {
        if (checkpoints != null && time(lease) != null) {
            checkpoints.prepareRenewal(lease, tick);
        }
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
        holds.forget(lease);
        byDeadline.remove(timer);
        timer.deadlineTick = Math.max(timer.deadlineTick, requestTick + ticks(timer.lease));
        byDeadline.add(timer);
        if (checkpoints != null) {
            checkpoints.renewed(lease, tick, requestTick + ticks(timer.lease));
        }
        return true;
    }

    /// Waits until a later leader would honour a renewal. If the lease has a checkpoint, that takes an entry which removes it.
    ///
    /// @param done receives false if the renewal must not be confirmed
    public void whenRenewalIsSafe(long lease, Consumer<Boolean> done) {
        if (checkpoints == null) {
            done.accept(false);
        } else {
            Timer timer = timers.get(lease);
            Invariant.check(timer == null || !timer.expiring, "the renewal of lease %x is confirmed after its expiry was proposed", lease);
            Invariant.check(timer == null || timer.deadlineTick - retryTicks - HOLD_TICKS <= Math.max(tick, checkpoints.endTick(lease)),
                    "a checkpoint of lease %x would show less time than it has left", lease);
            checkpoints.whenRenewalIsSafe(lease, done);
        }
    }

    /// Returns null unless the lease's expiry has been proposed. Until that is applied, another leader could still renew the lease.
    public @Nullable Lease expiring(long lease) {
        Timer timer = timers.get(lease);
        return timer != null && timer.expiring ? timer.lease : null;
    }

    /// Returns null if the lease does not exist or has expired.
    public @Nullable LeaseTime time(long lease) {
        Timer timer = timers.get(lease);
        return timer == null || timer.expiring
                ? null
                : new LeaseTime(lease, timer.lease.ttlSeconds(), remainingSeconds(timer));
    }

    /// Less than the time to live even right after the grant, because etcd's clients expect this.
    private long remainingSeconds(Timer timer) {
        return Math.max(0, (timer.deadlineTick - tick - 1) * tickMillis - 1) / 1_000;
    }
}
