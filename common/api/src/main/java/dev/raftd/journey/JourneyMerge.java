package dev.raftd.journey;

import dev.raftd.MemberIds;
import dev.raftd.api.Journey.JourneyClock;
import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey.JourneyMissing;
import dev.raftd.api.Journey.JourneyQuorum;
import dev.raftd.api.Journey.JourneyStep;
import dev.raftd.api.Journey;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.api.JourneyPart;
import dev.raftd.journey.JourneyTimeline.StagePoint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Merges the timestamps that each member recorded for an entry (its part) into one journey.
///
/// The causal order of the stages, where `L` is the leader, `F` a follower, and `P` the member that received the request:
///
///     P.received, P.proposed, (P.forwarded ──> L.proposal-received,) L.appended, L.sent(F) ──> F.append-received, F.appended,
///     F.write-begun, F.synced, F.ack-sent ──> L.ack-received(F), L.committed ──> F.committed, F.applied; P.applied, P.answered; F.reported
public final class JourneyMerge {
    private static final long NO_MEMBER = 0;
    private static final long CLOCK_ERROR_NANOS_MAX = 250_000_000;

    private final long leader;
    private final @Nullable JourneyPart leaderPart;
    private final List<JourneyPart> parts;
    private final TreeMap<Long, JourneyClock> clocks = new TreeMap<>(Long::compareUnsigned);
    private final JourneyTimeline timeline = new JourneyTimeline();
    private final List<String> notes = new ArrayList<>();

    private JourneyMerge(List<JourneyPart> parts) {
        this.parts = parts;
        leader = leader(parts);
        leaderPart = parts.stream().filter(p -> p.member() == leader).findFirst().orElse(null);
    }

    /// A part counts as missing if its term differs from the committed entry's.
    ///
    /// @param parts   parts for one index, at least one
    /// @param missing members that returned no part
    public static Journey of(List<JourneyPart> parts, List<JourneyMissing> missing) {
        long term = parts.stream().filter(p -> has(p, Stage.COMMITTED)).mapToLong(JourneyPart::term).max()
                .orElse(parts.stream().mapToLong(JourneyPart::term).max().orElseThrow());
        List<JourneyMissing> absent = new ArrayList<>(missing);
        parts.stream().filter(p -> p.term() != term)
                .forEach(p -> absent.add(new JourneyMissing(p.member(), "has a different entry at this index, of term " + p.term())));
        absent.sort(Comparator.comparing(JourneyMissing::member, Long::compareUnsigned));
        return new JourneyMerge(parts.stream().filter(p -> p.term() == term).toList()).merge(absent);
    }

    private static boolean has(JourneyPart part, Stage stage) {
        return stage(part, stage) != null;
    }

    private static @Nullable JourneyStage stage(JourneyPart part, Stage stage) {
        return part.stages().stream().filter(s -> s.stage().equals(stage.toString())).findFirst().orElse(null);
    }

    private static boolean committedAsLeader(JourneyPart part) {
        JourneyStage committed = stage(part, Stage.COMMITTED);
        return committed != null && committed.peer() != 0;
    }

    /// The leader that replicated the entry: the member that committed or sent it, or else the sender that other members recorded. Returns
    /// 0 for bootstrap entries.
    private static long leader(List<JourneyPart> parts) {
        // Several leaders may have committed the entry; prefer the one that created it.
        JourneyPart committer = parts.stream().filter(JourneyMerge::committedAsLeader)
                .min(Comparator.comparing(p -> has(p, Stage.APPEND_RECEIVED)))
                .orElse(null);
        if (committer != null) {
            return committer.member();
        }
        for (JourneyPart p : parts) {
            if (has(p, Stage.SENT)) {
                return p.member();
            }
        }
        return parts.stream().map(p -> stage(p, Stage.APPEND_RECEIVED)).filter(Objects::nonNull).mapToLong(JourneyStage::peer).findFirst()
                .orElse(NO_MEMBER);
    }

    private Journey merge(List<JourneyMissing> missing) {
        alignClocks();
        putInOrder();
        long origin = timeline.first();
        JourneyPart reference = leaderPart == null ? parts.getFirst() : leaderPart;
        String text = parts.stream().map(JourneyPart::text).filter(Objects::nonNull).findFirst().orElse(null);
        long total = timeline.last() - origin;
        List<JourneyMember> members = members(origin);
        List<JourneyStep> critical = criticalPath(members);
        return new Journey(reference.index(), reference.term(), reference.type(), text, leader, Math.floorDiv(origin, 1_000), total,
                members, critical, quorum(origin), missing, notes);
    }

    /// Converts each member's times to the leader's clock if the offset between the two can be estimated.
    private void alignClocks() {
        if (leader == NO_MEMBER) {
            notes.add(
                    "no member recorded sending this entry, so the times are from the members' own clocks");
        } else if (leaderPart == null) {
            notes.add(
                    "the record of " + MemberIds.member(leader)
                            + ", which replicated it, is missing, so the times are from the members' own clocks");
        }
        for (JourneyPart p : parts) {
            JourneyClock clock = p == leaderPart || leaderPart == null ? null : unlessVague(ClockOffsets.compare(leaderPart, p));
            if (clock != null) {
                clocks.put(p.member(), clock);
            } else if (p != leaderPart && leaderPart != null) {
                notes.add(
                        "the clock offset of " + MemberIds.member(p.member())
                                + " is unknown (too few messages), so its times are from its own clock");
            }
            long shift = ClockOffsets.epochNanos(p, 0) - (clock == null ? 0 : clock.offsetNanos());
            p.stages().forEach(stage -> timeline.add(p.member(), stage, shift));
        }
    }

