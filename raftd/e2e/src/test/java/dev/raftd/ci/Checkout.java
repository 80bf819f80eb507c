package dev.raftd.ci;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;

/// A temporary directory in which a test runs a script of `.ci`.
record Checkout(Path top) {
    record Result(int status, String output) {}

    static Checkout withScript(Path top, String name) throws IOException {
        Files.copy(Path.of(System.getProperty("top.dir"), ".ci", name), Files.createDirectories(top.resolve(".ci")).resolve(name),
                StandardCopyOption.COPY_ATTRIBUTES);
        return new Checkout(top);
    }

    Path write(String name, String text) throws IOException {
        Path file = top.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }

    /// Runs a line of bash. Of the developer's variables, it sees only `PATH`.
    Result run(String line, Map<String, String> variables) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", line).directory(top.toFile()).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> !name.equals("PATH"));
        builder.environment().putAll(variables);
        Process process = builder.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Result(process.waitFor(), output.strip());
    }

    Result run(String line) throws IOException, InterruptedException {
        return run(line, Map.of());
    }
}
