package dev.raftd.ctl.command.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.LogResponse.LogEntry;
import dev.raftd.api.LogResponse;
import dev.raftd.api.OverwrittenResponse.OverwrittenRange;
import dev.raftd.api.OverwrittenResponse;
import dev.raftd.api.StatusResponse.RaftLogStatus;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.session.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// `log --follow`. When it starts, the log begins at 2 and is committed up to 10.
final class LogFollowTest {
    private final FakeMember member = new FakeMember();

    @BeforeEach
    void serveStart() {
        member.on("GET /v1/log?limit=1", page(2, 10, 2, 2, 2));
    }

    @AfterEach
    void close() {
        member.close();
    }

    private static LogResponse page(long firstIndex, long committed, long from, long to, long term) {
        RaftLogStatus sample = Samples.status(1, 1, committed, committed).log();
        RaftLogStatus log = new RaftLogStatus(firstIndex, Math.max(to, committed), sample.snapshot(), committed, committed, committed,
                sample.stable());
        return new LogResponse(1, log, LongStream.rangeClosed(from, to)
                .mapToObj(i -> new LogEntry(i, term, "EntryNormal", 1, term + "/" + i, "stable", i <= committed, i <= committed)).toList(),
                null);
    }

    private static List<String> texts(Run run) {
        return run.out().lines().skip(2).map(line -> line.substring(line.lastIndexOf(' ') + 1)).toList();
    }

    @Test
    void anOverwrittenEntryIsReportedButNeverPrinted() {
        member.on("GET /v1/log?from=9", page(2, 10, 9, 12, 2)).on("GET /v1/log?from=11", page(2, 10, 11, 12, 2))
                .on("GET /v1/log?from=11", page(2, 12, 11, 12, 3)).on("GET /v1/log?from=13", page(2, 13, 13, 13, 4))
                .hangUp("GET /v1/log?from=14").on("GET /v1/log/overwritten", new OverwrittenResponse(List.of()))
                .on("GET /v1/log/overwritten", new OverwrittenResponse(List.of(new OverwrittenRange(1, 11, 12, 2, 3))));
        Run run = Ctl.at(member.url()).run("log", "--follow", "--limit", "2");
        assertThat(texts(run)).containsExactly("2/9", "2/10", "3/11", "3/12", "4/13");
        assertThat(run.err()).containsOnlyOnce("entries 11..12 of term 2 were overwritten").contains("log --member 1 --follow --from 14'");
        assertThat(run.status()).isEqualTo(ExitCode.UNREACHABLE);
    }

    @Test
    void compactedEntriesAreReportedAndAClosedOutputEndsTheCommand() throws IOException {
        member.on("GET /v1/log?from=10", page(15, 16, 15, 16, 2));
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        Run run = Ctl.at(member.url()).runInto(closed, "log", "--follow", "--from", "10");
        assertThat(run.err()).contains("the entries 10 to 14 are left out, because a snapshot has replaced them");
        assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);

        member.on("GET /v1/log?from=2", page(2, 10, 2, 10, 2));
        assertThat(Ctl.at(member.url()).runInto(closed, "log", "--follow", "--from", "1")).extracting(Run::status, Run::err)
                .containsExactly(0, "");
    }

    @Test
    void aSnapshotThatEmptiesTheLogIsReportedOnce() {
        member.on("GET /v1/log?from=10", page(21, 20, 21, 20, 2)).on("GET /v1/log?from=21", page(21, 21, 21, 21, 2))
                .refuse("GET /v1/log?from=22", ErrorCode.SHUTTING_DOWN, null);
        Run run = Ctl.at(member.url()).run("log", "--follow", "--from", "10", "-o", "json");
        assertThat(run.out()).startsWith("{\"index\":21,").hasLineCount(1);
        assertThat(run.err()).containsOnlyOnce("the entries 10 to 20 are left out").contains("log --member 1 --follow --from 22'");
    }

    @Test
    void theLogsOfTwoMembersAreNotJoined() {
        LogResponse other = page(2, 11, 11, 11, 2);
        member.on("GET /v1/log?from=10", page(2, 10, 10, 10, 2)).on("GET /v1/log?from=11",
                new LogResponse(2, other.log(), other.entries(), null));
        Run run = Ctl.at(member.url()).run("log", "--follow", "--from", "10");
        assertThat(texts(run)).containsExactly("2/10");
        assertThat(run.err()).contains("member 2 answered instead of member 1");
    }
}
