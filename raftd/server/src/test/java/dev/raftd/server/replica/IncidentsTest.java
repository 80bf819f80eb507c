package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.PacketLoss;
import dev.raftd.api.Evidence.PathEvidence;
import dev.raftd.api.IncidentsResponse.Incident;
import dev.raftd.api.StatusResponse.LastCommit;
import dev.raftd.api.TransferResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.insight.inspect.Inspector;
import dev.raftd.server.replica.TestCluster.PendingReply;
import java.util.List;
import org.junit.jupiter.api.Test;

class IncidentsTest {
    @Test
    void aChangeOfLeaderIsRecordedWithItsReason() {
        TestCluster cluster = TestCluster.of(3, 1);
        long old = cluster.leader();
        Inspector inspector = cluster.replica(cluster.follower()).inspection();
        inspector.started("the data directory is new");
        inspector.sample();
        inspector.sample();
        assertThat(inspector.incidents(0).incidents()).extracting(Incident::detail)
                .containsExactly("this member started; the data directory is new");
        cluster.kill(old);
        cluster.tick(40);
        inspector.sample();
        List<Incident> incidents = inspector.incidents(0).incidents();
        assertThat(incidents).extracting(Incident::code).containsExactly("started", "leader_changed");
        assertThat(incidents.getLast().member()).isEqualTo(cluster.leader());
        assertThat(incidents.getLast().detail()).contains("leads term", "nothing was heard from member " + old + " for ");
    }

    private static Link link(long peer, boolean connected) {
        return new Link(peer, TestCluster.peerUrl(peer), connected, 2_000, 0, connected ? "" : "connection_refused", "", 0, 100, -1, 1,
                PacketLoss.NONE,
                null, null,
                null, 0, PathEvidence.UNKNOWN);
    }

    private static void sampleTwice(TestCluster cluster, Inspector inspector) {
        for (int i = 0; i < 2; i++) {
            inspector.sample();
            cluster.tick(1);
        }
        inspector.sample();
    }

    @Test
    void aLeaderThatIsElectedAgainBetweenTwoSamplesIsRecorded() {
        TestCluster cluster = TestCluster.of(3, 1);
        long leader = cluster.leader();
        long follower = cluster.follower();
        Inspector inspector = cluster.replica(follower).inspection();
        inspector.sample();
        TestCluster.ok(cluster.<TransferResponse>ask(reply -> cluster.replica(leader).requests().transfer(follower, reply)));
        TransferResponse back = TestCluster.ok(cluster.ask(reply -> cluster.replica(follower).requests().transfer(leader, reply)));
        inspector.sample();
        assertThat(inspector.incidents(0).incidents()).filteredOn(incident -> incident.code().equals("leader_changed")).singleElement()
                .satisfies(incident -> assertThat(incident.detail()).startsWith("member " + leader + " leads term " + back.term()));
    }

    @Test
    void theLeaderRecordsTheCauseThatItWouldReport() {
        TestCluster cluster = TestCluster.of(3, 1);
        long leader = cluster.leader();
        long follower = cluster.follower();
        Inspector inspector = cluster.replica(leader).inspection();
        cluster.links = cluster.nodes.keySet().stream().filter(id -> id != leader).map(id -> link(id, true)).toList();
        sampleTwice(cluster, inspector);
        assertThat(inspector.incidents(0).incidents()).isEmpty();

        cluster.kill(follower);
        cluster.links = cluster.nodes.keySet().stream().filter(id -> id != leader).map(id -> link(id, id != follower)).toList();
        cluster.tick(TestCluster.ELECTION_TICKS + 1);
        cluster.put(leader, "k", "v");
        sampleTwice(cluster, inspector);
        assertThat(diagnoses(inspector)).singleElement().satisfies(incident -> {
            assertThat(incident.member()).isEqualTo(follower);
            assertThat(incident.detail()).startsWith("unreachable: member " + follower + " has been down for 2 s");
        });

        cluster.start(follower);
        cluster.links = cluster.nodes.keySet().stream().filter(id -> id != leader).map(id -> link(id, true)).toList();
        cluster.converge();
        sampleTwice(cluster, inspector);
        assertThat(diagnoses(inspector)).hasSize(2).last().satisfies(incident -> assertThat(incident.endsProblem()).isTrue());
    }

    private static void sampleSeconds(TestCluster cluster, Inspector inspector, int seconds) {
        for (int i = 0; i < seconds; i++) {
            inspector.sample();
            cluster.settle();
            cluster.tick((int) (1_000 / TestCluster.TICK_MILLIS));
        }
    }

