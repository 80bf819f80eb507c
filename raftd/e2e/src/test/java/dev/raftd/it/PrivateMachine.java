package dev.raftd.it;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// A Debian machine in namespaces and cgroups of its own, without a route out. `src/test/resources/machine/machine` does the work.
class PrivateMachine implements AutoCloseable {
    private static final String SCRIPT = BuiltPackages.TOP.resolve("raftd/e2e/src/test/resources/machine/machine").toString();
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final Path dir;
    /// Ends the machine when its input closes, which also happens if this JVM is killed.
    private final Process guard;

    /// @param dir      a directory that does not exist yet; its name becomes the host name
    /// @param programs programs of the `PATH` that the machine gets in `/usr/local/bin`
    PrivateMachine(Path dir, String init, List<String> programs) throws IOException, InterruptedException {
        assumeTrue(Files.isDirectory(BuiltPackages.TOP.resolve("target/tools/machine")),
                "target/tools/machine is missing; .ci/install-tools creates it");
        assumeTrue(Dist.run("", List.of("unshare", "--mount", "--net", "true")).status() == 0, "a private machine needs the user root");
        KubernetesTools.assumeInstalled(programs.toArray(String[]::new));
        this.dir = dir;
        guard = new ProcessBuilder("setsid", "--wait", "sh", "-c", "cat; exec \"$0\" end \"$1\"", SCRIPT, dir.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        BuiltPackages.output(Stream.concat(Stream.of(SCRIPT, "boot", dir.toString(), init), programs.stream()).toList());
    }

    /// Boots a machine below `parent`, with systemd as its PID 1.
    static PrivateMachine withSystemd(Path parent, String... programs) throws IOException, InterruptedException {
        return new PrivateMachine(parent.resolve("machine"), "systemd", List.of(programs));
    }

    String name() {
        return dir.getFileName().toString();
    }

    /// The directory that is `/root` inside, where commands start.
    Path home() {
        return dir.resolve("home");
    }

    /// Copies a file into [#home], and returns its path inside.
    String copy(Path file) throws IOException {
        Files.copy(file, home().resolve(file.getFileName()), REPLACE_EXISTING);
        return "/root/" + file.getFileName();
    }

    /// Gives each of the two machines a network interface that has the name of the other, and leads to it.
    void link(PrivateMachine other) throws IOException, InterruptedException {
        BuiltPackages.output(SCRIPT, "link", dir.toString(), other.dir.toString());
    }

    /// The command line that runs a program inside, as root.
    List<String> command(String... command) {
        return Stream.concat(Stream.of(SCRIPT, "run", dir.toString()), Stream.of(command)).toList();
    }

    /// Runs a script in a new Bash, which stops at the first error.
    Dist.Result run(String script) throws IOException, InterruptedException {
        // Through standard input, because this JVM's locale may not encode the script as an argument.
        return Dist.run(script, command("bash", "-eo", "pipefail", "-c", "eval \"$(cat)\""), TIMEOUT);
    }

    /// Runs a script that must succeed, and returns its standard output.
    String shell(String script) throws IOException, InterruptedException {
        Dist.Result result = run(script);
        if (result.status() != 0) {
            throw failure(script, result);
        }
        return result.out();
    }

    /// Waits until a script succeeds, and returns its standard output.
    String await(String condition) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (true) {
            Dist.Result result = run(condition);
            if (result.status() == 0) {
                return result.out();
            }
            if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw failure("timeout while waiting for: " + condition, result);
            }
            Thread.sleep(1000);
        }
    }

    /// The logs that help to explain a failure.
    String report() throws IOException, InterruptedException {
        return run("journalctl --no-pager --lines 60").out();
    }

    private AssertionError failure(String what, Dist.Result result) throws IOException, InterruptedException {
        return new AssertionError(name() + ": " + what + "\n" + result + "\n" + report());
    }

    @Override
    public void close() throws IOException {
        guard.getOutputStream().close();
        assertThat(guard.onExit().join().exitValue()).as("the status of ending %s", dir).isZero();
    }
}
