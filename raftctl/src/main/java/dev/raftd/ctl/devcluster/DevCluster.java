package dev.raftd.ctl.devcluster;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Paths;
import dev.raftd.api.StatusResponse;
import dev.raftd.ctl.client.ApiRequest;
import dev.raftd.ctl.client.Attempt;
import dev.raftd.ctl.client.ClientSecurity;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.MemberConnections;
import dev.raftd.ctl.client.TlsFiles;
import dev.raftd.ctl.dev.DevFaults;
import dev.raftd.ctl.dev.DevLinks;
import dev.raftd.ctl.dev.DevMember;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.signal.IgnoredSignals;
import dev.raftd.system.PrivateFiles;
import dev.raftd.text.PrintedCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A cluster of raftd processes on this machine. They stop when this process ends; after SIGKILL, only those of a shell do, unless they are paused.
public final class DevCluster implements AutoCloseable {
    private static final int ATTEMPTS_MAX = 3;
    private static final int DEFAULT_MEMBERS = 3;

    private static final long POLL_MILLIS = 50;
    private static final long STOP_SECONDS_MAX = 10;
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    /// Makes raftd ignore SIGINT. A terminal sends Ctrl-C to all foreground processes, but only the shell should react to it.
    private static final List<String> IGNORE_SIGINT = List.of("/bin/sh", "-c", "trap '' INT; exec \"$@\"", "raftd");

    private final Path dir;
    private final boolean temporary;
    private final List<DevMember> members = new ArrayList<>();
    private final Thread shutdownHook = Thread.ofPlatform().name("stop-raftd").unstarted(this::stop);
    /// Null for a cluster without TLS.
    private @Nullable DevCertificates certificates;
    private TlsFiles clientFiles = ClientSecurity.NONE.tls();
    /// Null if the members connect directly.
    private @Nullable DevLinks links;
    private boolean stopped;

    /// @param raftd    path of the raftd launcher
    /// @param members  number of members; if null, the size of the existing cluster, or three for a new one
    /// @param dataDir  null for a temporary directory
    /// @param tls      whether a new cluster uses TLS; an existing one keeps its choice
    /// @param breakable whether the shell can cause faults; the relays for that cost time
    /// @param progress receives startup progress messages
    public record DevClusterPlan(Path raftd, @Nullable Integer members, @Nullable Path dataDir, boolean tls, boolean breakable,
            Duration startTimeout,
            Consumer<String> progress) {}

    /// A member exited or timed out before it was ready.
    private static final class StartException extends Exception {
        private static final long serialVersionUID = 1L;

        private final boolean timedOut;
        private final boolean isPortInUse;

        StartException(String message, boolean timedOut, DevMember member) {
            super(message);
            this.timedOut = timedOut;
            isPortInUse = member.hasLostPort();
        }
    }

    private DevCluster(Path dir, boolean temporary) {
        this.dir = dir;
        this.temporary = temporary;
    }

    /// Starts all members and waits until each knows a leader.
    public static DevCluster start(DevClusterPlan plan) throws CommandException {
        try {
            return startWithRetry(plan, 1);
        } catch (IOException e) {
            throw CommandException.usage("unwritable", "the cluster cannot be started: " + e,
                    "check " + (plan.dataDir == null ? "TMPDIR" : "--data-dir") + " and the free space");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandException(ExitCode.INTERRUPTED, "interrupted", "startup was interrupted", "run the command again");
        }
    }

