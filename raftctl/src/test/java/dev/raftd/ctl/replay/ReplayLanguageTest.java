package dev.raftd.ctl.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.output.LineOutput;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs commands of `raftctl replay` on recordings of three members. Member 1 loses its leadership in them.
class ReplayLanguageTest {
    private static final RecordedGroup GROUP = RecordedGroup.withLeaderChange();

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final ReplayLanguage language;

    ReplayLanguageTest() throws RecordingException {
        language = language(List.of(GROUP.recording(1)));
    }

    private ReplayLanguage language(List<Recording> recordings) throws RecordingException {
        return new ReplayLanguage(new Player(recordings), out(output), out(errors), false);
    }

    private static LineOutput out(ByteArrayOutputStream bytes) {
        return new LineOutput(new PrintStream(bytes, true, StandardCharsets.UTF_8), false);
    }

    private String run(String... lines) {
        output.reset();
        for (String line : lines) {
            assertThat(language.run(line)).as(line + ": " + errors).isZero();
        }
        return output.toString(StandardCharsets.UTF_8);
    }

    @Test
    void stepsForwardAndBack() {
        assertThat(run("step")).startsWith("1  22:13:20.00").contains("request MsgHup");
        String third = run("step 2").lines().toList().getLast();
        assertThat(third).startsWith("3  ");
        run("step 20");
        assertThat(run("back 20")).isEqualTo(third + "\n");
        assertThat(run("back 100")).isEqualTo("before the first event\n");
        assertThat(language.prompt()).isEqualTo("replay 0> ");
    }

    @Test
    void theHashInACommandOnUsersIsNotShown() throws RecordingException {
        byte[] addUser = "\3\14secret-hash".getBytes(StandardCharsets.US_ASCII);
        ReplayLanguage replay = language(List.of(RecordedGroup.withLeaderChange().andEntry(addUser).recording(1)));
        List.of("continue", "log", "back", "ready", "back", "ready", "back", "ready", "back", "ready").forEach(replay::run);
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("EntryNormal (command on users or roles, 13 bytes)")
                .doesNotContain("secret");
    }

    @Test
    void gotoFindsAnIndexOrATerm() {
        assertThat(run("goto index 10")).contains("committed 10");
        assertThat(run("back")).contains("committed 9");
        assertThat(run("goto term 3")).contains("term 3");
        assertThat(run("back")).contains("term 2");
        assertThat(run("goto term 2", "state")).contains("term                 2");
    }

    @Test
    void stopsWhenAConditionBecomesTrue() {
        assertThat(run("break when role == Leader", "continue")).startsWith("role == Leader\n").contains("Leader term 2");
        assertThat(run("continue")).isEqualTo("end of the recording\n");
        assertThat(run("goto 1", "break when message.type == MsgAppResp && from == 3", "break"))
                .endsWith("break when role == Leader\nbreak when message.type == MsgAppResp && from == 3\n");
        assertThat(run("break clear", "break when role == Follower && committed > 20", "continue")).contains("Follower");
    }

    @Test
    void eventConditionStopsAtEveryMatchingEvent() {
        run("break when event.kind == tick");
        assertThat(run("continue")).contains("  tick  ");
        assertThat(run("continue")).contains("  tick  ");
    }

    @Test
    void showsStateLogReadyAndProgress() {
        run("goto index 10");
        assertThat(run("state")).contains("role                 Leader", "committed            10", "progress 2           StateReplicate");
        assertThat(run("log")).contains("INDEX", "\"value 7\"", "committed");
        assertThat(run("progress")).contains("MEMBER", "Replicate");
        run("break when event.kind == ready", "continue");
        assertThat(run("ready")).contains("Ready MustSync=").endsWith("matches the recording byte for byte\n");
    }

    @Test
    void diffShowsTheChangesBetweenTwoEvents() {
        run("goto 7");
        assertThat(run("diff 1 100")).contains("role                 PreCandidate -> Leader", "committed            1 -> ");
        assertThat(language.prompt()).isEqualTo("replay 7> ");
        assertThat(run("diff 5 5")).isEqualTo("no differences\n");
    }

    @Test
    void mergesSeveralMembersIntoOneTimeline() throws RecordingException {
        ReplayLanguage merged = language(GROUP.recordings());
        output.reset();
        assertThat(merged.run("break when role == Leader && member == 2")).isZero();
        assertThat(merged.run("continue")).isZero();
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("member 2  step 3->2 MsgVoteResp", "(sent at ");
        output.reset();
        assertThat(merged.run("state 3")).isZero();
        assertThat(output.toString(StandardCharsets.UTF_8)).startsWith("member 3\n").contains("lead                 0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '~', value = {"jump ! unknown command 'jump'; 'help' lists them",
            "step x ! 'x' is not a number; see 'help'",
            "goto 999999 ! event 999999 does not exist", "goto index 999999 ! no event reaches index 999999; see 'help'",
            "goto ! 'goto' takes a number, 'index I' or 'term T'; see 'help'",
            "break when role = Leader ! '=' is not an operator; use == (at character 17); see 'help'",
            "break if x ! 'break' takes 'when' and an expression, or 'clear'", "state 9 ! there is no recording of member 9; see 'help'",
            "diff 1 ! 'diff' takes the numbers of two events; see 'help'", "ready ! no event has been replayed yet; see 'help'"})
    void reportsInvalidCommandsInOneLine(String line, String message) {
        assertThat(language.run(line)).isEqualTo(2);
        assertThat(errors.toString(StandardCharsets.UTF_8)).startsWith("raftctl: usage: " + message).endsWith("\n").hasLineCount(1);
    }

    @Test
    void helpListsEveryCommand() {
        assertThat(run("help")).contains(ReplayLanguage.commands()).contains("message.type", "lastIndex");
    }

    @Test
    void diffWithAnInvalidEventKeepsThePosition() {
        run("goto 7");
        assertThat(language.run("diff 1 999999")).isNotZero();
        assertThat(language.prompt()).isEqualTo("replay 7> ");
    }
}
