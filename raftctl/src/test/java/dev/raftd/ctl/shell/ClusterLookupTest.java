package dev.raftd.ctl.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.client.Samples;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class ClusterLookupTest {
    @Test
    void promptShowsLeaderCommitIndexAndAppliedIndex() {
        assertThat(ClusterLookup.prompt(Samples.status(1, 2, 120, 118))).isEqualTo("raft 1 (lead 2, c=120 a=118)> ");
        assertThat(ClusterLookup.prompt(Samples.status(2, 2, 121, 121))).isEqualTo("raft 2* (c=121 a=121)> ");
        assertThat(ClusterLookup.prompt(Samples.status(1, 0, 120, 118))).isEqualTo("raft 1 (no leader, c=120 a=118)> ");
    }

    @Test
    @Timeout(300)
    @Tag("full")
    @Tag("gate")
    void promptDoesNotWaitForASilentMember() {
        try (FakeMember member = new FakeMember(); MemberConnections transport = new MemberConnections()) {
            member.stall("GET /v1/status");
            try (ClusterLookup live = new ClusterLookup(new Cluster(transport, List.of(member.endpoint()), Duration.ofHours(1)))) {
                assertThat(live.prompt()).satisfies(prompt -> assertThat(prompt.text()).isNotDone()).extracting(Prompt::provisional)
                        .isEqualTo("raft (unreachable)> ");
            }
        }
    }

    @Test
    @Timeout(300)
    void promptGetsItsTextFromALateAnswer() {
        CompletableFuture<Void> mayAnswer = new CompletableFuture<>();
        try (FakeMember member = new FakeMember();
                MemberConnections transport = new MemberConnections();
                ClusterLookup live = new ClusterLookup(new Cluster(transport, List.of(member.endpoint()), Duration.ofHours(1)))) {
            member.on("GET /v1/status", Samples.status(2, 2, 121, 121));
            live.prompt().text().join();
            member.when("/v1/status", mayAnswer::join);
            Prompt prompt = live.prompt();
            mayAnswer.complete(null);
            assertThat(prompt.text().join()).isEqualTo("raft 2* (c=121 a=121)> ");
        }
    }

    @Test
    @Timeout(300)
    void promptSwitchesFromASilentMemberToTheNext() {
        try (FakeMember silent = new FakeMember();
                FakeMember member = new FakeMember();
                MemberConnections transport = new MemberConnections()) {
            silent.stall("GET /v1/status");
            member.on("GET /v1/status", Samples.status(2, 2, 121, 121));
            Cluster cluster = new Cluster(transport, List.of(silent.endpoint(), member.endpoint()), Duration.ofHours(1));
            try (ClusterLookup live = new ClusterLookup(cluster)) {
                assertThat(live.prompt().text().join()).isEqualTo("raft 2* (c=121 a=121)> ");
                assertThat(cluster.connected()).isEqualTo(member.endpoint());
            }
        }
    }

    @Test
    void promptWaitsBrieflyForTheLeaderOfANewTerm() {
        try (FakeMember member = new FakeMember(); MemberConnections transport = new MemberConnections()) {
            member.on("GET /v1/status", Samples.status(1, 0, 120, 118)).on("GET /v1/status", Samples.status(1, 2, 121, 121));
            try (ClusterLookup live = new ClusterLookup(new Cluster(transport, List.of(member.endpoint()), Duration.ofHours(1)))) {
                assertThat(live.prompt().text().join()).isEqualTo("raft 1 (lead 2, c=121 a=121)> ");
            }
        }
    }

    @Test
    void offersNoCompletionsIfNoMemberAnswers() {
        try (MemberConnections transport = new MemberConnections();
                ClusterLookup live = new ClusterLookup(
                        new Cluster(transport, List.of(new Endpoint(FakeMember.closedUrl())), Duration.ofSeconds(5)))) {
            assertThat(live.keys("a")).isEmpty();
            assertThat(live.memberIds()).isEmpty();
        }
    }

    @Test
    void promptCountsFaultsThatWouldFillItsLine() {
        assertThat(ClusterLookup.faultsPrefix(List.of())).isEmpty();
        assertThat(ClusterLookup.faultsPrefix(List.of("partition 1,2,3|4,5,6,7"))).isEqualTo("[partition 1,2,3|4,5,6,7] ");
        assertThat(ClusterLookup.faultsPrefix(List.of("paused 2", "killed 3"))).isEqualTo("[paused 2; killed 3] ");
        assertThat(ClusterLookup.faultsPrefix(List.of("partition 1|2,3", "delay 2 200ms", "paused 3"))).isEqualTo("[3 faults] ");
    }
}
