package dev.raftd.server.access.gate;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Limit;
import dev.raftd.condition.Effects;
import dev.raftd.raft.EntryId;
import dev.raftd.server.access.auth.Digests;
import dev.raftd.server.access.fair.WriteTurns;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.lifecycle.follow.CopyDriver;
import dev.raftd.server.replica.pending.AuthFailures;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.store.kv.AuthRefusal;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.RequestId;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Hands out the replica only for an action that the policy allows, and reports refusals to the audit log. Thread-safe.
final class Guard {
    /// How often a write is proposed if users or roles keep changing before it is applied.
    private static final int ATTEMPTS_MAX = 5;

    private final Requests requests;
    private final Auditor auditor;
    private final Limiter limiter;
    private final Meter meter;
    private final @Nullable WriteTurns turns;
    private final @Nullable CopyDriver copy;

    /// @param turns null if writes never wait for their turn
    Guard(Requests requests, Auditor auditor, Meter meter, @Nullable WriteTurns turns, @Nullable CopyDriver copy) {
        this.copy = copy;
        this.meter = meter;
        this.turns = turns;
        this.requests = requests;
        this.auditor = auditor;
        limiter = new Limiter(requests::limits, requests::store, System::nanoTime, Thread::startVirtualThread);
    }

    @Nullable
    CopyDriver copy() {
        return copy;
    }

    boolean isCopy() {
        return requests.isCopy();
    }

    Limiter limiter() {
        return limiter;
    }

    /// A request that the policy refuses must neither use up a limit nor reveal it.
    private boolean mayBeLimited(Caller caller, Action action) {
        return limiter.isActive() && Policy.check(caller, action, requests.auth()) == null;
    }

    Meter meter() {
        return meter;
    }

    AuthState auth() {
        return requests.auth();
    }

    /// The state that decides which keys a report may name.
    AuthState forReports(AuthState state) {
        return lockout() == null ? state : AuthState.CLOSED;
    }

    /// The failure for a request for data if this member's store differs from the majority's or is outdated, or during a [#lockout];
    /// otherwise null.
    @Nullable
    Failure withholdsData() {
        Failure reason = requests.notServingReason();
        return reason != null && Effects.ofRefusal(reason.code().toString()).isStoreWrong() ? reason : outdated();
    }

    private @Nullable Failure outdated() {
        Failure reason = requests.outdatedReason();
        return reason != null ? reason : lockout();
    }

    /// Why a linearizable read for this action must fail, although the member has every committed entry; null if it need not.
    private @Nullable Failure outdatedFor(Action action) {
        if (action == Action.Administration.CHECK_HEALTH) {
            return outdated();
        }
        Failure reason = requests.outdatedReason();
        if (reason == null || action == Action.Administration.LIST_LEASES) {
            return reason;
        }
        // for the keys of a copy, the source gives the reason
        return action.access() == Access.KEYS && reason.code() != ErrorCode.COPY_STOPPED ? reason : null;
    }

    long leaseCount() {
        return requests.leaseCount();
    }

    long leaseSecondsMin() {
        return requests.leaseSecondsMin();
    }

    /// The last published state, for a caller whose action was allowed. The receiver must close it.
    StoreView store() {
        return requests.store();
    }

    /// Runs the call if this member's state allows the action. Otherwise, fails the reply.
    void run(Caller caller, Action action, Reply<?> reply, Consumer<Requests> call) {
        if (!refuses(caller, action, Policy.check(caller, action, requests.auth()), reply)) {
            call.accept(requests);
        }
    }

    /// Like [#run], for an action that depends on the keys of a lease.
    void runOnLease(Caller caller, Action action, Reply<?> reply, Consumer<Requests> call) {
        if (!refuses(caller, action, checkOnLease(caller, action), reply)) {
            call.accept(requests);
        }
    }

    /// Why [#runOnLease] would refuse; null if it would not. Reports nothing.
    @Nullable
    Failure checkOnLease(Caller caller, Action action) {
        if (!requests.auth().isEnabled()) {
            return null;
        }
        try (StoreView view = requests.store()) {
            return Policy.check(caller, action, view);
        }
    }

    /// Like [#run], and adds the action and its result to the audit log.
    ///
    /// @param detail describes the action; null if its label says everything
    <T> void administer(Caller caller, Action action, @Nullable String detail, Reply<T> reply, AuditedCall<T> call) {
        run(caller, action, reply, allowed -> call.run(allowed, auditor.administration(caller, action, detail, reply)));
    }

    @FunctionalInterface
    interface AuditedCall<T> {
        void run(Requests requests, Reply<T> reply);
    }

