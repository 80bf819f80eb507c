package dev.raftd.server.lifecycle.follow;

import dev.raftd.api.ErrorCode;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.lifecycle.follow.SourceChanges.SourceEffect;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.FollowCommand.Update;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.SwitchAttempt;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A command that the source has applied. It is acknowledged only once the copy has it too, because the source may have been replaced.
record ForwardedEffect(CopyContext context, Command command, SourceEffect effect) {
    private static final long RETRY_MILLIS = 5;

    /// @param copied the copy's revision before the command was sent
    Result<WriteResult> await(long copied, long timeoutMillis) {
        long deadlineMillis = context.clock().now() + timeoutMillis;
        long before = effect.revision() - (effect.isNewRevision() ? 1 : 0);
        WriteResult result = null;
        if (before >= copied && context.awaitRevision(effect.revision(), timeoutMillis) && isPartOfHistory()) {
            result = command instanceof Write write ? resultOf(write, before) : awaitUnwatched(deadlineMillis);
        }
        return result != null
                ? new Result.Ok<>(result)
                : new Result.Failed<>(Failure.unknown(ErrorCode.SOURCE_UNAVAILABLE,
                        "the source has applied the change at revision " + effect.revision() + ", but this copy does not have it"));
    }

    /// After a promotion or a switch, this cluster's revisions are no longer those of the source.
    private boolean isPartOfHistory() {
        FollowState follow = context.follow();
        SwitchAttempt attempt = follow.attempt();
        return follow.isReadOnly() || (attempt != null && effect.revision() <= attempt.takeover().revision());
    }

    private @Nullable WriteResult resultOf(Write write, long before) {
        try (StoreView view = context.host().store()) {
            return view.resultOnSource(write, before, effect.revision(), effect.succeeded());
        }
    }

    /// No event reports the other commands, so this member adds their effect. During a switch, the leader does.
    private @Nullable WriteResult awaitUnwatched(long deadlineMillis) {
        while (!isVisible()) {
            FollowState follow = context.follow();
            if (!follow.isFollowing() || context.clock().now() >= deadlineMillis) {
                return null;
            }
            if (follow.phase() == FollowState.Phase.FORWARDING && context.host().await(context.host().propose(note())).failure() == null) {
                break;
            }
            context.clock().sleep(RETRY_MILLIS);
        }
        return new WriteResult.Applied(effect.revision(), true, List.of());
    }

    private boolean isVisible() {
        try (StoreView view = context.host().store()) {
            return switch (command) {
                case Command.GrantLease grant -> {
                    Lease lease = view.lease(grant.id());
                    yield lease != null && lease.ttlSeconds() == effect.grantedSeconds();
                }
                case Command.RevokeLease revoke -> view.lease(revoke.id()) == null;
                case Command.Compact compact -> view.compactedRevision() >= compact.revision();
                default -> throw new IllegalArgumentException("a copy does not forward " + command);
            };
        }
    }

    private FollowCommand note() {
        return switch (command) {
            case Command.GrantLease grant ->
                new FollowCommand.CopyLeases(Update.FORWARDED, List.of(new Command.GrantLease(grant.id(), effect.grantedSeconds())),
                        List.of());
            case Command.RevokeLease revoke -> new FollowCommand.CopyLeases(Update.FORWARDED, List.of(), List.of(revoke.id()));
            case Command.Compact compact -> new FollowCommand.CopyCompaction(Update.FORWARDED, compact.revision());
            default -> throw new IllegalArgumentException("a copy does not forward " + command);
        };
    }
}
