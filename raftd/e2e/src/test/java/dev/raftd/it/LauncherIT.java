package dev.raftd.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The programs start the same way whatever the user's environment holds for other programs.
@Tag("gate")
final class LauncherIT {
    private static final String UNUSED_CACHE = "Java cannot use the start-up cache";

    @TempDir
    Path dir;

    @ParameterizedTest
    @ValueSource(strings = {"raftd", "raftctl"})
    void aRelativePathWorksWithCdpath(String program) throws Exception {
        Files.createDirectories(dir.resolve("dist/bin"));

        assertThat(shell("cd \"$0/..\"; CDPATH=$1:. dist/bin/" + program + " --version").out()).startsWith(program + " ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    void javasVariablesReachOnlyTheChildOfACommand(String variable) throws Exception {
        String options = "-XX:+UseParallelGC -javaagent:/missing.jar -Xmx77m";
        try (Member member = started(Map.of(variable, options, "RAFTD_JAVA_OPTS", "-Xmx500m"))) {
            Dist.Result child = shell("export %s='%s'; \"$0/bin/raftctl\" -e %s --timeout 60s lock l -- env".formatted(variable, options,
                    member.clientUrl));

            assertThat(member.output()).contains("heap 500 MiB").doesNotContain("Picked up");
            assertThat(child.err()).doesNotContain("Picked up");
            assertThat(child.out().lines().filter(line -> line.matches("\\w*JAVA\\w*_OPTIONS=.*")))
                    .containsExactly(variable + "=" + options);
        }
    }

    @Test
    void aMemberOfALargeMachineUsesItsCacheAndMapsNoCounters() throws Exception {
        assumeFalse(Boolean.getBoolean("skip.aot"), "the AOT cache is not built");
        try (Member member = started(Map.of("RAFTD_JAVA_OPTS", "-XX:MaxRAM=256g"))) {
            assertThat(Files.readString(Path.of("/proc/" + member.pid() + "/maps"))).contains(".aot").doesNotContain("hsperfdata");
            assertThat(member.stop()).isZero();
            assertThat(member.output()).contains("heap 29696 MiB").doesNotContain("start-up cache");
        }
    }

    @Test
    void aMemberWithALargerHeapSaysThatItCannotUseItsCache() throws Exception {
        assumeFalse(Boolean.getBoolean("skip.aot"), "the AOT cache is not built");
        try (Member member = started(Map.of("RAFTD_JAVA_OPTS", "-Xmx40g"))) {
            assertThat(member.stop()).isZero();
            assertThat(member.output()).contains("heap 40960 MiB", UNUSED_CACHE);
        }
    }

    @ParameterizedTest
    @CsvSource({"start, 40", "start, 109", "etcd, 40"})
    void aStartWithTooFewDescriptorsNamesTheLimit(String command, int limit) throws Exception {
        Dist.Result start = Dist.run("", List.of("prlimit", "--nofile=" + limit, Dist.HOME + "/bin/raftd", command,
                "--data-dir", dir.resolve("data").toString()));

        assertThat(start.err()).startsWith("raftd: descriptors_short: the limit of " + limit + " open files").contains("ulimit -n");
        assertThat(start.status()).isEqualTo(69);
        assertThat(dir.resolve("data")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-Sn 40", "-n 110"})
    void aLowSoftLimitOrASufficientHardOneIsAccepted(String limit) throws Exception {
        assertThat(shell("ulimit " + limit + "; \"$0/bin/raftd\" start --help").out()).contains("--data-dir");
    }

    @ParameterizedTest
    @ValueSource(strings = {"800000", "2000000", "500000000"})
    void raftctlRunsInALimitedAddressSpace(String kibibytes) throws Exception {
        try (Member member = started(Map.of())) {
            assertThat(shell("ulimit -v %s; \"$0/bin/raftctl\" -e %s --timeout 60s lock --quiet l -- echo held".formatted(kibibytes,
                    member.clientUrl)).out()).isEqualTo("held\n");
        }
    }

    @Test
    void raftctlNamesAnAddressSpaceThatIsTooSmall() throws Exception {
        Dist.Result run = shell("ulimit -v 300000; \"$0/bin/raftctl\" --version || echo status $?");

        assertThat(run.out()).isEqualTo("status 70\n");
        assertThat(run.err()).startsWith("raftctl: out_of_memory: the address space is limited to 300000 KiB").contains("ulimit -v");
    }

    @Test
    void aJvmThatCannotStartPrintsNothingThatLooksLikeAValue() throws Exception {
        Dist.Result run = shell("ulimit -v 2000000; RAFTCTL_JAVA_OPTS=-Xmx8g \"$0/bin/raftctl\" --version || true");

        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("Could not reserve enough space");
    }

    @Test
    void devKeepsItsDataInTmpdir() throws Exception {
        Path temporary = Files.createDirectory(dir.resolve("my tmp"));
        try (BackgroundProcess dev = new BackgroundProcess(List.of("sh", "-c",
                "echo 'put k v\nwatch k --rev 1' | TMPDIR=$1 \"$0/bin/raftctl\" --timeout 60s dev --members 1", Dist.HOME.toString(),
                temporary.toString()))) {
            dev.awaitOut("put k v");

            assertThat(temporary).isDirectoryContaining("glob:**/raftctl-dev*");
        }
    }

    @Test
    void devNamesATmpdirThatItCannotUse() throws Exception {
        assertThat(Dist.run("", List.of("env", "TMPDIR=/proc", Dist.HOME + "/bin/raftctl", "dev")).err()).contains("check TMPDIR");
    }

    @Test
    void aMissingTmpdirIsHarmless() throws Exception {
        assertThat(shell("export TMPDIR=$1/missing; \"$0/bin/raftctl\" --version; \"$0/bin/raftd\" --version").err()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"raftd, start", "raftd, simulate", "raftctl, bench"})
    void optimizedCodeCopiesBytesIntact(String program, String command) throws Exception {
        Path classes = Path.of(CopyProbe.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        // Java runs the first class on its command line, and the launcher puts these options after its own
        String options = program.toUpperCase(Locale.ROOT) + "_JAVA_OPTS=-Xbatch " + CopyProbe.class.getName();

        Dist.Result probe = Dist.run("", List.of("env", "CLASSPATH=" + classes, options, Dist.HOME + "/bin/" + program, command));

        assertThat(probe.out()).as(probe.err()).isEqualToIgnoringNewLines(CopyProbe.PASSED);
    }

    @Test
    void onlyTheOwnerCanReadAMembersCrashReport() throws Exception {
        // the JVM crashes when it does not find the main class
        String options = "RAFTD_JAVA_OPTS='-XX:AbortVMOnException=java.lang.ClassNotFoundException -XX:-CreateCoredumpOnCrash Missing'";

        Dist.Result modes = shell(
                "cd \"$1\"; umask 022; " + options + " \"$0/bin/raftd\" start >/dev/null 2>&1 || stat -c %a hs_err_*.log");

        assertThat(modes.out()).isEqualTo("600\n");
    }

    /// The build omits what the JVM lacks, so it would also omit a misspelled option.
    @ParameterizedTest
    @ValueSource(strings = {"raftd", "raftctl"})
    void onlyTheOptionsOfLaterJdksAreOmitted(String program) throws Exception {
        assumeTrue(Runtime.version().feature() == 25, "JDK 25 is not installed");

        assertThat(options(BuiltPackages.TOP.resolve("raftd/dist/bin/" + program))).isNotEmpty()
                .filteredOn(option -> !option.equals("G1IHOP")).isSubsetOf(options(Dist.HOME.resolve("bin/" + program)));
    }

    private static List<String> options(Path launcher) throws IOException {
        return Pattern.compile("-XX:[+-]?(\\w+)").matcher(Files.readString(launcher)).results().map(option -> option.group(1)).toList();
    }

    private Member started(Map<String, String> environment) throws IOException {
        Member member = Member.alone(dir, environment, "--request-timeout", "60s");
        member.start();
        member.awaitStartOrExit();
        assertThat(member.isRunning()).as(member.output()).isTrue();
        return member;
    }

    /// @param script gets the distribution as `$0`, and the test's directory as `$1`
    private Dist.Result shell(String script) throws Exception {
        Dist.Result result = Dist.run("", List.of("sh", "-ec", script, Dist.HOME.toString(), dir.toString()));
        assertThat(result.status()).as(result.err()).isZero();
        return result;
    }
}
