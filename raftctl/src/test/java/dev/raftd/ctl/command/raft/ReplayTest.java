package dev.raftd.ctl.command.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.ctl.client.FakeMember;
import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import dev.raftd.ctl.replay.RecordedGroup;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileOption;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import dev.raftd.recording.RecordingFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import okio.Buffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs `raftctl replay` without a terminal.
class ReplayTest {
    private static final RecordedGroup GROUP = RecordedGroup.withLeaderChange();
    private static final int MAGIC_BYTES = 8;
    private static final int FRAME_HEADER_BYTES = 9;

    @TempDir
    private Path dir = Path.of("");

    @BeforeEach
    void save() throws IOException {
        for (long id = 1; id <= 3; id++) {
            Files.write(file(id), GROUP.file(id));
        }
    }

    private Path file(long id) {
        return dir.resolve("n" + id + ".rec");
    }

    private Run replay(String input, String... words) {
        List<String> line = new ArrayList<>(List.of("replay", file(1).toString()));
        line.addAll(List.of(words));
        return Ctl.alone().input(input).run(line.toArray(String[]::new));
    }

    @Test
    void runsCommandsFromStandardInput() {
        Run run = replay("break when role == Leader\ncontinue\nstate\nquit\nnonsense\n");

        assertThat(run.status()).isZero();
        assertThat(run.err()).isEmpty();
        assertThat(run.out()).contains("Leader term 2", "configuration        voters=(1 2 3)");
    }

    @Test
    void runsCommandsFromTheCommandLine() {
        Run run = replay("", "--command", "goto index 10", "--command", "ready", "--command", "jump");

        assertThat(run.out()).contains("committed 10");
        assertThat(run.status()).isEqualTo(2);
        assertThat(run.err()).contains("unknown command 'jump'").hasLineCount(1);
    }

    @Test
    void checkComparesEveryReadyWithTheRecording() {
        Run run = replay("", file(2).toString(), file(3).toString(), "--check");

        assertThat(run.status()).isZero();
        assertThat(run.out()).hasLineCount(3).contains("member 2: ", "all Readys match the recording byte for byte");
        assertThat(replay("", "--check", "-o", "json").out()).startsWith("{\"same\":true,\"recordings\":[{\"member\":1,\"events\":");
    }

    @Test
    void printsMermaidDiagramsAndTlaTraces() {
        assertThat(replay("", file(2).toString(), file(3).toString(), "--mermaid").out()).startsWith("sequenceDiagram\n")
                .contains("Note over M2: Leader, term 3");
        assertThat(replay("", file(2).toString(), file(3).toString(), "--tla").out())
                .startsWith("{\"tag\":\"trace\",\"event\":{\"name\":\"InitState\",\"nid\":\"1\",");
    }

    @Test
    void reportsTheOffsetOfCorruption() throws IOException {
        byte[] bytes = Files.readAllBytes(file(1));
        bytes[200] ^= 1;
        Files.write(file(1), bytes);
        Run run = replay("");

        assertThat(run.status()).isEqualTo(78);
        assertThat(run.err()).hasLineCount(1).contains("corrupt", "n1.rec is damaged at byte ", "a frame has a wrong checksum",
                "save a new one");
    }

    /// Includes the cuts between two frames, which leave no torn bytes. Without its first checkpoint, a file is useless.
    @Test
    void noCutOfAFileIsTakenForTheWhole() throws IOException {
        byte[] bytes = GROUP.file(1);
        for (int boundary : frameOffsets(bytes)) {
            for (int length : List.of(boundary - 1, boundary, boundary + 1)) {
                Files.write(file(1), Arrays.copyOf(bytes, length));
                assertThat(replay("", "--check").status()).as("%d of %d bytes", length, bytes.length)
                        .isEqualTo(length < frameOffsets(bytes).get(2) ? ExitCode.DAMAGED : ExitCode.INCOMPLETE);
            }
        }
    }

    /// The offset of each frame; the last one is the end frame.
    private static List<Integer> frameOffsets(byte[] bytes) {
        ByteBuffer file = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        return Stream.iterate(MAGIC_BYTES, at -> at < bytes.length, at -> at + FRAME_HEADER_BYTES + file.getInt(at)).toList();
    }

    @Test
    void aCutFileCanBeExaminedInEveryMode() throws IOException {
        byte[] bytes = GROUP.file(1);
        Files.write(file(1), Arrays.copyOf(bytes, frameOffsets(bytes).getLast()));

        for (Run run : List.of(replay("continue\n"), replay("", "--command", "continue"), replay("", "--check"), replay("", "--mermaid"),
                replay("", "--tla"))) {
            assertThat(run.out()).isNotEmpty();
            assertThat(run.err()).startsWith("raftctl: incomplete: the recording of member 1 is cut off after event ").hasLineCount(1);
            assertThat(run.status()).isEqualTo(ExitCode.INCOMPLETE);
        }
    }

