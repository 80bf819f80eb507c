package dev.raftd.server.lifecycle.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveProbeTest {
    @TempDir
    private Path dir;

    private ArchiveFinding probe() {
        return ArchiveProbe.probe(new DirectoryTarget(dir));
    }

    @Test
    void aTargetWithoutFilesOfAnArchiveHasNone() throws IOException {
        Files.createDirectory(dir.resolve("lost+found"));
        assertThat(probe()).isEqualTo(new ArchiveFinding.Absent());
        assertThat(ArchiveProbe.probe(new DirectoryTarget(dir.resolve("new")))).isEqualTo(new ArchiveFinding.Absent());
    }

    @Test
    void aCutOwnerShowsACluster() throws IOException {
        assertThat(new ArchiveOwner(7, 8).create(new DirectoryTarget(dir))).isTrue();
        assertThat(probe()).usingRecursiveComparison().ignoringFields("timeline", "sites")
                .isEqualTo(new ArchiveFinding.Present(dir.toString(), 7, Set.of(), null));
        byte[] owner = Files.readAllBytes(dir.resolve("owner"));
        for (int length = 0; length < owner.length; length++) {
            Files.write(dir.resolve("owner"), Arrays.copyOf(owner, length));
            assertThat(probe()).isInstanceOf(ArchiveFinding.Unknown.class).matches(ArchiveFinding::showsCluster);
        }
    }

    @Test
    void filesWithoutAnOwnerShowACluster() throws IOException {
        Files.createFile(Files.createDirectory(dir.resolve("changes")).resolve("chunk"));
        assertThat(probe()).isEqualTo(new ArchiveFinding.Unknown(dir + " contains changes/chunk, but no file 'owner'", true));
    }

    @Test
    void aFailedListingIsNoAnswer() throws IOException {
        Files.createFile(dir.resolve("snapshots"));
        assertThat(probe()).isInstanceOf(ArchiveFinding.Unknown.class).matches(finding -> !finding.showsCluster());
    }

    @Test
    void aTargetThatHangsDoesNotBlockTheCaller() throws Exception {
        // opening a named pipe blocks until its other end is opened
        assertThat(new ProcessBuilder("mkfifo", dir.resolve("owner").toString()).start().waitFor()).isZero();
        assertThat(new BackgroundProbe(new DirectoryTarget(dir)).await(Duration.ZERO))
                .isEqualTo(new ArchiveFinding.Unknown(dir + " has not answered yet", false));
        Files.write(dir.resolve("owner"), new byte[0]);
    }
}
