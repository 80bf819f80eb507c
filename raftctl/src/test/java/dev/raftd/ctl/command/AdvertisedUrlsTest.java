package dev.raftd.ctl.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.MembershipProof;
import dev.raftd.api.Problem;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import java.nio.file.Path;
import java.util.List;
import mockwebserver3.MockResponse;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Member 2 advertises a URL that belongs to another program.
final class AdvertisedUrlsTest {
    private final FakeMember named = new FakeMember();
    private final FakeMember stranger = new FakeMember();
    private final Member[] members = {new Member(1, "http://peer", named.url(), false, true, null, null, List.of()),
            new Member(2, "http://peer", stranger.url(), false, false, null, null, List.of())};

    @AfterEach
    void close() {
        named.close();
        stranger.close();
    }

    private Evidence evidence(long id) {
        return Samples.evidence(Samples.status(id, 1, 122, 122), members);
    }

    private static MockResponse with(String header, Object body) {
        return new MockResponse.Builder().addHeader(header, "a guess").addHeader("Content-Type", "application/json")
                .body(FakeMember.json(body)).build();
    }

    /// The stranger repeats all that a member would say, but cannot know the key.
    private void imitateMember() {
        MembersResponse list = new MembersResponse(evidence(1).clusterId(), 1, List.of(members), null);
        named.on("GET /v1/why", with(MembershipProof.KEY_HEADER, evidence(1))).on("GET /v1/members",
                with(MembershipProof.KEY_HEADER, list));
        stranger.on("GET /v1/why", evidence(2)).on("GET /v1/members", list).on("GET /version", with(MembershipProof.PROOF_HEADER, "1"));
    }

    private void assertStrangerGotNoCredentials() {
        assertThat(stranger.requests()).isNotEmpty().allSatisfy((RecordedRequest request) -> {
            assertThat(request.getHeaders().get("Authorization")).isNull();
            assertThat(request.getBody() == null ? "" : request.getBody().utf8()).doesNotContain("s3cret");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "why", "log --all", "bundle FILE", "endpoint status --cluster", "endpoint health --cluster",
            "status 2", "log --member 2", "log --follow --member 2", "ready --member 2", "ready --entry 5",
            "connect 2\nget k\nlog\nuser passwd a --new-user-password s3cret"})
    void anUnprovenUrlGetsNeitherPasswordNorToken(String lines, @TempDir Path dir) {
        imitateMember();
        named.text("POST /v1/auth/authenticate", 200, "application/json", "{\"token\":\"t\"}");
        for (String user : List.of("root", "name:with:colons")) {
            Ctl.at(named.url()).input(lines.replace("FILE", dir.resolve(user).toString()) + "\n").run("--user", user, "--password",
                    "s3cret");
        }
        assertStrangerGotNoCredentials();
    }

    @Test
    void aNewPasswordGoesToANamedEndpointAfterConnect() {
        imitateMember();
        Ctl.at(named.url()).input("connect 2\nuser add a:s3cret\n").run();

        assertStrangerGotNoCredentials();
        assertThat(named.requests()).extracting(RecordedRequest::getTarget).contains("/v1/auth/user/add");
    }

    @Test
    void aMemberThatWasNotAskedIsNotBlamed() {
        named.on("GET /v1/why", evidence(1));
        stranger.text("GET /version", 200, "application/json", "{}");

        for (String command : List.of("status", "why")) {
            Run run = Ctl.at(named.url()).run("--user", "root:s3cret", command);
            assertThat(run.out() + run.err()).contains(stranger.url() + ": not asked", "name it in --endpoints")
                    .doesNotContain("unreachable", "client_port_silent", "does not answer", "did not answer");
        }
        // a member would count any other request as a failed login
        assertThat(stranger.requests()).extracting(RecordedRequest::getTarget).containsOnly("/version");
    }

    @Test
    void aWaitingMemberNeedsNoProofToGiveItsReason() {
        named.on("GET /v1/why", evidence(1));
        stranger.text("GET /version", 503, Problem.MEDIA_TYPE,
                FakeMember.json(Problem.of(ErrorCode.TIMEOUT, "its disk is new", null, "r")).replace("\"timeout\"", "\"repair_waiting\""));

        assertThat(Ctl.at(named.url()).run("--user", "root:s3cret", "status").out()).contains("repair_waiting: its disk is new");
    }

    @Test
    void aClusterWithoutUsersNeedsNoProof() {
        named.on("GET /v1/why",
                new MockResponse.Builder().addHeader(MembershipProof.KEY_HEADER, MembershipProof.NO_USERS)
                        .body(FakeMember.json(evidence(1))).build());
        stranger.on("GET /v1/why", evidence(2));

        assertThat(Ctl.at(named.url()).run("--user", "root:s3cret", "status").out()).contains("\n2   Follower ");
        assertStrangerGotNoCredentials();
    }

    @Test
    void aMemberThatWasNotAskedAnswersThroughTheNamedOne() {
        named.on("GET /v1/why", evidence(1)).on("GET /v1/why?index=0&member=2", evidence(2));
        stranger.text("GET /version", 200, "application/json", "{}");

        assertThat(Ctl.at(named.url()).run("--user", "root:s3cret", "status").out()).contains("\n2   Follower ")
                .doesNotContain("not asked");
    }

    @Test
    void aNamedUrlNeedsNoProof() {
        imitateMember();
        Ctl.at(named.url(), stranger.url()).run("--user", "root:s3cret", "status");

        assertThat(stranger.requests()).singleElement().matches(request -> request.getHeaders().get("Authorization") != null);
    }
}
