package dev.raftd.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Journey.JourneyMember;
import dev.raftd.api.Journey;
import dev.raftd.api.JourneyPart.JourneyStage;
import dev.raftd.api.JourneyPart;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.WriteResponse;
import dev.raftd.journey.JourneyMerge;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Inspection.EntrySelector;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.members.MemberChange;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Merges the journeys that the members of a cluster record.
class JourneyTest {
    private final TestCluster cluster = new TestCluster(3);

    private void start(int members) {
        cluster.recording = ReplicaConfig.JourneyConfig.MINIMAL;
        cluster.bootstrap(members);
    }

    private Result<JourneyPart> ask(long member, EntrySelector selector) {
        return cluster.ask(reply -> cluster.replica(member).inspection().journey(selector, reply));
    }

    private JourneyPart part(long member, long index) {
        return TestCluster.ok(ask(member, new EntrySelector.At(index)));
    }

    private Journey journey(long index) {
        cluster.tick(2);
        return JourneyMerge.of(cluster.nodes.keySet().stream().map(id -> part(id, index)).toList(), List.of());
    }

    private static List<String> stages(Journey journey, long member) {
        return journey.members().stream().filter(m -> m.id() == member).flatMap(m -> m.stages().stream()).map(JourneyStage::stage).toList();
    }

    private long follower() {
        long leader = cluster.leader();
        return cluster.nodes.keySet().stream().filter(id -> id != leader).findFirst().orElseThrow();
    }

    @Test
    void aWriteAtTheLeaderIsRecordedByAllMembers() {
        start(3);
        long leader = cluster.leader();
        WriteResponse written = cluster.put(leader, "k", "v");
        Journey journey = journey(written.index());
        assertThat(journey.term()).isEqualTo(written.term());
        assertThat(journey.leader()).isEqualTo(leader);
        assertThat(journey.text()).isEqualTo("put \"k\" \"v\"");
        assertThat(journey.members()).extracting(JourneyMember::role).containsExactly("leader", "follower", "follower");
        assertThat(stages(journey, leader)).containsExactlyInAnyOrder("received", "proposed", "appended", "sent", "sent", "write-begun",
                "synced", "ack-received", "ack-received", "committed", "applied", "answered");
        assertThat(stages(journey, follower())).containsExactlyInAnyOrder("append-received", "appended", "write-begun", "synced",
                "ack-sent",
                "committed", "applied");
        assertThat(journey.quorum().acknowledged()).as("at one instant of virtual time").hasSizeBetween(2, 3)
                .contains(journey.quorum().closedBy());
        assertThat(journey.notes()).isEmpty();
    }

    @Test
    void aWriteAtAFollowerIsRecordedFromRequestToResponse() {
        start(3);
        long asked = follower();
        Journey journey = journey(cluster.put(asked, "k", "v").index());
        assertThat(stages(journey, asked)).containsExactlyInAnyOrder("received", "proposed", "forwarded", "append-received", "appended",
                "write-begun", "synced", "ack-sent", "committed", "applied", "answered");
        assertThat(stages(journey, cluster.leader())).contains("proposal-received").doesNotContain("received", "answered");
        assertThat(journey.critical().getFirst().from().member()).isEqualTo(asked);
        assertThat(journey.critical().getLast().to().stage()).isEqualTo("answered");
    }

    @Test
    void journeysBeforeAndAfterALeaderChangeNameTheirLeaders() {
        start(3);
        long old = cluster.leader();
        long asked = follower();
        WriteResponse before = cluster.put(old, "a", "1");
        cluster.tick(2);
        cluster.isolate(old);
        cluster.until("another leader", () -> cluster.nodes.keySet().stream()
                .anyMatch(id -> id != old && cluster.replica(id).view().leads()));
        cluster.heal();
        cluster.tick(20);
        long leader = cluster.leader();
        WriteResponse after = cluster.put(old, "b", "2");
        assertThat(journey(before.index()).leader()).isEqualTo(old);
        Journey journey = journey(after.index());
        assertThat(journey.leader()).isEqualTo(leader).isNotEqualTo(old);
        assertThat(stages(journey, old)).contains("forwarded", "append-received", "answered");
        assertThat(asked).isPositive();
    }

