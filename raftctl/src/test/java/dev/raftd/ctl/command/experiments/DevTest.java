package dev.raftd.ctl.command.experiments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.raftd.ctl.command.Ctl.Run;
import dev.raftd.ctl.command.Ctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs `raftctl dev` with a fake raftd.
class DevTest {
    @TempDir
    private Path home = Path.of("");

    @TempDir
    private Path data = Path.of("");

    @BeforeEach
    void bin() throws IOException {
        Files.createDirectory(home.resolve("bin"));
    }

    /// Installs [FakeRaftd] as the daemon.
    private void installFakeRaftd() throws IOException {
        raftd("exec " + java() + " -cp '" + System.getProperty("java.class.path") + "' " + FakeRaftd.class.getName() + " \"$@\"");
    }

    private static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java") + " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC";
    }

    private void raftd(String script) throws IOException {
        Path launcher = home.resolve("bin/raftd");
        Files.writeString(launcher, "#!/bin/sh\n" + script + "\n");
        Files.setPosixFilePermissions(launcher, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private Ctl ctl() {
        return Ctl.alone().environment(Map.of("RAFTD_HOME", home.toString()));
    }

    private List<Long> processes() throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            return files.filter(f -> f.endsWith("pid")).map(DevTest::read).map(Long::parseLong).toList();
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void startsTheMembersRunsTheCommandAndStopsThem() throws IOException {
        installFakeRaftd();
        Run run = ctl().run("dev", "--members", "2", "--data-dir", data.resolve("d").toString(), "-o", "json", "--", "get",
                "--serializable",
                "k");
        assertThat(run.err()).isEmpty();
        assertThat(run.out()).contains("\"value\":\"served\"");
        assertThat(run.status()).isZero();
        assertThat(processes()).hasSize(2).allMatch(pid -> ProcessHandle.of(pid).isEmpty());
        String arguments = read(data.resolve("d/member-2/data/arguments"));
        assertThat(arguments).matches("start --id 2 --peers 1=http://127\\.0\\.0\\.1:\\d+,2=http://127\\.0\\.0\\.1:\\d+"
                + " --listen-client http://127\\.0\\.0\\.1:\\d+ --listen-peer http://127\\.0\\.0\\.1:\\d+ --data-dir .*/d/member-2/data");
        assertThat(read(data.resolve("d/member-1/raftd.log"))).contains("serving");
    }

    @Test
    void readsCommandsFromStandardInputAndExitsWithTheirStatus() throws IOException {
        installFakeRaftd();
        Run run = ctl().input("get k\nget none\n").run("dev", "--members", "1");
        assertThat(run.out()).isEqualTo("served\n");
        assertThat(run.status()).isEqualTo(6);
    }

    @Test
    void printsWhatItStartsOnATerminal() throws IOException {
        raftd("exit 1");
        assertThat(ctl().onTerminal().run("dev", "--members", "2", "--data-dir", data.resolve("d").toString()).err())
                .startsWith("starting 2 members; data and logs are in " + data.resolve("d") + "\n");
    }

    /// A terminal sends Ctrl-C to all processes in the foreground. Only the shell should react.
    @Test
    void membersIgnoreCtrlC() throws IOException {
        Path survived = data.resolve("survived");
        raftd("kill -INT $$ && : > '" + survived + "'; exit 1");
        ctl().run("dev", "--members", "1");
        assertThat(survived).exists();
    }

    @Test
    @Tag("full")
    @Tag("gate")
    void reusesThePortsOfAnExistingDataDirectory() throws IOException {
        installFakeRaftd();
        String dir = data.resolve("d").toString();
        ctl().run("dev", "--members", "1", "--data-dir", dir, "get", "k");
        String first = read(data.resolve("d/member-1/data/arguments"));
        assertThat(ctl().run("dev", "--data-dir", dir, "--", "get", "k").status()).isZero();
        assertThat(read(data.resolve("d/member-1/data/arguments"))).isEqualTo(first);
        assertThat(ctl().run("dev", "--members", "3", "--data-dir", dir).err()).isEqualTo("raftctl: usage: " + dir
                + " contains a cluster of size 1; leave out --members\n");
    }

    @Test
    void reportsAFailedMemberWithItsLastLogLines() throws IOException {
        raftd("echo first; echo 'raftd: no_space: the disk is full'; exit 1");
        Run run = ctl().run("dev", "--members", "1");
        assertThat(run.status()).isEqualTo(3);
        assertThat(run.err())
                .isEqualTo("raftctl: raftd_exited: member 1 exited with status 1: first | raftd: no_space: the disk is full; fix the cause;"
                        + " --data-dir keeps the logs\n");
    }

    @Test
    void retriesWithOtherPortsIfOneIsTaken() throws IOException {
        Path mark = data.resolve("second-time");
        raftd("if [ ! -e '" + mark + "' ]; then : > '" + mark
                + "'; echo 'raftd: address_in_use: --listen-client: cannot listen (Die Adresse wird bereits verwendet)'; exit 69; fi\nexec "
                + java() + " -cp '"
                + System.getProperty("java.class.path") + "' " + FakeRaftd.class.getName() + " \"$@\"");
        assertThat(ctl().run("dev", "--members", "1", "--", "get", "k").out()).isEqualTo("served\n");
    }

    @Test
    void stopsAMemberThatIsNotReadyInTime() throws IOException {
        raftd("exec sleep 1000");
        Run run = ctl().run("dev", "--members", "1", "--start-timeout", "300ms");
        assertThat(run.err()).startsWith("raftctl: start_timeout: member 1 was not ready in time")
                .endsWith("; try again with a longer --start-timeout\n");
        assertThat(ProcessHandle.current().children()).isEmpty();
    }

    @Test
    void rejectsADataDirectoryWithOtherFiles() throws IOException {
        raftd("exit 1");
        Files.writeString(data.resolve("precious"), "x");
        assertThat(ctl().run("dev", "--data-dir", data.toString()).status()).isEqualTo(2);
        assertThat(data.resolve("precious")).exists();
    }

    @Test
    void reportsWhereItLooksForRaftd() {
        assertThatThrownBy(() -> DevCommand.raftd(Map.of(), null)).hasMessage("the installation directory of raftd is not known");
        assertThatThrownBy(() -> DevCommand.raftd(Map.of("RAFTD_HOME", "/a"), "/b"))
                .hasMessage("/b/bin/raftd does not exist or is not executable");
        assertThat(Ctl.alone().run("dev", "--members", "0").status()).isEqualTo(2);
    }

    @Test
    void refusesBadFaultsWithoutChangingAnything() throws IOException {
        installFakeRaftd();
        Run run = ctl().input("""
                kill 3
                partition 1,2
                partition 1|1
                partition 1||2
                delay 1 3s
                slow-disk 1 1m
                kill 1 -e http://127.0.0.1:1
                get k
                """).run("dev", "--members", "2");
        assertThat(run.err())
                .containsSubsequence("runs no member 3; use one of 1, 2", "puts all members in one group", "names member 1 twice",
                        "in '1||2', '' is not a member id", "use 2s or less", "use 10s or less", "without -e")
                .hasLineCount(7);
        assertThat(run.out()).isEqualTo("served\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill 1", "start 1", "pause 1", "resume 1", "partition 1|2", "delay 1 1s", "slow-disk 1 1s", "hold-apply 1",
            "heal"})
    void aFaultOutsideDevSaysWhatItNeeds(String line) {
        Run run = ctl().run(line.split(" "));
        assertThat(run.status()).isEqualTo(2);
        assertThat(run.err()).contains("'" + line.split(" ")[0] + "' needs", "run 'raftctl dev'");
    }
}