    /// A message that waited for the end of a partition gives an estimate that is worse than trusting the member's clock.
    private static @Nullable JourneyClock unlessVague(@Nullable JourneyClock clock) {
        return clock != null && clock.errorNanos() > Math.max(CLOCK_ERROR_NANOS_MAX, Math.abs(clock.offsetNanos())) ? null : clock;
    }

    /// If a stage appears to precede its cause, moves it to the time of the cause. The class comment shows the causal order.
    private void putInOrder() {
        for (JourneyPart p : parts) {
            timeline.putInOrder(timeline.find(p.member(), Stage.FORWARDED), timeline.find(leader, Stage.PROPOSAL_RECEIVED, p.member()));
        }
        orderStages(leader, Stage.PROPOSAL_RECEIVED, Stage.APPENDED, Stage.WRITE_BEGUN, Stage.SYNCED);
        for (JourneyPart p : parts) {
            long m = p.member();
            if (m != leader) {
                timeline.putInOrder(timeline.find(leader, Stage.SENT, m), timeline.find(m, Stage.APPEND_RECEIVED, leader));
                orderStages(m, Stage.APPEND_RECEIVED, Stage.APPENDED, Stage.WRITE_BEGUN, Stage.SYNCED, Stage.ACK_SENT);
                timeline.putInOrder(timeline.find(m, Stage.ACK_SENT, leader), timeline.find(leader, Stage.ACK_RECEIVED, m));
            }
        }
        StagePoint committed = timeline.find(leader, Stage.COMMITTED);
        if (committed != null && committed.peer != 0) {
            timeline.putInOrder(timeline.find(leader, Stage.ACK_RECEIVED, committed.peer), committed);
        }
        for (JourneyPart p : parts) {
            if (p.member() != leader) {
                timeline.putInOrder(committed, timeline.find(p.member(), Stage.COMMITTED));
            }
            orderStages(p.member(), Stage.SYNCED, Stage.APPLIED);
            orderStages(p.member(), Stage.COMMITTED, Stage.APPLIED, Stage.ANSWERED);
            orderStages(p.member(), Stage.APPLIED, Stage.REPORTED);
        }
        if (timeline.maxMovedNanos() > 0) {
            notes.add("stages were moved by up to " + timeline.maxMovedNanos() + " ns so that no stage precedes its cause"
                    + (timeline.maxMovedNanos() <= maxClockErrorNanos()
                            ? ", which is within the error of the clock offsets"
                            : ", which is more than the error of the clock offsets"));
        }
    }

    private long maxClockErrorNanos() {
        return clocks.values().stream().mapToLong(JourneyClock::errorNanos).max().orElse(0);
    }

    private void orderStages(long member, Stage... stages) {
        StagePoint before = null;
        for (Stage stage : stages) {
            StagePoint next = timeline.find(member, stage);
            timeline.putInOrder(before, next);
            before = next == null ? before : next;
        }
    }

    private List<JourneyMember> members(long origin) {
        List<JourneyMember> members = new ArrayList<>();
        for (JourneyPart p : parts) {
            String role = JourneyPart.roleName(p.member() == leader, p.role().equals(JourneyPart.LEARNER));
            members.add(new JourneyMember(p.member(), role, clocks.get(p.member()), timeline.of(p.member(), origin)));
        }
        members.sort(Comparator.<JourneyMember, Boolean>comparing(m -> m.id() != leader).thenComparing(JourneyMember::id,
                Long::compareUnsigned));
        return members;
    }

    private @Nullable JourneyQuorum quorum(long origin) {
        StagePoint committed = timeline.find(leader, Stage.COMMITTED);
        if (leaderPart == null || committed == null) {
            return null;
        }
        TreeSet<Long> voters = new TreeSet<>(Long::compareUnsigned);
        voters.addAll(leaderPart.voters());
        voters.addAll(leaderPart.votersOutgoing());
        TreeSet<Long> acknowledged = new TreeSet<>(Long::compareUnsigned);
        acknowledged.addAll(timeline.acknowledgingPeers(leader, committed.nanos));
        StagePoint synced = timeline.find(leader, Stage.SYNCED);
        if (synced != null && synced.nanos <= committed.nanos) {
            acknowledged.add(leader);
        }
        acknowledged.retainAll(voters);
        return new JourneyQuorum(committed.peer, List.copyOf(acknowledged), leaderPart.voters(), leaderPart.votersOutgoing(),
                committed.nanos - origin);
    }

    // the critical path

    private List<JourneyStep> criticalPath(List<JourneyMember> members) {
        long receiver = receiver();
        if (receiver != NO_MEMBER && members.stream().noneMatch(member -> member.id() == receiver)) {
            notes.add("the critical path is unknown" + (leaderPart == null ? "" : " after the commit")
                    + ", because the record of the member that received the request is missing");
        }
        return new StageCauses(leader, members).criticalPath(receiver);
    }

    /// The member that received the request; the leader if no record names one.
    private long receiver() {
        StagePoint forwarded = timeline.find(leader, Stage.PROPOSAL_RECEIVED);
        return parts.stream().mapToLong(JourneyPart::member)
                .filter(m -> timeline.find(m, Stage.RECEIVED) != null || timeline.find(m, Stage.PROPOSED) != null).findFirst()
                .orElse(forwarded == null ? leader : forwarded.peer);
    }
}