    /// Passes on a view whose own users and roles allow the action. The receiver must close it.
    void read(Caller caller, Action action, boolean serializable, Reply<?> reply, Consumer<StoreView> next) {
        Failure limited = caller.usesRate() && mayBeLimited(caller, action) ? limiter.admitRead(caller.client(), action) : null;
        if (limited != null) {
            reply.failed(limited);
            return;
        }
        requests.read(serializable, reply.after(view -> {
            Failure outdated = serializable ? null : outdatedFor(action);
            if (outdated != null) {
                view.close();
                reply.failed(outdated);
                return;
            }
            boolean asksSource = !serializable && requests.isCopy() && (action instanceof Action.ReadKeys || action instanceof Action.Run);
            // the source may have granted a user more, but a stranger must not be able to load it
            if ((!asksSource || isStranger(caller)) && !allows(caller, action, view, reply)) {
                return;
            }
            if (!asksSource) {
                next.accept(view);
                return;
            }
            // the keys and users of a copy are current only if its source says so
            view.close();
            Objects.requireNonNull(copy).read(reply.after(current -> {
                if (allows(caller, action, current, reply)) {
                    next.accept(current);
                }
            }));
        }));
    }

    private boolean isStranger(Caller caller) {
        return Policy.check(caller, Action.Administration.READ_OWN_USER, requests.auth()) != null;
    }

    /// If the view does not allow the action, closes it and fails the reply.
    boolean allows(Caller caller, Action action, StoreView view, Reply<?> reply) {
        // the last published state is cheaper to read than the view's, and never older
        Failure refusal = requests.auth().isEnabled()
                ? Policy.check(caller, action, view)
                : action.access() == Access.KEYS ? lockout() : null;
        if (refusal != null) {
            view.close();
        }
        return !refuses(caller, action, refusal, reply);
    }

    /// Proposes a command. The store decides when it applies the command; the check here only keeps refused commands out of the log.
    void write(Caller caller, Command command, @Nullable RequestId requestId, Reply<CommandResult> reply) {
        Reply<CommandResult> admitted = withinLimits(caller, command, reply);
        if (admitted != null) {
            writeAdmitted(new GuardedWrite(caller, new Action.Run(command), requestId, null, admitted));
        }
    }

    /// See [Limiter#admitWrite].
    private @Nullable Reply<CommandResult> withinLimits(Caller caller, Command command, Reply<CommandResult> reply) {
        Action.Run action = new Action.Run(command);
        return mayBeLimited(caller, action) ? limiter.admitWrite(caller.client(), action, caller.usesRate(), reply) : reply;
    }

    private void writeAdmitted(GuardedWrite write) {
        AuthState state = requests.auth();
        if (Policy.check(write.caller, write.action, state) == null) {
            propose(write, state, 1);
        } else {
            onlyAfterCatchingUp(write.reply, () -> afterSourceUsers(write.caller, () -> checkAndPropose(write, 1)));
        }
    }

    /// Runs a task when a copy has the permissions that its source has granted to a user by now, or cannot find out.
    private void afterSourceUsers(Caller caller, Runnable task) {
        if (!requests.isCopy() || isStranger(caller)) {
            task.run();
            return;
        }
        Objects.requireNonNull(copy).read(result -> {
            if (result instanceof Result.Ok<StoreView>(StoreView view)) {
                view.close();
            }
            task.run();
        });
    }

    /// Like [#write], but lets other connections go first if the caller's has a backlog.
    ///
    /// @param appended see [Requests#propose]; null for an ordinary write
    void writeInTurn(Caller caller, Command command, @Nullable RequestId requestId, @Nullable Consumer<EntryId> appended,
            Reply<CommandResult> reply) {
        Reply<CommandResult> admitted = withinLimits(caller, command, reply);
        if (admitted == null) {
            return;
        }
        Action.Run action = new Action.Run(command);
        if (turns == null) {
            writeAdmitted(new GuardedWrite(caller, action, requestId, appended, admitted));
            return;
        }
        turns.submit(caller.connection(), command instanceof Write write ? RequestLimits.sizeBytes(write) : 0,
                turn -> writeAdmitted(new GuardedWrite(caller, action, requestId, appended, result -> {
                    turn.end(result instanceof Result.Ok<CommandResult>);
                    admitted.answer(result);
                })));
    }

    /// Proposes a command on the member's own authority, whatever the caller may do by now. The audit log still names the caller.
    void writeAsMember(Caller caller, Command command, Runnable afterwards) {
        requests.write(Requester.MEMBER, command, null, result -> {
            auditor.proposed(caller, new Action.Run(command), result);
            afterwards.run();
        });
    }