    @Test
    void emptyEntriesAndMembershipChangesHaveJourneys() {
        start(3);
        long leader = cluster.leader();
        long first = 0;
        for (long i = 4; first == 0; i++) {
            first = part(leader, i).text().isEmpty() ? i : 0;
        }
        Journey empty = journey(first);
        assertThat(stages(empty, leader)).contains("appended", "sent", "synced", "committed", "applied").doesNotContain("received",
                "answered");
        cluster.<MembersResponse>ask(reply -> cluster.replica(leader).requests().change(new MemberChange.Remove(follower()), false, reply));
        cluster.tick(3);
        long removal = cluster.status(leader).log().lastIndex();
        JourneyPart change = part(leader, removal);
        assertThat(change.type()).startsWith("EntryConfChange");
        assertThat(change.text()).isNotEmpty();
        assertThat(change.stages()).extracting(JourneyStage::stage).contains("received", "proposed", "appended", "committed", "applied",
                "answered");
    }

    @Test
    void foundingEntriesAreCommittedWithoutALeader() {
        start(3);
        Journey journey = journey(3);
        assertThat(journey.leader()).isZero();
        for (long member : cluster.nodes.keySet()) {
            assertThat(stages(journey, member)).contains("committed", "applied");
        }
    }

    @Test
    void aSingleMemberIsItsOwnQuorum() {
        start(1);
        Journey journey = journey(cluster.put(1, "k", "v").index());
        assertThat(journey.quorum().closedBy()).isEqualTo(1);
        assertThat(journey.quorum().acknowledged()).containsExactly(1L);
    }

    @Test
    void entriesAreFoundByKeyAndByPosition() {
        start(3);
        long leader = cluster.leader();
        WriteResponse a = cluster.put(leader, "a", "1");
        WriteResponse b = cluster.put(leader, "b", "1");
        assertThat(TestCluster.ok(ask(leader, new EntrySelector.OfKey(Bytes.utf8("a")))).index()).isEqualTo(a.index());
        assertThat(TestCluster.ok(ask(leader, new EntrySelector.LastCommand())).index()).isEqualTo(b.index());
    }

    @Test
    void everyMemberFindsTheEntryThatCreatedARevision() {
        start(3);
        long leader = cluster.leader();
        WriteResponse a = cluster.put(leader, "a", "1");
        // a later entry that leaves the revision as it is
        cluster.replica(leader).requests().write(Write.delete(Bytes.utf8("no")), null, _ -> {});
        WriteResponse b = cluster.put(leader, "a", "2");
        cluster.tick(2);
        assertThat(b.index() - a.index()).isEqualTo(2);
        for (long member : cluster.nodes.keySet()) {
            assertThat(TestCluster.ok(ask(member, new EntrySelector.OfRevision(a.revision()))).index()).isEqualTo(a.index());
            assertThat(TestCluster.ok(ask(member, new EntrySelector.OfRevision(b.revision()))).index()).isEqualTo(b.index());
        }
        assertThat(TestCluster.failure(ask(1, new EntrySelector.OfRevision(1))).detail()).startsWith("revision 1 was not created by");
        assertThat(TestCluster.failure(ask(1, new EntrySelector.OfRevision(99))).detail()).contains("has not reached revision 99");
    }

    @Test
    void errorsExplainWhyAnEntryIsNotRecorded() {
        start(1);
        assertThat(TestCluster.failure(ask(1, new EntrySelector.At(50))).detail()).contains("entry 50 has not been appended");
        assertThat(TestCluster.failure(ask(1, new EntrySelector.OfKey(Bytes.utf8("no")))).code()).isEqualTo(ErrorCode.JOURNEY_NOT_RECORDED);
        for (int i = 0; i < 4_000; i++) {
            TestCluster.<WriteResponse>begin(reply -> cluster.replica(1).requests().write(TestCluster.put("k", "v"), null, reply));
        }
        cluster.tick(2);
        assertThat(TestCluster.failure(ask(1, new EntrySelector.At(3))).detail()).contains("is not recorded on member 1");
        cluster.kill(1);
        cluster.recording = new ReplicaConfig.JourneyConfig(0);
        cluster.start(1);
        assertThat(TestCluster.failure(ask(1, new EntrySelector.LastCommand())).detail()).contains("--journey-entries 0");
    }
}
