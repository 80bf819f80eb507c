package dev.raftd.server.replica.lease;

import dev.raftd.Invariant;
import dev.raftd.server.store.kv.Command.CheckpointLeases;
import dev.raftd.server.store.kv.Command.CheckpointLeases.IdleLease;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.LeaseCheckpoints;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Decides when a leader updates the [LeaseCheckpoints], during one term. Confined to the raft loop.
///
///     no checkpoint ── idle for a while ──> checkpoint ── renewed: one entry, then the response ──> no checkpoint
///
/// A lease that this leader has renewed counts as idle after half of its time to live, so regular keep-alives cause no entries. Any other
/// lease counts as idle after a second, so that its time passes even if every term is short. For the same reason, the checkpoints' clock
/// advances once a second at the start of a term, and less often later.
///
/// Only one checkpoint is in flight at a time.
public final class CheckpointSchedule {
    /// Maximum number of idle leases, and of renewals, in one entry.
    private static final int LEASES_MAX = 1_000;
    private static final long FIRST_INTERVAL_MILLIS = 1_000;

    private static final class TrackedLease {
        final Lease lease;
        /// When the time to live ends, without the extension after a leader change.
        long endTick;
        long idleTick;
        /// Whether the store has a checkpoint of the lease, or may get one from an entry that was proposed.
        boolean mayHaveCheckpoint;

        TrackedLease(Lease lease, long endTick) {
            this.lease = lease;
            this.endTick = endTick;
        }
    }

    private record Renewal(long lease, Consumer<Boolean> done) {}

    private final long term;
    private final long startTick;
    private final long startMillis;
    private final long tickMillis;
    private final long intervalTicks;
    private final long firstIntervalTicks;
    private final Map<Long, TrackedLease> leases = new HashMap<>();
    /// The leases that need a checkpoint once they are idle.
    private final TreeSet<TrackedLease> byIdleTick = new TreeSet<>(
            Comparator.<TrackedLease>comparingLong(t -> t.idleTick).thenComparingLong(t -> t.lease.id()));
    private final ArrayDeque<Renewal> waiting = new ArrayDeque<>();
    private List<Renewal> renewalsInFlight = List.of();
    private @Nullable CheckpointLeases inFlight;
    private int checkpointCount;
    private long nextTick;

    /// @param startMillis the checkpoints' clock in the store, after all entries of earlier terms
    CheckpointSchedule(long term, long startTick, long startMillis, LeaseClock.Timing timing) {
        this.term = term;
        this.startTick = startTick;
        this.startMillis = startMillis;
        tickMillis = timing.tickMillis();
        intervalTicks = Math.ceilDiv(timing.checkpointMillis(), tickMillis);
        firstIntervalTicks = Math.min(intervalTicks, Math.ceilDiv(FIRST_INTERVAL_MILLIS, tickMillis));
        nextTick = startTick + firstIntervalTicks;
    }

    void add(Lease lease, long tick, long endTick, boolean hasCheckpoint) {
        TrackedLease tracked = new TrackedLease(lease, endTick);
        leases.put(lease.id(), tracked);
        if (hasCheckpoint) {
            setMayHaveCheckpoint(tracked, true);
        } else {
            schedule(tracked, tick + firstIntervalTicks);
        }
    }

    /// The term whose leader measures the time.
    public long term() {
        return term;
    }

    /// When the time that a client may rely on ends. It is kept apart from the deadline in [LeaseClock], so each checks the other.
    long endTick(long lease) {
        return Objects.requireNonNull(leases.get(lease)).endTick;
    }

    void remove(long lease) {
        TrackedLease tracked = leases.remove(lease);
        if (tracked != null) {
            byIdleTick.remove(tracked);
            setMayHaveCheckpoint(tracked, false);
        }
    }

    private void schedule(TrackedLease tracked, long idleTick) {
        byIdleTick.remove(tracked);
        tracked.idleTick = idleTick;
        byIdleTick.add(tracked);
    }

    private void setMayHaveCheckpoint(TrackedLease tracked, boolean value) {
        checkpointCount += Boolean.compare(value, tracked.mayHaveCheckpoint);
        tracked.mayHaveCheckpoint = value;
        Invariant.check(checkpointCount >= 0 && checkpointCount <= leases.size(), "%d of %d leases have a checkpoint", checkpointCount,
                leases.size());
    }

    /// See [LeaseClock#prepareRenewal].
    void prepareRenewal(long lease, long tick) {
        TrackedLease tracked = Objects.requireNonNull(leases.get(lease));
        if (tracked.idleTick < tick + firstIntervalTicks) {
            schedule(tracked, tick + firstIntervalTicks);
        }
        if (tracked.mayHaveCheckpoint) {
            waiting.add(new Renewal(lease, _ -> {}));
        }
    }

