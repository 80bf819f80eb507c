package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.LeaseKeepAlive;
import dev.raftd.ctl.client.LockQueue;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.ctl.shell.Interrupts;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Holds a lock or leads an election until a command exits or the user presses Ctrl-C.
final class LockHolder {
    /// Time between SIGTERM and SIGKILL for a command whose lock is lost.
    private static final long GRACE_SECONDS = 2;

    static final String LOCK = "lock";
    static final String ELECTION = "election";

    private final Invocation invocation;
    private final LockRequest request;
    private final CountDownLatch end = new CountDownLatch(1);

    /// @param kind       [#LOCK] or [#ELECTION]
    /// @param name       name of the lock or election
    /// @param value      text that other clients can read while this client holds the lock
    /// @param ttlSeconds time after which the lock of a dead holder is released
    record LockRequest(String kind, String name, String value, long ttlSeconds) {}

    private record OwnedLock(String what, String name, long token, String lease) {}

    LockHolder(Invocation invocation, LockRequest request) {
        this.invocation = invocation;
        this.request = request;
    }

    /// @param command empty to hold the lock until Ctrl-C
    /// @return the command's exit status
    int run(List<String> command) throws CommandException, RequestException {
        if (request.name.isEmpty()) {
            throw CommandException.usage("usage", "the name of the " + request.kind + " is empty", "check the variable that contains it");
        }
        if (request.ttlSeconds < 1) {
            throw CommandException.usage("usage", "--ttl must be 1 or more",
                    "specify the number of seconds after which a dead client is replaced");
        }
        Cluster cluster = invocation.cluster();
        Runnable stop = () -> {
            end.countDown();
            cluster.cancel();
        };
        try (LeaseKeepAlive lease = LeaseKeepAlive.grant(cluster, request.ttlSeconds, stop::run);
                Registration _ = invocation.session().interrupts().on(stop);
                Registration _ = invocation.session().isShell() ? () -> {} : Interrupts.onTermination(stop)) {
            try {
                long token = acquire(cluster, lease);
                report(new OwnedLock(request.kind, request.name, token, lease.id()), lease.ttlSeconds());
                int status = command.isEmpty() ? holdUntilStopped() : run(command, token, lease);
                if (lease.isLost()) {
                    throw lost(lease);
                }
                return status;
            } finally {
                release(lease);
            }
        } finally {
            cluster.resume();
        }
    }

    private long acquire(Cluster cluster, LeaseKeepAlive lease) throws CommandException, RequestException {
        try {
            return new LockQueue(cluster, Bytes.utf8(request.name)).await(lease.id(), Bytes.utf8(request.value));
        } catch (RequestException e) {
            if (lease.isLost()) {
                throw lost(lease);
            }
            throw e;
        }
    }

    private CommandException lost(LeaseKeepAlive lease) {
        return new CommandException(ExitCode.LOST, "lock_lost",
                "the " + request.kind + " " + request.name + " was lost: its lease was revoked or could not be renewed within "
                        + lease.ttlSeconds() + " s",
                "check 'raftctl status', then try again");
    }

    /// Prints to standard error, because standard output belongs to the command.
    private void report(OwnedLock owned, long ttlSeconds) {
        if (invocation.isJson()) {
            invocation.session().err().json(owned);
            return;
        }
        String held = owned.what.equals(ELECTION) ? "elected leader of " + owned.name : owned.what + " " + owned.name + " held";
        invocation.session().err().line(Printable.line(held + ", fencing token " + owned.token));
        invocation.session().err().message("This client is the only holder unless it pauses for over " + ttlSeconds
                + " s; use the token to reject its late writes.");
    }

    private int holdUntilStopped() {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.OK;
    }

    /// Returns only when the command has ended, even after Ctrl-C, so that the lock is not released while the command runs.
    private int run(List<String> command, long token, LeaseKeepAlive lease) throws CommandException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put("RAFTCTL_TOKEN", Long.toString(token));
        Process process = ChildProcess.start(builder);
        try {
            process.onExit().thenRun(end::countDown);
            end.await();
            process.descendants().forEach(ProcessHandle::destroy);
            process.destroy();
            while (!process.waitFor(GRACE_SECONDS, TimeUnit.SECONDS)) {
                if (lease.isLost()) {
                    process.descendants().forEach(ProcessHandle::destroyForcibly);
                    process.destroyForcibly();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ChildProcess.await(process);
    }

    private void release(LeaseKeepAlive lease) {
        if (!lease.revoke() && !lease.isLost()) {
            invocation.session().err().message(Printable.line("raftctl: not_released: no member confirmed the release of the "
                    + request.kind + " " + request.name + "; it will be released within " + lease.ttlSeconds() + " s"));
        }
    }
}
