package dev.raftd.ctl.lock;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.LeaseResponse;
import dev.raftd.api.Problem;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.LeaseKeepAlive;
import dev.raftd.ctl.job.Job;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.ChildProcess;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.shell.Interrupts;
import dev.raftd.ctl.shell.Interrupts.Registration;
import dev.raftd.text.PrintedCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Holds a lock or leads an election until a job ends or the user presses Ctrl-C.
public final class LockHolder implements LeaseKeepAlive.Listener {
    /// A job whose lease is not renewed has this part of the TTL between SIGTERM and SIGKILL.
    private static final int GRACE_DIVISOR = 5;

    public static final String LOCK = "lock";
    public static final String ELECTION = "election";

    private final Invocation invocation;
    private final LockRequest request;
    private final Cluster cluster;
    private final LockQueue queue;
    private final @Nullable Job job;
    private final long startNanos = System.nanoTime();
    /// The first reason to stop.
    private final CompletableFuture<Stop> end = new CompletableFuture<>();
    private volatile LockQueue.@Nullable Place place;
    /// The holder that this client has last waited for.
    private @Nullable KeyValue blocker;
    private boolean isHolding;
    private volatile long safeUntilNanos;
    private volatile @Nullable Stop loss;

    /// @param kind    [#LOCK] or [#ELECTION]
    /// @param name    name of the lock or election
    /// @param value   text that other clients can read; null for a [LockOwner]
    /// @param command empty to hold the lock until Ctrl-C
    public record LockRequest(String kind, String name, @Nullable String value, LockOptions options, List<String> command) {}

    private record OwnedLock(String what, String name, long token, String lease) {}

    private enum Stop {
        INTERRUPT,
        TERMINATION,
        OUT_OF_PATIENCE,
        DELETED,
        NOT_RENEWED
    }

    private LockHolder(Invocation invocation, LockRequest request, Cluster cluster, @Nullable Job job) {
        this.invocation = invocation;
        this.request = request;
        this.cluster = cluster;
        this.job = job;
        queue = new LockQueue(cluster, Bytes.utf8(request.name));
    }

    /// @return the command's exit status
    public static int run(Invocation invocation, LockRequest request) throws CommandException, RequestException {
        if (request.name.isEmpty()) {
            throw CommandException.usage("usage", "the name of the " + request.kind + " is empty", "check the variable that contains it");
        }
        request.options.check();
        Cluster cluster = invocation.cluster();
        try (Job job = request.command.isEmpty() ? null : new Job()) {
            return new LockHolder(invocation, request, cluster, job).run();
        } catch (IOException e) {
            throw new CommandException(ExitCode.IO_ERROR, "no_guard", "cannot start the process that guards the command: " + e.getMessage(),
                    "check the limits on processes and memory, and that this user can connect to 127.0.0.1");
        }
    }

    private int run() throws CommandException, RequestException, IOException {
        try (LeaseKeepAlive lease = LeaseKeepAlive.grant(cluster, request.options.ttlSeconds, this);
                Registration _ = invocation.session().interrupts().on(() -> stop(Stop.INTERRUPT));
                Registration _ = invocation.session().isShell() ? () -> {} : Interrupts.onTermination(() -> stop(Stop.TERMINATION))) {
            try {
                LockQueue.Place own = acquire(lease);
                return own == null ? refuse() : hold(own, lease);
            } finally {
                release(lease);
            }
        } finally {
            synchronized (this) {
                isHolding = true; // a late timer must not cancel the next command of a shell
                cluster.resume();
            }
        }
    }

    /// Called on any thread.
    private synchronized void stop(Stop reason) {
        boolean isLoss = reason == Stop.DELETED || reason == Stop.NOT_RENEWED;
        if (isLoss && loss == null) {
            // a process that was suspended finds its key deleted, too
            loss = System.nanoTime() - safeUntilNanos >= 0 ? Stop.NOT_RENEWED : reason;
        }
        if (!isHolding) {
            cluster.cancel();
        } else if (reason == Stop.OUT_OF_PATIENCE) {
            return;
        } else if (job != null && isLoss) {
            job.kill(); // the next client may be starting already
        } else if (job != null && reason == Stop.INTERRUPT) {
            job.interrupt();
        } else if (job != null) {
            job.terminate();
        }
        end.complete(reason);
    }

    /// The watch on the key is prompter, but its member may be cut off.
    @Override
    public boolean isIntact(Cluster renewals) throws RequestException {
        LockQueue.Place own = place;
        return own == null || own.confirm(renewals).isPresent();
    }

    @Override
    public void renewed(LeaseResponse lease, long safeUntilNanos) {
        this.safeUntilNanos = safeUntilNanos;
        if (job != null) {
            job.setDeadline(safeUntilNanos - LeaseKeepAlive.ttlNanos(lease) / GRACE_DIVISOR, safeUntilNanos);
        }
    }

    @Override
    public void lost(boolean isGone) {
        stop(isGone ? Stop.DELETED : Stop.NOT_RENEWED);
    }

