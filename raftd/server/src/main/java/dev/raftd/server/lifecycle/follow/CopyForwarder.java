package dev.raftd.server.lifecycle.follow;

import dev.raftd.Invariant;
import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.lifecycle.follow.SourceChanges.SourceAnswer;
import dev.raftd.server.lifecycle.follow.SourceChanges.SourceEffect;
import dev.raftd.server.lifecycle.follow.SourceChanges.SourceFailure;
import dev.raftd.server.lifecycle.follow.SourceChanges.SourceRefusal;
import dev.raftd.server.lifecycle.follow.SourceMember.SourceLease;
import dev.raftd.server.store.kv.AuthRefusal;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.FollowState.Phase;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.Requirement;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Sends the changes of a copy's clients to the source, on any member. Each method blocks, and returns nothing if the copy no longer
/// forwards and the call has had no effect. The caller must have confirmed the phase by a ReadIndex. Thread-safe.
public final class CopyForwarder {
    /// Above an election of the source, and below the time for which raftctl waits.
    private static final long WAIT_MILLIS = 5_000;
    private static final long RENEWAL_WAIT_MILLIS = 1_000;
    private static final long RETRY_MILLIS_MAX = 200;

    /// One try. It throws only if it has had no effect.
    @FunctionalInterface
    private interface ForwardedCall<T> {
        Result<T> run() throws SourceException;
    }

    private final CopyContext context;
    private final SharedLink link;
    private final SharedSample samples;

    CopyForwarder(CopyContext context) {
        this.context = context;
        link = new SharedLink(context);
        samples = new SharedSample(context, link);
    }

    /// Runs a write, a grant, a revocation or a compaction, and answers when the copy has its effect.
    public Optional<Result<WriteResult>> change(Requester requester, Command command, boolean hasRequestId) {
        AtomicBoolean mayBeApplied = new AtomicBoolean();
        return forward(true, () -> {
            Result<WriteResult> refusal = refusal(requester, command, hasRequestId);
            return refusal != null ? refusal : withheldIfRevoked(requester, command, mayBeApplied);
        });
    }

    /// Does not wait for a switch: a fenced source still renews leases, and they must be alive there if the switch is undone.
    ///
    /// @param denial why the copy's present users forbid the call; null if they allow it
    public Optional<Result<SourceLease>> lease(long id, boolean renews, Supplier<@Nullable Failure> denial) {
        return forward(false, () -> {
            if (renews && context.host().state().auth().isEnabled()) {
                awaitUsersBriefly();
            } else {
                var _ = confirmUsers();
            }
            Failure denied = denial.get();
            return denied != null ? new Result.Failed<>(denied) : new Result.Ok<>(link.call(member -> {
                if (!renews) {
                    return member.lease(id);
                }
                long seconds = member.changes().renew(id);
                return new SourceLease(seconds, seconds);
            }));
        });
    }

    /// Waits until the copy has the users that the source has now, and returns the source's revision.
    private long confirmUsers() throws SourceException {
        SourceUsers.UserSample sample = samples.next(WAIT_MILLIS);
        context.users().await(sample, WAIT_MILLIS);
        return sample.revision();
    }

    /// A download of the users can outlast every client's lease, and a renewal neither shows nor changes a key.
    private void awaitUsersBriefly() throws SourceException {
        SourceUsers.UserSample current = samples.next(WAIT_MILLIS);
        try {
            context.users().await(current, RENEWAL_WAIT_MILLIS);
        } catch (SourceException e) {
            // the known users decide
        }
    }

    private <T> Optional<Result<T>> forward(boolean waitsForSwitch, ForwardedCall<T> call) {
        long startMillis = context.clock().now();
        String obstacle = "a switch is in progress";
        long waitMillis = WAIT_MILLIS;
        for (FollowState follow = context.follow(); follow.isForwarding(); follow = context.follow()) {
            long waitedMillis = context.clock().now() - startMillis;
            if (waitedMillis >= waitMillis) {
                return Optional.of(new Result.Failed<>(
                        Failure.notApplied(ErrorCode.SOURCE_UNAVAILABLE, "this copy cannot forward the call: " + obstacle)));
            }
            if (waitsForSwitch && follow.phase() == Phase.SWITCHING) {
                waitMillis = WAIT_MILLIS + Objects.requireNonNull(follow.attempt()).options().pauseMillis();
            } else {
                try {
                    return Optional.of(call.run());
                } catch (SourceException e) {
                    obstacle = e.detail();
                }
            }
            context.clock().sleep(2 + Math.min((context.clock().now() - startMillis) / 10, RETRY_MILLIS_MAX));
        }
        return Optional.empty();
    }

