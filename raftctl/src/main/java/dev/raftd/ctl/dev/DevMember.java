package dev.raftd.ctl.dev;

import dev.raftd.MemberIds;
import dev.raftd.api.DevProtocol;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.system.OperatingSystem;
import dev.raftd.system.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One member's process, through its restarts.
public final class DevMember {
    /// Exit status of raftd after its member was removed from the cluster.
    private static final int REMOVED_STATUS = 79;
    /// Exit status of raftd if one of its ports is in use.
    private static final int UNAVAILABLE_STATUS = 69;
    private static final int KILLED_STATUS = 137;
    private static final int LOG_LINES = 5;
    private static final long POLL_MILLIS = 10;
    private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(30);

    private final long id;
    private final Endpoint endpoint;
    private final ProcessBuilder launcher;
    private final Path log;
    private final @Nullable DevLinks links;
    private volatile Run run;
    private volatile boolean hasFailedRelay;
    /// Guarded by this.
    private boolean isStopping;

    /// @param relaying keeps the relays to the process open while it listens
    /// @param faults   the active faults of the [DevProtocol], which end with the process
    private record Run(Process process, Thread relaying, Map<String, Long> faults) {}

    /// Starts the process.
    ///
    /// @param links null if the members connect directly
    public DevMember(long id, Endpoint endpoint, ProcessBuilder launcher, Path log, @Nullable DevLinks links) throws IOException {
        this.id = id;
        this.endpoint = endpoint;
        this.launcher = launcher.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        this.log = log;
        this.links = links;
        run = launch();
    }

    private Run launch() throws IOException {
        PrivateFiles.prepare(log);
        Process process = launcher.start();
        return new Run(process, Thread.startVirtualThread(() -> relayTo(process)), new ConcurrentHashMap<>());
    }

    private void relayTo(Process process) {
        if (links == null) {
            return;
        }
        try {
            while (process.isAlive() && !links.tryOpen(id)) {
                process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
            process.waitFor();
        } catch (IOException e) {
            hasFailedRelay = true;
            abort(process, "raftctl: address_in_use: cannot open the relays to " + MemberIds.member(id) + ": " + e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            links.refuse(id);
        }
    }

    /// The command that waits for the member reports the end of its log.
    private void abort(Process process, String reason) {
        try (OutputStream out = PrivateFiles.append(log)) {
            out.write((reason + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(reason, e);
        } finally {
            process.destroyForcibly();
        }
    }

    public long id() {
        return id;
    }

    public Endpoint endpoint() {
        return endpoint;
    }

    public Process process() {
        return run.process;
    }

    public boolean isAlive() {
        return run.process.isAlive();
    }

    public boolean isRemoved() {
        Process process = run.process;
        return !process.isAlive() && process.exitValue() == REMOVED_STATUS;
    }

    /// Whether the process has ended because another program has a port of this member, or of a relay to it.
    public boolean hasLostPort() {
        Process process = run.process;
        return hasFailedRelay || (!process.isAlive() && process.exitValue() == UNAVAILABLE_STATUS);
    }

    /// Asks the kernel, because a signal from elsewhere, such as that of `fg`, also resumes the process.
    public boolean isPaused() {
        return isAlive() && OperatingSystem.CURRENT.isStopped(run.process.pid());
    }

    /// Starts the process again on the same data, unless it runs.
    public synchronized void start() throws IOException, InterruptedException {
        if (!isAlive() && !isStopping) {
            run.relaying.join();
            run = launch();
        }
    }

    public void kill() throws InterruptedException {
        // first, because the peers test the port as soon as their connections break
        if (links != null) {
            links.refuse(id);
        }
        run.process.destroyForcibly().waitFor();
    }

    public void pause(boolean paused) throws IOException, InterruptedException {
        if (isAlive()) {
            new ProcessBuilder("/bin/sh", "-c", (paused ? "kill -STOP " : "kill -CONT ") + run.process.pid()).start().waitFor();
            long startNanos = System.nanoTime();
            while (isAlive() && isPaused() != paused) {
                waitBriefly(startNanos);
            }
        }
    }

    /// Sets a fault of the [DevProtocol], and waits until it is in effect. A paused member sets it when it resumes.
    public void inject(String fault, long number) throws IOException, InterruptedException {
        if (!isAlive() || (number == 0 && !has(fault))) {
            return;
        }
        String line = fault + " " + number;
        try (InputStream output = Files.newInputStream(log)) {
            output.skipNBytes(Files.size(log));
            run.process.outputWriter(StandardCharsets.UTF_8).append(line).append('\n').flush();
            run.faults.put(fault, number);
            StringBuilder printed = new StringBuilder();
            long startNanos = System.nanoTime();
            while (isAlive() && !isPaused() && printed.indexOf(DevProtocol.confirmation(line)) < 0) {
                waitBriefly(startNanos);
                printed.append(new String(output.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
    }

    private void waitBriefly(long startNanos) throws IOException, InterruptedException {
        if (System.nanoTime() - startNanos > CONFIRMATION_TIMEOUT.toNanos()) {
            throw new IOException(MemberIds.member(id) + " does not react; its log ends with: " + lastLines());
        }
        run.process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    public boolean has(String fault) {
        return run.faults.getOrDefault(fault, 0L) > 0;
    }

    /// Ends all faults of this member.
    public void heal() throws IOException, InterruptedException {
        if (isPaused()) {
            pause(false);
        }
        start();
        for (String fault : run.faults.keySet()) {
            inject(fault, 0);
        }
    }

    /// For example, `paused 2` and `slow-disk 2 300ms`.
    public List<String> faults() {
        Run now = run;
        if (!now.process.isAlive()) {
            return List.of((now.process.exitValue() == KILLED_STATUS ? "killed " : "exited ") + id);
        }
        List<String> faults = new ArrayList<>();
        if (isPaused()) {
            faults.add("paused " + id);
        }
        if (has(DevProtocol.SLOW_DISK)) {
            faults.add("slow-disk " + id + " " + now.faults.get(DevProtocol.SLOW_DISK) + "ms");
        }
        if (has(DevProtocol.HOLD_APPLY)) {
            faults.add("hold-apply " + id);
        }
        return List.copyOf(faults);
    }

    public String lastLines() throws IOException {
        List<String> lines = new String(Files.readAllBytes(log), StandardCharsets.UTF_8).lines().filter(line -> !line.isBlank()).toList();
        return lines.isEmpty()
                ? "it has no log output"
                : String.join(" | ", lines.subList(Math.max(0, lines.size() - LOG_LINES), lines.size()));
    }

    /// Asks the process to end for good. A paused one would not react, so it is killed.
    public synchronized void beginStop() {
        isStopping = true;
        if (isPaused()) {
            run.process.destroyForcibly();
        } else {
            run.process.destroy();
        }
    }

    /// Kills the process if it still runs at the deadline.
    public void awaitStop(long deadlineNanos) {
        try {
            if (!run.process.waitFor(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                kill();
            }
            run.relaying.join();
        } catch (InterruptedException e) {
            run.process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