    void renewed(long lease, long tick, long endTick) {
        TrackedLease tracked = leases.get(lease);
        if (tracked != null) {
            tracked.endTick = Math.max(tracked.endTick, endTick);
            schedule(tracked, tick + Math.max(firstIntervalTicks, (tracked.endTick - tick) / 2));
        }
    }

    /// See [LeaseClock#whenRenewalIsSafe].
    void whenRenewalIsSafe(long lease, Consumer<Boolean> done) {
        TrackedLease tracked = leases.get(lease);
        if (tracked != null && tracked.mayHaveCheckpoint) {
            waiting.add(new Renewal(lease, done));
        } else {
            done.accept(true);
        }
    }

    /// The command to propose now, null for none. The caller must report its outcome to [#completed].
    ///
    /// @param onlyForRenewals whether to write nothing unless a renewal waits for it
    public @Nullable CheckpointLeases due(long tick, boolean onlyForRenewals) {
        boolean isRoutine = !onlyForRenewals && intervalTicks > 0 && tick >= nextTick && (checkpointCount > 0 || hasIdleLease(tick));
        if (inFlight != null || (!isRoutine && waiting.isEmpty())) {
            return null;
        }
        renewalsInFlight = new ArrayList<>();
        Set<Long> renewed = new TreeSet<>();
        while (!waiting.isEmpty() && renewalsInFlight.size() < LEASES_MAX) {
            renewalsInFlight.add(waiting.remove());
            renewed.add(renewalsInFlight.getLast().lease);
        }
        List<IdleLease> idle = isRoutine ? takeIdleLeases(tick) : List.of();
        if (isRoutine) {
            nextTick = tick + (hasIdleLease(tick) ? 1 : Math.clamp((tick - startTick) / 2, firstIntervalTicks, intervalTicks));
        }
        // the first tick of the term may have followed its start at once
        inFlight = new CheckpointLeases(term, millisAt(Math.max(startTick, tick - 1)), List.copyOf(renewed), idle);
        return inFlight;
    }

    private boolean hasIdleLease(long tick) {
        return !byIdleTick.isEmpty() && byIdleTick.first().idleTick <= tick;
    }

    private List<IdleLease> takeIdleLeases(long tick) {
        List<IdleLease> idle = new ArrayList<>();
        while (idle.size() < LEASES_MAX && hasIdleLease(tick)) {
            TrackedLease tracked = byIdleTick.removeFirst();
            setMayHaveCheckpoint(tracked, true);
            idle.add(new IdleLease(tracked.lease.id(), tracked.lease.grantIndex(), millisAt(tracked.endTick)));
        }
        return idle;
    }

    private long millisAt(long tick) {
        return startMillis + (tick - startTick) * tickMillis;
    }

    /// Reports the outcome of the command from [#due].
    ///
    /// @param isApplied false if it was not applied, or may still be applied
    public void completed(boolean isApplied) {
        CheckpointLeases command = inFlight;
        if (command == null) {
            return;
        }
        if (isApplied) {
            command.renewed().forEach(lease -> update(lease, tracked -> setMayHaveCheckpoint(tracked, false)));
            command.idle().forEach(lease -> update(lease.id(), tracked -> setMayHaveCheckpoint(tracked, true)));
            addRenewalsWithoutCheckpoint();
            answerRenewals(true);
        } else {
            command.idle().forEach(lease -> update(lease.id(), tracked -> schedule(tracked, tracked.idleTick)));
            failRenewals();
        }
    }

    /// These renewals were confirmed while the entry that removes their checkpoint was in flight, and need no second one.
    private void addRenewalsWithoutCheckpoint() {
        for (int left = waiting.size(); left > 0; left--) {
            Renewal renewal = waiting.remove();
            TrackedLease tracked = leases.get(renewal.lease);
            (tracked == null || tracked.mayHaveCheckpoint ? waiting : renewalsInFlight).add(renewal);
        }
    }

    private void update(long lease, Consumer<TrackedLease> change) {
        TrackedLease tracked = leases.get(lease);
        if (tracked != null) {
            change.accept(tracked);
        }
    }

    /// Fails all renewals that wait for an entry, and forgets the entry in flight.
    void failRenewals() {
        renewalsInFlight = new ArrayList<>(renewalsInFlight);
        renewalsInFlight.addAll(waiting);
        waiting.clear();
        answerRenewals(false);
    }

    private void answerRenewals(boolean isSafe) {
        List<Renewal> answered = renewalsInFlight;
        renewalsInFlight = List.of();
        inFlight = null;
        answered.forEach(renewal -> renewal.done.accept(isSafe));
    }
}