    /// Returns null if the user's patience has ended.
    private LockQueue.@Nullable Place acquire(LeaseKeepAlive lease) throws CommandException, RequestException {
        try {
            LockQueue.Place own = queue.join(lease.id(), value());
            place = own;
            if (!queue.await(own, this::waitFor) || (blocker != null && request.value == null && !queue.update(own, lease.id(), value()))) {
                stop(Stop.DELETED);
            }
        } catch (RequestException e) {
            if (!end.isDone()) {
                // a refusal names this client's key, which is different every time
                throw e.needing(new Problem.DeniedKeys("readwrite", request.name + "/", request.name + "0"));
            }
        }
        synchronized (this) {
            isHolding = !end.isDone();
            return switch (end.getNow(null)) {
                case null -> place;
                case OUT_OF_PATIENCE -> null;
                case INTERRUPT, TERMINATION ->
                    throw new CommandException(ExitCode.INTERRUPTED, "interrupted", "the wait for " + subject() + " was cancelled",
                            "run the command again");
                case DELETED, NOT_RENEWED -> throw loss(ExitCode.REFUSED, "the place in the queue for " + subject(), lease);
            };
        }
    }

    private Bytes value() {
        return request.value == null ? LockOwner.now(request.command).value() : Bytes.utf8(request.value);
    }

    private void waitFor(KeyValue holder) {
        boolean isFirst = blocker == null;
        blocker = holder;
        Duration patience = request.options.patience();
        long leftMillis = patience == null ? Long.MAX_VALUE : patience.minusNanos(System.nanoTime() - startNanos).toMillis();
        if (leftMillis <= 0) {
            stop(Stop.OUT_OF_PATIENCE);
        } else if (isFirst) {
            if (patience != null) {
                CompletableFuture.delayedExecutor(leftMillis, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> stop(Stop.OUT_OF_PATIENCE));
            }
            notice("waiting: " + heldBy(holder));
        }
    }

    private String heldBy(@Nullable KeyValue holder) {
        return subject() + " is held by " + (holder == null ? "another client" : LockReport.describe(holder));
    }

    private String subject() {
        return "the " + request.kind + " " + request.name;
    }

    private int refuse() throws CommandException {
        // a key without a lease blocks the lock until an operator acts
        boolean isStuck = blocker != null && blocker.lease() == 0;
        if (request.options.isQuiet && !isStuck) {
            return ExitCode.BUSY;
        }
        throw new CommandException(ExitCode.BUSY, "lock_busy", heldBy(blocker),
                (isStuck ? "" : "try again later, or ") + "run: raftctl why --lock " + PrintedCommand.quote(request.name));
    }

    private int hold(LockQueue.Place own, LeaseKeepAlive lease) throws CommandException, IOException {
        report(new OwnedLock(request.kind, request.name, own.token(), lease.id()), lease.ttlSeconds());
        int status = ExitCode.OK;
        try (Registration _ = queue.onDeletion(own, () -> stop(Stop.DELETED))::run) {
            if (job == null) {
                end.join();
            } else {
                status = runJob(job, own.token(), lease);
            }
        }
        if (loss != null) {
            throw loss(ExitCode.LOST, subject(), lease);
        }
        return status;
    }

    private int runJob(Job guarded, long token, LeaseKeepAlive lease) throws CommandException, IOException {
        Map<String, String> environment = new HashMap<>(System.getenv());
        ChildProcess.restore(environment);
        environment.put("RAFTCTL_TOKEN", Long.toString(token));
        String program = request.command.getFirst();
        return switch (guarded.run(request.command, environment, remaining -> notice(
                "waiting for the processes that " + program + " has started: " + String.join(", ", remaining)))) {
            case Job.End.Exited(int status) -> status;
            case Job.End.Expired _ -> throw loss(ExitCode.LOST, subject(), lease);
            case Job.End.NotStarted(String reason) -> throw ChildProcess.notRun(program, reason);
            case Job.End.Unguarded _ -> throw new CommandException(ExitCode.LOST, "guard_lost",
                    program + " was killed, because the process that guarded it has died", "check its work, then run it again");
        };
    }

    private CommandException loss(int status, String what, LeaseKeepAlive lease) {
        return loss == Stop.DELETED
                ? new CommandException(status, "lock_lost", what + " was lost: its key was deleted, or its lease was revoked",
                        "find out who did that, then try again")
                : new CommandException(status, "lock_lost",
                        what + " was lost: its lease of " + lease.ttlSeconds() + " s could not be renewed in time",
                        "check 'raftctl status', then try again");
    }

    /// Prints to standard error, because standard output belongs to the command.
    private void report(OwnedLock owned, long ttlSeconds) {
        if (invocation.isJson() && !request.options.isQuiet) {
            invocation.session().err().json(owned);
        }
        notice((owned.what.equals(ELECTION) ? "elected leader of " + owned.name : owned.what + " " + owned.name + " held")
                + ", fencing token " + owned.token);
        notice("This client is the only holder unless it pauses for over " + ttlSeconds + " s; use the token to reject its late writes.");
    }

    private void notice(String text) {
        if (!request.options.isQuiet && !invocation.isJson()) {
            invocation.session().err().message(Printable.line(text));
        }
    }

    private void release(LeaseKeepAlive lease) {
        if (!lease.revoke() && !lease.isLost()) {
            invocation.session().err().message(Printable.line("raftctl: not_released: no member confirmed the release of " + subject()
                    + "; it will be released within " + lease.ttlSeconds() + " s"));
        }
    }
}
