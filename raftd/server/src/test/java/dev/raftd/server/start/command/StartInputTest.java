package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.TestPorts;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.StorageConfig;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import dev.raftd.server.store.log.SegmentedLog;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Data directories that `raftd start` refuses. Each error is one line with the fault and the next step, and has its own exit status.
class StartInputTest {
    private static final LogConfig CONFIG = new LogConfig(64 << 10, 0, 1);

    @TempDir
    private Path temporary;

    private record FailedStart(int status, String error) {}

    private FailedStart start(Path dataDir, String... more) throws IOException {
        CommandLine line = Main.commandLine();
        StringWriter error = new StringWriter();
        line.setErr(new PrintWriter(error));
        List<String> args = new ArrayList<>(
                List.of("start", "--id", "1", "--data-dir", dataDir.toString(), "--listen-peer", TestPorts.reserveUrl(),
                        "--listen-client", TestPorts.reserveUrl()));
        args.addAll(List.of(more));
        Thread.UncaughtExceptionHandler former = Thread.getDefaultUncaughtExceptionHandler();
        try {
            int status = line.execute(args.toArray(String[]::new));
            assertThat(error.toString().lines()).as(error.toString()).hasSize(1);
            return new FailedStart(status, error.toString());
        } finally {
            // a start installs handlers that end the JVM, in which other tests follow
            Thread.setDefaultUncaughtExceptionHandler(former);
            Thread.currentThread().setUncaughtExceptionHandler(null);
        }
    }

    private Path create(Identity identity) {
        return create(identity, HardState.EMPTY);
    }

    private Path create(Identity identity, HardState state) {
        Path data = temporary.resolve("data");
        try (DataDir dir = DataDir.open(RealDisk.open(data), identity); SegmentedLog log = CrashRecovery.open(dir, CONFIG).log()) {
            if (!state.isEmpty()) {
                log.append(state, List.of());
                log.sync();
            }
        }
        return data;
    }

    private static void assertRefused(FailedStart result, int status, String code, String... named) {
        assertThat(result.error()).startsWith("raftd: " + code + ": ").contains(named);
        assertThat(result.status()).isEqualTo(status);
    }

    @Test
    void theRemovalIsReportedOnlyToTheRemovedMember() throws IOException {
        for (long id : new long[]{1, 2}) {
            Path data = temporary.resolve("of-" + id);
            try (DataDir dir = DataDir.open(RealDisk.open(data), new Identity(id, 7))) {
                CrashRecovery.open(dir, CONFIG).log().close();
                dir.markRemoved();
            }
        }
        assertRefused(start(temporary.resolve("of-1")), ExitStatus.REMOVED, "member_removed", "member 1 was removed");
        assertRefused(start(temporary.resolve("of-2")), ExitStatus.OTHER_IDENTITY, "other_member", "belongs to member 2, not 1", "--id");
    }

    @Test
    void aStartWithoutPeersCreatesNoDirectory() throws IOException {
        Path data = temporary.resolve("none/data");
        assertRefused(start(data), ExitStatus.USAGE, "usage", "--peers", "--join");
        assertThat(temporary.resolve("none")).doesNotExist();
    }

    @Test
    void aStartWithoutReachableMembersCreatesNoDirectory() throws IOException {
        Path data = temporary.resolve("data");
        assertRefused(start(data, "--join", TestPorts.reserveUrl()), ExitStatus.UNAVAILABLE, "no_member_answers", "start one of them");
        assertThat(data).doesNotExist();
    }

    @Test
    void aFileIsRefusedAsDataDirectory() throws IOException {
        Path file = Files.createFile(temporary.resolve("file"));
        assertRefused(start(file), ExitStatus.CANNOT_CREATE, "not_a_directory", file.toString());
        assertRefused(start(file.resolve("below"), "--peers", "1=" + TestPorts.reserveUrl()), ExitStatus.CANNOT_CREATE, "not_a_directory",
                file.toString());
    }

    @Test
    void aDanglingLinkIsRefusedAsDataDirectory() throws IOException {
        Path link = Files.createSymbolicLink(temporary.resolve("link"), temporary.resolve("nowhere"));
        assertThat(start(link, "--peers", "1=" + TestPorts.reserveUrl()).status()).isIn(ExitStatus.CANNOT_CREATE, ExitStatus.IO_ERROR);
    }

    @Test
    void theDirectoryOfAnotherMemberIsRefused() throws IOException {
        assertRefused(start(create(new Identity(7, 42))), ExitStatus.OTHER_IDENTITY, "other_member", "belongs to member 7, not 1");
    }

