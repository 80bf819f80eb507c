package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.Lag;
import dev.raftd.api.Evidence.LeaderEvidence;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.text.DurationText;
import dev.raftd.why.ClusterEvidence.SilentMember;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Why a member lacks an entry that the leader has, or has not applied it.
record ReplicationReasons(ClusterState state, MemberTrouble trouble, Evidence leader, StatusResponse status, LeaderEvidence leading) {
    /// If the age of the missing entries is unknown, a member that lacks this many is behind.
    private static final long BEHIND_ENTRIES = 100;
    /// Under load, one acknowledgement can commit the writes of thousands of clients, which are applied a moment later.
    private static final long UNAPPLIED_ENTRIES_MAX = 10_000;
    /// A sync is slow if it takes a quarter of the election timeout. Other programs on the machine can cause shorter delays.
    private static final int SLOW_SYNC_DIVISOR = 4;
    /// A write load is heavy if it reaches either rate.
    private static final long HEAVY_ENTRIES_PER_SECOND = 10_000;
    private static final long HEAVY_BYTES_PER_SECOND = 10 << 20;
    /// Faster commits are never reported, even with a short heartbeat interval.
    private static final long SLOW_COMMIT_MILLIS_MIN = 150;

    Optional<PeerStatus> progress(long id) {
        return status.peers().stream().filter(p -> p.id() == id).findFirst();
    }

    /// Whether the leader knows that the member has the entry.
    boolean has(long id, long index) {
        return progress(id).filter(p -> p.match() >= index).isPresent();
    }

    /// Whether the member reports that it has applied the entry.
    boolean hasApplied(long id, long index) {
        Evidence e = state.member(id);
        return e != null && e.status() != null && e.status().log().applied() >= index;
    }

    /// Why the member does not have the entry.
    Cause whyMissing(long id, long index) {
        Evidence e = state.member(id);
        Optional<Cause> processProblem = e == null ? Optional.empty() : ProcessTrouble.of(e);
        return processProblem.or(() -> trouble.observed(id, leader))
                .or(() -> e == null || e == leader ? Optional.empty() : linkOrTermProblem(e))
                .or(() -> e == null ? Optional.empty() : ProcessTrouble.slowDisk(e).or(() -> notYetDurable(e, index)))
                .or(() -> e == null ? slowProcess(id) : slowTransfer(e).or(() -> stuckProbe(e)))
                .or(() -> progress(id).flatMap(p -> causeFromProgress(p, index)))
                .or(() -> e == null ? Optional.empty() : ProcessTrouble.recentPause(e))
                .or(() -> progress(id).map(p -> behindOrInFlight(p, index)))
                .orElseGet(() -> Cause.of(CauseCode.NOT_A_VOTER, id, MemberIds.member(id) + " is not in the leader's configuration"));
    }

    /// Why the member does not confirm the leadership.
    Cause whyNotHeard(long id) {
        Evidence e = state.member(id);
        return (e == null ? Optional.<Cause>empty() : ProcessTrouble.of(e)).or(() -> trouble.observed(id, leader))
                .or(() -> e == null || e == leader ? Optional.empty() : linkOrTermProblem(e))
                .or(() -> e == null ? Optional.empty() : ProcessTrouble.recentPause(e))
                .orElseGet(() -> Cause.of(CauseCode.UNREACHABLE, id, MemberIds.member(id) + " does not respond to the leader's heartbeats",
                        trouble.links().line(leader, id)));
    }

    private Optional<Cause> linkOrTermProblem(Evidence e) {
        Optional<Cause> between = trouble.links().betweenOrPaused(leader, e);
        if (between.isEmpty() && e.term() > leader.term()) {
            return Optional.of(Cause.of(CauseCode.TERM_TOO_OLD, e.id(),
                    "the leader's term " + leader.term() + " is older than " + MemberIds.member(e.id()) + "'s, " + e.term()
                            + ", so the member ignores the leader",
                    MemberIds.member(e.id()) + ": " + Phrases.role(e.role()) + " at term " + e.term()));
        }
        return between;
    }

