package dev.raftd.ctl.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Outcome;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ChartGrowthTest {
    private static final MembersResponse ONE = new MembersResponse("c", 1,
            List.of(new Member(1, "http://db-0:2380", null, false, true, null, null, List.of())), null);
    /// Without force, the leader refuses a host name that does not exist yet.
    private static final String ADD = "POST /v1/members?force=true";

    private final FakeMember member = new FakeMember();

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void addsOnlyTheMissingMembers() {
        member.on("GET /v1/members", ONE).on(ADD, ONE);
        Run run = grow();
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(additions()).satisfiesExactly(first -> assertThat(first).contains("http://db-1:2380"),
                second -> assertThat(second).contains("http://db-2:2380"));
    }

    @Test
    void asksForThePasswordIfUsersAreEnabled() {
        member.refuse("GET /v1/members", ErrorCode.UNAUTHENTICATED, Outcome.NOT_APPLIED);
        Run run = grow();
        assertThat(run.status()).isNotZero();
        assertThat(run.err()).contains("set auth.rootPasswordSecret");
        assertThat(additions()).isEmpty();
    }

    @Test
    void failsIfAMemberIsNotAdded() {
        member.on("GET /v1/members", ONE).refuse(ADD, ErrorCode.CHANGE_OUTCOME_UNKNOWN, Outcome.UNKNOWN);
        assertThat(grow().status()).isNotZero();
        assertThat(additions()).hasSize(1);
    }

    @Test
    void letsAClusterThatDoesNotAnswerGetItsPodsBack() {
        Run run = Ctl.at(FakeMember.closedUrl()).run("--timeout", "100ms", "chart", "pre-grow", "http://db-0:2380");
        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.err()).contains("none was added");
    }

    private Run grow() {
        return Ctl.at(member.url()).patient().run("chart", "pre-grow", "http://db-0:2380,http://db-1:2380,http://db-2:2380");
    }

    private List<String> additions() {
        return member.requests().stream().filter(request -> request.getMethod().equals("POST")).map(request -> request.getBody().utf8())
                .toList();
    }
}
