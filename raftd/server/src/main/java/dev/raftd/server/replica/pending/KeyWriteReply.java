package dev.raftd.server.replica.pending;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Limit;
import dev.raftd.api.Outcome;
import dev.raftd.api.WriteResponse;
import dev.raftd.condition.AlarmText;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.store.kv.OperationResult;
import dev.raftd.server.store.kv.RangeResult;
import dev.raftd.server.store.kv.WriteResult;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Converts the result of a [dev.raftd.server.store.kv.KeyWrite] to the API's response.
public record KeyWriteReply(Reply<WriteResponse> reply) implements Reply<CommandResult> {
    public static final Failure READ_ONLY = Failure.notApplied(ErrorCode.READ_ONLY_COPY,
            "this cluster is a read-only copy of another one");
    public static final Failure ROLLED_BACK = Failure.notApplied(ErrorCode.ROLLED_BACK,
            "the cluster was rolled back, and lacks acknowledged writes that its archive holds, so it refuses writes");

    @Override
    public void answer(Result<CommandResult> answer) {
        reply.answer(switch (answer) {
            case Result.Failed<CommandResult>(Failure failure) -> new Result.Failed<>(failure);
            case Result.Ok<CommandResult>(CommandResult done) -> switch (done.result()) {
                case WriteResult.Applied applied -> applied(done, applied);
                case WriteResult.AppliedBefore before -> new Result.Failed<>(compacted(done, before));

                case WriteResult.DeferredRead deferred ->
                    throw new IllegalStateException("not the result of a write to one key: " + deferred);
                case WriteResult.WriteRefused refused -> new Result.Failed<>(failure(refused));
            };
        });
    }

    /// The write was applied before, but its response is no longer available.
    public static Failure compacted(CommandResult done, WriteResult.AppliedBefore before) {
        return new Failure(ErrorCode.RESULT_COMPACTED,
                "the write was applied at index " + done.index() + " and created revision " + before.revision(), Outcome.APPLIED);
    }

    private static Result<WriteResponse> applied(CommandResult done, WriteResult.Applied applied) {
        return switch (applied.results().getFirst()) {
            case OperationResult.PutResult put ->
                new Result.Ok<>(new WriteResponse(done.index(), done.term(), put.revision(), put.existed()));
            case OperationResult.Deleted deleted ->
                new Result.Ok<>(new WriteResponse(done.index(), done.term(), deleted.revision(), deleted.count() > 0));
            case RangeResult present -> new Result.Failed<>(Failure.notApplied(ErrorCode.COMPARE_FAILED, present.kvs().isEmpty()
                    ? "the key does not exist"
                    : "the key's modification revision is " + present.kvs().getFirst().modRevision()));
            case OperationResult.NestedResult nested -> throw new IllegalStateException("not the result of a write to one key: " + applied);
        };
    }

    private static String quotaDetail(@Nullable Limit quota) {
        if (quota == null) {
            return "the write exceeded the quota of a prefix";
        }
        return quota.usedBytes() == null
                ? quota.subject() + " has a quota, and the write does not fit"
                : quota.subject() + " is limited to " + quota.bytes() + " bytes and has " + quota.usedBytes()
                        + ", so the write does not fit";
    }

    /// Converts a rejection by the store to an API error.
    public static Failure failure(WriteResult.WriteRefused refused) {
        return switch (refused.refusal()) {
            case KEY_NOT_FOUND ->
                Failure.notApplied(ErrorCode.KEY_NOT_FOUND, "the key does not exist, so its value or lease cannot be kept");
            case LEASE_NOT_FOUND -> Failure.notApplied(ErrorCode.LEASE_NOT_FOUND, "the lease does not exist or has expired");
            case LEASE_EXISTS -> Failure.notApplied(ErrorCode.LEASE_EXISTS, "a lease with this id already exists");
            case COMPACTED -> Failure.notApplied(ErrorCode.REVISION_COMPACTED, "the revision has been compacted");
            case FUTURE_REVISION -> Failure.notApplied(ErrorCode.REVISION_IN_FUTURE,
                    "the revision does not exist yet; the store is at revision " + refused.revision());
            case STORE_FULL -> Failure.notApplied(ErrorCode.STORE_FULL, "the store has reached its quota");
            case INDEX_FULL -> Failure.notApplied(ErrorCode.STORE_FULL,
                    "the index of the store has reached its limit in the heap of a member; " + AlarmText.INDEX_FULL_NEXT);
            case SPACE_ALARM -> Failure.notApplied(ErrorCode.STORE_FULL,
                    "the NOSPACE alarm is active; once there is space, clear it: raftctl alarm disarm");
            case PREFIX_QUOTA -> Failure.notApplied(ErrorCode.QUOTA_EXCEEDED, quotaDetail(refused.quota()));
            case LIMIT_NOT_FOUND -> Failure.notApplied(ErrorCode.LIMIT_NOT_FOUND, "the client or prefix has no limit");
            case TOO_MANY_LIMITS -> Failure.notApplied(ErrorCode.INVALID_ARGUMENT,
                    "the cluster has 256 limits, which is the maximum; remove one with 'raftctl limit remove'");
            case REQUEST_ID_REUSED ->
                Failure.notApplied(ErrorCode.INVALID_ARGUMENT, "the Idempotency-Key was already used for a different write");
            case SESSION_EXPIRED -> Failure.notApplied(ErrorCode.SESSION_EXPIRED, "the session does not exist or has expired");
            case TOO_MANY_COMPARED -> Failure.notApplied(ErrorCode.INVALID_ARGUMENT,
                    "the transaction's comparisons cover more than 1000000 keys or 32 MB of values; "
                            + "compare fewer keys");
            case TOO_MANY_ALARMS ->
                Failure.notApplied(ErrorCode.INVALID_ARGUMENT, "too many alarms are active; clear them: raftctl alarm disarm");
            case TOO_MANY_IDEMPOTENCY_KEYS -> Failure.notApplied(ErrorCode.INVALID_ARGUMENT,
                    "too many recent Idempotency-Keys collide with this one; retry with a new key, or use a session");
            case AUTH -> AuthFailures.of(Objects.requireNonNull(refused.auth()));
            case CORRUPT -> Failure.notApplied(ErrorCode.CORRUPT_ALARM,
                    "a client has raised the CORRUPT alarm, or a switch to a copy has fenced this cluster");
            case READ_ONLY -> READ_ONLY;
            case ROLLED_BACK -> ROLLED_BACK;
            case NOT_FOLLOWING -> Failure.notApplied(ErrorCode.NOT_FOLLOWING, "the state of the copy or its leader has changed");
            case OTHER_HISTORY -> Failure.notApplied(ErrorCode.NOT_FOLLOWING, "the events do not follow from the copy's keys");
            case SEQUENCE_TOO_OLD ->
                Failure.unknown(ErrorCode.SESSION_EXPIRED, "the session no longer knows whether this sequence number was applied");
        };
    }
}
