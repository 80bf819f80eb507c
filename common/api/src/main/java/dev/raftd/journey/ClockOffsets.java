package dev.raftd.journey;

import dev.raftd.api.Journey.JourneyClock;
import dev.raftd.api.JourneyPart.JourneyExchange;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.api.JourneyPart;
import org.jspecify.annotations.Nullable;

/// Estimates how far a member's clock is ahead of the leader's, from messages in both directions.
///
///     leader    sent ────────┐                   ┌──> received       member's clock − leader's
///     member                 └──> received … sent ┘                    <= received − sent of every message to the member
///                                                                      >= sent − received of every message from the member
///
/// The offset is the midpoint between the tightest upper and lower bound, and the error is half the distance between them. The two bounds
/// may come from different exchanges, which makes the estimate better than that of the best single exchange. Clocks drift, so messages long
/// before or after the entry give weaker bounds. If a clock was adjusted in between, the bounds may contradict each other; then the
/// exchange with the smallest error is used.
final class ClockOffsets {
    /// Assumed maximum clock drift: one part in 10,000, that is 100 ppm.
    private static final long DRIFT_DIVISOR = 10_000;
    private static final long UNBOUNDED = Long.MAX_VALUE / 4;
    private static final long NONE = Long.MIN_VALUE;

    private final JourneyPart leader;
    private final JourneyPart member;
    private long lower = -UNBOUNDED;
    private long upper = UNBOUNDED;
    private long bestExchangeWidth = UNBOUNDED;
    private long bestExchangeOffset;
    private int exchanges;

    private ClockOffsets(JourneyPart leader, JourneyPart member) {
        this.leader = leader;
        this.member = member;
    }

    /// Returns null unless there are messages in both directions.
    static @Nullable JourneyClock compare(JourneyPart leader, JourneyPart member) {
        ClockOffsets clocks = new ClockOffsets(leader, member);
        clocks.boundByExchanges();
        clocks.boundByEntryMessages();
        return clocks.result();
    }

    private void boundByExchanges() {
        long appendedNanos = stageNanos(leader, Stage.APPENDED, 0, 0);
        for (JourneyExchange leaderSide : leader.exchanges()) {
            JourneyExchange memberSide = leaderSide.peer() == member.member() ? counterpart(leaderSide) : null;
            if (memberSide != null) {
                long drift = Math.abs(leaderSide.sentNanos() - appendedNanos) / DRIFT_DIVISOR;
                long high = epochNanos(member, memberSide.receivedNanos()) - epochNanos(leader, leaderSide.sentNanos()) + drift;
                long low = epochNanos(member, memberSide.sentNanos()) - epochNanos(leader, leaderSide.receivedNanos()) - drift;
                tighten(low, high);
                exchanges++;
                if (high >= low && high - low < bestExchangeWidth) {
                    bestExchangeWidth = high - low;
                    bestExchangeOffset = midpoint(low, high);
                }
            }
        }
    }

    private @Nullable JourneyExchange counterpart(JourneyExchange leaderSide) {
        for (JourneyExchange e : member.exchanges()) {
            if (e.index() == leaderSide.index() && e.term() == leaderSide.term() && e.peer() == leader.member()) {
                return e;
            }
        }
        return null;
    }

    /// Uses the messages that carried the entry itself, even if they have no matching response.
    private void boundByEntryMessages() {
        boundAbove(Stage.SENT, Stage.APPEND_RECEIVED);
        // Only a member that committed the entry as leader records a peer. Any other member learns of the commit from the leader.
        if (stagePeer(leader, Stage.COMMITTED) != 0 && stagePeer(member, Stage.COMMITTED) == 0) {
            boundAbove(Stage.COMMITTED, Stage.COMMITTED);
        }
        boundBelow(Stage.FORWARDED, Stage.PROPOSAL_RECEIVED);
        boundBelow(Stage.ACK_SENT, Stage.ACK_RECEIVED);
    }

    private void boundAbove(Stage sent, Stage received) {
        long from = stageNanos(leader, sent, sent == Stage.SENT ? member.member() : 0, NONE);
        long to = stageNanos(member, received, received == Stage.APPEND_RECEIVED ? leader.member() : 0, NONE);
        if (from != NONE && to != NONE) {
            tighten(-UNBOUNDED, epochNanos(member, to) - epochNanos(leader, from));
        }
    }

    private void boundBelow(Stage sent, Stage received) {
        long from = stageNanos(member, sent, sent == Stage.ACK_SENT ? leader.member() : 0, NONE);
        long to = stageNanos(leader, received, member.member(), NONE);
        if (from != NONE && to != NONE) {
            tighten(epochNanos(member, from) - epochNanos(leader, to), UNBOUNDED);
        }
    }

    /// @param peer 0 for any
    private static long stageNanos(JourneyPart part, Stage stage, long peer, long otherwise) {
        for (JourneyStage s : part.stages()) {
            if (s.stage().equals(stage.toString()) && (peer == 0 || s.peer() == peer)) {
                return s.nanos();
            }
        }
        return otherwise;
    }

    private static long stagePeer(JourneyPart part, Stage stage) {
        return part.stages().stream().filter(s -> s.stage().equals(stage.toString())).mapToLong(JourneyStage::peer).findFirst().orElse(0);
    }

    private void tighten(long low, long high) {
        lower = Math.max(lower, low);
        upper = Math.min(upper, high);
    }

    private @Nullable JourneyClock result() {
        boolean bounded = lower > -UNBOUNDED && upper < UNBOUNDED;
        if (bounded && lower <= upper) {
            return clock(midpoint(lower, upper), halfRoundedUp(upper - lower));
        }
        return bestExchangeWidth < UNBOUNDED ? clock(bestExchangeOffset, halfRoundedUp(bestExchangeWidth)) : null;
    }

    /// Adds each member's own clock uncertainty to the error.
    private JourneyClock clock(long offsetNanos, long errorNanos) {
        return new JourneyClock(offsetNanos, errorNanos + leader.originErrorNanos() + member.originErrorNanos(), exchanges);
    }

    /// Converts a part's time to nanoseconds since 1970 by its own clock.
    static long epochNanos(JourneyPart part, long nanos) {
        return part.originMicros() * 1_000 + nanos;
    }

    private static long midpoint(long low, long high) {
        return low + (high - low) / 2;
    }

    private static long halfRoundedUp(long nanos) {
        return (nanos + 1) / 2;
    }
}
