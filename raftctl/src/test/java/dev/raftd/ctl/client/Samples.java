package dev.raftd.ctl.client;

import dev.raftd.api.Alarm;
import dev.raftd.api.Bytes;
import dev.raftd.api.Evidence.Election;
import dev.raftd.api.Evidence.LastHeard;
import dev.raftd.api.Evidence.LeaderEvidence;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.Loop;
import dev.raftd.api.Evidence.PacketLoss;
import dev.raftd.api.Evidence.UncommittedData;
import dev.raftd.api.Evidence.WaitingReads;
import dev.raftd.api.Evidence.WaitingRequests;
import dev.raftd.api.Evidence.Writer;
import dev.raftd.api.Evidence;
import dev.raftd.api.GetResponse;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.StatusResponse.ActivityStatus;
import dev.raftd.api.StatusResponse.ConfigStatus;
import dev.raftd.api.StatusResponse.DiskStatus;
import dev.raftd.api.StatusResponse.DiskTotals;
import dev.raftd.api.StatusResponse.LastCommit;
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
import dev.raftd.api.StatusResponse;
import dev.raftd.api.WriteResponse;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sample responses of members.
public final class Samples {
    public static final WriteResponse WRITTEN = new WriteResponse(12, 3, 7, true);

    private Samples() {}

    public static KeyValue kv(String key, String value) {
        return new KeyValue(Bytes.utf8(key), Bytes.utf8(value), 5, 7, 2, 0);
    }

    public static GetResponse got(Bytes value) {
        return new GetResponse(12, 7, new KeyValue(Bytes.utf8("k"), value, 5, 7, 2, 0));
    }

    public static Member member(long id, @Nullable String clientUrl, boolean leader) {
        return new Member(id, "http://127.0.0.1:" + (2380 + id), clientUrl, false, leader, null, null, List.of());
    }

    public static MembersResponse members(Member... members) {
        return new MembersResponse("c1", 9, List.of(members), null);
    }

    /// The evidence of a healthy member.
    public static Evidence evidence(StatusResponse status, Member... members) {
        return evidence(status, 0, members);
    }

    /// @param heardAgoMillis since the last message of each other member
    public static Evidence evidence(StatusResponse status, long heardAgoMillis, Member... members) {
        boolean leads = status.raft().lead() == status.self().id();
        List<LastHeard> heard = Stream.of(members).filter(m -> m.id() != status.self().id())
                .map(m -> new LastHeard(m.id(), heardAgoMillis)).toList();
        List<Link> links = heard.stream()
                .map(h -> new Link(h.peer(), "http://peer", true, 9_000, 0, "", "", 0, 100, -1, 1, PacketLoss.NONE, null, null, null, 0,
                        Evidence.PathEvidence.UNKNOWN))
                .toList();
        return new Evidence(status.self().id(), status.self().clusterId(), 100, 10, null, status.raft().role(), status.raft().term(),
                status.raft().lead(), 0, 0, List.of(members),
                status, new Election(0, 1_500, true, true, false, 3, List.of(), List.of()),
                leads ? new LeaderEvidence(new UncommittedData(0, 1 << 20, -1), 256, 0, 1, 0, 0, -1, List.of(), List.of(), null, 0) : null,
                new WaitingRequests(0, 0, new WaitingReads(0, 0, 0, -1, 0, 0)), null, new Loop(0, false, 0, 0, 0, -1), Evidence.Cpu.IDLE,
                new Writer(false, 1 << 30, 0, 0, new Evidence.RecentSyncs(3, 3, 0), null),
                heard,
                links, null, null, null);
    }

    public static StatusResponse status(long id, long lead, long committed, long applied, Alarm... alarms) {
        RaftLogStatus log = new RaftLogStatus(2, 122, new SnapshotPosition(1, 1), committed, applied, applied,
                new StablePart(120, 121, 122, id == lead ? 2 : 0));
        List<PeerStatus> peers = id != lead
                ? List.of()
                : List.of(new PeerStatus(1, "StateReplicate", 122, 123, 0, false, 0, 0, true, false, false),
                        new PeerStatus(2, "StateReplicate", 100, 123, 256, true, 9000, 0, true, true, false),
                        new PeerStatus(3, "StateSnapshot", 0, 1, 0, false, 0, 90, false, true, true));
        return new StatusResponse(
                new MemberIdentity(id, "member-" + id, "c1", "0.1.0",
                        new StatusResponse.Urls("http://127.0.0.1:" + (2380 + id), "http://127.0.0.1:" + (2379 + id)), "/data"),
                new RaftState(id == lead ? "StateLeader" : "StateFollower", 3, lead, lead, 0), log,
                new ConfigStatus(List.of(1L, 2L), List.of(), List.of(3L), List.of(), false), peers,
                new StoreStatus(7, 2, applied, "00000000000000ff", 0, 1, new StoreSize(3 << 20, 100 << 20, 5, 3),
                        new WatchStatus(2, 0, 0, "", 0)),
                new DiskStatus(false, 5L << 30, 64 << 20, new ScrubStatus(256 << 10, new ScrubPass(1 << 20, 4 << 20), 9 << 20, 2, 0)),
                List.of(alarms), 44,
                1000, new ActivityStatus(new Totals(122, applied, 100, 20, 2), new DiskTotals(50, 40, 50_000_000, 9_000_000, 3_000_000),
                        new MessageTotals(500, 480), new Queues(3, 1, 2, 1), 4096,
                        id == lead ? new LastCommit(committed, 7_800_000, 4_000) : null),
                null, null, null, null, List.of());
    }
}