    /// A firewall rejects the member's connections, so the other members look stopped. They still have a leader.
    @Test
    void aMemberWithoutALeaderRecordsItsOwnViewOnce() {
        TestCluster cluster = TestCluster.of(3, 1);
        cluster.leader();
        long alone = cluster.follower();
        Inspector inspector = cluster.replica(alone).inspection();
        cluster.isolate(alone);
        cluster.links = cluster.nodes.keySet().stream().filter(id -> id != alone).map(id -> link(id, false)).toList();
        cluster.tick(2 * TestCluster.ELECTION_TICKS);
        sampleSeconds(cluster, inspector, 4);
        assertThat(diagnoses(inspector)).as("an election may take this long").isEmpty();
        sampleSeconds(cluster, inspector, 30);
        assertThat(diagnoses(inspector)).extracting(Incident::detail)
                .containsExactly("isolated: no majority is reachable from here (as seen by this member, which has no leader)");

        cluster.heal();
        cluster.links = cluster.nodes.keySet().stream().filter(id -> id != alone).map(id -> link(id, true)).toList();
        sampleSeconds(cluster, inspector, 5);
        assertThat(diagnoses(inspector)).hasSize(2).last().satisfies(incident -> assertThat(incident.endsProblem()).isTrue());
    }

    /// A member announces its client URL only after it has applied the log.
    @Test
    void aMemberWithoutAClientUrlCanBeTheCause() {
        TestCluster cluster = TestCluster.of(3, 1);
        long leader = cluster.leader();
        long follower = cluster.follower();
        cluster.kill(follower);
        cluster.links = cluster.nodes.keySet().stream().filter(id -> id != leader).map(id -> link(id, id != follower)).toList();
        cluster.tick(TestCluster.ELECTION_TICKS + 1);
        assertThat(cluster.replica(leader).membersNow().members()).filteredOn(member -> member.id() == follower)
                .extracting(member -> member.clientUrl()).containsOnlyNulls();
        cluster.put(leader, "k", "v");
        sampleTwice(cluster, cluster.replica(leader).inspection());
        assertThat(diagnoses(cluster.replica(leader).inspection())).singleElement()
                .satisfies(incident -> assertThat(incident.member()).isEqualTo(follower));
    }

    /// Writes entries that one follower has not acknowledged when the leader takes its sample.
    private static void sampleUnderLoad(TestCluster cluster, long leader, long slow) {
        cluster.holds = message -> message.type() == MessageType.MSG_APP_RESP && message.from() == slow;
        for (int i = 0; i < 200; i++) {
            TestCluster.<WriteResponse>begin(reply -> cluster.replica(leader).requests().write(TestCluster.put("k", "v"), null, reply));
        }
        cluster.settle();
        cluster.replica(leader).inspection().sample();
        cluster.settle();
    }

    @Test
    void aFollowerIsBehindOnlyIfItLacksEntriesForASecond() {
        TestCluster cluster = TestCluster.of(3, 1);
        long leader = cluster.leader();
        long slow = cluster.follower();
        cluster.links = cluster.nodes.keySet().stream().filter(id -> id != leader).map(id -> link(id, true)).toList();
        for (int second = 0; second < 4; second++) {
            sampleUnderLoad(cluster, leader, slow);
            cluster.holds = message -> false;
            cluster.settle();
        }
        assertThat(diagnoses(cluster.replica(leader).inspection())).isEmpty();
        for (int second = 0; second < 4; second++) {
            sampleUnderLoad(cluster, leader, slow);
        }
        assertThat(diagnoses(cluster.replica(leader).inspection())).singleElement()
                .satisfies(incident -> assertThat(incident.detail()).startsWith("behind: member " + slow + " is behind by "));
    }

    @Test
    void theLeaderSamplesTheAgeOfTheOldestUnacknowledgedEntry() {
        TestCluster cluster = TestCluster.of(3, 1);
        long leader = cluster.leader();
        long slow = cluster.follower();
        Inspector inspector = cluster.replica(leader).inspection();
        cluster.links = cluster.nodes.keySet().stream().filter(id -> id != leader).map(id -> link(id, true)).toList();
        cluster.kill(slow);
        cluster.put(leader, "k", "v");
        sampleSeconds(cluster, inspector, 11);
        assertThat(inspector.incidents(0).samples().getLast().links()).hasSize(2)
                .allSatisfy(link -> assertThat(link.unacknowledgedMillis()).isEqualTo(link.peer() == slow ? 9_000 : 0));
    }

    private static List<Incident> diagnoses(Inspector inspector) {
        return inspector.incidents(0).incidents().stream().filter(incident -> incident.code().equals("why")).toList();
    }

    @Test
    void commitsAreMeasuredFromTheLeadersAppend() {
        TestCluster cluster = TestCluster.of(3, 1);
        long leader = cluster.leader();
        cluster.tick(TestCluster.ELECTION_TICKS); // until the members have announced their names
        cluster.holds = message -> message.type() == MessageType.MSG_APP_RESP;
        PendingReply<WriteResponse> write = TestCluster
                .begin(reply -> cluster.replica(leader).requests().write(TestCluster.put("k", "v"), null, reply));
        cluster.tick(3);
        assertThat(write.answer()).isNull();
        cluster.holds = message -> false;
        cluster.settle();
        cluster.tick(2);
        assertThat(cluster.status(leader).activity().lastCommit()).isEqualTo(new LastCommit(TestCluster.ok(write.answer()).index(),
                3 * TestCluster.TICK_MILLIS * 1_000_000, 2 * TestCluster.TICK_MILLIS));
        assertThat(cluster.status(cluster.follower()).activity().lastCommit()).isNull();
    }
}
