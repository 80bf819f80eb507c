package dev.raftd.ctl.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus.SwitchRequested;
import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Outcome;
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

/// `follow forward`, `switch` and `finish`. The member gives its answers in order, and repeats the last one.
class FollowSwitchCommandTest {
    private static final String SWITCH = "/v1/follow/switch?pauseMillis=3000";
    private static final String DRY_RUN = "/v1/follow/switch?dryRun=true&pauseMillis=3000";
    private static final String FINISH = "/v1/follow/finish";
    private static final FollowStatus.SourceStatus SOURCE = new FollowStatus.SourceStatus(List.of("http://source"), "c2", "3.5.30", 7, 0);
    private static final SwitchStatus DONE = new SwitchStatus(60, SwitchStatus.DONE, "all equal", "77", 7, 85, 0, "", null);

    private final FakeMember member = new FakeMember();
    private final Ctl ctl = Ctl.at(member.url());

    @AfterEach
    void close() {
        member.close();
    }

    private static SwitchStatus step(long request, String step, String detail) {
        return new SwitchStatus(request, step, detail, "77", 0, 0, 0, "", null);
    }

    private void reports(String state, SwitchStatus last) {
        reports(state, last, true, null);
    }

    private void reports(String state, SwitchStatus last, boolean leads, String problem) {
        List<String> warnings = state.equals(FollowStatus.SWITCHED) ? List.of() : List.of("raise --quota");
        FollowStatus follow = new FollowStatus(state, SOURCE, leads, 7, 0, 0, problem, false, null, warnings, last, null, List.of());
        StatusResponse s = Samples.status(1, leads ? 1 : 0, 120, 120);
        StatusResponse status = new StatusResponse(s.self(), s.raft(), s.log(), s.config(), s.peers(), s.store(), s.disk(), s.alarms(),
                s.readySeq(), s.uptimeMillis(), s.activity(), s.format(), s.capacity(), null, follow, List.of());
        member.on("GET /v1/why", Samples.evidence(status, Samples.member(1, member.url(), leads)));
    }

    private void acceptsSwitch() {
        reports(FollowStatus.FORWARDING, null);
        member.on("POST " + DRY_RUN, new SwitchRequested(50)).on("POST " + SWITCH, new SwitchRequested(60));
    }

    private List<String> changes() {
        return member.requests().stream().map(RecordedRequest::getTarget).filter(target -> target.startsWith("/v1/follow")).toList();
    }

    private Run switchBriefly() {
        member.on("POST /v1/follow/switch?pauseMillis=1", new SwitchRequested(60));
        return ctl.run("--timeout", "2s", "follow", "switch", "--yes", "--max-pause", "1ms");
    }

    @Test
    void aSwitchShowsItsChecksAndAsks() {
        acceptsSwitch();
        reports(FollowStatus.FORWARDING, step(50, SwitchStatus.READY, "all equal"));
        reports(FollowStatus.SWITCHED, DONE);
        assertThat(ctl.onTerminal().input("y\n").run("follow", "switch").out()).isEqualTo("""
                source        http://source
                checked       all equal
                warning       raise --quota
                way back      after the switch, only by restoring a new source from a snapshot of this cluster
                switched: this cluster accepts writes; it replaced the source at revision 7, after a pause of 85 ms
                next: stop all members of the source soon, and then run 'raftctl follow finish'; \
                never run 'etcdctl alarm disarm' on the source
                """);
        assertThat(changes()).containsExactly(DRY_RUN, SWITCH);
    }

    @Test
    void onlyAYesRequestsTheRealSwitch() {
        acceptsSwitch();
        reports(FollowStatus.FORWARDING, step(50, SwitchStatus.READY, "all equal"));
        Run piped = ctl.input("y\n").run("follow", "switch");
        assertThat(piped.status()).isEqualTo(1);
        assertThat(piped.out()).contains("checked       all equal");
        assertThat(piped.err()).startsWith("raftctl: not_confirmed: ");
        assertThat(ctl.run("follow", "switch", "--dry-run", "--yes").out()).contains("ready: ");
        assertThat(ctl.onTerminal().input("n\n").run("follow", "switch").status()).isEqualTo(1);
        assertThat(changes()).containsExactly(DRY_RUN, DRY_RUN, DRY_RUN);
    }

    @Test
    void yesSendsOneRequestAndWaitsThroughAnElection() {
        acceptsSwitch();
        reports(FollowStatus.FORWARDING, step(50, SwitchStatus.REFUSED, "earlier"), false, null);
        member.refuse("GET /v1/why", ErrorCode.SHUTTING_DOWN, null);
        reports(FollowStatus.SWITCHING, step(60, SwitchStatus.PAUSING, "all equal"), false, null);
        reports(FollowStatus.SWITCHED, DONE);
        assertThat(ctl.run("follow", "switch", "-y", "-o", "json")).isEqualTo(new Run(0, """
                {"state":"switched","step":"done","changed":true,"checked":"all equal","revision":7,"pauseMillis":85,\
                "warnings":["raise --quota"]}
                """, ""));
        assertThat(ctl.run("follow", "switch").out()).startsWith("already switched: ");
        assertThat(changes()).containsExactly(SWITCH);
    }