    /// The entry is queued for the disk, but not durable. On a healthy member this takes milliseconds, so it is a cause only if syncs were
    /// slow recently. A pause of the process during a sync is not a slow disk.
    private static Optional<Cause> notYetDurable(Evidence e, long index) {
        StatusResponse memberStatus = e.status();
        if (memberStatus == null || memberStatus.log().lastIndex() < index || memberStatus.log().stable().stableIndex() >= index) {
            return Optional.empty();
        }
        RaftLogStatus log = memberStatus.log();
        String name = MemberIds.member(e.id());
        long slowestMillis = Math.max(e.writer().stalledMillis(), e.writer().syncs().repeatedMillis());
        String line = name + ": durable up to " + log.stable().stableIndex() + " of " + log.lastIndex() + ", " + e.writer().queued()
                + " writes are queued; the last sync took " + DurationText.of(e.writer().syncs().lastMillis())
                + ", the slowest in the last 10 s took "
                + DurationText.of(memberStatus.activity().disk().syncNanosMaxRecent() / 1_000_000);
        Cause normal = Cause.of(CauseCode.IN_FLIGHT, e.id(),
                name + " is writing the entries after " + log.stable().stableIndex() + " to its disk", line);
        if (slowestMillis < e.electionMillis() / SLOW_SYNC_DIVISOR) {
            return Optional.of(normal);
        }
        if (2 * ProcessTrouble.longestPauseMillis(e) >= slowestMillis) {
            return ProcessTrouble.pauseInSyncWindow(e).or(() -> Optional.of(normal));
        }
        return ProcessTrouble.stallingDisk(e).or(() -> Optional.of(Cause.of(CauseCode.LOG_WRITER_QUEUE, e.id(),
                name + "'s disk delays entries by up to " + DurationText.of(slowestMillis) + ": "
                        + (log.lastIndex() - log.stable().stableIndex()) + " are not durable yet",
                line).withDelay(slowestMillis)));
    }

    private Optional<Lag> lag(long id) {
        return leading.lags().stream().filter(l -> l.peer() == id).findFirst();
    }

    /// The member fell behind while it was connected and running, and it has stored everything that it received. So the missing
    /// entries must still be in transit.
    private Optional<Cause> slowTransfer(Evidence e) {
        Link link = ClusterState.link(leader, e.id()).filter(Link::connected).orElse(null);
        PeerStatus p = progress(e.id()).filter(peer -> peer.state().equals("StateReplicate")).orElse(null);
        StatusResponse memberStatus = e.status();
        boolean isDurable = memberStatus != null && memberStatus.log().stable().stableIndex() >= memberStatus.log().lastIndex();
        if (link == null || p == null || !isDurable || ProcessTrouble.longestPauseMillis(e) >= e.electionMillis() / 2) {
            return Optional.empty();
        }
        // a short lag points to the network only if neither member is busy and the load is light
        long lagMillisMin = isResponsive(leader) && isResponsive(e) && heavyWrites().isEmpty()
                ? e.electionMillis() / 2
                : e.electionMillis() * 3 / 2;
        return lag(e.id()).filter(l -> l.millis() > lagMillisMin && l.millis() + e.electionMillis() < link.sinceMillis())
                .filter(_ -> tooManyWrites().isEmpty() || !LinkTrouble.isFast(leader, link)).map(l -> lowBandwidth(p, l));
    }

    private Optional<Evidence.RecentWrites> heavyWrites() {
        return heavyWrites(leading);
    }

    static Optional<Evidence.RecentWrites> heavyWrites(LeaderEvidence leading) {
        return Optional.ofNullable(leading.writes())
                .filter(w -> w.entriesPerSecond() >= HEAVY_ENTRIES_PER_SECOND || w.bytesPerSecond() >= HEAVY_BYTES_PER_SECOND);
    }

    /// A heavy write load with slow commits. The threshold grows with the heartbeat interval, so that network latency alone does not
    /// reach it.
    Optional<Cause> tooManyWrites() {
        return heavyWrites()
                .filter(w -> w.commitMillis() >= Math.max(SLOW_COMMIT_MILLIS_MIN, leader.tickMillis() * 3 / 2))
                .map(w -> Cause.of(CauseCode.TOO_MANY_WRITES, 0,
                        "the write load is so high that commits take " + DurationText.of(w.commitMillis()) + " on average",
                        MemberIds.member(leader.id()) + " in the last 5 s: " + w.entriesPerSecond() + " entries and "
                                + (w.bytesPerSecond() >> 20) + " MiB per second")
                        .withDelay(w.commitMillis()));
    }