    /// Another program may take a port before raftd opens it. In that case, a new cluster retries with other ports.
    private static DevCluster startWithRetry(DevClusterPlan plan, int attempt) throws IOException, InterruptedException, CommandException {
        boolean temporary = plan.dataDir == null;
        Path dir = plan.dataDir == null ? Files.createTempDirectory("raftctl-dev") : PrivateFiles.createDirectories(plan.dataDir);
        boolean hasData = DevPorts.areSavedIn(dir);
        DevCluster cluster = new DevCluster(dir, temporary);
        boolean started = false;
        try {
            DevPorts ports = hasData ? savedPorts(plan, dir) : newPorts(plan, dir);
            int members = ports.members().size();
            plan.progress.accept("starting " + members + (members == 1 ? " member" : " members") + "; data and logs are in " + dir);
            if (DevCertificates.in(dir).exist()) {
                cluster.createCertificates(plan.raftd, members);
            }
            if (plan.breakable) {
                cluster.links = new DevLinks(ports.members().stream().map(DevPorts.MemberPorts::peerPort).toList());
            }
            cluster.launch(plan.raftd, ports);
            cluster.awaitLeader(System.nanoTime() + plan.startTimeout.toNanos());
            if (cluster.certificates != null) {
                Path script = cluster.certificates.writeEnvironment(cluster.endpoints());
                plan.progress.accept("to connect from another terminal, run: . " + PrintedCommand.quote(script.toString()));
            }
            started = true;
            return cluster;
        } catch (StartException e) {
            cluster.close();
            if (hasData || attempt == ATTEMPTS_MAX || !e.isPortInUse) {
                throw failure(e, temporary);
            }
            if (!temporary) {
                cluster.deleteData();
            }
            return startWithRetry(plan, attempt + 1);
        } finally {
            if (!started) {
                cluster.close();
            }
        }
    }

    private static CommandException failure(StartException e, boolean temporary) {
        String message = String.valueOf(e.getMessage());
        if (e.timedOut) {
            return new CommandException(ExitCode.UNREACHABLE, "start_timeout", message, "try again with a longer --start-timeout");
        }
        return new CommandException(ExitCode.UNREACHABLE, "raftd_exited", message,
                temporary ? "fix the cause; --data-dir keeps the logs" : "fix the cause and start again");
    }

    private static DevPorts savedPorts(DevClusterPlan plan, Path dir) throws IOException, CommandException {
        DevPorts ports = DevPorts.load(dir);
        if (plan.members != null && plan.members != ports.members().size()) {
            throw CommandException.usage("usage", dir + " contains a cluster of size " + ports.members().size(), "leave out --members");
        }
        if (plan.tls && !DevCertificates.in(dir).exist()) {
            throw CommandException.usage("usage", dir + " contains a cluster without TLS", "leave out --tls, or use another --data-dir");
        }
        return ports;
    }

    private static DevPorts newPorts(DevClusterPlan plan, Path dir) throws IOException, CommandException {
        try (Stream<Path> files = Files.list(dir)) {
            if (files.findAny().isPresent()) {
                throw CommandException.usage("usage", dir + " is not empty and was not created by 'raftctl dev'",
                        "use an empty or new directory");
            }
        }
        DevPorts ports = DevPorts.findFree(plan.members == null ? DEFAULT_MEMBERS : plan.members);
        if (plan.tls) {
            // marks the cluster, even if this start fails
            PrivateFiles.createDirectory(DevCertificates.in(dir).dir());
        }
        ports.save(dir);
        return ports;
    }

    private void createCertificates(Path raftd, int count) throws IOException, InterruptedException, CommandException {
        DevCertificates created = DevCertificates.in(dir);
        created.create(raftd, count);
        certificates = created;
        clientFiles = created.clientFiles();
    }

    private synchronized void launch(Path raftd, DevPorts ports) throws IOException {
        boolean tls = certificates != null;
        Runtime.getRuntime().addShutdownHook(shutdownHook);
        IgnoredSignals.restore();
        for (int id = 1; id <= ports.members().size() && !stopped; id++) {
            DevPorts.MemberPorts member = ports.members().get(id - 1);
            Path memberDir = memberDir(id);
            Path log = memberDir.resolve("raftd.log");
            List<String> command = new ArrayList<>(IGNORE_SIGINT);
            command.addAll(List.of(raftd.toString(), "start", "--id", Integer.toString(id), "--peers", ports.peers(tls), "--listen-client",
                    member.clientUrl(tls), "--listen-peer", member.peerUrl(tls), "--data-dir", memberDir.resolve("data").toString()));
            if (certificates != null) {
                command.addAll(certificates.memberFlags(id));
            }
            ProcessBuilder builder = new ProcessBuilder(command);
            // the settings of a real member, such as its backup target, must not reach a cluster for experiments
            builder.environment().keySet().removeIf(name -> name.matches("RAFTD_(?!JAVA_OPTS$|LOG(_LEVEL)?$).*"));
            builder.environment().merge("RAFTD_JAVA_OPTS", " -D" + IgnoredSignals.KEEP_PROPERTY + "=true", String::concat);
            if (links != null) {
                builder.environment().merge("RAFTD_JAVA_OPTS", " " + links.javaOption(id), String::concat);
            }
            members.add(new DevMember(id, new Endpoint(member.clientUrl(tls)), builder, log, links));
        }
    }

