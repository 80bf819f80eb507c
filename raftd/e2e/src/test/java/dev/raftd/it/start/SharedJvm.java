package dev.raftd.it.start;

import ch.qos.logback.classic.LoggerContext;
import dev.raftd.it.Dist;
import dev.raftd.server.start.command.DefaultLog;
import dev.raftd.server.start.command.Main;
import dev.raftd.server.start.process.StopSignal;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.reflect.Field;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalInt;
import org.slf4j.LoggerFactory;

/// Runs one member after another in the same JVM, through the distribution's command line. That JVM is a child of the test's, because the
/// members need their own working directory, and because a start that fails late halts its process.
final class SharedJvm implements Launcher {
    private static final String END = "end";

    private final Path home;
    private Process process;
    private OptionalInt status = OptionalInt.empty();

    SharedJvm(Path home) {
        this.home = home;
    }

    @Override
    public Path home() {
        return home;
    }

    @Override
    public void launch(String arguments) throws IOException {
        Path log = Files.writeString(home.resolve("log"), "");
        if (process == null) {
            Path tests = Path.of(URI.create(Child.class.getProtectionDomain().getCodeSource().getLocation().toString()));
            process = new ProcessBuilder(Dist.HOME.resolve("runtime/bin/java").toString(), "-Xmx1g", "-XX:+UseG1GC",
                    "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
                    "-Djava.library.path=" + Dist.HOME.resolve("native"), "-cp",
                    Dist.HOME.resolve("lib/raftd.jar") + File.pathSeparator + tests, Child.class.getName()).directory(home.toFile())
                    .redirectError(Redirect.appendTo(log.toFile())).start();
        }
        status = OptionalInt.empty();
        send(arguments);
    }

    private void send(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
    }

    @Override
    public OptionalInt status() throws IOException {
        if (status.isEmpty() && !process.isAlive()) {
            status = OptionalInt.of(process.exitValue());
        } else if (status.isEmpty() && process.inputReader().ready()) {
            status = OptionalInt.of(Integer.parseInt(process.inputReader().readLine()));
        }
        return status;
    }

    @Override
    public void end() throws IOException {
        if (!process.isAlive()) {
            process = null;
            return;
        }
        send(END);
        if (process.inputReader().lines().noneMatch(END::equals)) {
            throw new IOException("the JVM exited while it ended its member: " + Files.readString(home.resolve("log")));
        }
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /// Reads a line of arguments, and prints the exit status when the command returns. Then it reads [#END], and repeats that line once
    /// the member has stopped.
    static final class Child {
        public static void main(String[] args) throws Exception {
            PrintStream answers = System.out;
            System.setOut(System.err);
            BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = requests.readLine(); line != null; line = requests.readLine()) {
                LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
                loggers.reset();
                DefaultLog.applyTo(loggers);
                String[] arguments = line.split(" ", -1);
                Thread command = Thread.ofPlatform().start(() -> answers.println(Main.commandLine().execute(arguments)));
                requests.readLine();
                stopAsForASignal();
                while (command.isAlive()) {
                    command.interrupt();
                    command.join(Duration.ofMillis(100));
                }
                answers.println(END);
            }
            Runtime.getRuntime().halt(0);
        }

        private static void stopAsForASignal() throws ReflectiveOperationException {
            Field action = StopSignal.class.getDeclaredField("action");
            action.setAccessible(true);
            ((Runnable) action.get(null)).run();
            StopSignal.onSignal(() -> {});
        }
    }
}
