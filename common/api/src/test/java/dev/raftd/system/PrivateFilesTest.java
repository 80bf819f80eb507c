package dev.raftd.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PrivateFilesTest {
    private final Path dir;

    PrivateFilesTest(@TempDir Path dir) {
        this.dir = dir;
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }

    private Path shared(String name) throws IOException {
        return Files.setPosixFilePermissions(Files.writeString(dir.resolve(name), "old"), PosixFilePermissions.fromString("rw-rw-rw-"));
    }

    @Test
    void newFilesAndDirectoriesArePrivate() throws IOException {
        PrivateFiles.createStream(dir.resolve("stream")).close();
        Path nested = PrivateFiles.prepare(dir.resolve("a/b/log"));

        for (Path file : List.of(dir.resolve("stream"), nested, PrivateFiles.createFile(dir.resolve("empty")),
                PrivateFiles.write(dir.resolve("text"), List.of("line")))) {
            assertThat(mode(file)).as("%s", file).isEqualTo("rw-------");
        }
        for (Path directory : List.of(dir.resolve("a"), dir.resolve("a/b"), PrivateFiles.createDirectory(dir.resolve("c")))) {
            assertThat(mode(directory)).as("%s", directory).isEqualTo("rwx------");
        }
    }

    @Test
    void anExistingFileBecomesPrivateBeforeItIsWritten() throws IOException {
        Path appended = shared("appended");
        try (OutputStream out = PrivateFiles.append(appended)) {
            assertThat(mode(appended)).isEqualTo("rw-------");
            out.write('!');
        }
        assertThat(appended).hasContent("old!");
        assertThat(mode(PrivateFiles.write(shared("replaced"), List.of("new")))).isEqualTo("rw-------");
    }

    @Test
    void aFileThatIsOnlyReadAndAnExistingDirectoryKeepTheirModes() throws IOException {
        Path file = shared("read");
        PrivateFiles.open(file, Set.of(StandardOpenOption.READ)).close();
        Files.setPosixFilePermissions(dir, PosixFilePermissions.fromString("rwxr-xr-x"));
        PrivateFiles.prepare(PrivateFiles.createDirectories(dir).resolve("new"));

        assertThat(List.of(mode(file), mode(dir))).containsExactly("rw-rw-rw-", "rwxr-xr-x");
    }

    @Test
    void aPipeIsNeitherOpenedNorChanged() throws Exception {
        Path pipe = dir.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", "-m", "666", pipe.toString()).start().waitFor()).isZero();

        assertThat(mode(PrivateFiles.prepare(pipe))).isEqualTo("rw-rw-rw-");
    }
}
