package dev.raftd.ctl.command.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.LogResponse;
import dev.raftd.api.Member;
import dev.raftd.api.ReadyResponse.EntryReadys;
import dev.raftd.api.ReadyResponse.ReadyTrace;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.session.ExitCode;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands that choose a member, or ask all members. Member 2 lags, and has entries of another term. Member 3 is down.
class MemberLogsTest {
    private final FakeMember one = new FakeMember();
    private final FakeMember two = new FakeMember();
    private final StatusResponse leader = Samples.status(1, 1, 122, 122);
    private final StatusResponse lagging = Samples.status(2, 1, 100, 100);

    @BeforeEach
    void serveEvidence() {
        Member[] members = {Samples.member(1, one.url(), true), Samples.member(2, two.url(), false),
                Samples.member(3, FakeMember.closedUrl(), false)};
        one.on("GET /v1/why?index=0", Samples.evidence(leader, members));
        two.on("GET /v1/why?index=0", Samples.evidence(lagging, members));
    }

    @AfterEach
    void close() {
        one.close();
        two.close();
    }

    private static LogResponse log(StatusResponse member, long from, long to, long term) {
        long committed = member.log().committed();
        return new LogResponse(member.self().id(), member.log(), LongStream.rangeClosed(from, to)
                .mapToObj(i -> new LogEntry(i, i <= 100 ? 2 : term, "EntryNormal", 1, "put", "stable", i <= committed, i <= committed))
                .toList(), null);
    }

    @Test
    void showsAConflictFarBeforeTheEndOfTheLongestLog() {
        one.on("GET /v1/log?from=113&to=122", log(leader, 113, 122, 3)).on("GET /v1/log?from=100&to=110", log(leader, 100, 101, 3))
                .on("GET /v1/log?from=102&to=110", log(leader, 102, 110, 3));
        LogResponse shorter = new LogResponse(2, new RaftLogStatus(2, 110, lagging.log().snapshot(), 100, 100, 100, lagging.log().stable()),
                List.of(), null);
        two.on("GET /v1/log?from=113&to=122", shorter).on("GET /v1/log?from=100&to=110", log(lagging, 100, 110, 2));
        assertThat(Ctl.at(one.url()).run("log", "--all").out()).containsSubsequence("| 100  101  102 ", "|[2]  [3]  [3] ", "|[2]   2    2 ",
                "| ?    ?    ? ", "|      !    ! ", "\n\n", "| 113 ", "| ^ ", "member 3: connection refused");
        assertThat(Ctl.at(one.url()).run("log", "--all").status()).isEqualTo(8);
        assertThat(Ctl.at(one.url()).run("log", "--all").err()).contains("the log of member 3 is left out");
        assertThat(Ctl.at(one.url()).run("log", "--all").out()).contains(" t~ being stored\ndiffers: ");
        assertThat(Ctl.at(one.url()).onScreen().run("log", "--all").out()).contains(" t~ being stored\n         t  stored on this member");
    }

    @Test
    void statusShowsOneMemberAndTheLeadersViewOfIt() {
        Run run = Ctl.at(one.url()).run("status", "2");
        assertThat(run.out()).contains("\n2   Follower ", "member 1 leads").doesNotContain("\n1 ", "\n3 ", "member 3");
        assertThat(Ctl.at(one.url()).run("status", "leader").out()).contains("\n1   Leader ").doesNotContain("Follower");
        assertThat(Ctl.at(one.url()).run("status", "3").out()).contains("\n3   unreachable ");
        assertThat(Ctl.at(one.url()).run("status", "2", "-o", "json").out()).containsOnlyOnce("\"uptimeMillis\"")
                .contains("\"unreachable\":[]");
        assertThat(Ctl.at(one.url()).run("status", "9").status()).isEqualTo(ExitCode.NOT_FOUND);
    }

    @Test
    void logAndReadyAskOnlyTheChosenMember() {
        one.on("GET /v1/log", log(leader, 19, 19, 2));
        two.on("GET /v1/log?from=19&to=19", log(lagging, 19, 19, 2)).hangUp("GET /v1/ready?last=10");
        assertThat(Ctl.at(one.url()).run("log", "19", "--member", "2").out()).startsWith("member 2 ").hasLineCount(3);
        assertThat(Ctl.at(two.url()).run("log", "19", "--member", "leader").out()).startsWith("member 1 ");
        assertThat(Ctl.at(one.url()).run("ready", "--member", "2").err()).contains("no endpoint answered: " + two.url());
        assertThat(Ctl.at(one.url()).run("log", "--member", "3").err()).contains("member 3 does not answer");
        assertThat(Ctl.at(one.url()).run("ready", "--member", "9").err()).contains("use one of 1, 2, 3");
    }

