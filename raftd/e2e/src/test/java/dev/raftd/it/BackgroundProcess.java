package dev.raftd.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A program that runs in the background.
public final class BackgroundProcess implements AutoCloseable {
    private final List<String> command;
    private final Path out;
    private final Path err;
    private final Process process;

    public BackgroundProcess(List<String> command) throws IOException {
        this(command, Path.of(""), Map.of());
    }

    /// @param dir         working directory
    /// @param environment additional environment variables
    BackgroundProcess(List<String> command, Path dir, Map<String, String> environment) throws IOException {
        this.command = command;
        out = Files.createTempFile("out", ".txt");
        err = Files.createTempFile("err", ".txt");
        // if the test runs in the background, SIGINT may be ignored, which child processes inherit
        List<String> interruptible = Stream.concat(Stream.of("env", "--default-signal=INT,HUP"), command.stream()).toList();
        ProcessBuilder builder = new ProcessBuilder(interruptible).directory(dir.toAbsolutePath().toFile()).redirectOutput(out.toFile())
                .redirectError(err.toFile());
        builder.environment().putAll(environment);
        process = builder.start();
    }

    public String out() throws IOException {
        return Files.readString(out);
    }

    public String err() throws IOException {
        return Files.readString(err);
    }

    public BackgroundProcess awaitOut(String text) {
        RealCluster.await(text + " of " + command, () -> out().contains(text), this::outputs);
        return this;
    }

    BackgroundProcess awaitErr(String text) {
        RealCluster.await(text + " of " + command, () -> err().contains(text), this::outputs);
        return this;
    }

    private String outputs() throws IOException {
        return "it printed " + out() + err();
    }

    ProcessHandle handle() {
        return process.toHandle();
    }

    void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start().waitFor();
    }

    int status() throws IOException, InterruptedException {
        if (!process.waitFor(180, TimeUnit.SECONDS)) {
            throw new AssertionError(command + " did not exit; " + outputs());
        }
        return process.exitValue();
    }

    @Override
    public void close() throws IOException {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
        Files.delete(out);
        Files.delete(err);
    }
}
