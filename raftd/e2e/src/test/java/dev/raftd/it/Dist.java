package dev.raftd.it;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.TestPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Runs the programs of the packaged distribution.
public final class Dist {
    public static final Path HOME = Path.of(System.getProperty("raftd.dist"));
    /// Stops a hanging program. Long enough for a slow machine.
    static final int WAIT_SECONDS = 180;

    public record Result(int status, String out, String err) {}

    private Dist() {}

    /// The distribution of a release. Skips the test if it is not built.
    public static Path release(String commit) {
        Path dist = Path.of(System.getProperty("releases.dir", ""), commit, "target/dist");
        assumeTrue(Files.isDirectory(dist), "release " + commit + " is not built; run .ci/build-release " + commit);
        return dist;
    }

    public static List<String> command(String program, String... args) {
        return command(HOME, program, args);
    }

    static List<String> command(Path dist, String program, String... args) {
        List<String> command = new ArrayList<>();
        command.add(dist.resolve("bin").resolve(program).toString());
        command.addAll(List.of(args));
        return command;
    }

    /// Runs a program without input and waits for its end.
    public static Result run(String program, String... args) throws IOException, InterruptedException {
        return run("", command(program, args));
    }

    /// Runs a command with the given standard input and waits for its end.
    public static Result run(String input, List<String> command) throws IOException, InterruptedException {
        return run(input, command, Duration.ofSeconds(WAIT_SECONDS));
    }

    static Result run(String input, List<String> command, Duration timeout) throws IOException, InterruptedException {
        Path out = Files.createTempFile("out", ".txt");
        Path err = Files.createTempFile("err", ".txt");
        Process process = new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        try (var stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // it exited without reading its input
        }
        if (!process.waitFor(timeout)) {
            process.destroyForcibly();
            throw new AssertionError(command + " did not exit; it printed " + Files.readString(out) + Files.readString(err));
        }
        Result result = new Result(process.exitValue(), Files.readString(out), Files.readString(err));
        Files.delete(out);
        Files.delete(err);
        return result;
    }

    /// Ports that no other process uses while this one runs, so that a killed member can use its ports again.
    public static List<Integer> freePorts(int count) {
        return IntStream.range(0, count).mapToObj(_ -> TestPorts.reserve()).toList();
    }
}
