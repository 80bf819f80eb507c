package dev.raftd.server.follow;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.server.follow.SourceChanges.SourceAnswer;
import dev.raftd.server.follow.SourceChanges.SourceEffect;
import dev.raftd.server.follow.SourceChanges.SourceFailure;
import dev.raftd.server.follow.SourceChanges.SourceRefusal;
import dev.raftd.server.follow.SourceMember.SourceLease;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.FollowState;
import dev.raftd.server.kv.FollowState.Phase;
import dev.raftd.server.kv.StoreRefusal;
import dev.raftd.server.kv.WriteResult;
import dev.raftd.server.reply.Failure;
import dev.raftd.server.reply.Result;
import java.util.Optional;

/// Sends the changes of a copy's clients to the source, on any member. Each method blocks, and returns nothing if the copy no longer
/// forwards and the call has had no effect. The caller must have confirmed the phase by a ReadIndex. Thread-safe.
public final class CopyForwarder {
    /// As long as etcd lets a request wait.
    private static final long WAIT_MILLIS = 7_000;
    private static final long RETRY_MILLIS = 20;
    private static final long SWITCH_POLL_MILLIS = 2;

    /// One try. It throws only if it has had no effect.
    @FunctionalInterface
    private interface ForwardedCall<T> {
        Result<T> run() throws SourceException;
    }

    private final CopyContext context;
    private final SharedLink link;

    CopyForwarder(CopyContext context) {
        this.context = context;
        link = new SharedLink(context);
    }

    /// Runs a write, a grant, a revocation or a compaction, and answers when the copy has its effect.
    public Optional<Result<WriteResult>> change(Command command, boolean hasRequestId) {
        return forward(true, () -> hasRequestId
                ? new Result.Failed<>(Failure.notApplied(ErrorCode.NOT_REPEATABLE,
                        "this cluster forwards writes to its source, which cannot recognise a repeated one"))
                : apply(command));
    }

    /// Does not wait for a switch: a fenced source still renews leases, and they must be alive there if the switch is undone.
    public Optional<Result<SourceLease>> lease(long id, boolean renews) {
        return forward(false, () -> new Result.Ok<>(link.call(member -> {
            if (!renews) {
                return member.lease(id);
            }
            long seconds = member.changes().renew(id);
            return new SourceLease(seconds, seconds);
        })));
    }

    private <T> Optional<Result<T>> forward(boolean waitsForSwitch, ForwardedCall<T> call) {
        long startMillis = context.clock().now();
        String obstacle = "a switch is in progress";
        for (int failures = 0; context.follow().isForwarding();) {
            if (context.clock().now() - startMillis >= WAIT_MILLIS) {
                return Optional.of(new Result.Failed<>(
                        Failure.notApplied(ErrorCode.SOURCE_UNAVAILABLE, "this copy cannot forward the call: " + obstacle)));
            }
            if (waitsForSwitch && context.follow().phase() != Phase.FORWARDING) {
                context.clock().sleep(SWITCH_POLL_MILLIS);
                continue;
            }
            try {
                return Optional.of(call.run());
            } catch (SourceException e) {
                obstacle = e.detail();
                context.clock().sleep(RETRY_MILLIS * failures++);
            }
        }
        return Optional.empty();
    }

    private Result<WriteResult> apply(Command command) throws SourceException {
        if (command instanceof Command.Compact compact && !hasPassed(compact.revision())) {
            return new Result.Ok<>(new WriteResult.WriteRefused(context.host().state().revision(), StoreRefusal.FUTURE_REVISION));
        }
        long copied = context.host().state().revision();
        SourceAnswer answer = link.call(member -> {
            SourceAnswer received = member.changes().apply(command);
            if (received instanceof SourceFailure(Failure failure) && failure.outcome() == Outcome.UNKNOWN) {
                link.leave(member);
            }
            return received;
        });
        return switch (answer) {
            case SourceEffect effect -> new ForwardedEffect(context, command, effect).await(copied, WAIT_MILLIS);
            case SourceFailure(Failure failure) -> new Result.Failed<>(failure);
            case SourceRefusal(StoreRefusal refusal) when refusal == StoreRefusal.CORRUPT ->
                throw SwitchChecks.obstacle("the source has a CORRUPT alarm; see 'etcdctl alarm list' there");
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
        if (!context.awaitRevision(revision, WAIT_MILLIS) || !context.follow().isForwarding()) {
            throw SwitchChecks.obstacle("the copy has not reached revision " + revision + "; repeat the compaction when it has caught up");
        }
        return true;
    }

    /// Closes the connection unless it is needed.
    void tidy(FollowState follow) {
        if (!follow.isForwarding()) {
            link.close();
        }
    }
}
