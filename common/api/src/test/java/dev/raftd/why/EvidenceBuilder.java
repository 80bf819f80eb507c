package dev.raftd.why;

import dev.raftd.api.Alarm;
import dev.raftd.api.BackupStatus;
import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.Cpu;
import dev.raftd.api.Evidence.Election;
import dev.raftd.api.Evidence.EntryPlace;
import dev.raftd.api.Evidence.Exit;
import dev.raftd.api.Evidence.LastHeard;
import dev.raftd.api.Evidence.LeaderEvidence;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.Loop;
import dev.raftd.api.Evidence.Shortage;
import dev.raftd.api.Evidence.UncommittedData;
import dev.raftd.api.Evidence.WaitingReads;
import dev.raftd.api.Evidence.WaitingRequests;
import dev.raftd.api.Evidence.Writer;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Member;
import dev.raftd.api.Placement;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.StatusResponse.ActivityStatus;
import dev.raftd.api.StatusResponse.ConfigStatus;
import dev.raftd.api.StatusResponse.DiskStatus;
import dev.raftd.api.StatusResponse.DiskTotals;
import dev.raftd.api.StatusResponse.MemberIdentity;
import dev.raftd.api.StatusResponse.MessageTotals;
import dev.raftd.api.StatusResponse.PeerStatus;
import dev.raftd.api.StatusResponse.Queues;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.api.StatusResponse.RaftState;
import dev.raftd.api.StatusResponse.ScrubPass;
import dev.raftd.api.StatusResponse.ScrubStatus;
import dev.raftd.api.StatusResponse.SnapshotPosition;
import dev.raftd.api.StatusResponse.StablePart;
import dev.raftd.api.StatusResponse.StoreSize;
import dev.raftd.api.StatusResponse.StoreStatus;
import dev.raftd.api.StatusResponse.Totals;
import dev.raftd.api.StatusResponse.WatchStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// Creates the evidence of a member of a cluster with members 1, 2 and 3 and leader 1. Without changes, the cluster is healthy.
final class EvidenceBuilder {
    static final long LAST = 120;
    private final long id;
    private final TreeMap<Long, Long> matches = new TreeMap<>();
    private final TreeMap<Long, Link> links = new TreeMap<>();
    String clusterId = "c1";
    String peerUrl = "http://peer";
    String clientPort = "";
    String notServingReason;
    FollowStatus follow;
    BackupStatus backup;
    List<Placement> placements = List.of();
    long quotaBytes = 100 << 20;
    long unusedId;
    UnaryOperator<Member> eachMember = UnaryOperator.identity();
    boolean loopAnswers = true;
    long lead = 1;
    long term = 5;
    /// 0 for the leader.
    long vote;
    List<Long> voters = List.of(1L, 2L, 3L);
    List<Long> votersOutgoing = List.of();
    long limitHitAgoMillis = -1;
    long firstIndexOfTerm = 1;
    boolean inflightsFull;
    long stable = LAST;
    long slowSyncMillis = 3;
    WaitingRequests waiting = new WaitingRequests(0, 0, new WaitingReads(0, 0, 0, -1, 0, 0));
    EntryPlace entry;
    long committed = LAST;
    long applied = LAST;
    long last = LAST;
    String state = "StateReplicate";
    Loop loop = new Loop(0, false, 0, 0, 0, -1);
    Cpu cpu = Cpu.IDLE;
    Evidence.ValueReads valueReads;
    long connectMillis = 1;
    int lossPercent;
    int timeouts;
    int gaps;
    long linkSinceMillis = 9_000;
    long lastTerm = 5;
    long steadySyncMillis;
    List<Evidence.Lag> lags = List.of();
    Evidence.RecentWrites writes = Evidence.RecentWrites.NONE;
    List<Long> learners = List.of();
    long tickMillis = 100;
    long uptimeMillis = 100_000;
    int breaks;
    /// A voter that has not announced a client URL, 0 for none.
    long neverStarted;
    /// Whether no member has announced one.
    boolean isNew;
    int leaderChanges;
    int starts;
    int exits;
    Exit exit;
    Shortage shortage;
    Evidence.LogGrowth growth;
    List<Evidence.RefusedVote> refusals = List.of();
    List<Alarm> alarms = List.of();
    Writer writer = new Writer(false, 1 << 30, 0, 0, new Evidence.RecentSyncs(3, 3, 0), null);
    List<LastHeard> heard = new ArrayList<>();

    EvidenceBuilder(long id) {
        this.id = id;
        for (long other = 1; other <= 3; other++) {
            if (other != id) {
                heard.add(new LastHeard(other, 0));
                link(other, "", "");
            }
            matches.put(other, LAST);
        }
    }

