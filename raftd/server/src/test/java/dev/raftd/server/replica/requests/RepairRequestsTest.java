package dev.raftd.server.replica.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.MembersResponse;
import dev.raftd.server.lifecycle.repair.JoinRules;
import dev.raftd.server.lifecycle.repair.RepairAnswer;
import dev.raftd.server.lifecycle.repair.RepairAnswer.Verdict;
import dev.raftd.server.lifecycle.repair.RepairRequest;
import dev.raftd.server.lifecycle.repair.RepairRules;
import dev.raftd.server.replica.TestCluster;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.members.MemberChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The leader's answers to requests that the simulation does not send.
class RepairRequestsTest {
    private static final String TOKEN = "token";

    private final TestCluster cluster = TestCluster.of(3, 1);
    private final long follower = cluster.follower();
    private final String name = "member-" + follower;
    private final String url = TestCluster.peerUrl(follower);
    private JoinRules joins = new JoinRules(false, false, List.of());

    private RepairAnswer ask(RepairRequest request) {
        cluster.tick(2 * TestCluster.ELECTION_TICKS);
        List<RepairAnswer> answers = new ArrayList<>();
        cluster.replica(cluster.leader()).repair(request, new RepairRules.RepairPolicy(TOKEN, 3, joins), answers::add);
        cluster.settle();
        return answers.getFirst();
    }

    private void assertWaits(RepairRequest request, String reason) {
        RepairAnswer answer = ask(request);
        assertThat(answer.verdict()).isEqualTo(Verdict.WAIT);
        assertThat(answer.detail()).contains(reason);
        assertThat(cluster.store(cluster.leader()).members()).containsOnlyKeys(1L, 2L, 3L);
    }

    @Test
    void aRunningMemberIsNotReplaced() {
        assertWaits(new RepairRequest(name, url, TOKEN, 0, 0, false), "the leader still hears from member " + follower);
    }

    @Test
    void aRequestWithWrongOptionsChangesNothing() {
        cluster.tick(5);
        cluster.kill(follower);
        assertWaits(new RepairRequest(name, url, "other", 0, 0, false), "another cluster token");
        assertWaits(new RepairRequest("other", url, TOKEN, 0, 0, false), "has the name '" + name + "'");
        assertWaits(new RepairRequest(name, "http://other", TOKEN, 0, 0, false), "and the peer URL " + url);
        assertWaits(new RepairRequest("other", "http://other", TOKEN, follower, 0, true), "belongs to the member at " + url);
    }

    @Test
    void aRemovedMemberJoinsOnlyWithAnEmptyVolume() {
        cluster.kill(follower);
        TestCluster.ok(cluster.<MembersResponse>ask(
                reply -> cluster.replica(cluster.leader()).requests().change(new MemberChange.Remove(follower), false, reply)));
        assertThat(ask(new RepairRequest(name, url, TOKEN, follower, 0, true))).isEqualTo(new RepairAnswer(Verdict.REMOVED, follower, ""));
        RepairAnswer offer = ask(new RepairRequest(name, url, TOKEN, 0, 0, false));
        assertThat(offer.verdict()).isEqualTo(Verdict.OFFERED);
        assertThat(ask(new RepairRequest(name, url, TOKEN, 0, offer.id(), false)))
                .isEqualTo(new RepairAnswer(Verdict.GRANTED, offer.id(), ""));
    }

    @Test
    void aLearnerThatAnOperatorAddedKeepsItsId() {
        TestCluster.ok(cluster.<MembersResponse>ask(
                reply -> cluster.replica(cluster.leader()).requests().change(new MemberChange.Add(4, "http://peer4", true), false, reply)));
        assertThat(ask(new RepairRequest("member-4", "http://peer4", TOKEN, 0, 0, false)))
                .isEqualTo(new RepairAnswer(Verdict.GRANTED, 4, ""));
    }

    private void change(MemberChange change) {
        TestCluster.ok(cluster.<MembersResponse>ask(reply -> cluster.replica(cluster.leader()).requests().change(change, false, reply)));
    }

    @Test
    void aProtectedClusterNamesTheCommandThatAdmitsANewUrl() {
        joins = new JoinRules(false, true, List.of());
        RepairRequest request = new RepairRequest("member-4", "http://peer4", TOKEN, 0, 0, false);
        assertWaits(request, "demands certificates from its clients");
        long id = Long.parseLong(ask(request).detail().replaceAll(".*raftctl members add (\\d+)=http://peer4.*", "$1"));
        assertThat(ask(new RepairRequest("member-5", "http://peer5", TOKEN, 0, 0, false)).detail()).doesNotContain(Long.toString(id));
        change(new MemberChange.Add(id, "http://peer4", false, false));
        assertThat(ask(request)).isEqualTo(new RepairAnswer(Verdict.GRANTED, id, ""));
    }

    @Test
    void aProtectedClusterRepairsAMemberOnlyAtItsOwnUrl() {
        joins = new JoinRules(false, true, List.of());
        cluster.tick(5);
        cluster.kill(follower);
        assertWaits(new RepairRequest(name, "http://other", TOKEN, 0, 0, false), "and the peer URL " + url);
        assertThat(ask(new RepairRequest(name, url, TOKEN, 0, 0, false)).verdict()).isEqualTo(Verdict.OFFERED);
    }

    @Test
    void aProtectedClusterAdmitsAUrlThatTheLeaderLists() {
        joins = new JoinRules(false, true, List.of("http://peer4"));
        assertThat(ask(new RepairRequest("member-4", "http://peer4", TOKEN, 0, 0, false)).verdict()).isEqualTo(Verdict.OFFERED);
    }

    @Test
    void aRemovedMemberReturnsToAProtectedClusterOnlyWithACertificate() {
        cluster.kill(follower);
        change(new MemberChange.Remove(follower));
        RepairRequest request = new RepairRequest(name, url, TOKEN, 0, 0, false);
        joins = new JoinRules(false, true, List.of(url));
        assertThat(ask(request).detail()).contains("raftctl members add");
        joins = new JoinRules(true, true, List.of());
        assertThat(ask(request).verdict()).isEqualTo(Verdict.OFFERED);
    }

    @Test
    void aProtectedClusterMovesOnlyAMemberThatHasRun() {
        cluster.tick(5);
        change(new MemberChange.Add(4, "http://peer4", true));
        StoreState store = cluster.store(cluster.leader());
        JoinRules unverified = new JoinRules(false, true, List.of());
        assertThat(unverified.mayMove(store, follower)).isTrue();
        assertThat(unverified.mayMove(store, 4)).isFalse();
        assertThat(new JoinRules(true, true, List.of()).mayMove(store, 4)).isTrue();
        assertThat(new JoinRules(false, false, List.of()).mayMove(store, 4)).isTrue();
    }
}
