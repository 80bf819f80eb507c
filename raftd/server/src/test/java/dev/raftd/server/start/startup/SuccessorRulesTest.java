package dev.raftd.server.start.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.api.Member;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.lifecycle.recover.MemberLaunch;
import dev.raftd.server.lifecycle.repair.PeerState;
import dev.raftd.server.lifecycle.repair.PeerState.Phase;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.DerivedIds;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Member 1 of the list a, b, c is empty, and has the token `new`.
class SuccessorRulesTest {
    private static final long OLD_CLUSTER = 7;
    private static final SortedMap<Long, Address> LIST = new TreeMap<>(
            Map.of(1L, new Address("a", 1), 2L, new Address("b", 1), 3L, new Address("c", 1)));
    private static final long NEW_CLUSTER = DerivedIds.cluster(LIST, "new");
    private static final PeerState SUCCESSOR = new PeerState(Phase.LOST, NEW_CLUSTER, List.of(), null, 0);
    private static final PeerState OLD = new PeerState(Phase.RUNNING, OLD_CLUSTER, List.of(), null, 0)
            .withTokenHash(DerivedIds.token("old"));

    private StartPlan.AskSuccessors question = new StartPlan.AskSuccessors(OLD_CLUSTER, 1, false);

    private boolean waits(Map<String, PeerState> answers) throws LostDataException {
        ClusterConfig cluster = new ClusterConfig(1, "m1", LIST, List.of(), null, null,
                new MemberLaunch(false, "1", Map.of(), "new", MemberLaunch.S3Access.NONE));
        StartPlan plan = new SuccessorRules(new StartSettings(cluster, Path.of("data"), "http://a:1", List.of(), false), question, answers)
                .decide();
        if (plan instanceof StartPlan.WaitToFound wait) {
            question = wait.then();
            return true;
        }
        return false;
    }

    @Test
    void aMajorityFoundsOnceNoOldMemberAnswers() throws Exception {
        assertThat(waits(Map.of("b", SUCCESSOR, "c", OLD))).isTrue();
        assertThat(waits(Map.of("b", SUCCESSOR))).isFalse();
    }

    @Test
    void neitherSilenceNorAMemberWithAThirdTokenEndsTheWait() throws Exception {
        assertThat(waits(Map.of("b", OLD, "c", OLD))).isTrue();
        assertThat(waits(Map.of())).isTrue();
        assertThat(waits(Map.of("b", new PeerState(Phase.LOST, 9, List.of(), null, 0)))).isTrue();
    }

    @Test
    void allMembersMustBeReplacedIfTheOldTokenIsUnknown() throws Exception {
        assertThat(waits(Map.of("b", SUCCESSOR, "c", OLD.withTokenHash(DerivedIds.token(ClusterConfig.TOKEN_WITH_IDS))))).isTrue();
        assertThat(waits(Map.of("b", SUCCESSOR))).isTrue();
        assertThat(waits(Map.of("b", SUCCESSOR, "c", SUCCESSOR))).isFalse();
    }

    @Test
    void aLeftoverMemberDoesNotKeepItFromANewClusterThatHasALeader() throws Exception {
        Member leader = new Member(2, "http://b:1", null, false, true, null, null, List.of());
        assertThat(waits(Map.of("b", new PeerState(Phase.RUNNING, NEW_CLUSTER, List.of(leader), null, 0), "c", OLD))).isFalse();
    }

    @Test
    void withTheOldTokenItHasLostItsData() {
        assertThatThrownBy(() -> waits(Map.of("b", SUCCESSOR, "c", OLD.withTokenHash(DerivedIds.token("new")))))
                .isInstanceOf(LostDataException.class);
    }
}
