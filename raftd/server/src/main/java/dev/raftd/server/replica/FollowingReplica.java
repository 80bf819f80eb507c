package dev.raftd.server.replica;

import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.lifecycle.follow.CopyHost;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.replica.pending.KeyWriteReply;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.log.Verdicts;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Connects the driver of a copy to a replica.
///
/// @param waiter blocks until the replica has answered
public record FollowingReplica(Replica replica, Verdicts verdicts, Consumer<CompletableFuture<?>> waiter) implements CopyHost {
    @Override
    public List<Long> heldLeases() {
        return replica.loop.leaseHolds().waiting();
    }

    @Override
    public void releaseLease(long id) {
        replica.loop.leaseHolds().release(id);
    }

    @Override
    public long leadingTerm() {
        MemberView view = replica.view();
        return view.leads() && replica.recovered().isDone() && replica.requests().notServingReason() == null ? view.term() : 0;
    }

    @Override
    public StoreState state() {
        return replica.view().store();
    }

    @Override
    public StoreView store() {
        return replica.store();
    }

    @Override
    public int voters() {
        return replica.view().conf().voters().size();
    }

    @Override
    public @Nullable String storedLockout() {
        return verdicts.read(Verdicts.Kind.LACKS_USERS);
    }

    @Override
    public void storeLockout(@Nullable String reason) {
        if (reason == null) {
            verdicts.lift(Verdicts.Kind.LACKS_USERS);
        } else {
            verdicts.store(Verdicts.Kind.LACKS_USERS, reason);
        }
    }

    @Override
    public String lockoutFile() {
        return verdicts.path(Verdicts.Kind.LACKS_USERS);
    }

    @Override
    public CompletableFuture<Outcome> propose(FollowCommand command) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        replica.requests().write(Requester.MEMBER, command, null, result -> outcome.complete(switch (result) {
            case Result.Failed<CommandResult>(Failure failure) -> new Outcome(failure, null);
            case Result.Ok<CommandResult>(CommandResult done) -> done.result() instanceof WriteResult.WriteRefused refused
                    ? new Outcome(KeyWriteReply.failure(refused), refused.refusal())
                    : Outcome.APPLIED;
        }));
        return outcome;
    }

    @Override
    public Outcome await(CompletableFuture<Outcome> proposed) {
        if (!proposed.isDone()) {
            waiter.accept(proposed);
        }
        return proposed.join();
    }
}