    @Test
    void aRefusalGivesTheReasonAndTheNextStep() {
        acceptsSwitch();
        reports(FollowStatus.FORWARDING, step(60, SwitchStatus.REFUSED, "a client remains; move it; or skip"));
        assertThat(ctl.run("follow", "switch", "-y")).isEqualTo(new Run(1, "warning       raise --quota\n",
                "raftctl: switch_refused: nothing was changed: a client remains; move it; or skip\n"));
    }

    @Test
    void anUndoneSwitchSaysThatTheSourceAcceptsWrites() {
        acceptsSwitch();
        reports(FollowStatus.FORWARDING, step(60, SwitchStatus.UNDOING, "too slow; repeat"));
        reports(FollowStatus.FORWARDING, step(60, SwitchStatus.UNDONE, "too slow; repeat"));
        Run run = ctl.run("follow", "switch", "-y");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.err()).endsWith("the source accepts writes again: too slow; repeat\n");
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aFenceThatIsNotClearedEndsTheWait() {
        reports(FollowStatus.FORWARDING, null);
        reports(FollowStatus.FORWARDING, step(60, SwitchStatus.UNDOING, "too slow; repeat"), true, "no answer");
        Run run = switchBriefly();
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.err()).contains("source_fenced: the switch has failed", "only after stopping all members of the copy for good");
        assertThat(ctl.run("follow", "status").out()).contains("problem       the source is probably fenced", "undoing: too slow");
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void aPauseWithoutALeaderHasAnUnknownResult() {
        reports(FollowStatus.FORWARDING, null);
        reports(FollowStatus.SWITCHING, step(60, SwitchStatus.PAUSING, "all equal"), false, null);
        Run run = switchBriefly();
        assertThat(run.status()).isEqualTo(4);
        assertThat(run.err()).contains("the source may still be fenced", "raftctl -e SOURCE alarm disarm");
        assertThat(ctl.run("status").out()).contains("copy: switching, of http://source, revision 7, lag unknown; the source is probably");
    }

    @Test
    void aRequestWithoutAnAnswerIsLookedUpAndNotRepeated() {
        SwitchStatus earlier = step(50, SwitchStatus.REFUSED, "earlier");
        reports(FollowStatus.FORWARDING, earlier);
        reports(FollowStatus.FORWARDING, earlier);
        reports(FollowStatus.SWITCHED, DONE);
        member.hangUp("POST " + SWITCH);
        assertThat(ctl.run("follow", "switch", "-y").status()).isZero();
        assertThat(changes()).containsExactly(SWITCH);
    }

    @Test
    void theDryRunOfAnotherUserIsNoSuccess() {
        reports(FollowStatus.FORWARDING, null);
        reports(FollowStatus.FORWARDING, step(70, SwitchStatus.READY, "all equal"));
        member.hangUp("POST " + SWITCH);
        assertThat(ctl.run("follow", "switch", "-y").status()).isEqualTo(4);
    }

    @Test
    void aPauseAboveAMinuteIsAUsageError() {
        assertThat(ctl.run("follow", "switch", "--max-pause", "61s").status()).isEqualTo(2);
        assertThat(member.requests()).isEmpty();
    }

    @Test
    void statusShowsStrayWritesAndTheNextStep() {
        reports(FollowStatus.SWITCHED, new SwitchStatus(60, SwitchStatus.DONE, "", "77", 7, 85, 9, "\"a\"", null), true,
                "the fence was lifted");
        Run run = ctl.run("follow", "status");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.out()).doesNotContain("lag ", "last contact").contains("""
                problem       the fence was lifted
                last switch   done at revision 7, after a pause of 85 ms
                stray writes  2 revisions on the source after revision 7, missing here; first keys: "a"
                next          stop all members of the source soon""");
        assertThat(ctl.run("status").out()).contains("copy: switched from http://source, accepts writes; the fence was lifted\n");
    }

    @Test
    void finishAsksAndLooksUpALostAnswer() {
        reports(FollowStatus.SWITCHED, DONE);
        member.on("POST " + FINISH + "?dryRun=true", new RevisionResponse(7)).refuse("POST " + FINISH, ErrorCode.TIMEOUT, Outcome.UNKNOWN);
        assertThat(ctl.run("follow", "finish").err()).startsWith("raftctl: not_confirmed: ");
        reports(FollowStatus.PROMOTED, DONE);
        assertThat(ctl.onTerminal().input("y\n").run("follow", "finish").out()).contains("finished: ", "next: remove --follow");
        assertThat(ctl.run("follow", "finish").out()).startsWith("already finished: ");
        assertThat(changes()).containsExactly(FINISH + "?dryRun=true", FINISH + "?dryRun=true", FINISH);
    }
}
