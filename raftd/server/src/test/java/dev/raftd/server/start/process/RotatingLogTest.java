package dev.raftd.server.start.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RotatingLogTest {
    private static final Clock CLOCK = Clock.fixed(Instant.parse("2026-01-10T03:04:05Z"), ZoneOffset.UTC);

    @TempDir
    Path dir;

    private RotatingLog open(int daysMax, int filesMax, boolean compresses) throws IOException {
        return new RotatingLog(dir.resolve("a.log"), new RotatingLog.Rotation(4, daysMax, filesMax, compresses, CLOCK), Runnable::run);
    }

    private static void write(RotatingLog log, String... lines) throws IOException {
        for (String line : lines) {
            log.write(line.getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void aFullFileIsRenamedAndAllFilesArePrivate() throws IOException {
        Path file = Files.setPosixFilePermissions(Files.writeString(dir.resolve("a.log"), "11"),
                PosixFilePermissions.fromString("rw-rw-rw-"));
        try (RotatingLog log = open(0, 0, false)) {
            write(log, "22", "333333", "4");
        }
        assertThat(dir.resolve("a-2026-01-10T03-04-05.000.log")).hasContent("1122");
        assertThat(dir.resolve("a-2026-01-10T03-04-05.001.log")).hasContent("333333");
        assertThat(file).hasContent("4");
        for (String name : List.of("a.log", "a-2026-01-10T03-04-05.000.log", "a-2026-01-10T03-04-05.001.log")) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(dir.resolve(name)))).as(name).isEqualTo("rw-------");
        }
    }

    @Test
    void onlyTheNewestFilesAreKeptAndCompressed() throws IOException {
        try (RotatingLog log = open(0, 1, true)) {
            write(log, "111", "222", "333");
        }
        assertThat(dir.toFile().list()).containsOnly("a.log", "a-2026-01-10T03-04-05.001.log.gz");
        try (InputStream in = new GZIPInputStream(Files.newInputStream(dir.resolve("a-2026-01-10T03-04-05.001.log.gz")))) {
            assertThat(in).hasContent("222");
        }
        assertThat(Files.getPosixFilePermissions(dir.resolve("a-2026-01-10T03-04-05.001.log.gz")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aNameIsNotAPattern() throws IOException {
        String stem = "100%d (a\\b)";
        try (RotatingLog log = new RotatingLog(dir.resolve(stem + ".log"), new RotatingLog.Rotation(4, 0, 1, false, CLOCK),
                Runnable::run)) {
            write(log, "111", "222", "333");
        }
        assertThat(dir.toFile().list()).containsOnly(stem + ".log", stem + "-2026-01-10T03-04-05.001.log");
    }

    @Test
    void aStartDeletesOnlyItsOwnExpiredFiles() throws IOException {
        List<String> kept = List.of("a.log", "a-2026-01-09T00-00-00.000.log", "a-b-2020-01-01T00-00-00.000.log", "a-notes.log");
        for (String name : kept) {
            Files.createFile(dir.resolve(name));
        }
        Files.createFile(dir.resolve("a-2026-01-08T00-00-00.000.log.gz"));
        open(2, 0, false).close();
        assertThat(dir.toFile().list()).hasSameElementsAs(kept);
    }

    @Test
    void theLogContinuesAfterAFailure() throws IOException {
        Path file = dir.resolve("a.log");
        try (RotatingLog log = open(0, 0, false)) {
            write(log, "111");
            Files.delete(file);
            Files.createDirectory(file);
            write(log, "222");
            Files.delete(file);
            write(log, "333");
        }
        assertThat(file).hasContent("333");
    }
}