    /// Release 0.6.0 wrote no end frame when it began the next file.
    @Test
    void aFileWithoutAnEndIsWholeOnlyIfTheNextOneContinuesIt() throws IOException, RecordingException {
        byte[] bytes = GROUP.file(1);
        List<Integer> frames = frameOffsets(bytes);
        // a header, and then a checkpoint and its events in turn
        ByteArrayOutputStream next = new ByteArrayOutputStream();
        next.write(bytes, 0, frames.get(1));
        next.write(bytes, frames.get(3), frames.getLast() - frames.get(3));
        next.writeBytes(RecordingFormat.trailer(Recording.parse(next.toByteArray()).eventCount()));
        Files.write(file(2), next.toByteArray());

        Files.write(file(1), Arrays.copyOf(bytes, frames.get(3)));
        assertThat(replay("", file(2).toString(), "--check")).extracting(Run::status, Run::err).containsExactly(0, "");

        Files.write(file(1), Arrays.copyOf(bytes, frames.get(2)));
        Run gap = replay("", file(2).toString(), "--check");
        assertThat(gap.err()).startsWith("raftctl: incomplete: the recording of member 1 is cut off or lacks a file");
        assertThat(gap.status()).isEqualTo(ExitCode.INCOMPLETE);
    }

    @Test
    void eventsThatTheMemberSkippedAreReportedButTheFileIsWhole() throws IOException, RecordingException {
        byte[] bytes = GROUP.file(1);
        List<Integer> frames = frameOffsets(bytes);
        ByteArrayOutputStream skipping = new ByteArrayOutputStream();
        skipping.write(bytes, 0, frames.get(2));
        skipping.write(bytes, frames.get(3), frames.getLast() - frames.get(3));
        skipping.writeBytes(RecordingFormat.trailer(Recording.parse(skipping.toByteArray()).eventCount()));
        Files.write(file(1), skipping.toByteArray());

        Run run = replay("", "--check");
        assertThat(run.err()).startsWith("raftctl: gap: member 1 recorded only ");
        assertThat(run.status()).isZero();
    }

    @Test
    void recordSaveRejectsACutDownload() {
        byte[] bytes = GROUP.file(1);
        try (FakeMember member = new FakeMember()) {
            member.on("GET /v1/record",
                    new MockResponse.Builder().body(new Buffer().write(bytes, 0, frameOffsets(bytes).getLast())).build());
            for (String target : List.of(dir.resolve("x.rec").toString(), "-")) {
                Run run = Ctl.at(member.url()).patient().run("record", "save", target);
                assertThat(run).extracting(Run::status, Run::out).containsExactly(ExitCode.DAMAGED, "");
                assertThat(run.err()).contains("the recording is cut off");
            }
        }
        assertThat(dir.resolve("x.rec")).doesNotExist();
    }

    @Test
    void reportsInvalidUseInOneLine() throws IOException {
        assertThat(replay("", "--check", "--tla").status()).isEqualTo(2);
        assertThat(replay("", dir.resolve("none.rec").toString()).status()).isEqualTo(74);
        assertThat(replay("", file(1).toString(), "--check").err()).hasLineCount(1).contains("two recordings of member 1");
        Files.writeString(dir.resolve("text"), "no recording");
        assertThat(replay("", dir.resolve("text").toString()).err()).contains("not a raftd recording");
    }

    @Test
    void recordSaveAcceptsTheFileAsOptionO() {
        assertThat(FileOption.asArgument("record", "save", "-o", "x.rec")).containsExactly("record", "save", "x.rec");
        assertThat(FileOption.asArgument("record", "save", "x.rec", "-o", "json")).containsExactly("record", "save", "x.rec",
                "-o",
                "json");
        assertThat(FileOption.asArgument("status", "-o", "json")).containsExactly("status", "-o", "json");
    }

    @Test
    void recordSaveStopsWaitingAtTheTimeout() {
        try (FakeMember member = new FakeMember().stall("GET /v1/record")) {
            Run run = Ctl.at(member.url()).run("record", "save", dir.resolve("x.rec").toString(), "--timeout", "300ms");
            assertThat(run.status()).isEqualTo(3);
            assertThat(run.err()).startsWith("raftctl: unreachable: ").contains("no answer within 300 ms").hasLineCount(1);
        }
        assertThat(dir.resolve("x.rec")).doesNotExist();
    }
}
