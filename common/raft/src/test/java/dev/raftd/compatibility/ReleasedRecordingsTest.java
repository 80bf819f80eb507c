package dev.raftd.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.recording.RecordedInput;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import dev.raftd.recording.Replay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReleasedRecordingsTest {
    @ParameterizedTest
    @ValueSource(strings = {"77fb2349", "cf918151", "0.6.0"})
    void everyEventReplaysWithoutADifference(String commit) throws IOException, RecordingException {
        Path file = Path.of(System.getProperty("top.dir"), "common/raft/src/test/resources/releases", commit, "m1.rec");
        Recording recording = Recording.parse(Files.readAllBytes(file));
        Replay replay = new Replay(recording);
        long events = 0;
        boolean hasBacklog = false;
        for (Replay.ReplayStep step = replay.next(); step != null; step = replay.next()) {
            assertThat(step.difference()).as("event %d", step.event().seq()).isNull();
            events++;
            hasBacklog |= step.event().input() instanceof RecordedInput.LocalRequest(Message m) && m.type() == MessageType.MSG_BEAT;
        }
        assertThat(events).isGreaterThan(100).isEqualTo(recording.eventCount());
        assertThat(hasBacklog).as("a step of a paced catch-up").isEqualTo(commit.equals("0.6.0"));
    }
}
