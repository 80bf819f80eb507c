package dev.raftd.server.replica.requests;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.lifecycle.follow.CopyForwarder;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.members.MemberView;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the calls that a copy sends to its source, each on a thread of its own. Call it after a ReadIndex. Thread-safe.
final class ForwardedCalls {
    private static final Logger LOG = LoggerFactory.getLogger(ForwardedCalls.class);
    private static final int OPEN_MAX = 10_000;

    private final Supplier<MemberView> member;
    private final Consumer<Reply<StoreView>> read;
    private final Supplier<CopyForwarder> forwarder;
    private final Executor threads;
    private final Semaphore open = new Semaphore(OPEN_MAX);

    /// @param read starts a linearizable read
    ForwardedCalls(Supplier<MemberView> member, Consumer<Reply<StoreView>> read, Supplier<CopyForwarder> forwarder, Executor threads) {
        this.member = member;
        this.read = read;
        this.forwarder = forwarder;
        this.threads = threads;
    }

    /// @param locally runs instead of the reply if the copy has stopped forwarding, and the source has not applied the command
    void write(Requester requester, Command command, boolean hasRequestId, Reply<CommandResult> reply, Runnable locally) {
        Reply<WriteResult> positioned = reply.after(result -> {
            StoreState now = member.get().store();
            CommandResult answer = new CommandResult(now.appliedIndex(), now.position().term(), result);
            if (result instanceof WriteResult.WriteRefused) {
                confirmRefusal(answer, reply, locally);
            } else {
                reply.ok(answer);
            }
        });
        run(() -> forwarder.get().change(requester, command, hasRequestId), positioned, locally);
    }

    @SuppressWarnings("NullAway") // it does not see that the type argument is nullable
    void lease(long id, boolean renews, Supplier<@Nullable Failure> denial, Reply<@Nullable LeaseTime> reply, Runnable locally) {
        run(() -> forwarder.get().lease(id, renews, denial), reply.after(lease -> {
            LeaseTime time = lease.exists() ? new LeaseTime(id, lease.grantedSeconds(), Math.max(0, lease.remainingSeconds())) : null;
            if (time != null && time.remainingSeconds() > 0) {
                reply.ok(time);
            } else {
                confirmRefusal(time, reply, locally);
            }
        }), locally);
    }

    /// If this cluster has taken over during the call, it may have a lease or key that the source lacks, so it must answer itself. The
    /// ReadIndex covers a takeover that this member has not applied yet.
    private <T> void confirmRefusal(T refusal, Reply<T> reply, Runnable locally) {
        read.accept(reply.after((StoreView view) -> {
            view.close();
            if (member.get().store().isCopy()) {
                reply.ok(refusal);
            } else {
                locally.run();
            }
        }));
    }

    private <T> void run(Supplier<Optional<Result<T>>> call, Reply<T> reply, Runnable locally) {
        if (!open.tryAcquire()) {
            reply.failed(Failure.overloaded());
            return;
        }
        threads.execute(() -> {
            Optional<Result<T>> result;
            try {
                result = call.get();
            } catch (RuntimeException e) {
                LOG.error("cannot forward a call to the source", e);
                result = Optional.of(
                        new Result.Failed<>(Failure.unknown(ErrorCode.INTERNAL, "an internal error occurred; see the member's log")));
            } finally {
                open.release();
            }
            result.ifPresentOrElse(reply::answer, locally);
        });
    }
}
