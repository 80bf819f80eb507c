package dev.raftd.server.start.startup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.store.log.Identity;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The member at `b` lists `a` and `c`, and belongs to cluster 7.
final class ListRulesTest {
    private static ListRules rules(Map<String, MembersResponse> answers) {
        return new ListRules(7, List.of("a", "c"), answers);
    }

    /// @param members their URLs, followed by `*` for the leader and by `?` for a learner
    private static MembersResponse cluster(long id, String... members) {
        return new MembersResponse(Identity.hex(id), 9,
                Stream.of(members)
                        .map(m -> new Member(m.charAt(0), m.substring(0, 1), null, m.endsWith("?"), m.endsWith("*"), null, null, List.of()))
                        .toList(),
                null);
    }

    @Test
    void noClusterIsFoundedBesideOneThatAcceptsWrites() {
        for (MembersResponse other : List.of(cluster(8, "a"), cluster(8, "a", "x*", "y"), cluster(8, "a*", "b?", "c?"))) {
            assertThat(rules(Map.of("a", other)).objectionToFounding("b")).startsWith("the listed member at a runs another cluster");
        }
    }

    @Test
    void aSilentOrMistakenMemberDoesNotStopTheFounders() {
        assertThat(rules(Map.of()).objectionToFounding("b")).isNull();
        assertThat(rules(Map.of("a", cluster(8, "a", "x", "c"))).objectionToFounding("b")).isNull();
        assertThat(rules(Map.of("a", cluster(8, "a*"), "c", cluster(7, "a", "b", "c*"))).objectionToFounding("b")).isNull();
    }

    @Test
    void aFounderThatTheDiagnosisReportsMayRun() {
        MembersResponse expects = cluster(8, "a*", "b", "c");
        assertThat(rules(Map.of("a", expects, "c", expects)).objectionToFounding("b")).isNull();
        assertThat(rules(Map.of("a", expects)).objectionToFounding("b")).as("with c, it would have a quorum").isNotNull();
        for (MembersResponse other : List.of(cluster(8, "a*", "c"), cluster(8, "a*", "b?", "c"))) {
            assertThat(rules(Map.of("a", other, "c", other)).objectionToFounding("b")).isNotNull();
        }
    }

    @Test
    void aRecoveredMemberYieldsToANewClusterButNotToItsFormerOne() {
        assertThat(rules(Map.of("a", cluster(8, "a*", "b", "c"))).objectionToServingAlone("b")).contains("a runs another cluster");
        MembersResponse former = new MembersResponse(Identity.hex(8), 9,
                List.of(new Member(1, "a", "client-a", false, true, null, null, List.of()),
                        new Member(2, "b", "client-b", false, false, null, null, List.of())),
                null);
        assertThat(rules(Map.of("a", former)).objectionToServingAlone("b")).isNull();
        assertThat(rules(Map.of("a", cluster(8, "a*", "c"))).objectionToServingAlone("b")).isNull();
    }

    @Test
    void aSingleMemberRunsOnlyIfTheOthersCanStillJoinIt() {
        assertThat(rules(Map.of()).objectionToRunningAlone(false)).isEqualTo("the settings also list a, c");
        assertThat(rules(Map.of()).objectionToRunningAlone(true)).isNull();
        assertThat(rules(Map.of("c", cluster(8, "c*"))).objectionToRunningAlone(true)).contains("c runs another cluster");
    }
}
