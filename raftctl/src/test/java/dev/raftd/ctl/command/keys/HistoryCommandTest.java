package dev.raftd.ctl.command.keys;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.api.ArchiveFrame;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ChangesResponse;
import dev.raftd.api.ClientId;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.HistoryResponse;
import dev.raftd.api.KeyChange;
import dev.raftd.api.KeyValue;
import dev.raftd.api.PastChange.MissingRevisions;
import dev.raftd.api.PastChange;
import dev.raftd.api.Paths;
import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.client.Samples;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.view.AuthoredChange;
import dev.raftd.ctl.view.ValueText;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HistoryCommandTest {
    private static final Bytes KEY = Bytes.utf8("k");
    private static final HistoryResponse HISTORY = new HistoryResponse(9,
            List.of(new KeyChange(KEY, Bytes.utf8("red"), 4, 1, null, null), new KeyChange(KEY, null, 8, 0, null, null)), null);
    private static final List<PastChange> CHANGES = List.of(past("k", "red", 4, 1), past("k", "", 8, 0));
    private static final long AT_MILLIS = LocalDateTime.of(2026, 3, 5, 14, 30, 7).atZone(ZoneId.systemDefault()).toInstant().toEpochMilli();
    private static final ChangeAuthor AUTHOR = new ChangeAuthor(8, AT_MILLIS, new ClientId("alice", "curl/8\u001b"), 2);
    private static final String JSON = FakeMember.json(HISTORY) + "\n";
    private static final String WITHOUT_AUTHORS = """
            REVISION  VERSION  VALUE      TIME  CLIENT
                   4        1  red        -     -
                   8        0  (deleted)  -     -
            """;

    private final FakeMember member = new FakeMember().on("GET /v1/changes", new ChangesResponse(9, 0, CHANGES, null))
            .on("GET /v1/authors", new ChangeAuthors(List.of(), List.of(), null));
    private final Ctl ctl = Ctl.at(member.url()).patient();

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void showsTheKnownAuthorsAfterTheValues() {
        member.on("GET /v1/authors?key=k&revisions=4%2C8", new ChangeAuthors(List.of(AUTHOR), List.of(3L), null));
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
        new AuthoredChange.ChangeTable(false, ValueText.LITERAL, screen)
                .print(List.of(AuthoredChange.of(CHANGES.getFirst(), null), AuthoredChange.of(CHANGES.getLast(), AUTHOR)));
        assertThat(bytes.toString(StandardCharsets.UTF_8)).isEqualTo("""
                REVISION  VERSION  VALUE
                       4        1  red
                  by -
                       8        0  (deleted)
                  2026-03-05 14:30:07 by alice (curl/8\\x1b)
                """);
    }

    @Test
    void jsonOnlyAddsTheTimeAndTheAuthor() {
        member.on("GET /v1/authors?key=k&revisions=4%2C8", new ChangeAuthors(List.of(AUTHOR), List.of(), null));
        String out = ctl.run("history", "k", "-o", "json").out();
        assertThat(out).contains("\"version\":0,\"atMillis\":" + AT_MILLIS + ",\"author\":{\"revision\":8,\"atMillis\":" + AT_MILLIS
                + ",\"client\":{\"name\":\"alice\"");
        assertThat(out.replaceFirst(",\"atMillis\":.*\"member\":2}", "")).isEqualTo(JSON);
    }

    @Test
    void changesWhoseAuthorsAreForgottenHaveNone() {
        assertThat(ctl.run("history", "k")).isEqualTo(new Run(0, WITHOUT_AUTHORS, ""));
    }

    @Test
    void aFailedRequestForTheAuthorsIsAWarning() {
        member.refuse("GET /v1/authors?key=k&revisions=4%2C8", ErrorCode.OVERLOADED, null);
        assertThat(ctl.run("history", "k"))
                .isEqualTo(new Run(0, WITHOUT_AUTHORS, "raftctl: the authors are missing: overloaded: test rejection\n"));
        assertThat(ctl.run("history", "k", "-o", "json")).isEqualTo(new Run(0, JSON, ""));
    }

    private static PastChange past(String key, String value, long revision, long version) {
        return new PastChange(new KeyValue(Bytes.utf8(key), Bytes.utf8(value), version == 0 ? 0 : 1, revision, version, 0), null, null,
                null);
    }

    /// A member whose store is compacted at revision 7, and whose archive answers with these frames.
    private Ctl withArchive(ArchiveFrame... frames) {
        member.on("GET /v1/changes?prefix=p&since=0&until=1&only=all", new ChangesResponse(9, 7, List.of(), null))
                .on("GET /v1/changes?prefix=p&since=7&until=9&only=all", new ChangesResponse(9, 7, List.of(past("p b", "", 8, 0)), null))
                .text("GET /v1/backup/changes", 200, Paths.NDJSON,
                        Stream.of(frames).map(frame -> FakeMember.json(frame) + "\n").collect(Collectors.joining()));
        return ctl;
    }

    @Test
    void aPrefixShowsItsKeysAndWhatTheArchiveKnowsOfTheAuthors() {
        PastChange archived = new PastChange(past("pa", "red", 4, 1).kv(), null, AT_MILLIS, "bob");
        Run run = withArchive(ArchiveFrame.ofChanges(List.of(archived)), ArchiveFrame.DONE).run("history", "--prefix", "p", "--since", "2");
        assertThat(run.status()).isZero();
        assertThat(run.out().lines().map(line -> line.strip().replaceAll(" +", " "))).containsExactly(
                "REVISION VERSION KEY VALUE TIME CLIENT", "4 1 pa red 2026-03-05 14:30:07 bob", "8 0 p b (deleted) - -");
    }

    @Test
    void aGapInTheArchiveIsNamedAfterTheRest() {
        Run run = withArchive(ArchiveFrame.of(new MissingRevisions(2, 5)), ArchiveFrame.DONE).run("history", "p", "--prefix", "--since=2");
        assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(run.out()).contains("(deleted)");
        assertThat(run.err()).contains("the changes from revision 3 to 5 are compacted, and the archive lacks them");
    }

    @Test
    void aPrefixWithoutAMomentNamesWhatIsCompacted() {
        member.refuse("GET /v1/backup/changes?prefix=p&since=1&until=7&only=all", ErrorCode.NO_ARCHIVE, null);
        Run run = withArchive().run("history", "--prefix", "p");
        assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(run.err()).contains("from revision 2 to 7 are compacted", "start after revision 7");
    }

    @Test
    void aPrefixMayLookLikeAnOption() {
        assertThat(ctl.run("history", "--prefix=--x").status()).isZero();
        assertThat(ctl.run("history", "--prefix", "--", "--x").status()).isZero();
    }

    @Test
    void anArchiveThatBreaksOffIsNeverTakenForWhole() {
        assertThat(withArchive(ArchiveFrame.ofChanges(CHANGES.subList(0, 1))).run("history", "--prefix=p", "--since=2").status())
                .isNotZero();
    }

    @ParameterizedTest
    @CsvSource({"NO_ARCHIVE,0", "PERMISSION_DENIED,0", "ARCHIVE_UNREADABLE,8"})
    void withoutAMomentTheListGoesAsFarBackAsTheUserCanRead(ErrorCode code, int status) {
        member.on("GET /v1/changes?key=k&since=0&until=1&only=all", new ChangesResponse(9, 4, List.of(), null))
                .refuse("GET /v1/backup/changes", code, null);
        Run run = ctl.run("history", "k");
        assertThat(run.status()).as(run.toString()).isEqualTo(status);
        assertThat(run.out()).isEqualTo(WITHOUT_AUTHORS);
        assertThat(ctl.run("history", "k", "--since", "2").status()).isEqualTo(ExitCode.INCOMPLETE);
        assertThat(ctl.run("history", "k", "--until", "3").err()).contains("the changes from revision 2 to 3 are compacted");
    }

    @ParameterizedTest
    @CsvSource({"--since 3,need a KEY", "--prefix a b,cannot be combined", "--prefix --delted,write --prefix=--delted",
            "k --since 5 --until 4,choose a later moment", "k --since 10,in the future"})
    void contradictoryArgumentsAreRefused(String words, String expected) {
        Run run = ctl.run(("history " + words).split(" ", -1));
        assertThat(run.status()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(expected);
    }

    /// A member that cannot list the changes of a span, and returns these as the newest ones.
    private Ctl ofRelease060(KeyChange... changes) {
        member.refuse("GET /v1/changes?key=old&since=0&until=1&only=all", ErrorCode.NOT_FOUND, null)
                .refuse("GET /v1/changes?key=old&since=0&until=1&only=all&previous=true", ErrorCode.NOT_FOUND, null)
                .on("GET /v1/history?key=old",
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
        List<KeyValue> versions = IntStream.of(1, 2).mapToObj(version -> past("wide",
                IntStream.range(0, 10_001).mapToObj(i -> "\"f" + i + "\":" + version).collect(Collectors.joining(",", "{", "}")), version,
                version).kv()).toList();
        member.on("GET /v1/changes?key=wide&since=0&until=9&only=all&previous=true",
                new ChangesResponse(9, 0, List.of(new PastChange(versions.getLast(), versions.getFirst(), null, null)), null));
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
    void release060CannotListASpan() {
        assertThat(ofRelease060().run("history", "old", "--since", "3").err()).contains("upgrade the member");
    }
}
