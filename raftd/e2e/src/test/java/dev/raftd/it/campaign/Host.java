package dev.raftd.it.campaign;

import dev.raftd.api.StatusResponse;
import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A member with its process, disk, network address and clock, with fault injection for each. Only one thread changes it. Other threads may
/// send requests to [#member].
final class Host implements AutoCloseable {
    /// Exit status of a joining member that reaches no member of the cluster.
    private static final int EXIT_UNAVAILABLE = 69;
    private static final int EXIT_REMOVED = 79;
    /// How long after the end of a fault a member may still exit because of it.
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /// An exit status that a fault explains.
    private record ExpectedExit(int status, long untilNanos) {}

    /// How a process exited without being killed by the test.
    record Exit(int status, boolean expected) {}

    final long id;
    final MemberLocation location;
    final Volume volume;
    final Member member;
    private final @Nullable Preload preload;
    private final boolean tracing;
    private final Tracer tracer = new Tracer();
    private final Path log;
    private final List<ExpectedExit> expectedExits = new ArrayList<>();
    private final boolean isJoining;
    private final Network network;
    private boolean isKilled;
    private boolean leaving;
    private boolean lacksSpace;
    private boolean paused;
    private volatile long exitNanos = Long.MAX_VALUE;
    private boolean isRemoved;

    /// @param peerOptions `--peers` or `--join`, with its value
    /// @param options     further options of `raftd start`
    Host(long id, Environment environment, List<String> peerOptions, List<String> options) throws IOException {
        this.id = id;
        network = environment.network();
        location = network.location(id);
        String name = environment.workspace().uniqueName("member-" + id);
        volume = environment.volumes().make(environment.workspace(), name);
        preload = environment.library() == null ? null : Preload.of(environment.library(), environment.workspace(), name);
        tracing = environment.tracing();
        log = environment.logs().resolve("member-" + id + ".log");
        Path data = volume.dir().resolve("data");
        List<String> command = new ArrayList<>(location.prefix());
        command.addAll(Dist.command("raftd", "start", "--id", Long.toString(id), "--listen-client", location.clientUrl(), "--listen-peer",
                location.listenPeerUrl(), "--data-dir", data.toString()));
        command.addAll(location.options());
        command.addAll(peerOptions);
        isJoining = peerOptions.contains("--join");
        command.addAll(options);
        Map<String, String> variables = preload == null ? new HashMap<>() : preload.environment(data);
        variables.put(Workspace.OWNER_VARIABLE, environment.workspace().owner());
        if (!environment.javaOptions().isEmpty()) {
            variables.put("RAFTD_JAVA_OPTS", environment.javaOptions());
        }
        variables.putAll(GermanLocale.VARIABLES);
        member = new Member(id, location.clientUrl(), log, command, variables);
        member.requestTimeout(Duration.ofSeconds(10));
    }

    Path log() {
        return log;
    }

    String output() {
        try {
            return Files.exists(log) ? Files.readString(log) : "";
        } catch (IOException e) {
            return e.toString();
        }
    }

    /// Starts the process, unless it is running or the member was removed.
    void start() throws IOException {
        if (isRemoved || member.isRunning()) {
            return;
        }
        isKilled = false;
        expectedExits.clear();
        if (isJoining) {
            expectExit(EXIT_UNAVAILABLE);
        }
        if (leaving) {
            expectExit(EXIT_REMOVED);
        }
        if (lacksSpace) {
            expectExit(MemberFaults.EXIT_IO_ERROR);
        }
        network.memberStarts(id);
        exitNanos = Long.MAX_VALUE;
        member.start();
        member.onEnd(() -> exitNanos = System.nanoTime());
    }

    /// Starts the process, and waits until it serves requests or has exited.
    void startFully() throws IOException {
        start();
        member.awaitStartOrExit();
    }

    /// Stops the process for good, after the member was removed from the cluster.
    void remove() throws IOException {
        if (!isRemoved) {
            isRemoved = true;
            close();
        }
    }

