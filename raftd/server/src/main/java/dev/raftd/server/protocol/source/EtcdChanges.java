package dev.raftd.server.protocol.source;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.lifecycle.follow.SourceChanges;
import dev.raftd.server.lifecycle.follow.SourceException;
import dev.raftd.server.protocol.etcd.EtcdApi;
import dev.raftd.server.protocol.source.SourceChannel.Outgoing;
import dev.raftd.server.protocol.source.SourceChannel.StatusException;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.Write;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/// The calls that change the source, through etcd's gRPC API.
record EtcdChanges(SourceSession session, SourceErrors errors, long clusterId) implements SourceChanges {
    /// Above the time after which etcd itself gives a proposal up.
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(10);
    private static final String TOO_LARGE = "the request is too large for the source";
    /// By a part of etcd's message. It returns these only for a request that has had no effect.
    private static final Map<String, SourceAnswer> REFUSALS = Map.of(
            "etcdserver: key not found", new SourceRefusal(StoreRefusal.KEY_NOT_FOUND),
            "requested lease not found", new SourceRefusal(StoreRefusal.LEASE_NOT_FOUND),
            "lease already exists", new SourceRefusal(StoreRefusal.LEASE_EXISTS),
            "required revision has been compacted", new SourceRefusal(StoreRefusal.COMPACTED),
            "required revision is a future revision", new SourceRefusal(StoreRefusal.FUTURE_REVISION),
            "corrupt cluster", new SourceRefusal(StoreRefusal.CORRUPT),
            "too many operations", new SourceFailure(
                    Failure.invalid(Failure.Rule.TOO_MANY_OPERATIONS, "the transaction has more operations than the source accepts")),
            "duplicate key given", new SourceFailure(Failure.invalid(Failure.Rule.DUPLICATE_KEY, "the transaction changes a key twice")),
            "request is too large", new SourceFailure(Failure.notApplied(ErrorCode.BODY_TOO_LARGE, TOO_LARGE)),
            "received message larger than max", new SourceFailure(Failure.notApplied(ErrorCode.BODY_TOO_LARGE, TOO_LARGE)));

    @Override
    public SourceAnswer apply(Command command) throws SourceException {
        return switch (command) {
            case Write write -> send("KV/Txn", ForwardedMessages.transaction(write), EtcdApi.TxnResponse.parser(),
                    done -> effect(done.getHeader(), ForwardedMessages.hasChanges(done), done.getSucceeded(), 0));
            case Command.GrantLease grant ->
                send("Lease/LeaseGrant", EtcdApi.LeaseGrantRequest.newBuilder().setID(grant.id()).setTTL(grant.ttlSeconds()).build(),
                        EtcdApi.LeaseGrantResponse.parser(), done -> effect(done.getHeader(), false, true, done.getTTL()));
            case Command.RevokeLease revoke -> send("Lease/LeaseRevoke", EtcdApi.LeaseRevokeRequest.newBuilder().setID(revoke.id()).build(),
                    EtcdApi.LeaseRevokeResponse.parser(), done -> effect(done.getHeader(), false, true, 0));
            case Command.Compact compact ->
                send("KV/Compact", EtcdApi.CompactionRequest.newBuilder().setRevision(compact.revision()).build(),
                        EtcdApi.CompactionResponse.parser(), done -> effect(done.getHeader(), false, true, 0));
            default -> throw new IllegalArgumentException("a copy does not forward " + command);
        };
    }

    private SourceAnswer effect(EtcdApi.ResponseHeader header, boolean isNewRevision, boolean succeeded, long grantedSeconds) {
        return header.getClusterId() == clusterId
                ? new SourceEffect(header.getRevision(), isNewRevision, succeeded, grantedSeconds)
                : unknown(errors.url() + " has answered for another cluster; list only members of the source in --follow");
    }

    private <T> SourceAnswer send(String method, MessageLite message, Parser<T> parser, Function<T, SourceAnswer> answer)
            throws SourceException {
        Outgoing change = Outgoing.change(message);
        try {
            return answer.apply(session.call(method, change, parser, CHANGE_TIMEOUT));
        } catch (StatusException e) {
            return answerTo(e);
        } catch (IOException e) {
            if (!change.isSent()) {
                throw errors.explain(e);
            }
            return unknown(errors.explain(e).detail());
        }
    }

    private SourceAnswer answerTo(StatusException status) throws SourceException {
        if (Stream.of("etcdserver: no leader", "too many requests", "permission denied", "user name is empty", "invalid auth token")
                .anyMatch(status::says)) {
            throw errors.explain(status);
        }
        if (status.says("database space exceeded")) {
            // etcd also says so for the write that crosses its quota, after it has applied it
            return new SourceFailure(new Failure(ErrorCode.STORE_FULL, "the source has reached its quota", Outcome.UNKNOWN));
        }
        return REFUSALS.entrySet().stream().filter(refusal -> status.says(refusal.getKey())).map(Map.Entry::getValue).findFirst()
                .orElseGet(() -> unknown(errors.explain(status).detail()));
    }

    private static SourceAnswer unknown(String detail) {
        return new SourceFailure(Failure.unknown(ErrorCode.SOURCE_UNAVAILABLE, "the source has not confirmed a change: " + detail));
    }

    @Override
    public long renew(long lease) throws SourceException {
        return call("Lease/LeaseKeepAlive", EtcdApi.LeaseKeepAliveRequest.newBuilder().setID(lease).build(),
                EtcdApi.LeaseKeepAliveResponse.parser()).getTTL();
    }

    @Override
    public void setFence(long id, boolean isRaised) throws SourceException {
        var _ = call("Maintenance/Alarm", EtcdApi.AlarmRequest.newBuilder().setMemberID(id).setAlarm(EtcdApi.AlarmType.CORRUPT)
                .setAction(isRaised ? EtcdApi.AlarmRequest.AlarmAction.ACTIVATE : EtcdApi.AlarmRequest.AlarmAction.DEACTIVATE).build(),
                EtcdApi.AlarmResponse.parser());
    }

    private <T> T call(String method, MessageLite message, Parser<T> parser) throws SourceException {
        try {
            return session.call(method, Outgoing.change(message), parser, SourceSession.CALL_TIMEOUT);
        } catch (IOException e) {
            throw errors.explain(e);
        }
    }
}
