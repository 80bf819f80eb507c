package dev.raftd.server.insight.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.Cpu;
import dev.raftd.api.Evidence.Exit;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.Loop;
import dev.raftd.api.Evidence.PacketLoss;
import dev.raftd.api.StatusResponse.MemberIdentity;
import dev.raftd.api.StatusResponse.Urls;
import dev.raftd.raft.StateType;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Member 1 watches itself and its link to member 2. A tick takes 100 ms, and an election timeout one second.
class IncidentWatchTest {
    private static final MemberIdentity SELF = new MemberIdentity(1, "one", "c1", "test", new Urls("http://peer", "http://client"), "data");

    private final IncidentLog log = new IncidentLog();
    private final IncidentWatch watch = new IncidentWatch(new Inspector.MemberSettings(SELF, 100, 10, 1 << 20, 256), log);
    private Link link = link("", 1, null);
    private Cpu cpu = Cpu.IDLE;
    private Loop loop = new Loop(0, false, 0, 0, 0, -1);
    private long syncMillis = 3;
    private long leader = 2;
    private long nowMillis;

    private static Link link(String cause, long connectMillis, Exit exit) {
        return new Link(2, "http://peer2", cause.isEmpty(), 9_000, 0, cause, "", 0, 100, -1, connectMillis, PacketLoss.NONE, null, exit,
                null, 0, Evidence.PathEvidence.UNKNOWN);
    }

    /// Takes the next second's sample, and returns the incidents that it added.
    private List<String> sample() {
        nowMillis += 1_000;
        int before = log.since(Long.MIN_VALUE).size();
        MemberView view = new MemberView(null, null, null, leader, 5, StateType.FOLLOWER, Map.of());
        watch.sample(new Observation(view, null, 0, null, loop, cpu, null,
                new Observation.PeersView(List.of(), List.of(link), FormatLevel.NEWEST, List.of())), List.of(),
                syncMillis, nowMillis);
        return log.since(Long.MIN_VALUE).stream().skip(before)
                .map(incident -> incident.code() + " " + incident.member() + ": " + incident.detail()).toList();
    }

    @Test
    void brokenAndSlowLinksAreRecordedWhenTheyBeginAndEnd() {
        assertThat(sample()).isEmpty();
        link = link("connection_refused", -1, null);
        assertThat(sample()).containsExactly("unreachable 2: no connection to member 2 at http://peer2: connection refused");
        assertThat(sample()).isEmpty();
        link = link("", 120, null);
        assertThat(sample()).containsExactly("slow_network 2: connections to member 2 take 120 ms", "unreachable 2: ended after 2 s");
        link = link("connection_refused", -1, new Exit(78, "corrupt", "the log is damaged", 0));
        assertThat(sample()).containsExactly("exited 2: member 2 ended with status 78 (corrupt)", "slow_network 2: ended after 1 s");
    }

    @Test
    void aConnectionThatBreaksBetweenTwoSamplesIsRecorded() {
        sample();
        link = new Link(2, "http://peer2", true, 400, 1, "", "", 0, 100, -1, 1, PacketLoss.NONE, null, null, null, 0,
                Evidence.PathEvidence.UNKNOWN);
        assertThat(sample()).containsExactly("unreachable 2: the connection to member 2 at http://peer2 broke briefly");
        link = link("", 1, null);
        assertThat(sample()).containsExactly("unreachable 2: ended after 1 s");
    }

    @Test
    void aLackOfDescriptorsAndFaultsOfThePathAreRecorded() {
        cpu = new Cpu(0, 0, 0, 0, 0, 0, 0, 0, new Evidence.Descriptors(64, 64));
        link = new Link(2, "http://peer2", true, 9_000, 0, "", "", 0, 100, -1, 1, PacketLoss.NONE, null, null, null, 0,
                new Evidence.PathEvidence(250, 2, null, null));
        assertThat(sample()).containsExactlyInAnyOrder("descriptors_short 1: 64 file descriptors are open, and the limit is 64",
                "large_packets_lost 2: only small packets pass between this member and member 2",
                "slow_network 2: round trips to member 2 take 250 ms");
    }

    @Test
    void aLackOfCpuOrMemoryIsRecorded() {
        cpu = new Cpu(0, 0, 4_000, 0, 0, 0, 0, 0, null);
        assertThat(sample()).containsExactly("cpu_starved 1: this member waited for a processor for 4000 ms of the last 10 s");
        cpu = new Cpu(20, 2_500, 0, 3_000, 300, 0, 0, 90, null);
        assertThat(sample()).containsExactly("memory_short 1: garbage collection took 3000 ms of the last 10 s",
                "cpu_starved 1: ended after 1 s");
    }

    @Test
    void aPauseIsRecorded() {
        loop = new Loop(0, false, 0, 0, 2_500, 200);
        assertThat(sample()).containsExactly("paused 1: this member did not run for 2500 ms");
        loop = new Loop(0, false, 0, 0, 2_500, 1_200);
        assertThat(sample()).containsExactly("paused 1: ended after 3 s");
    }

    @Test
    void aSyncOfHalfAnElectionTimeoutIsRecorded() {
        syncMillis = 499;
        assertThat(sample()).isEmpty();
        syncMillis = 500;
        assertThat(sample()).containsExactly("log_writer_queue 1: a sync took 500 ms");
    }

    private List<String> loseLeader(long id) {
        leader = id;
        sample();
        leader = 0;
        return sample();
    }

    @Test
    void theLossOfALeaderIsRecordedWithItsReason() {
        assertThat(loseLeader(1)).contains("no_leader 0: no leader is known; this member was the leader and stepped down");
        assertThat(loseLeader(2)).contains("no_leader 0: no leader is known; member 2 gave up its leadership");
        link = link("connection_refused", -1, null);
        assertThat(loseLeader(2)).contains("no_leader 0: no leader is known; member 2 is not connected: connection refused");
        link = link("connection_refused", -1, new Exit(78, "corrupt", "the log is damaged", 0));
        assertThat(loseLeader(2)).contains("no_leader 0: no leader is known; member 2 ended with status 78 (corrupt)");
    }
}
