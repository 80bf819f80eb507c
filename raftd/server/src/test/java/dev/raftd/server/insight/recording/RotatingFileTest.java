package dev.raftd.server.insight.recording;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.recording.RecordingFormat;
import dev.raftd.recording.RecordingSink.Piece;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.store.log.SimDisks;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rotation of recording files, and events lost because of disk failures.
class RotatingFileTest {
    private static final int SIZE_MAX = 8_000;

    @TempDir
    private Path temporary;

    private final byte[] preamble = new byte[50];

    private Piece checkpoint() {
        return new Piece(preamble, new byte[100], 0);
    }

    private static Piece events() {
        return new Piece(null, new byte[300], 10);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(temporary)) {
            return files.map(f -> f.getFileName().toString()).sorted().toList();
        }
    }

    private long sizeBytes() throws IOException {
        long sum = 0;
        for (String name : names()) {
            sum += Files.size(temporary.resolve(name));
        }
        return sum;
    }

    @Test
    void filesStartAtCheckpointsAndTheOldestAreDeleted() throws IOException {
        Files.write(temporary.resolve("notes.txt"), new byte[0]);
        RotatingFile file = new RotatingFile(RealDisk.open(temporary), 1, SIZE_MAX);
        for (int i = 0; i < 50; i++) {
            file.write(checkpoint());
            file.write(events());
            file.write(events());
            assertThat(sizeBytes()).isLessThanOrEqualTo(SIZE_MAX + 1_000);
        }
        file.close();

        assertThat(names()).contains("notes.txt", "member-1-000025.rec").doesNotContain("member-1-000001.rec");
        assertThat(file.lostEvents()).isZero();
    }

    @Test
    void theNextRunContinuesTheNumberingAndTheSizeLimit() throws IOException {
        for (int run = 0; run < 3; run++) {
            RotatingFile file = new RotatingFile(RealDisk.open(temporary), 1, SIZE_MAX);
            for (int i = 0; i < 20; i++) {
                file.write(checkpoint());
                file.write(events());
            }
            file.close();
        }

        assertThat(sizeBytes()).isLessThanOrEqualTo(SIZE_MAX + 1_000);
        assertThat(names().getLast()).isEqualTo("member-1-000021.rec");
    }

    @Test
    void atMost64FilesAreKept() throws IOException {
        for (int run = 0; run < 70; run++) {
            RotatingFile file = new RotatingFile(RealDisk.open(temporary), 1, 1 << 20);
            file.write(checkpoint());
            file.close();
        }

        assertThat(names()).hasSize(64).startsWith("member-1-000007.rec").endsWith("member-1-000070.rec");
    }

    @Test
    void eventsWithoutACheckpointAreDropped() throws IOException {
        RotatingFile file = new RotatingFile(RealDisk.open(temporary), 1, SIZE_MAX);
        file.write(events());

        assertThat(file.lostEvents()).isEqualTo(10);
        assertThat(names()).isEmpty();
    }

    @Test
    void aDiskFailureLosesTheEventsUpToTheNextCheckpoint() throws IOException {
        Disk real = RealDisk.open(temporary.resolve("there"));
        Path directory = temporary.resolve("there");
        RotatingFile file = new RotatingFile(real, 1, SIZE_MAX);
        Files.delete(directory);
        file.write(checkpoint());
        file.write(events());
        file.write(events());
        assertThat(file.lostEvents()).isEqualTo(20);
        Files.createDirectory(directory);
        file.write(checkpoint());
        file.write(events());
        file.close();

        assertThat(file.lostEvents()).isEqualTo(20);
        assertThat(directory.resolve("member-1-000001.rec")).exists();
    }

    @Test
    void aFullDiskDoesNotCauseEmptyFiles() throws IOException {
        Disk disk = SimDisks.fresh();
        SimDisks.bytesMax(disk, 500);
        RotatingFile file = new RotatingFile(disk, 1, SIZE_MAX);
        file.write(checkpoint());
        for (int i = 0; i < 20; i++) {
            file.write(events());
            file.write(checkpoint());
        }
        assertThat(disk.list()).extracting(Disk.FileSize::name).containsExactly("member-1-000001.rec");

        SimDisks.bytesMax(disk, 5_000);
        file.write(checkpoint());
        file.write(events());
        file.close();
        assertThat(disk.list()).extracting(Disk.FileSize::name).containsExactly("member-1-000001.rec", "member-1-000002.rec");
    }

    /// An uncaught error would end the recorder's thread, and so the recording.
    @Test
    void anErrorLosesEventsButDoesNotStopTheRecorder() {
        SimDisk disk = new SimDisk();
        RotatingFile file = new RotatingFile(disk, 1, SIZE_MAX);
        file.write(checkpoint());
        disk.crashAt(disk.operations());
        file.write(events());
        file.write(events());
        assertThat(file.lostEvents()).isEqualTo(20);
    }

    @Test
    void onlyAFinishedFileHasAnEndFrame() throws IOException {
        RotatingFile file = new RotatingFile(RealDisk.open(temporary), 1, SIZE_MAX);
        for (int i = 0; i < 3; i++) {
            file.write(checkpoint());
            file.write(events());
            file.write(events());
        }
        assertThat(Files.readAllBytes(temporary.resolve("member-1-000001.rec"))).endsWith(RecordingFormat.trailer(40));
        assertThat(Files.readAllBytes(temporary.resolve("member-1-000002.rec"))).endsWith(RecordingFormat.frame(events()));
        file.close();
        assertThat(Files.readAllBytes(temporary.resolve("member-1-000002.rec"))).endsWith(RecordingFormat.trailer(20));
    }
}