    /// Why the command must not be sent; null if it may.
    private @Nullable Result<WriteResult> refusal(Requester requester, Command command, boolean hasRequestId) throws SourceException {
        AuthRefusal denied = authorize(requester, Requirement.of(command));
        StoreState store = context.host().state();
        if (denied != null) {
            return new Result.Ok<>(new WriteResult.WriteRefused(store.revision(), denied));
        }
        if (hasRequestId) {
            return new Result.Failed<>(Failure.notApplied(ErrorCode.NOT_REPEATABLE,
                    "this cluster forwards writes to its source, which cannot recognise a repeated one"));
        }
        // the source would apply what this copy could not confirm
        if (store.corruptAlarm()) {
            return new Result.Ok<>(new WriteResult.WriteRefused(store.revision(), StoreRefusal.CORRUPT));
        }
        if ((store.isFull() || store.spaceAlarm()) && command instanceof Write write && write.addsData()) {
            return new Result.Failed<>(Failure.notApplied(ErrorCode.STORE_FULL, "this copy is full, so it forwards no puts"));
        }
        return command instanceof Command.Compact compact && !hasPassed(compact.revision())
                ? new Result.Ok<>(new WriteResult.WriteRefused(store.revision(), StoreRefusal.FUTURE_REVISION))
                : null;
    }

    /// The source sees only the copy's own user. The right to a lease depends on its keys, so the copy must have the current ones.
    private @Nullable AuthRefusal authorize(Requester requester, List<Requirement> requirements) throws SourceException {
        long revision = confirmUsers();
        if (!context.host().state().auth().isEnabled()) {
            return null;
        }
        if (requirements.stream().anyMatch(Requirement.LeaseKeys.class::isInstance)) {
            awaitCopy(revision);
        }
        try (StoreView view = context.host().store()) {
            AuthRefusal refusal = view.authorize(requester, requirements);
            // the store grants a lease to any name, and the gate may have checked this one before the user was deleted
            return refusal == null && requester instanceof Requester.User user && view.auth().user(user.name()) == null
                    ? new AuthRefusal(AuthRefusal.Reason.USER_NOT_FOUND, user.name(), new Requirement.AnyIdentity())
                    : refusal;
        }
    }

    /// The result of a write can hold values that the source got after the caller had lost its permission.
    private Result<WriteResult> withheldIfRevoked(Requester requester, Command command, AtomicBoolean mayBeApplied) throws SourceException {
        Result<WriteResult> result = apply(command, mayBeApplied);
        AuthState auth = context.host().state().auth();
        // a change of other users does not count, but a new password does
        Requester now = requester instanceof Requester.User user && auth.isLoginValid(user.name(), user.authRevision())
                ? new Requester.User(user.name(), auth.revision())
                : requester;
        boolean isRevoked = command instanceof Write && result instanceof Result.Ok<WriteResult> && Requirement.of(command).stream()
                .anyMatch(needed -> needed instanceof Requirement.Keys && auth.authorize(now, needed) != null);
        return isRevoked
                ? new Result.Failed<>(Failure.unknown(ErrorCode.SOURCE_UNAVAILABLE,
                        "the caller has lost its permission on the source during the write, so the result is withheld"))
                : result;
    }

    private Result<WriteResult> apply(Command command, AtomicBoolean mayBeApplied) throws SourceException {
        long copied = context.host().state().revision();
        SourceAnswer answer = link.call(member -> {
            Invariant.check(!mayBeApplied.get(), "a change is sent again, although the source may have applied it");
            SourceAnswer received = member.changes().apply(command);
            mayBeApplied.set(!(received instanceof SourceRefusal));
            if (received instanceof SourceFailure(Failure failure) && failure.code() == ErrorCode.SOURCE_UNAVAILABLE) {
                link.leave(member);
            }
            return received;
        });
        return switch (answer) {
            case SourceEffect effect -> new ForwardedEffect(context, command, effect).await(copied, WAIT_MILLIS);
            case SourceFailure(Failure failure) -> new Result.Failed<>(failure);
            case SourceRefusal(StoreRefusal refusal) when refusal == StoreRefusal.CORRUPT ->
                throw SwitchChecks.obstacle("the source has a CORRUPT alarm; see 'alarm list' of raftctl or etcdctl there");
            case SourceRefusal(StoreRefusal refusal) -> new Result.Ok<>(new WriteResult.WriteRefused(copied, refusal));
        };
    }

    /// A compaction beyond the copy would stop it for good.
    ///
    /// @return false if the source does not have the revision either
    private boolean hasPassed(long revision) throws SourceException {
        if (revision > context.host().state().revision() && revision > link.call(SourceMember::revision)) {
            return false;
        }
        awaitCopy(revision);
        return true;
    }

    private void awaitCopy(long revision) throws SourceException {
        if (!context.awaitRevision(revision, WAIT_MILLIS) || !context.follow().isForwarding()) {
            throw SwitchChecks.obstacle("the copy has not reached revision " + revision + "; repeat the call when it has caught up");
        }
    }

    /// Closes the connection unless it is needed.
    void tidy(FollowState follow) {
        if (!follow.isForwarding()) {
            link.close();
        }
    }
}