    /// A stored cluster may have directories named `node-ID`. A new directory next to one of those would start an empty cluster.
    private Path memberDir(int id) throws IOException {
        Path current = dir.resolve("member-" + id);
        Path former = dir.resolve("node-" + id);
        return Files.isDirectory(former) && !Files.exists(current) ? former : PrivateFiles.createDirectories(current);
    }

    private void awaitLeader(long deadlineNanos) throws IOException, InterruptedException, StartException {
        try (MemberConnections transport = new MemberConnections(security())) {
            for (DevMember member : List.copyOf(members)) {
                if (!awaitLeader(transport, member, deadlineNanos)) {
                    forget(member);
                }
            }
        }
    }

    /// @return false if the member was removed from the cluster in an earlier run; the others continue without it
    private boolean awaitLeader(MemberConnections transport, DevMember member, long deadlineNanos)
            throws IOException, InterruptedException, StartException {
        while (!knowsLeader(transport, member)) {
            if (member.process().waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                if (member.isRemoved() && members.size() > 1) {
                    return false;
                }
                throw new StartException(
                        "member " + member.id() + " exited with status " + member.process().exitValue() + ": " + member.lastLines(), false,
                        member);
            }
            if (System.nanoTime() > deadlineNanos) {
                throw new StartException("member " + member.id() + " was not ready in time; its log ends with: " + member.lastLines(),
                        true, member);
            }
        }
        return true;
    }

    private synchronized void forget(DevMember member) {
        members.remove(member);
    }

    private static boolean knowsLeader(MemberConnections transport, DevMember member) {
        ApiRequest<StatusResponse> request = new ApiRequest<>("GET", Paths.STATUS, null, StatusResponse.class, ApiRequest.Safety.READ,
                null);
        Attempt<StatusResponse> attempt = transport.attempt(member.endpoint(), request, STATUS_TIMEOUT);
        if (attempt instanceof Attempt.RefusedRequest<StatusResponse>(var problem)
                && problem.code().equals(ErrorCode.UNAUTHENTICATED.toString())) {
            // an earlier run has enabled authentication
            return transport.attempt(member.endpoint(),
                    new ApiRequest<>("GET", Paths.HEALTH, null, Void.class, ApiRequest.Safety.READ, null),
                    STATUS_TIMEOUT) instanceof Attempt.Answered;
        }
        return attempt instanceof Attempt.Answered<StatusResponse>(var status) && status.raft().lead() != 0;
    }

    /// Null unless the plan made the cluster breakable.
    public @Nullable DevFaults faults() {
        return links == null ? null : new DevFaults(List.copyOf(members), links);
    }

    /// With TLS, the certificate of the user root.
    public ClientSecurity security() {
        return new ClientSecurity(clientFiles, null, endpoints());
    }

    List<Endpoint> endpoints() {
        return members.stream().map(DevMember::endpoint).toList();
    }

    @Override
    public void close() {
        stop();
        try {
            Runtime.getRuntime().removeShutdownHook(shutdownHook);
        } catch (IllegalStateException e) {
            // The JVM is already shutting down. It will run the hook, which has nothing left to do.
        }
    }

    private synchronized void stop() {
        if (stopped) {
            return;
        }
        stopped = true;
        if (links != null) {
            links.heal();
        }
        members.forEach(DevMember::beginStop);
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(STOP_SECONDS_MAX);
        members.forEach(member -> member.awaitStop(deadlineNanos));
        if (temporary) {
            deleteData();
        }
    }

    /// Deletes the contents of the cluster's directory, and the directory itself if it is temporary.
    private void deleteData() {
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (temporary || !file.equals(dir)) {
                    Files.delete(file);
                }
            }
        } catch (IOException e) {
            // Leftover temporary files do no harm.
        }
    }
}