    @Test
    void aNewerFormatIsRefused() throws IOException {
        Path data = create(new Identity(1, 42));
        String text = "raftd data directory, format 9\nnode 1\ncluster 000000000000002a\n";
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.US_ASCII));
        Files.writeString(data.resolve("identity"), text + "checksum %08x\n".formatted(crc.getValue()));
        assertRefused(start(data), ExitStatus.OTHER_IDENTITY, "newer_format", "version 9", "use the raftd version that wrote it");
    }

    @Test
    void aDirectoryInUseIsRefused() throws IOException {
        Path data = create(new Identity(1, 42));
        try (DataDir running = DataDir.open(RealDisk.open(data), new Identity(1, 42))) {
            assertThat(running.isNew()).isFalse();
            assertRefused(start(data), ExitStatus.CANNOT_CREATE, "locked", data.toString());
        }
    }

    @Test
    void aDamagedIdentityIsRefused() throws IOException {
        Path data = create(new Identity(1, 42));
        Files.writeString(data.resolve("identity"), "raftd data directory, format 1\n");
        assertRefused(start(data), ExitStatus.CORRUPT, "corrupt", "identity", "replace this member");
    }

    @Test
    void aMissingSegmentIsReportedWithItsIndexes() throws IOException {
        Path data = create(new Identity(1, 42));
        Files.move(data.resolve("wal/0000000000000001.wal"), data.resolve("wal/0000000000000002.wal"));
        assertRefused(start(data), ExitStatus.CORRUPT, "corrupt", "0000000000000002.wal", "offset 0", "indexes from 1 on",
                "replace this member");
    }

    @Test
    void aLogWithoutAnIdentityIsRefused() throws IOException {
        Path data = create(new Identity(1, 42), new HardState(1, 0, 0));
        Files.delete(data.resolve("identity"));
        for (String[] arguments : new String[][]{{}, {"--peers", "1=" + TestPorts.reserveUrl()}, {"--join", TestPorts.reserveUrl()}}) {
            assertRefused(start(data, arguments), ExitStatus.CORRUPT, "corrupt", "identity", "is missing", "replace this member");
        }
        Files.delete(data.resolve("wal/0000000000000001.wal"));
        assertRefused(start(data), ExitStatus.USAGE, "usage", "is empty");
        Files.createFile(data.resolve("snap/0000000000000005-0000000000000001.snap"));
        assertRefused(start(data), ExitStatus.CORRUPT, "corrupt", "identity", "is missing", "replace this member");
    }

    @Test
    void anInterruptedCreationCountsAsAnEmptyDirectory() throws IOException {
        Path data = create(new Identity(1, 42));
        Files.delete(data.resolve("identity"));
        assertRefused(start(data), ExitStatus.USAGE, "usage", "is empty");
    }

    @Test
    void anInvalidRecordingDirectoryIsReportedBeforeAnyFileIsCreated() throws IOException {
        Path file = Files.createFile(temporary.resolve("file"));
        Path dataDir = temporary.resolve("data");
        FailedStart result = start(dataDir, "--record", file.toString());
        assertThat(result.status()).isEqualTo(ExitStatus.CANNOT_CREATE);
        assertThat(result.error()).isEqualTo("raftd: not_a_directory: " + file + " is not a directory; use the path of a directory\n");
        assertThat(dataDir).doesNotExist();
    }

    private static StorageConfig.RetentionConfig retention(String options) throws UsageException {
        StartCommand command = new StartCommand();
        new CommandLine(command).parseArgs(("--id 1 --peers 1=http://127.0.0.1:1 " + options).split(" "));
        return command.config().storage().history();
    }

    @Test
    void tenMinutesThatWereAskedForAreNotTheDefaultRetention() throws UsageException {
        assertThat(retention("").time()).hasMinutes(10);
        assertThat(retention("").isDefault()).isTrue();
        assertThat(retention("--auto-compaction-retention 10m").isDefault()).isFalse();
    }

    @Test
    void compactionByRevisionKeepsTheGivenNumber() throws UsageException {
        assertThat(retention("--auto-compaction-mode revision --auto-compaction-retention 500").revisions()).isEqualTo(500);
    }

    @Test
    void compactionByRevisionNeedsANumber() throws IOException {
        assertRefused(start(temporary, "--auto-compaction-mode", "revision"), ExitStatus.USAGE, "usage", "--auto-compaction-retention N");
    }
}