    private static @Nullable AuthRefusal authRefusal(Result<CommandResult> result) {
        return result instanceof Result.Ok<CommandResult>(CommandResult done) && done.result() instanceof WriteResult.WriteRefused refused
                ? refused.auth()
                : null;
    }

    private record GuardedWrite(Caller caller, Action.Run action, @Nullable RequestId requestId, @Nullable Consumer<EntryId> appended,
            Reply<CommandResult> reply) {}

    private void checkAndPropose(GuardedWrite write, int attempt) {
        AuthState state = requests.auth();
        if (!refuses(write.caller, write.action, Policy.check(write.caller, write.action, state), write.reply)) {
            propose(write, state, attempt);
        }
    }

    /// @param state has allowed the write
    private void propose(GuardedWrite write, AuthState state, int attempt) {
        Requester requester = Objects.requireNonNull(Policy.requester(write.caller, state));
        Reply<CommandResult> checked = result -> {
            AuthRefusal refusal = authRefusal(result);
            if (refusal == null || refusal.missing() == null) {
                Result<CommandResult> outcome = refusal == null ? result : new Result.Failed<>(AuthFailures.of(refusal));
                auditor.proposed(write.caller, write.action, outcome);
                write.reply.answer(withoutHiddenSize(write.caller, outcome));
            } else if (write.appended == null && attempt < ATTEMPTS_MAX
                    && !requester.equals(Policy.requester(write.caller, requests.auth()))) {
                // users or roles changed while the entry was on its way, which is not the client's fault
                checkAndPropose(write, attempt + 1);
            } else {
                refuses(write.caller, write.action, AuthFailures.of(refusal), write.reply);
            }
        };
        if (write.appended == null) {
            requests.write(requester, write.action.command(), scoped(write.requestId, requester), checked);
        } else {
            requests.propose(requester, write.action.command(), write.appended, checked);
        }
    }

    /// A refusal by a quota shows the size of its prefix only to a caller who may read all of it.
    private Result<CommandResult> withoutHiddenSize(Caller caller, Result<CommandResult> result) {
        if (result instanceof Result.Ok<CommandResult>(CommandResult done) && done.result() instanceof WriteResult.WriteRefused refused) {
            Limit quota = refused.quota();
            Bytes prefix = quota == null ? null : quota.prefix();
            if (prefix != null && Policy.check(caller, new Action.ReadKeys(KeyRange.prefix(prefix)), auth()) != null) {
                return new Result.Ok<>(new CommandResult(done.index(), done.term(),
                        new WriteResult.WriteRefused(refused.revision(), refused.refusal(), null, Limit.ofPrefix(prefix))));
            }
        }
        return result;
    }

    /// Gives each user its own idempotency keys. The keys of clients are UTF-8, and so never start with the byte 0xFF.
    private static @Nullable RequestId scoped(@Nullable RequestId requestId, Requester requester) {
        if (requestId instanceof RequestId.IdempotencyKey(Bytes key) && requester instanceof Requester.User user) {
            byte[] scope = Digests.sha256(Bytes.utf8(user.name()).array());
            return new RequestId.IdempotencyKey(
                    Bytes.of(ByteBuffer.allocate(1 + scope.length + key.size()).put((byte) 0xFF).put(scope).put(key.array()).array()));
        }
        return requestId;
    }

    /// Runs a task when this member has applied every change that was complete before the call, or cannot find out. A member that lags
    /// would otherwise refuse a client whose login or permission another member has just confirmed.
    void afterCatchingUp(Runnable task) {
        if (!requests.expectsLeader()) {
            task.run();
            return;
        }
        requests.read(false, result -> {
            if (result instanceof Result.Ok<StoreView>(StoreView view)) {
                view.close();
            }
            task.run();
        });
    }

    /// The failure for a request for data while this copy is open although its source is not; otherwise null.
    @Nullable
    Failure lockout() {
        String reason = copy == null ? null : copy.lockout();
        return reason == null ? null : Failure.notApplied(ErrorCode.SOURCE_UNAVAILABLE, reason);
    }

    boolean isJoining() {
        return requests.isJoining();
    }

    /// Like [#afterCatchingUp], but fails the reply if this member cannot catch up.
    void onlyAfterCatchingUp(Reply<?> reply, Runnable task) {
        requests.read(false, reply.after((StoreView view) -> {
            view.close();
            task.run();
        }));
    }

    /// Reports a refusal, if there is one.
    boolean refuses(Caller caller, Action action, @Nullable Failure refusal, Reply<?> reply) {
        if (refusal != null) {
            auditor.refused(caller, action, refusal);
            reply.failed(refusal);
        }
        return refusal != null;
    }
}
