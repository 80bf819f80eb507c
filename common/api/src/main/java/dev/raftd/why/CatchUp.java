package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence.Lag;
import dev.raftd.api.Evidence.LogGrowth;
import dev.raftd.api.Evidence;
import dev.raftd.text.DurationText;
import dev.raftd.why.Diagnosis.VoterReason;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Recognizes a follower that is catching up. It receives entries as fast as it can store them, so its window is full and its syncs are
/// long, even with a good disk and a good network.
record CatchUp(ClusterState state) {
    /// A disk that wrote less than this in its busiest second cannot blame long syncs on their size.
    private static final long LARGE_BYTES_PER_SECOND = 8 << 20;
    /// A smaller lead over the leader's rate is within the error of the measurement.
    private static final int GAIN_PERCENT_MIN = 10;
    /// A member needs this long to measure its rate after it has started or reconnected.
    private static final long MEASURING_MILLIS = 3_000;
    /// Under a heavy load, a member with a slow disk keeps falling a little behind and gaining again.
    private static final long BACKLOG_MILLIS_MIN = 2_000;

    /// Replaces the causes that are only symptoms of catching up.
    Diagnosis applyTo(Diagnosis diagnosis) {
        List<Cause> causes = diagnosis.causes().stream().map(cause -> explanation(cause).orElse(cause)).toList();
        if (causes.equals(diagnosis.causes())) {
            return diagnosis;
        }
        List<Cause> sorted = causes.stream().distinct().sorted(Comparator.comparing(c -> c.code().compareTo(CauseCode.IN_FLIGHT) >= 0))
                .toList();
        return new Diagnosis(diagnosis.index(), diagnosis.answer(), sorted.getFirst().code() == CauseCode.IN_FLIGHT, diagnosis.quorum(),
                diagnosis.voters().stream().map(voter -> explained(voter, diagnosis.causes())).toList(), sorted, diagnosis.silent());
    }

    private VoterReason explained(VoterReason voter, List<Cause> causes) {
        return causes.stream().filter(cause -> cause.member() == voter.id() && cause.code() == voter.code()).findFirst()
                .flatMap(this::explanation).map(cause -> new VoterReason(voter.id(), voter.has(), cause.code(), cause.sentence()))
                .orElse(voter);
    }

    private Optional<Cause> explanation(Cause cause) {
        Evidence leader = state.leader();
        Evidence e = state.member(cause.member());
        if (leader == null || e == null || e.id() == leader.id() || leader.leading() == null) {
            return Optional.empty();
        }
        LogGrowth own = e.writer().growth();
        LogGrowth leaders = leader.writer().growth();
        if (own == null || leaders == null) {
            return Optional.empty();
        }
        Optional<Lag> lag = leader.leading().lags().stream().filter(l -> l.peer() == e.id() && l.millis() != 0).findFirst();
        boolean isGaining = leaders.entriesPerSecond() >= 0
                && own.entriesPerSecond() * 100 > leaders.entriesPerSecond() * (100 + GAIN_PERCENT_MIN);
        boolean isCatchingUp = lag.filter(l -> isGaining || hasJustReturned(leader, l)).isPresent();
        boolean hasBacklog = isCatchingUp && lag.filter(l -> l.millis() >= BACKLOG_MILLIS_MIN).isPresent();
        boolean isDiskSymptom = concernsDisk(cause, e) && own.peakBytesPerSecond() >= LARGE_BYTES_PER_SECOND
                && (hasBacklog || own.peakBytesPerSecond() >= 2 * leaders.peakBytesPerSecond());
        if (isCatchingUp && (isDiskSymptom || cause.code() == CauseCode.WINDOW_FULL)) {
            return lag.map(l -> catchingUp(l, own, leaders, isGaining));
        }
        // its recent syncs stay in the evidence for ten seconds
        return isDiskSymptom && lag.isEmpty()
                ? Optional
                        .of(Cause.of(CauseCode.IN_FLIGHT, e.id(), MemberIds.member(e.id()) + " has just caught up", peakLine(e.id(), own)))
                : Optional.empty();
    }

    /// No batch is so large that a good disk needs an election timeout for it.
    private static boolean concernsDisk(Cause cause, Evidence e) {
        return (cause.code() == CauseCode.LOG_WRITER_QUEUE || cause.code() == CauseCode.DISK_STALLED)
                && cause.delayMillis() < e.electionMillis();
    }

    /// Whether the member lacks entries from before its new connection.
    private static boolean hasJustReturned(Evidence leader, Lag lag) {
        return ClusterState.link(leader, lag.peer())
                .filter(link -> link.connected() && link.sinceMillis() < Math.min(MEASURING_MILLIS, lag.millis())).isPresent();
    }

    private static Cause catchingUp(Lag lag, LogGrowth own, LogGrowth leaders, boolean isGaining) {
        String name = MemberIds.member(lag.peer());
        String sentence = name + " is catching up: it is behind by " + ReplicationReasons.amount(lag);
        if (!isGaining) {
            return Cause.of(CauseCode.BEHIND, lag.peer(), sentence, name + " has just connected to the leader");
        }
        long millisLeft = 1_000 * lag.entries() / (own.entriesPerSecond() - leaders.entriesPerSecond());
        return Cause.of(CauseCode.BEHIND, lag.peer(), sentence + ", and needs about " + DurationText.of(millisLeft) + " more",
                name + " stores " + own.entriesPerSecond() + " entries per second, and the leader " + leaders.entriesPerSecond(),
                peakLine(lag.peer(), own));
    }

    private static String peakLine(long id, LogGrowth growth) {
        return MemberIds.member(id) + " wrote up to " + (growth.peakBytesPerSecond() >> 10) + " KiB per second in the last 10 s";
    }
}
