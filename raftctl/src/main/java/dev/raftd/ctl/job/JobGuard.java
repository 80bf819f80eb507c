package dev.raftd.ctl.job;

import dev.raftd.ctl.job.JobChannel.Frame;
import dev.raftd.ctl.job.JobChannel.Kind;
import dev.raftd.system.OperatingSystem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The process that starts a job, and ends it when raftctl's deadline passes or raftctl dies.
public final class JobGuard {
    /// The status of a process that SIGTERM has ended.
    static final int TERMINATED = 143;
    private static final long TICK_MILLIS = 50;
    /// Without raftctl, a revoked lease would go unnoticed, so the job gets little time.
    private static final long ABANDONED_GRACE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long REPORT_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final JobChannel channel;
    private final ProcessTree tree;
    private final ProcessBuilder builder = new ProcessBuilder().inheritIO();
    private long terminateNanos;
    private long killNanos;
    private boolean isExpired;
    /// Whether a signal has cut short the work that the command had left in the background.
    private boolean isCutShort;

    private JobGuard(JobChannel channel, ProcessTree tree) {
        this.channel = channel;
        this.tree = tree;
    }

    /// @param args raftctl's port
    public static void main(String[] args) {
        // raftctl ends the job if this process dies, but not if only one of its threads does
        Thread.setDefaultUncaughtExceptionHandler((_, e) -> {
            try {
                System.err.println("raftctl: the guard of the command has failed: " + e);
            } finally {
                Runtime.getRuntime().halt(1);
            }
        });
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            // A service manager signals all processes. A hook that never ends keeps this one alive, and the job does not inherit it.
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                while (true) {
                    LockSupport.park();
                }
            }));
            OperatingSystem.CURRENT.nameProcess("lock-guard");
            ProcessTree tree = new ProcessTree(List.of());
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0])));
            socket.getOutputStream()
                    .write(Objects.requireNonNull(System.getenv(JobChannel.SECRET_VARIABLE)).getBytes(StandardCharsets.UTF_8));
            new JobGuard(new JobChannel(socket), tree).run();
        } catch (IOException | InterruptedException e) {
            // raftctl has given up, or reports the end of this process
        }
        Runtime.getRuntime().halt(0);
    }

    private void run() throws InterruptedException {
        for (Frame order = channel.receive(); order != null; order = channel.receive()) {
            switch (order.kind()) {
                case DEADLINE -> setDeadline(order.number(0), order.number(1));
                case ENVIRONMENT -> setEnvironment(order.words());
                case START -> start(order.words());
                case TERMINATE, INTERRUPTED, NOT_STARTED, REMAINING, ENDED -> {
                    // no job runs
                }
            }
        }
    }

    /// Leaves equal variables alone, so that they keep bytes that are not UTF-8.
    private void setEnvironment(List<String> words) {
        Map<String, String> environment = builder.environment();
        Set<String> names = new HashSet<>();
        for (int i = 0; i < words.size(); i += 2) {
            names.add(words.get(i));
            if (!words.get(i + 1).equals(environment.get(words.get(i)))) {
                environment.put(words.get(i), words.get(i + 1));
            }
        }
        environment.keySet().removeIf(name -> !names.contains(name));
    }

    private synchronized void setDeadline(long terminateAtNanos, long killAtNanos) {
        terminateNanos = terminateAtNanos;
        killNanos = killAtNanos;
        notifyAll();
    }

    private void start(List<String> command) throws InterruptedException {
        if (System.nanoTime() - terminateNanos >= 0) {
            channel.send(Kind.ENDED, List.of(TERMINATED, true));
            return;
        }
        Process process;
        try {
            process = builder.command(command).start();
        } catch (IOException e) {
            channel.send(Kind.NOT_STARTED, List.of(String.valueOf(e.getMessage())));
            return;
        }
        Libc.leaveSession();
        Thread orders = Thread.ofPlatform().start(() -> obey(process));
        Thread.ofPlatform().start(() -> enforceDeadline(process));
        int status = awaitAll(process);
        synchronized (this) {
            channel.send(Kind.ENDED, List.of(isCutShort && status == 0 ? TERMINATED : status, isExpired));
        }
        // raftctl closes first, because closing with unread orders would reset the connection and could discard the report
        orders.join();
    }

    private void obey(Process process) {
        for (Frame order = channel.receive(); order != null; order = channel.receive()) {
            if (order.kind() == Kind.DEADLINE) {
                setDeadline(order.number(0), order.number(1));
            } else {
                onSignal(process, order.kind());
            }
        }
        synchronized (this) {
            long nowNanos = System.nanoTime();
            setDeadline(nowNanos, nowNanos + Math.min(ABANDONED_GRACE_NANOS, killNanos - nowNanos));
        }
    }

    private synchronized void onSignal(Process process, Kind kind) {
        isCutShort |= !process.isAlive();
        if (kind == Kind.TERMINATE) {
            tree.terminate();
        }
    }

    private synchronized void enforceDeadline(Process process) {
        long aliveNanos = System.nanoTime();
        boolean hasReported = false;
        while (true) {
            long nowNanos = System.nanoTime();
            if (nowNanos - killNanos >= 0) {
                isExpired = true;
                tree.kill();
            } else if (nowNanos - terminateNanos >= 0 && !isExpired) {
                isExpired = true;
                tree.terminate();
            } else if (!tree.adoptsOrphans()) {
                var _ = tree.processes();
            }
            if (process.isAlive()) {
                aliveNanos = nowNanos;
            } else if (!hasReported && nowNanos - aliveNanos >= REPORT_AFTER_NANOS) {
                hasReported = true;
                channel.send(Kind.REMAINING, tree.names());
            }
            try {
                wait(TICK_MILLIS);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /// Removes each process of the job as it exits, as init would, and returns the command's status once none is left.
    private int awaitAll(Process process) throws InterruptedException {
        // Java also waits for the command, and only the first of the two gets its status
        int status = -1;
        while (true) {
            Libc.Exit exit = Libc.awaitChild();
            if (exit != null) {
                status = exit.pid() == process.pid() && status < 0 ? exit.status() : status;
            } else if (tree.processes().isEmpty()) {
                return status < 0 ? process.waitFor() : status;
            } else {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS));
            }
        }
    }
}