    @Test
    void anEntryOutsideTheLogIsAFailure() {
        one.on("GET /v1/log", log(leader, 1, 0, 2));
        assertThat(Ctl.at(one.url()).run("log", "500").status()).isEqualTo(ExitCode.NOT_FOUND);
        assertThat(Ctl.at(one.url()).run("log", "1").status()).isEqualTo(ExitCode.INCOMPLETE);
    }

    @Test
    void onlyAListOnAScreenShortensTheText() {
        String text = "put " + "x ".repeat(100) + "end";
        one.on("GET /v1/log",
                new LogResponse(1, leader.log(), List.of(new LogEntry(19, 2, "EntryNormal", 1, text, "stable", true, true)), null));
        assertThat(Ctl.at(one.url()).run("log", "--from", "19", "--to", "19").out()).contains(text);
        assertThat(Ctl.at(one.url()).onScreen().run("log", "--from", "19", "--to", "19").out()).endsWith("…\n");
        assertThat(Ctl.at(one.url()).onScreen().run("log", "19").out()).endsWith("end\n");
    }

    @Test
    void readysOfAnEntryComeFromAllMembersAndMissingOnesAreReported() {
        one.on("GET /v1/ready?entry=90", new EntryReadys(List.of(new ReadyTrace(1, 7, "T", "a\n")), true));
        two.on("GET /v1/ready?entry=90", new EntryReadys(List.of(new ReadyTrace(2, 4, "T", "b\n")), false));
        Run run = Ctl.at(two.url()).run("ready", "--entry", "90");
        assertThat(run.out()).isEqualTo("member 1  ready #7  T\na\nmember 2  ready #4  T\nb\n");
        assertThat(run.err()).contains("still kept on member 2;", "the Readys of member 3 are left out");
        assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(Ctl.at(two.url()).run("ready", "--entry", "90", "--member", "1"))
                .isEqualTo(new Run(0, "member 1  ready #7  T\na\n", ""));

        one.on("GET /v1/ready?entry=500", new EntryReadys(List.of(), false));
        assertThat(Ctl.at(one.url()).run("ready", "--entry", "500", "--member", "1").status()).isEqualTo(ExitCode.NOT_FOUND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"log 0", "log 5 --from 3", "log 5 --follow", "log --all --follow", "log --all --member 2",
            "log --follow --to 9", "log --follow --from 2 --limit 3", "ready --entry 0", "ready --entry 5 --follow", "journey --revision 0",
            "journey 5 --revision 5"})
    void contradictoryOptionsAreRefusedBeforeAnyRequest(String line) {
        assertThat(Ctl.at(one.url()).run(line.split(" ")).status()).isEqualTo(ExitCode.USAGE);
        assertThat(one.requests()).isEmpty();
    }

    @Test
    void aScreenWrapsTheHeaderOfALogBetweenItsFields() {
        one.on("GET /v1/log?from=1", log(leader, 2, 122, 2));
        assertThat(Ctl.at(one.url()).onScreen().run("log", "--from", "1").out()).contains("  applied 122\n  stable 120  unstable ");
    }

    @Test
    void connectChoosesAMemberThatIsNoEndpointAndOnlyKeysFailOver() {
        one.on("GET /v1/log?from=1", log(leader, 2, 122, 2)).on("GET /v1/kv/k", Samples.got(Bytes.utf8("from one")));
        two.on("GET /v1/log?from=1", log(lagging, 2, 122, 2)).hangUp("GET /v1/kv/k").hangUp("GET /v1/ready?last=10");
        Run run = Ctl.at(one.url()).input("connect 2\nconnect 3\nconnect 9\nget k\nready\nlog --from 1\nconnect\nlog --from 1\n").run();
        assertThat(run.out()).containsSubsequence("connected to member 2", "from one", "member 2  first", "member 1  first");
        assertThat(run.err()).containsSubsequence("member 3 does not answer", "use one of 1, 2, 3", "no endpoint answered: " + two.url(),
                "'connect' without an id");
        assertThat(Ctl.at(one.url()).run("connect", "2").err()).contains("needs a shell");
    }
}
