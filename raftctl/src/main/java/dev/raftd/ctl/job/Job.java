package dev.raftd.ctl.job;

import dev.raftd.ctl.job.JobChannel.Frame;
import dev.raftd.ctl.job.JobChannel.Kind;
import dev.raftd.system.OperatingSystem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A command and all processes that it starts. Create it early, so that its guard starts while the lock is acquired.
public final class Job implements AutoCloseable {
    private static final int ACCEPT_MILLIS = 100;
    private static final int GUARD_PATIENCE_MILLIS = 200;
    private static final int SECRET_MILLIS = 10_000;
    private static final long KILL_ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /// A process of another user does not get the signal.
    private static final int KILL_ROUNDS_BEFORE_REPORT = 100;
    /// The guard is small and mostly idle. It shares the job's output, so it must not log there.
    private static final List<String> JAVA_OPTIONS = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m", "-XX:-UsePerfData",
            "-XX:CompressedClassSpaceSize=64m", "-Xlog:disable", "-XX:ErrorFile=/dev/null", "--enable-native-access=ALL-UNNAMED");

    private final ServerSocket port;
    private final String secret = UUID.randomUUID().toString();
    private final Process guard;
    private final CompletableFuture<ProcessTree> tree;
    private @Nullable Socket socket;
    /// Null until the job has started.
    private @Nullable JobChannel channel;
    private List<Long> deadline = List.of();
    private boolean isTerminated;
    private boolean isKilled;

    /// How a job has ended. In each case, none of its processes is left.
    public sealed interface End {
        /// @param status that of the command
        record Exited(int status) implements End {}

        /// The deadline has passed, or [Job#kill] was called.
        record Expired() implements End {}

        record NotStarted(String reason) implements End {}

        /// The guard has died, so the job was killed.
        record Unguarded() implements End {}
    }

    public Job() throws IOException {
        List<ProcessHandle> others = ProcessHandle.current().children().toList();
        port = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        ProcessBuilder builder = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString()).inheritIO();
        builder.command().addAll(JAVA_OPTIONS);
        builder.command().addAll(List.of("-D" + OperatingSystem.PROPERTY + "=" + OperatingSystem.NAME, JobGuard.class.getName(),
                Integer.toString(port.getLocalPort())));
        // not on the command line, where 'pkill -f raftctl' would find the name of the jar
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().put(JobChannel.SECRET_VARIABLE, secret);
        try {
            guard = builder.start();
        } catch (IOException e) {
            port.close();
            throw e;
        }
        tree = CompletableFuture.supplyAsync(() -> new ProcessTree(others), Thread.ofPlatform().daemon()::start);
    }

    /// Sets the times, of `System.nanoTime`, at which the job gets SIGTERM and SIGKILL. Must first be called before [#run].
    public synchronized void setDeadline(long terminateNanos, long killNanos) {
        if (!isKilled) {
            deadline = List.of(terminateNanos, killNanos);
            send(Kind.DEADLINE, deadline);
        }
    }

    /// Sends SIGTERM to all processes, or prevents their start.
    public synchronized void terminate() {
        isTerminated = true;
        send(Kind.TERMINATE, List.of());
    }

    /// For SIGINT. The job gets a terminal's Ctrl-C itself, and SIGTERM would end its cleanup, so only a repeated one is forwarded.
    public synchronized void interrupt() {
        send(!isTerminated && OperatingSystem.CURRENT.isInForeground() ? Kind.INTERRUPTED : Kind.TERMINATE, List.of());
        isTerminated = true;
    }

    /// Sends SIGKILL to all processes, or prevents their start.
    public synchronized void kill() {
        setDeadline(System.nanoTime(), System.nanoTime());
        isKilled = true;
        // the guard may be suspended
        CompletableFuture.delayedExecutor(GUARD_PATIENCE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run).execute(this::takeOver);
    }

    private synchronized void takeOver() {
        if (channel != null && guard.isAlive()) {
            tree.join().kill();
        }
    }

    private synchronized void send(Kind kind, List<?> words) {
        if (channel != null) {
            channel.send(kind, words);
        }
    }

    /// Starts the command, and waits until all its processes have ended.
    ///
    /// @param onRemaining receives the processes that still run a second after the command has exited or was killed
    public End run(List<String> command, Map<String, String> environment, Consumer<List<String>> onRemaining) throws IOException {
        JobChannel connected = accept();
        ProcessTree processes = tree.join();
        synchronized (this) {
            if (isTerminated) {
                return new End.Exited(JobGuard.TERMINATED);
            }
            channel = connected;
            send(Kind.DEADLINE, deadline);
            send(Kind.ENVIRONMENT, environment.entrySet().stream().flatMap(each -> Stream.of(each.getKey(), each.getValue())).toList());
            send(Kind.START, command);
        }
        for (Frame report = connected.receive(); report != null; report = connected.receive()) {
            if (report.kind() == Kind.NOT_STARTED) {
                return new End.NotStarted(report.words().getFirst());
            }
            if (report.kind() == Kind.ENDED) {
                return Boolean.parseBoolean(report.words().getLast()) ? new End.Expired() : new End.Exited((int) report.number(0));
            }
            onRemaining.accept(report.words());
        }
        for (int round = 0; !processes.processes().isEmpty(); round++) {
            if (round == KILL_ROUNDS_BEFORE_REPORT) {
                onRemaining.accept(processes.names());
            }
            processes.kill();
            LockSupport.parkNanos(KILL_ROUND_NANOS);
            processes.processes().forEach(process -> Libc.reap(process.pid()));
        }
        synchronized (this) {
            return isKilled ? new End.Expired() : new End.Unguarded();
        }
    }

    private JobChannel accept() throws IOException {
        byte[] expected = secret.getBytes(StandardCharsets.UTF_8);
        port.setSoTimeout(ACCEPT_MILLIS);
        while (guard.isAlive()) {
            try {
                Socket candidate = port.accept();
                socket = candidate;
                candidate.setSoTimeout(SECRET_MILLIS);
                if (MessageDigest.isEqual(candidate.getInputStream().readNBytes(expected.length), expected)) {
                    candidate.setSoTimeout(0);
                    port.close();
                    return new JobChannel(candidate);
                }
            } catch (SocketTimeoutException e) {
                // the guard is still starting, or another program has connected
            }
            closeSocket();
        }
        throw new IOException("it has exited with status " + guard.exitValue());
    }

    private void closeSocket() throws IOException {
        if (socket != null) {
            socket.close();
        }
    }

    /// Ends the guard, which first ends the job if that still runs.
    @Override
    public void close() throws IOException {
        port.close();
        closeSocket();
        synchronized (this) {
            if (channel == null) {
                guard.destroyForcibly();
            }
        }
        guard.onExit().join();
    }
}
