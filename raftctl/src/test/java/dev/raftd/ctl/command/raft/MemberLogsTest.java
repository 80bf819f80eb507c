package dev.raftd.ctl.command.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.LogResponse;
import dev.raftd.api.Member;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// `connect` and `log --all`. Member 2 lags, and has entries of another term. Member 3 is down.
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
