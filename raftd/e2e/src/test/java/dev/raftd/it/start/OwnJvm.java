package dev.raftd.it.start;

import dev.raftd.it.Dist;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;

/// Starts a process for each member, as users do.
final class OwnJvm implements Launcher {
    private final Path home;
    private Process process;

    OwnJvm(Path home) {
        this.home = home;
    }

    @Override
    public Path home() {
        return home;
    }

    @Override
    public void launch(String arguments) throws IOException {
        process = new ProcessBuilder(Dist.command("raftd", arguments.split(" ", -1))).directory(home.toFile()).redirectErrorStream(true)
                .redirectOutput(home.resolve("log").toFile()).start();
    }

    @Override
    public OptionalInt status() {
        return process.isAlive() ? OptionalInt.empty() : OptionalInt.of(process.exitValue());
    }

    /// Sends SIGTERM, and waits for the exit.
    void stop() {
        process.destroy();
        process.onExit().join();
    }

    @Override
    public void end() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() {
        end();
    }
}