    EvidenceBuilder link(long to, String cause, String detail) {
        links.put(to,
                new Link(to, "http://peer" + to, cause.isEmpty(), linkSinceMillis, breaks, cause, detail, 0, 100, -1, connectMillis,
                        new Evidence.PacketLoss(lossPercent, timeouts, gaps), null, exit, shortage, exits, Evidence.PathEvidence.UNKNOWN));
        return this;
    }

    EvidenceBuilder link(Link link) {
        links.put(link.peer(), link);
        return this;
    }

    /// Adds measurements to the current link.
    EvidenceBuilder path(long to, Evidence.PathEvidence path) {
        Link l = links.get(to);
        return link(new Link(to, l.url(), l.connected(), l.sinceMillis(), l.breaks(), l.cause(), l.detail(), l.queued(), l.queuedMax(),
                l.droppedAgoMillis(), l.connectMillis(), l.loss(), l.snapshot(), l.exit(), l.shortage(), l.exits(), path));
    }

    /// Sets the match index of a member as the leader knows it.
    EvidenceBuilder match(long member, long index) {
        matches.put(member, index);
        return this;
    }

    EvidenceBuilder lastHeard(long member, long agoMillis) {
        heard.removeIf(h -> h.peer() == member);
        heard.add(new LastHeard(member, agoMillis));
        return this;
    }

    private boolean leads() {
        return lead == id;
    }

    Evidence evidence() {
        String role = leads() ? "StateLeader" : lead == 0 ? "StatePreCandidate" : "StateFollower";
        List<Member> members = Stream.concat(
                LongStream.rangeClosed(1, 3).mapToObj(
                        m -> new Member(m, peerUrl + m, isNew || m == neverStarted ? null : "http://client" + m + clientPort, false,
                                m == lead, null, null, List.of())),
                learners.stream().filter(m -> m > 3).map(m -> new Member(m, peerUrl + m, null, true, false, null, null, List.of())))
                .map(eachMember).toList();
        return new Evidence(id, clusterId, tickMillis, 10, notServingReason, role, term, lead, leaderChanges, starts, members,
                loopAnswers ? status(role) : null,
                loopAnswers ? new Election(0, 1_500, lead != 0, true, false, lastTerm, List.of(), refusals) : null,
                loopAnswers && leads()
                        ? new LeaderEvidence(new UncommittedData(0, 1 << 20, limitHitAgoMillis), 256, 0, firstIndexOfTerm, 0, 0, -1,
                                List.of(), lags, writes, unusedId)
                        : null,
                loopAnswers ? waiting : null, entry, loop, cpu, diskWriter(), heard, List.copyOf(links.values()), null, valueReads, null);
    }

    private StatusResponse status(String role) {
        RaftLogStatus log = new RaftLogStatus(1, last, new SnapshotPosition(0, 0), committed, applied, applied,
                new StablePart(Math.min(last, stable), last + 1, last + 1, 0));
        List<PeerStatus> peers = leads()
                ? matches.entrySet().stream().map(e -> new PeerStatus(e.getKey(), e.getKey() == id ? "StateReplicate" : state, e.getValue(),
                        e.getValue() + 1, 0, inflightsFull, 0, state.equals("StateSnapshot") && e.getKey() != id ? 90 : 0, true, false,
                        false))
                        .toList()
                : List.of();
        return new StatusResponse(
                new MemberIdentity(id, "member-" + id, clusterId, "test", new StatusResponse.Urls("http://peer" + id, "http://client" + id),
                        "data"),
                new RaftState(role, term, vote == 0 ? lead : vote, lead, 0), log,
                new ConfigStatus(voters, votersOutgoing, learners, List.of(), false), peers,
                new StoreStatus(1, 1, applied, "00", 0, 1, new StoreSize(3 << 20, quotaBytes, 5, 3),
                        new WatchStatus(2, 0, 0, "", 0)),
                new DiskStatus(writer.full(), 0, 0, new ScrubStatus(0, new ScrubPass(0, 0), 0, 0, 0)), alarms,
                1,
                uptimeMillis, new ActivityStatus(new Totals(0, 0, 0, 0, 0), new DiskTotals(0, 0, 0, 0, slowSyncMillis * 1_000_000),
                        new MessageTotals(0, 0), new Queues(0, 0, 0, 0), 0, null),
                null, null, backup, follow, placements);
    }

    private Writer diskWriter() {
        return new Writer(writer.full(), writer.freeBytes(), writer.queued(), writer.stalledMillis(),
                new Evidence.RecentSyncs(writer.syncs().lastMillis(), slowSyncMillis, steadySyncMillis), growth);
    }
}