    /// A host can be removed while one of its faults is active. Its disk no longer exists then.
    boolean isRemoved() {
        return isRemoved;
    }

    /// Sends SIGKILL. The process stays stopped until [#start].
    void kill() {
        isKilled = true;
        if (member.isRunning()) {
            member.kill();
        }
    }

    /// Accepts from now on that the member exits because it was removed.
    void expectRemoval() {
        leaving = true;
        expectExit(EXIT_REMOVED);
    }

    /// Whether the test stopped the process, or it exited because the member was removed.
    boolean isStoppedOnPurpose() {
        Integer status = member.exitStatus();
        return isKilled || status != null && status == EXIT_REMOVED;
    }

    /// Whether the process runs and is not paused.
    boolean isResponsive() {
        return member.isRunning() && !paused;
    }

    void pause() throws IOException {
        paused = true;
        signal("STOP");
    }

    void resume() throws IOException {
        paused = false;
        signal("CONT");
    }

    private void signal(String name) throws IOException {
        if (member.isRunning()) {
            Machine.run("kill", "-" + name, Long.toString(member.pid()));
        }
    }

    /// Why this fault cannot be injected; null if it can.
    @Nullable
    String whyUnsupported(DiskFault fault) {
        if (preload != null) {
            return null;
        }
        return tracing && fault.straceInjection() != null ? null : "needs gcc, or strace if it supports the fault";
    }

    void disk(DiskFault fault) throws IOException {
        if (preload != null) {
            preload.disk(fault);
        } else if (fault.kind() == DiskFault.Kind.NONE) {
            tracer.end();
        } else {
            tracer.begin(member.pid(), fault);
        }
    }

    /// Whether the test can change the member's wall clock.
    boolean hasOwnClock() {
        return preload != null;
    }

    void clock(long offsetMillis, int ratePercent) {
        if (preload != null) {
            preload.clock(offsetMillis, ratePercent);
        }
    }

    /// Accepts this exit status from now on.
    void expectExit(int status) {
        expectedExits.add(new ExpectedExit(status, Long.MAX_VALUE));
    }

    /// A fault that leaves the disk without space begins or ends. A running member survives it, but a start may fail: it can need a new
    /// data directory or a new segment.
    void lacksSpace(boolean now) throws IOException {
        lacksSpace = now;
        if (!now) {
            stopExpectingExits();
        } else if (!member.hasStarted()) {
            expectExit(MemberFaults.EXIT_IO_ERROR);
        }
    }

    /// Accepts the statuses of [#expectExit] only for [#GRACE_NANOS] more.
    void stopExpectingExits() {
        long until = System.nanoTime() + GRACE_NANOS;
        expectedExits.replaceAll(e -> new ExpectedExit(e.status, Math.min(e.untilNanos, until)));
    }

    /// How the process exited; null if it still runs.
    @Nullable
    Exit exit() {
        Integer status = member.exitStatus();
        if (status == null) {
            return null;
        }
        long exited = Math.min(exitNanos, System.nanoTime());
        return new Exit(status, expectedExits.stream().anyMatch(e -> e.status == status && e.untilNanos >= exited));
    }

    /// Copies the data directory for later inspection.
    void keepData(Path where) throws IOException {
        if (member.isRunning()) {
            member.kill();
        }
        Machine.execute("", List.of("cp", "-a", volume.dir().resolve("data").toString(), where.resolve("data-" + id).toString()));
    }

    /// Null if the member does not respond.
    @Nullable
    StatusResponse statusOrNull() throws InterruptedException {
        try {
            return isResponsive() ? member.status() : null;
        } catch (IOException e) {
            return null;
        }
    }

    @Override
    public void close() throws IOException {
        member.close();
        volume.close();
        if (preload != null) {
            preload.close();
        }
    }

    @Override
    public String toString() {
        return "member " + id;
    }
}
