package dev.raftd.it.speed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.raftd.it.Dist;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.assertj.core.api.Assertions;

/// The process of one member, and the resources that it uses.
final class Server implements AutoCloseable {
    final String clientUrl;
    final Client client;
    final int port;
    private final Path data;
    private final ProcessBuilder builder;
    private Process process;

    Server(ProcessBuilder builder, int clientPort, Path data) throws IOException {
        this(builder, clientPort, data, new Client(clientPort));
    }

    Server(ProcessBuilder builder, int clientPort, Path data, Client client) throws IOException {
        this.data = data;
        port = clientPort;
        this.builder = builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(Path.of(data + ".log").toFile()));
        process = builder.start();
        clientUrl = Servers.url(clientPort);
        this.client = client;
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /// Sends SIGTERM, and waits for the exit.
    void stop() {
        process.destroy();
        process.onExit().join();
    }

    void signal(String name) throws IOException, InterruptedException {
        assertThat(Dist.run("", List.of("kill", "-" + name, "" + process.pid())).status()).isZero();
    }

    void restart() throws IOException {
        process = builder.start();
    }

    String log() {
        return Assertions.contentOf(new File(data + ".log"));
    }

    double cpuSeconds() {
        return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e9;
    }

    /// A field of a file in `/proc/PID`, such as `VmRSS` of `status`.
    double memoryMebibytes(String file, String field) throws IOException {
        return number("(?m)^" + field + ":\\s*(\\d+) kB", Files.readString(Path.of("/proc/" + process.pid(), file))) / 1024;
    }

    /// For raftd only. Pauses the member for a full garbage collection.
    double liveHeapMebibytes(Program program) throws IOException, InterruptedException {
        List<String> jcmd = List.of(program.home().resolve("runtime/bin/jcmd").toString(), "" + process.pid(), "GC.class_histogram");
        return number("Total +\\d+ +(\\d+)", Dist.run("", jcmd).out()) / (1 << 20);
    }

    double diskMebibytes() throws IOException, InterruptedException {
        return number("^(\\d+)", Dist.run("", List.of("du", "-sk", data.toString())).out()) / 1024;
    }

    private static double number(String pattern, String text) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        if (!matcher.find()) {
            throw new AssertionError("no match for " + pattern + " in: " + text);
        }
        return Double.parseDouble(matcher.group(1));
    }

    /// Also deletes the data, so that the next cluster has the disk to itself.
    @Override
    public void close() throws IOException {
        client.close();
        kill();
        new ProcessBuilder("rm", "-rf", data.toString()).inheritIO().start().onExit().join();
    }
}