    /// Whether the member's raft loop has no backlog, and neither its process nor its disk was delayed recently.
    private static boolean isResponsive(Evidence e) {
        long lostMillis = e.cpu().lateMillis() + e.cpu().throttledMillis() + e.cpu().collectionMillis();
        long syncMillis = e.status() == null ? 0 : e.status().activity().disk().syncNanosMaxRecent() / 1_000_000;
        return e.loop().queued() == 0 && Math.max(lostMillis, syncMillis) + ProcessTrouble.longestPauseMillis(e) < e.electionMillis() / 2;
    }

    private Cause lowBandwidth(PeerStatus p, Lag lag) {
        return new Cause(CauseCode.SLOW_NETWORK, p.id(),
                "entries take more than " + DurationText.of(lag.millis()) + " to reach " + MemberIds.member(p.id())
                        + ", which is behind by "
                        + amount(lag),
                "check the bandwidth to that member, or write less data", List.of(progressLine(p), trouble.links().line(leader, p.id())),
                lag.millis());
    }

    /// The member neither keeps up with the leader nor answers raftctl in time, although its machine accepts connections at once. A member
    /// that is this slow may also be unable to report its shortage.
    private Optional<Cause> slowProcess(long id) {
        SilentMember silent = state.silent(id);
        boolean isLate = silent != null && silent.how() == SilentMember.FailureKind.NO_ANSWER;
        boolean isNetworkFast = ClusterState.link(leader, id).filter(link -> LinkTrouble.isFast(leader, link)).isPresent();
        PeerStatus p = progress(id).filter(peer -> peer.state().equals("StateReplicate")).orElse(null);
        if (!isLate || !isNetworkFast || p == null) {
            return Optional.empty();
        }
        return lag(id).filter(l -> l.millis() > 0)
                .map(l -> Cause.of(CauseCode.CPU_STARVED, id,
                        MemberIds.member(id) + " probably gets too little CPU: it is behind by " + amount(l)
                                + " and answers late, although the network to it is fast",
                        progressLine(p), trouble.requestLine(id).orElseThrow(), trouble.links().line(leader, id)).withDelay(l.millis()));
    }

    /// A new connection carried a heartbeat and its response, but went silent after the first append. This happens when the
    /// network drops large packets.
    private Optional<Cause> stuckProbe(Evidence e) {
        // an empty probe passes, so the first entries may already be in the window
        boolean isProbed = progress(e.id()).filter(p -> p.state().equals("StateProbe") || p.inflights() > 0).isPresent();
        long reconnectedMillis = ClusterState.link(leader, e.id()).filter(link -> link.connected() && link.breaks() > 0)
                .map(Link::sinceMillis).orElse(0L);
        boolean fellSilent = state.heardAgoMillis(e, leader.id())
                .filter(ago -> Math.min(ago, reconnectedMillis) >= ClusterState.SILENT_TICKS * leader.tickMillis()).isPresent();
        return isProbed && fellSilent && ProcessTrouble.recentPause(e).isEmpty()
                ? Optional.of(Cause.of(CauseCode.ONE_WAY, e.id(),
                        "the leader can connect to " + MemberIds.member(e.id()) + ", but its entries do not arrive",
                        trouble.links().line(leader, e.id()), trouble.links().line(e, leader.id())))
                : Optional.empty();
    }

    private Optional<Cause> causeFromProgress(PeerStatus p, long index) {
        String line = progressLine(p);
        Link link = ClusterState.link(leader, p.id()).orElse(null);
        String name = MemberIds.member(p.id());
        if (p.match() >= index) {
            return Optional.empty();
        }
        if (p.state().equals("StateSnapshot")) {
            return Optional
                    .of(Cause.of(CauseCode.SNAPSHOT_PENDING, p.id(), name + " is receiving the snapshot of index " + p.pendingSnapshot()
                            + percent(link), line));
        }
        if (p.state().equals("StateProbe")) {
            return Optional.of(probing(p, line));
        }
        if (p.inflightsFull()) {
            String limit = p.inflights() < leading.inflightsMax() ? "whose " + p.inflightBytes() + " bytes reach" : "which is";
            return Optional.of(Cause.of(CauseCode.WINDOW_FULL, p.id(),
                    name + " has not acknowledged the last " + p.inflights() + " appends, " + limit + " the limit", line));
        }
        if (link != null && link.queued() >= link.queuedMax()) {
            return Optional
                    .of(Cause.of(CauseCode.SEND_QUEUE_FULL, p.id(),
                            link.queued() + " messages to " + name + " are queued, which is the limit", line));
        }
        return Optional.empty();
    }

