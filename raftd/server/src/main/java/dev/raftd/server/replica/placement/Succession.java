package dev.raftd.server.replica.placement;

import dev.raftd.api.Placement;
import dev.raftd.api.Placement.Availability;
import dev.raftd.api.Ranking;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Decides to which member a leader transfers its leadership, and when it does so without being asked.
///
/// A leader gives way to a ready member if it is drained itself. It gives way to a higher priority, or to a much shorter round trip, once
/// that member has kept up for its probation, which grows each time it fails as a leader.
///
/// Has no clock and does no I/O.
public final class Succession {
    /// A predecessor that leaves within this many election timeouts transferred its leadership only because it was stopping.
    private static final int PREDECESSOR_TIMEOUTS = 3;
    /// A leader believes that it is distant only after measuring for this many election timeouts, because processes that have just started
    /// on a busy machine respond slowly. Load never shortens a round trip, so an heir needs no such time.
    private static final int MEASURING_TIMEOUTS = 15;

    /// Another voter that the leader has heard from recently.
    ///
    /// @param match       the last index that it has acknowledged
    /// @param isStreaming whether it receives entries as they are appended, rather than probes or a snapshot
    public record Heir(Placement placement, long match, boolean isStreaming) {
        long id() {
            return placement.id();
        }
    }

    /// What a leader knows at one moment.
    public record Leadership(Placement own, long lastIndex, List<Heir> heirs) {}

    /// A transfer that is due.
    ///
    /// @param reason a clause for the log
    public record Transfer(long to, String reason) {}

    /// Measures how long a follower takes to acknowledge the leader's last entry.
    private static final class Pace {
        private long awaitedIndex;
        private long awaitedSinceTick;
        private boolean keepsUp;
        /// Since when it has kept up and been ready.
        private long steadySinceTick;

        Pace(long lastIndex, long tick) {
            awaitedIndex = lastIndex;
            awaitedSinceTick = tick;
            steadySinceTick = tick;
        }

        void ticked(Heir heir, long lastIndex, long tick, long lagTicksMax) {
            boolean isInTime = tick - awaitedSinceTick <= lagTicksMax;
            if (heir.match >= awaitedIndex) {
                keepsUp = true;
                awaitedIndex = lastIndex;
                awaitedSinceTick = tick;
            }
            keepsUp &= isInTime && heir.isStreaming;
            if (!keepsUp || heir.placement.availability() != Availability.READY) {
                steadySinceTick = tick;
            }
        }
    }

    private final long self;
    private final long tickMillis;
    private final int electionTicks;
    private final LeaderFailures failures;
    private final Map<Long, Pace> paces = new HashMap<>();
    /// The last known leader, its term, and when this member learned of it.
    private long leader;
    private long leaderTerm;
    private long leaderSinceTick;
    /// The member that transferred the leadership to this one although it could have kept it; 0 for none.
    private long chosenBy;
    /// The target of this member's unfinished transfer; 0 for none.
    private long target;
    /// For how long this member has known its round trip to a majority.
    private long measuredTicks;

    public Succession(long self, long tickMillis, int electionTicks) {
        this.self = self;
        this.tickMillis = tickMillis;
        this.electionTicks = electionTicks;
        failures = new LeaderFailures(electionTicks);
    }

    /// Call it at each tick.
    public void measured(Placement own) {
        measuredTicks = own.majorityMillis() < 0 ? 0 : measuredTicks + 1;
    }

    /// Call it at each tick at which a leader is known.
    ///
    /// @param transferTerm the highest term in which, as far as this member knows, a campaign was requested by a transfer
    public void observe(long currentLeader, long term, long transferTerm, long tick) {
        if (term == leaderTerm) {
            return;
        }
        if (leader != 0 && transferTerm <= leaderTerm) {
            failures.add(leader, tick);
        }
        if (target != 0 && target != currentLeader) {
            failures.add(target, tick);
        }
        chosenBy = transferTerm == term ? leader : 0;
        leader = currentLeader;
        leaderTerm = term;
        leaderSinceTick = tick;
        target = 0;
        paces.clear();
    }

    /// Called when this member gives up its leadership because of a fault of its own.
    public void failed(long tick) {
        if (!hasFailedRecently(tick)) {
            failures.add(self, tick);
        }
    }

    /// Whether this member should not attract the leadership yet.
    public boolean hasFailedRecently(long tick) {
        return failures.hasFailedRecently(self, tick);
    }

