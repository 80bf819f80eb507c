package dev.raftd.it.campaign;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs commands of the operating system.
final class Machine {
    private static final List<String> SYSTEM_DIRECTORIES = List.of("/usr/sbin", "/sbin", "/usr/bin", "/bin");

    /// @param output standard output and standard error
    record Result(int status, String output) {}

    interface Attempt {
        void run() throws IOException;
    }

    private Machine() {}

    static boolean has(String program) {
        return SYSTEM_DIRECTORIES.stream().anyMatch(dir -> Files.isExecutable(Path.of(dir, program)));
    }

    static boolean isRoot() {
        return System.getProperty("user.name").equals("root");
    }

    /// Returns why a fault with these requirements is not supported; null if nothing is missing.
    static @Nullable String missing(boolean root, String... programs) {
        if (root && !isRoot()) {
            return "needs root";
        }
        List<String> missing = new ArrayList<>();
        for (String program : programs) {
            if (!has(program)) {
                missing.add(program);
            }
        }
        return missing.isEmpty() ? null : "not installed: " + String.join(", ", missing);
    }

    /// The reason of the failure; null if the attempt succeeded.
    static @Nullable String failure(Attempt attempt) {
        try {
            attempt.run();
            return null;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /// Runs a command that must succeed, and returns its output.
    static String run(String... command) throws IOException {
        return runWithInput("", List.of(command));
    }

    /// Like [#run], with standard input.
    static String runWithInput(String input, List<String> command) throws IOException {
        Result result = execute(input, command);
        if (result.status != 0) {
            throw new IOException(String.join(" ", command) + " exited with status " + result.status + ": " + result.output.strip());
        }
        return result.output;
    }

    /// Runs a command that may fail.
    static Result execute(String input, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().merge("PATH", ":/usr/sbin:/sbin", String::concat);
        Process process = builder.start();
        try (var stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            // it exited without reading its input
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.onExit().join().exitValue(), output);
    }
}
