package dev.raftd.ctl.command.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ClientId;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.view.AuthoredHistory;
import dev.raftd.ctl.view.ValueText;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryCommandTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final HistoryResponse HISTORY = new HistoryResponse(9,
            List.of(new KeyChange(KEY, Bytes.utf8("red"), 4, 1, null, null), new KeyChange(KEY, null, 8, 0, null, null)), null);
    private static final long AT_MILLIS = LocalDateTime.of(2026, 3, 5, 14, 30, 7).atZone(ZoneId.systemDefault()).toInstant().toEpochMilli();
    private static final ChangeAuthor AUTHOR = new ChangeAuthor(8, AT_MILLIS, new ClientId("alice", "curl/8\u001b"), 2);
    private static final String JSON = FakeMember.json(HISTORY) + "\n";
    private static final String WITHOUT_AUTHORS = """
            REVISION  VERSION  VALUE      TIME  CLIENT
                   4        1  red        -     -
                   8        0  (deleted)  -     -
            """;

    private final FakeMember member = new FakeMember().on("GET /v1/history?key=k&oldest=true", HISTORY)
            .on("GET /v1/authors", new ChangeAuthors(List.of(), List.of(), null));
    private final Ctl ctl = Ctl.at(member.url()).patient();

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void showsTheKnownAuthorsAfterTheValues() {
        member.on("GET /v1/authors?key=k", new ChangeAuthors(List.of(AUTHOR), List.of(3L), null));
        assertThat(ctl.run("history", "k")).isEqualTo(new Run(0, """
                REVISION  VERSION  VALUE      TIME                 CLIENT
                       4        1  red        -                    -
                       8        0  (deleted)  2026-03-05 14:30:07  alice (curl/8\\x1b)
                """, "raftctl: member 3 did not answer, so some authors may be missing\n"));
    }

    @Test
    void aNarrowScreenShowsTheAuthorsBelowTheChanges() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        LineOutput screen = new LineOutput(new PrintStream(bytes, false, StandardCharsets.UTF_8), false, () -> 60);
        new AuthoredHistory.ChangeTable(ValueText.LITERAL, screen).print(AuthoredHistory.of(HISTORY, Map.of(8L, AUTHOR)));
        assertThat(bytes.toString(StandardCharsets.UTF_8)).isEqualTo("""
                REVISION  VERSION  VALUE
                       4        1  red
                  by -
                       8        0  (deleted)
                  2026-03-05 14:30:07 by alice (curl/8\\x1b)
                """);
    }

    @Test
    void jsonOnlyAddsTheAuthor() {
        member.on("GET /v1/authors?key=k", new ChangeAuthors(List.of(AUTHOR), List.of(), null));
        String out = ctl.run("history", "k", "-o", "json").out();
        assertThat(out).contains("\"version\":0,\"author\":{\"revision\":8,\"atMillis\":" + AT_MILLIS + ",\"client\":{\"name\":\"alice\"");
        assertThat(out.replaceFirst(",\"author\":.*\"member\":2}", "")).isEqualTo(JSON);
    }

    @Test
    void changesWhoseAuthorsAreForgottenHaveNone() {
        assertThat(ctl.run("history", "k")).isEqualTo(new Run(0, WITHOUT_AUTHORS, ""));
    }

    @Test
    void aFailedRequestForTheAuthorsIsAWarning() {
        member.refuse("GET /v1/authors?key=k", ErrorCode.OVERLOADED, null);
        assertThat(ctl.run("history", "k"))
                .isEqualTo(new Run(0, WITHOUT_AUTHORS, "raftctl: the authors are missing: overloaded: test rejection\n"));
        assertThat(ctl.run("history", "k", "-o", "json")).isEqualTo(new Run(0, JSON, ""));
    }

    /// A member that rejects the parameters for paging, and returns these changes.
    private Ctl ofRelease060(KeyChange... changes) {
        member.refuse("GET /v1/history", ErrorCode.INVALID_ARGUMENT, null).on("GET /v1/history?key=old",
                new HistoryResponse(9_000, List.of(changes), null));
        return ctl;
    }

    private static KeyChange put(long revision, long version, int sizeBytes) {
        return new KeyChange(Bytes.utf8("old"), Bytes.utf8("x".repeat(sizeBytes)), revision, version, null, null);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--output=table", "--diff", "--output=json"})
    void aCutByRelease060IsReported(String option) {
        member.on("GET /v1/kv/old?revision=49", Samples.got(Bytes.utf8("older")));
        Run run = ofRelease060(put(50, 7, 1)).run("history", "old", option);
        assertThat(run.status()).isEqualTo(8);
        assertThat(run.out()).contains("50").doesNotEndWith("]}\n");
        assertThat(run.err()).contains("incomplete", "the changes before revision 50 may be missing");
    }

    @Test
    void aDiffThatIsCutIsIncomplete() {
        List<KeyChange> changes = IntStream.of(1, 2).mapToObj(version -> new KeyChange(KEY,
                Bytes.utf8(
                        IntStream.range(0, 10_001).mapToObj(i -> "\"f" + i + "\":" + version).collect(Collectors.joining(",", "{", "}"))),
                version, version, null, null)).toList();
        member.on("GET /v1/history?key=wide&oldest=true", new HistoryResponse(9, changes, null));
        Run run = ctl.run("history", "wide", "--diff");
        assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(run.err()).contains("revision 2 has more differences");
    }

    @Test
    void aPageOfRelease060WithoutRoomForADeletionMayLackAnEarlierLife() {
        member.refuse("GET /v1/kv/old", ErrorCode.KEY_NOT_FOUND, null);
        assertThat(ofRelease060(put(50, 1, (4 << 20) - 100)).run("history", "old").status()).isEqualTo(8);
    }

    @Test
    void aFullPageOfRelease060MayLackAnEarlierLife() {
        member.refuse("GET /v1/kv/old", ErrorCode.KEY_NOT_FOUND, null);
        KeyChange[] full = IntStream.rangeClosed(1, 1_000).mapToObj(i -> put(50 + i, i, 1)).toArray(KeyChange[]::new);
        assertThat(ofRelease060(full).run("history", "old").status()).isEqualTo(8);
    }

    @Test
    void aHistoryOfRelease060IsWholeFromTheCreation() {
        assertThat(ofRelease060(put(50, 1, 1), put(51, 2, 1)).run("history", "old").status()).isZero();
    }

    @Test
    void aHistoryOfRelease060IsWholeFromTheCompaction() {
        member.refuse("GET /v1/kv/old", ErrorCode.REVISION_COMPACTED, null);
        assertThat(ofRelease060(put(50, 7, 1)).run("history", "old").status()).isZero();
    }

    @Test
    void aLaterPageThatReachesRelease060IsReported() {
        member.on("GET /v1/history?key=old&oldest=true", new HistoryResponse(90, List.of(put(50, 1, 1)), "up.51.90"));
        Run run = ofRelease060().run("history", "old");
        assertThat(run.status()).isEqualTo(8);
        assertThat(run.err()).contains("the changes after revision 50 are left out", "upgrade the member");
    }
}
