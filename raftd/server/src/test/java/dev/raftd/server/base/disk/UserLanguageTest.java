package dev.raftd.server.base.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.raftd.server.store.log.StorageNode;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Storage in a process with German system messages, if `libc-l10n` is installed, and Arabic digits in numbers.
@Tag("full")
@Tag("gate")
class UserLanguageTest {
    @TempDir
    private Path temporary;

    /// Prints the kind of a full disk's error and the names of a log's files.
    static final class Child {
        public static void main(String[] args) throws IOException {
            try (OutputStream full = new FileOutputStream("/dev/full")) {
                full.write(1);
            } catch (IOException e) {
                System.out.println(e.getMessage());
                System.out.println(RealDisk.translate(e) instanceof DiskException d ? d.kind() : "not recognised");
            }
            Disk disk = RealDisk.open(Path.of(args[0]));
            StorageNode.open(disk, StorageNode.config(4096)).close();
            StorageNode.open(disk, StorageNode.config(4096)).close();
            disk.directory("wal").list().forEach(file -> System.out.println(file.name()));
        }
    }

    @Test
    void storageDoesNotDependOnTheLocale() throws IOException, InterruptedException {
        ProcessBuilder java = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED", "-Duser.language=ar", "-Duser.country=EG", "-cp",
                System.getProperty("java.class.path"), Child.class.getName(), temporary.toString());
        java.environment().putAll(Map.of("LC_ALL", "C.UTF-8", "LANGUAGE", "de"));
        Process process = java.redirectErrorStream(true).start();
        List<String> out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        assertThat(process.waitFor()).as(String.join("\n", out)).isZero();
        assertThat(out).contains("NO_SPACE", "0000000000000001.wal");
        assumeThat(out.getFirst()).as("German system messages are not installed").doesNotContain("No space left");
    }
}