    /// The member to which a leader that must leave transfers its leadership; 0 if there is none. Writes wait until the successor has all
    /// entries, so the ranking applies only to those that keep up.
    public long successor(Leadership now, long tick) {
        Ranking ranking = rank(now.heirs);
        Comparator<Heir> bestFirst = Comparator.<Heir>comparingLong(heir -> isCaughtUp(heir, now) ? 0 : now.lastIndex - heir.match)
                .thenComparing(heir -> heir.placement.availability())
                .thenComparing(heir -> failures.hasFailedRecently(heir.id(), tick))
                .thenComparing(Heir::id, ranking::compare);
        return now.heirs.stream().min(bestFirst).map(Heir::id).orElse(0L);
    }

    private static Ranking rank(List<Heir> heirs) {
        return Ranking.of(heirs.stream().map(Heir::placement).toList());
    }

    private boolean isCaughtUp(Heir heir, Leadership now) {
        Pace pace = paces.get(heir.id());
        return heir.match >= now.lastIndex || (pace != null && pace.keepsUp);
    }

    /// Call it at each tick at which this member leads and no transfer runs. The caller must start the transfer that it returns.
    public @Nullable Transfer ticked(Leadership now, long tick) {
        if (target != 0) {
            failures.add(target, tick);
            paces.remove(target);
            target = 0;
        }
        measure(now, tick);
        if (tick - leaderSinceTick <= (long) PREDECESSOR_TIMEOUTS * electionTicks
                && now.heirs.stream().noneMatch(heir -> heir.id() == chosenBy && hadAChoice(heir.placement, now.own))) {
            chosenBy = 0;
        }
        Transfer due = due(now, tick);
        target = due == null ? 0 : due.to;
        return due;
    }

    private static boolean hadAChoice(Placement predecessor, Placement own) {
        return predecessor.availability() == Availability.READY && predecessor.leaderPriority() >= own.leaderPriority();
    }

    private void measure(Leadership now, long tick) {
        paces.keySet().retainAll(now.heirs.stream().map(Heir::id).toList());
        for (Heir heir : now.heirs) {
            // a distant member's acknowledgements are late even if it has the entries
            long distanceMillis = Math.max(0, Math.max(heir.placement.majorityMillis(), now.own.majorityMillis()));
            long lagTicksMax = electionTicks / 2 + Math.min(electionTicks, Math.ceilDiv(distanceMillis, tickMillis));
            paces.computeIfAbsent(heir.id(), _ -> new Pace(now.lastIndex, tick)).ticked(heir, now.lastIndex, tick, lagTicksMax);
        }
    }

    private @Nullable Transfer due(Leadership now, long tick) {
        boolean isDrained = now.own.availability() == Availability.DRAINED;
        List<Heir> eligible = now.heirs.stream().filter(heir -> steadyTicks(heir, tick) >= neededTicks(heir, isDrained, tick)).toList();
        Heir first = eligible.stream().min(Comparator.comparing(Heir::id, rank(eligible)::compare)).orElse(null);
        if (first == null) {
            return null;
        }
        Placement best = first.placement;
        if (isDrained) {
            return new Transfer(best.id(), "this member is drained");
        }
        if (best.leaderPriority() > now.own.leaderPriority()) {
            return new Transfer(best.id(), "its leader priority is " + best.leaderPriority() + ", and this member's is "
                    + now.own.leaderPriority());
        }
        boolean isMeasured = measuredTicks >= (long) MEASURING_TIMEOUTS * electionTicks;
        if (isMeasured && chosenBy == 0 && best.leaderPriority() == now.own.leaderPriority() && Ranking.isMuchNearer(best, now.own)) {
            return new Transfer(best.id(), "it reaches a majority in " + best.majorityMillis() + " ms, and this member in "
                    + now.own.majorityMillis() + " ms");
        }
        return null;
    }

    private long steadyTicks(Heir heir, long tick) {
        Pace pace = paces.get(heir.id());
        return pace == null ? 0 : tick - pace.steadySinceTick;
    }

    /// An operator waits for a drain, so only a member that has just failed must prove itself first.
    private long neededTicks(Heir heir, boolean isDrained, long tick) {
        return isDrained && !failures.hasFailedRecently(heir.id(), tick) ? 1 : failures.probationTicks(heir.id(), tick);
    }
}
