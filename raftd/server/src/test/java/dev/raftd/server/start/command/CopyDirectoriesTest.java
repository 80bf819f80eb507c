package dev.raftd.server.start.command;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.store.log.CrashRecovery;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogConfig;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `raftd recover copies` and `delete-copy`, on a directory whose data was just set aside.
final class CopyDirectoriesTest {
    private static final String COPY = "set-aside-3";
    private static final String ACCEPT = "--i-accept-losing-writes";

    private final Path dir;
    private String output = "";

    CopyDirectoriesTest(@TempDir Path dir) throws IOException {
        this.dir = dir;
        createMember();
        assertThat(run("set-aside")).isZero();
    }

    private void createMember() throws IOException {
        try (DataDir data = DataDir.open(RealDisk.openUnsynced(dir), new Identity(1, 7))) {
            CrashRecovery.open(data, new LogConfig(4096, 0, 0)).log().close();
        }
    }

    private int run(String command, String... words) {
        StringWriter text = new StringWriter();
        int status = Main.commandLine().setOut(new PrintWriter(text)).setErr(new PrintWriter(text))
                .execute(Stream.concat(Stream.of("recover", command, dir.toString()), Stream.of(words)).toArray(String[]::new));
        output = text.toString();
        return status;
    }

    private Path write(String name) throws IOException {
        Files.createDirectories(dir.resolve(name).getParent());
        return Files.writeString(dir.resolve(name), "data");
    }

    private void assertKept(String reason, String... words) {
        assertThat(run("delete-copy", words)).isNotZero();
        assertThat(output).contains(reason);
        assertThat(dir.resolve(words[0])).exists();
    }

    @Test
    void bringsBackACopyInPlaceOfAnInterruptedRestore() throws IOException {
        Files.createFile(dir.resolve("unfinished"));
        write("snap/partial");
        assertThat(run("bring-back", COPY)).as(output).isZero();
        assertThat(DataDir.identityOf(RealDisk.openReadOnly(dir))).isEqualTo(new Identity(1, 7));
        assertThat(dir.resolve("snap/partial")).doesNotExist();
        assertThat(dir.resolve(COPY)).doesNotExist();
    }

    @Test
    void bringsNothingBackOverOtherData() throws IOException {
        createMember();
        assertThat(run("bring-back", COPY)).isEqualTo(ExitStatus.USAGE);
        assertThat(output).contains("has other data");
        assertThat(run("bring-back", "../" + COPY)).isNotZero();
        assertThat(dir.resolve(COPY + "/identity")).exists();
    }

    @Test
    void settingDataAsideWithdrawsThePermissionForAnEmptyCluster() throws IOException {
        assertThat(run("start-empty")).isZero();
        assertThat(run("bring-back", COPY)).isZero();
        assertThat(run("set-aside")).isZero();
        assertThat(dir.resolve(KeptCopies.PERMISSION_FILE)).doesNotExist();
    }

    @Test
    void deletesEveryKindOfCopyWhileTheMemberRuns() throws IOException {
        createMember();
        List<String> names = List.of(".deleting-set-aside-1", "cluster-0123456789abcdef-2", "member", "member.etcd", COPY, "wal.etcd");
        for (String name : names) {
            Files.setLastModifiedTime(write(name + "/snap/db"), FileTime.fromMillis(1_000));
        }
        Files.createSymbolicLink(dir.resolve(COPY + "/link"), dir.resolve("wal"));
        try (Closeable _ = DataDir.lockIfFree(RealDisk.open(dir))) {
            assertThat(run("copies")).isZero();
            assertThat(output.lines().map(line -> line.split(" ", 2)[0])).containsExactlyElementsOf(names);
            for (String name : names) {
                assertKept("add --yes", name);
                assertThat(run("delete-copy", name, "--yes")).as(name).isZero();
            }
        }
        assertThat(RealDisk.names(dir)).containsExactly("LOCK", "identity", "self-repair", "snap", "wal");
        assertThat(dir.resolve("wal")).isNotEmptyDirectory();
    }

    @Test
    void theOnlyDataNeedsItsOwnConfirmation() throws IOException {
        assertKept("may be the only copy", COPY, "--yes");
        write("identity");
        assertKept("may be the only copy", COPY, "--yes");
        assertThat(run("delete-copy", COPY, ACCEPT)).isZero();
        assertThat(dir.resolve(COPY)).doesNotExist();
    }

    @Test
    void neverDeletesLiveData() throws IOException {
        createMember();
        Files.createSymbolicLink(dir.resolve("set-aside-4"), dir.resolve("wal"));
        for (String name : List.of("wal", "snap", ".", "", COPY + "/..", "set-aside-4")) {
            assertKept("is not a copy", name, ACCEPT);
        }
        Files.setLastModifiedTime(write("member/snap/db"), FileTime.from(Instant.now().plusSeconds(60)));
        assertKept("live data", "member", ACCEPT);
        try (Closeable _ = DataDir.lockIfFree(RealDisk.open(dir.resolve(COPY)))) {
            assertKept("live data", COPY, ACCEPT);
        }
        Files.delete(dir.resolve("snap"));
        Files.createSymbolicLink(dir.resolve("snap"), dir.resolve(COPY + "/snap"));
        assertKept("live data", COPY, ACCEPT);
    }

    @Test
    void keepsTheSourceOfAnUnfinishedReplacement() throws IOException {
        Files.writeString(dir.resolve("unfinished"), COPY + "\n");
        assertKept("still needs it", COPY, ACCEPT);
    }
}