    private Cause probing(PeerStatus p, String line) {
        String name = MemberIds.member(p.id());
        return leading.rejections().stream().filter(r -> r.peer() == p.id()).findFirst()
                .map(r -> Cause.of(CauseCode.PROBING, p.id(),
                        "the leader is probing " + name + "'s log at " + (p.next() - 1) + " after the member rejected an append at "
                                + r.index(),
                        line,
                        MemberIds.member(leader.id()) + ": rejected " + DurationText.of(r.agoMillis()) + " ago; its log may match up to "
                                + r.hint()))
                .orElseGet(() -> Cause.of(CauseCode.PROBING, p.id(), "the leader is probing " + name + "'s log at " + (p.next() - 1)
                        + ", but the member has not responded", line));
    }

    private static String percent(@Nullable Link link) {
        Evidence.SnapshotProgress s = link == null ? null : link.snapshot();
        return s == null || s.totalBytes() == 0
                ? ", but no transfer is running"
                : ": " + 100 * s.sentBytes() / s.totalBytes() + " % of " + s.totalBytes() + " bytes";
    }

    private String progressLine(PeerStatus p) {
        return MemberIds.member(leader.id()) + " about " + MemberIds.member(p.id()) + ": " + p.state() + " match=" + p.match() + " next="
                + p.next()
                + " inflight=" + p.inflights() + "/" + leading.inflightsMax() + (p.paused() ? " paused" : "")
                + (p.pendingSnapshot() == 0 ? "" : " snapshot=" + p.pendingSnapshot()) + (p.recentActive() ? "" : " inactive");
    }

    private Cause behindOrInFlight(PeerStatus p, long index) {
        long missingCount = index - p.match();
        String amount = lag(p.id()).map(ReplicationReasons::amount).orElse(missingCount + " entries");
        // under load, a healthy member lacks thousands of entries, but only for milliseconds
        boolean isBehind = lag(p.id()).filter(l -> l.millis() >= 0).map(l -> l.millis() > 0).orElse(missingCount >= BEHIND_ENTRIES);
        String name = MemberIds.member(p.id());
        String entries = "the entries after " + p.match();
        String activity = p.id() == leader.id() ? name + " is storing " + entries : entries + " are being sent to " + name;
        if (missingCount <= 0) {
            activity = name + " has the entry, and is about to learn that it is committed";
        }
        return isBehind
                ? Cause.of(CauseCode.BEHIND, p.id(), name + " is behind by " + amount, progressLine(p))
                : Cause.of(CauseCode.IN_FLIGHT, p.id(), activity, progressLine(p));
    }

    static String amount(Lag lag) {
        return lag.entries() + " entries, " + (lag.atLeast() ? "more than " : "") + lag.bytes() + " bytes";
    }

    /// Why the member has not applied a committed entry.
    Cause whyNotApplied(long id, long index) {
        Evidence e = state.member(id);
        RaftLogStatus log = e == null || e.status() == null ? null : e.status().log();
        if (log == null || log.stable().stableIndex() < index || log.committed() < index) {
            return whyNotReadyToApply(id, index);
        }
        String name = MemberIds.member(id);
        // under load, a member is always a few entries behind; ProcessTrouble detects a stuck raft loop
        boolean isNormal = log.committed() - log.applied() <= UNAPPLIED_ENTRIES_MAX;
        return ProcessTrouble.of(e).orElseGet(() -> Cause.of(isNormal ? CauseCode.IN_FLIGHT : CauseCode.APPLY_BEHIND, id,
                name + " has entry " + index + ", but has applied only up to " + log.applied(),
                name + ": committed=" + log.committed() + " applying=" + log.applying() + " applied=" + log.applied()));
    }

    private Cause whyNotReadyToApply(long id, long index) {
        Evidence e = state.member(id);
        boolean silent = e == null || e.status() == null;
        if (!silent || !has(id, index)) {
            return whyMissing(id, index);
        }
        return (e == null ? Optional.<Cause>empty() : ProcessTrouble.of(e)).or(() -> trouble.observed(id, leader))
                .or(() -> trouble.clientPortSilent(id)).orElseGet(() -> Cause.of(
                        CauseCode.IN_FLIGHT, id, MemberIds.member(id) + " has the entry, but has not reported what it has applied",
                        progress(id).map(this::progressLine).orElse("")));
    }
}
