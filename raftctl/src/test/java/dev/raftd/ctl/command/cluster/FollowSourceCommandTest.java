package dev.raftd.ctl.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus.VerifyResult;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Outcome;
import dev.raftd.api.Problem;
import dev.raftd.api.RevisionResponse;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import java.util.List;
import mockwebserver3.RecordedRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FollowSourceCommandTest {
    private static final String WHY = "GET /v1/why";
    private static final String PROMOTE = "/v1/follow/promote";
    private static final FollowStatus.SourceStatus SOURCE = new FollowStatus.SourceStatus(List.of("http://source"), "c2", "3.5.30", 9, 0);

    private final FakeMember one = new FakeMember();
    private final FakeMember two = new FakeMember();
    private final Ctl ctl = Ctl.at(one.url());

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    private static FollowStatus leading(String state, String problem, VerifyResult verification) {
        return new FollowStatus(state, SOURCE, true, 7, 2, 40, problem, false, verification, List.of("raise --quota"), null, null,
                List.of());
    }

    private static FollowStatus following(String problem) {
        return new FollowStatus(FollowStatus.STANDBY, SOURCE, false, 7, 0, 0, problem, false, null, List.of(), null, null, List.of());
    }

    private void answer(long id, long lead, FollowStatus follow) {
        StatusResponse s = Samples.status(id, lead, 120, 120);
        StatusResponse status = new StatusResponse(s.self(), s.raft(), s.log(), s.config(), s.peers(), s.store(), s.disk(), s.alarms(),
                s.readySeq(), s.uptimeMillis(), s.activity(), s.format(), s.capacity(), null, follow, List.of());
        (id == 1 ? one : two).on(WHY,
                Samples.evidence(status, Samples.member(1, one.url(), lead == 1), Samples.member(2, two.url(), lead == 2)));
    }

    private void standby() {
        answer(1, 1, leading(FollowStatus.STANDBY, null, null));
        answer(2, 1, following(null));
    }

    private List<String> promotions() {
        return one.requests().stream().map(RecordedRequest::getTarget).filter(target -> target.startsWith(PROMOTE)).toList();
    }

    @Test
    void statusTakesTheLagFromTheLeaderWhicheverMemberIsAsked() {
        standby();
        Run run = Ctl.at(two.url()).run("follow", "status");
        assertThat(run.status()).isZero();
        assertThat(run.out().replaceFirst("\\(\\d+ days ago", "(N days ago")).isEqualTo("""
                state         standby: a read-only copy that follows its source
                source        http://source (cluster c2, version 3.5.30)
                last contact  1970-01-01T00:00:00Z (N days ago), at revision 9
                revision      7
                lag           40 ms (2 revisions)
                verification  none yet; run 'raftctl follow verify'
                warning       raise --quota
                """);
        assertThat(ctl.run("status").out()).contains("\ncopy: read-only, of http://source, revision 7, lag 40 ms (2 revisions)\n");
    }

    @Test
    void aFollowerThatCannotReachTheSourceNeedsAttention() {
        answer(1, 1, leading(FollowStatus.STANDBY, null, null));
        answer(2, 1, following("no answer"));
        Run run = ctl.run("follow", "status");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.out()).contains("problem       member 2 could not take over: no answer\n");
    }

    @Test
    void withoutALeaderTheLagIsUnknown() {
        answer(1, 0, following(null));
        answer(2, 0, following(null));
        Run run = ctl.run("follow", "status");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.out()).contains("lag           unknown\n", "nothing is copied, because there is no leader");
        assertThat(ctl.run("follow", "status", "-o", "json").out()).contains("\"needsAttention\":true").doesNotContain("\"millis\"");
    }

    @Test
    void anotherClusterGetsOneLineAndKeepsItsStatus() {
        answer(1, 1, null);
        answer(2, 1, null);
        assertThat(ctl.run("follow", "status")).isEqualTo(new Run(0, "this cluster is not a copy: it was not started with --follow\n", ""));
        assertThat(ctl.run("status").out()).doesNotContain("copy");
        assertThat(ctl.run("status", "-o", "json").out()).contains("\"follow\":null");
    }

    @Test
    void anImportIsProgressAndNeedsNoRecovery() {
        one.text(WHY, 503, Problem.MEDIA_TYPE, FakeMember.json(Problem.of(503, "repair_waiting", "no data", Outcome.NOT_APPLIED, "wait")));
        two.text(WHY, 503, Problem.MEDIA_TYPE,
                FakeMember.json(Problem.of(503, "importing", "importing: 5 MiB", Outcome.NOT_APPLIED, "wait")));
        Ctl both = Ctl.at(one.url(), two.url());
        assertThat(both.run("follow", "status")).isEqualTo(new Run(0, "importing: 5 MiB\n", ""));
        assertThat(both.run("why").out()).startsWith("the first member of this copy is importing");
        assertThat(one.requests()).extracting(RecordedRequest::getTarget).allMatch(target -> target.startsWith("/v1/why"));
    }

    @Test
    void verifyWaitsThroughFailuresAndEarlierResults() {
        one.on("POST /v1/follow/verify", new FollowStatus.VerifyRequested(50)).refuse(WHY, ErrorCode.SHUTTING_DOWN, null);
        answer(1, 1, leading(FollowStatus.STANDBY, null, new VerifyResult(49, 0, "unknown", 0, "old")));
        answer(1, 1, leading(FollowStatus.STANDBY, null, new VerifyResult(51, 0, "equal", 7, "new")));
        answer(2, 1, following(null));
        assertThat(ctl.run("follow", "verify")).isEqualTo(new Run(0, "equal: new\n", ""));
    }

    @Test
    void verifyFailsWithADifferenceAndWithAnEarlierStop() {
        one.on("POST /v1/follow/verify", new FollowStatus.VerifyRequested(50));
        one.on("POST /v1/follow/verify", new FollowStatus.VerifyRequested(60));
        answer(1, 1, leading(FollowStatus.STOPPED, "other hash", new VerifyResult(50, 0, "different", 7, "other hash")));
        answer(2, 1, following(null));
        assertThat(ctl.run("follow", "verify")).isEqualTo(new Run(1, "different: other hash\n", ""));
        assertThat(ctl.run("follow", "verify")).isEqualTo(
                new Run(1, "",
                        "raftctl: not_following: the copy was stopped before the verification ended; see 'raftctl follow status'\n"));
    }

    @Test
    void promoteShowsTheLossAndNeedsAConfirmation() {
        standby();
        one.on("POST " + PROMOTE, new RevisionResponse(7)).on("POST " + PROMOTE + "?bumpRevision=5", new RevisionResponse(14));
        Run piped = ctl.input("y\n").run("follow", "promote");
        assertThat(piped.out()).contains("lost          2 revisions after revision 7");
        assertThat(piped.err()).startsWith("raftctl: not_confirmed: ");
        assertThat(ctl.onTerminal().input("n\n").run("follow", "promote").status()).isEqualTo(1);
        assertThat(promotions()).containsExactly(PROMOTE + "?dryRun=true", PROMOTE + "?dryRun=true");

        Run confirmed = ctl.input("y\n").run("follow", "promote", "--bump-revision", "5");
        assertThat(confirmed.status()).isZero();
        assertThat(confirmed.err()).isEqualTo("Are all members of the source stopped for good? [y/N] ");
        assertThat(confirmed.out()).contains("is at revision 14\nnext: remove --follow");
    }

    @Test
    void aPromotionWithoutAnAnswerIsLookedUpAndNotRepeated() {
        standby();
        answer(1, 1, leading(FollowStatus.PROMOTED, null, null));
        one.on("POST " + PROMOTE + "?dryRun=true", new RevisionResponse(7)).refuse("POST " + PROMOTE, ErrorCode.TIMEOUT, Outcome.UNKNOWN);
        Run run = ctl.run("follow", "promote", "--yes", "-o", "json");
        assertThat(run.status()).isZero();
        assertThat(run.out()).startsWith("{\"revision\":7,\"copiedRevision\":7,\"lostRevisions\":2,");
        assertThat(promotions()).containsExactly(PROMOTE + "?dryRun=true", PROMOTE);
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aPromotionThatTheStatusDoesNotShowStaysUnknown() {
        standby();
        one.on("POST " + PROMOTE + "?dryRun=true", new RevisionResponse(7)).refuse("POST " + PROMOTE, ErrorCode.TIMEOUT, Outcome.UNKNOWN);
        Run run = ctl.run("--timeout", "3s", "follow", "promote", "--yes");
        assertThat(run.status()).isEqualTo(4);
        assertThat(run.err()).endsWith("repeat this command unless the copy is promoted\n");
    }
}
