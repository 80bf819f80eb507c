package dev.raftd.server.protocol.etcd;

import dev.raftd.api.Alarm;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.StatusResponse;
import dev.raftd.api.TransferResponse;
import dev.raftd.condition.AlarmText;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.MaintenanceGate.StoreSummary;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.protocol.admin.EtcdVersion;
import dev.raftd.server.protocol.etcd.CompactionHash.RevisionHash;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.protocol.grpc.PendingCall;
import dev.raftd.server.store.kv.StoreAlarm;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// etcd's `Maintenance` service: status, alarms, hashes, backup.
final class MaintenanceService {
    /// Size of etcd's database without keys. Clients expect the size of every database to be positive.
    private static final long EMPTY_DATABASE_BYTES = 16 << 10;
    private static final int SNAPSHOTS_MAX = 2;
    private static final Pattern VERSION = Pattern.compile("([0-9]+\\.[0-9]+)(\\.[0-9]+.*)?");

    private final Gate gate;
    private final Headers headers;
    private final Executor background;
    /// Each snapshot needs a list of all versions.
    private final Budget snapshots;
    /// Only one hash is computed at a time, because each computation builds a list of all versions of all keys. Further calls wait
    /// without a view.
    private final Budget hashing;
    private final CompactionHash compactionHash;

    /// @param background runs tasks that read the whole store or wait for the disk
    MaintenanceService(Gate gate, Headers headers, CompactionHash compactionHash, Executor background) {
        this.gate = gate;
        this.headers = headers;
        this.compactionHash = compactionHash;
        this.background = background;
        snapshots = gate.budgets().count("etcd_snapshots", SNAPSHOTS_MAX);
        hashing = gate.budgets().count("hashes", 1);
    }

    Map<String, GrpcRoute> methods() {
        return Map.of(
                "/etcdserverpb.Maintenance/Status",
                new GrpcRoute(Access.CREDENTIAL, GrpcMethod.unary(EtcdApi.StatusRequest.parser(), this::status)),
                "/etcdserverpb.Maintenance/Alarm",
                new GrpcRoute(Access.CREDENTIAL, GrpcMethod.unary(EtcdApi.AlarmRequest.parser(), this::alarm)),
                "/etcdserverpb.Maintenance/Defragment",
                new GrpcRoute(Access.ROOT, GrpcMethod.unary(EtcdApi.DefragmentRequest.parser(),
                        // the store does not need defragmentation
                        (request, call) -> call.respond(EtcdApi.DefragmentResponse.newBuilder().setHeader(headers.now()).build()))),
                "/etcdserverpb.Maintenance/Downgrade",
                new GrpcRoute(Access.ROOT, GrpcMethod.unary(EtcdApi.DowngradeRequest.parser(),
                        (request, call) -> call.end(downgradeRefusal(request)))),
                "/etcdserverpb.Maintenance/Hash",
                new GrpcRoute(Access.ROOT, GrpcMethod.unary(EtcdApi.HashRequest.parser(), this::hash)),
                "/etcdserverpb.Maintenance/HashKV",
                new GrpcRoute(Access.ROOT, GrpcMethod.unary(EtcdApi.HashKVRequest.parser(), this::hashKv)),
                "/etcdserverpb.Maintenance/Snapshot",
                new GrpcRoute(Access.ROOT, GrpcMethod.unary(EtcdApi.SnapshotRequest.parser(), this::snapshot)),
                "/etcdserverpb.Maintenance/MoveLeader",
                new GrpcRoute(Access.ROOT, GrpcMethod.unary(EtcdApi.MoveLeaderRequest.parser(), this::moveLeader)));
    }

    private void status(EtcdApi.StatusRequest request, GrpcCall call) {
        report(call, true,
                (s, store) -> call.respond(status(s, store.revision(), store.bytes()).addAllErrors(errors(s, store.alarms())).build()));
    }

    /// A member with a fault of its own must still report it, even if it cannot catch up, or its store is wrong.
    private void report(GrpcCall call, boolean serializable, BiConsumer<StatusResponse, StoreSummary> answer) {
        gate.maintenance().summary(call.caller(), serializable, result -> {
            ErrorCode error = result instanceof Result.Failed<StoreSummary>(Failure failure) ? failure.code() : null;
            Effects refusal = Effects.ofRefusal(String.valueOf(error));
            if (refusal.isStoreWrong()) {
                gate.inspection().status(call.caller(),
                        CallReply.of(call,
                                s -> answer.accept(s, new StoreSummary(s.store().revision(), s.store().size().bytes(), List.of()))));
            } else if (!serializable && (error == ErrorCode.NO_SPACE || refusal.service == Effects.Service.RESCUE)) {
                call.execute(() -> report(call, true, answer));
            } else {
                CallReply
                        .<StoreSummary>of(call,
                                store -> gate.inspection().status(call.caller(), CallReply.of(call, s -> answer.accept(s, store))))
                        .answer(result);
            }
        });
    }

    private EtcdApi.StatusResponse.Builder status(StatusResponse s, long revision, long storedBytes) {
        long bytes = EMPTY_DATABASE_BYTES + storedBytes;
        return EtcdApi.StatusResponse.newBuilder()
                .setHeader(headers.at(revision))
                .setVersion(EtcdVersion.SERVER)
                .setStorageVersion(EtcdVersion.CLUSTER)
                .setDbSize(bytes)
                .setDbSizeInUse(bytes)
                .setDbSizeQuota(s.store().size().quotaBytes())
                .setDowngradeInfo(EtcdApi.DowngradeInfo.getDefaultInstance())
                .setLeader(s.raft().lead())
                .setRaftIndex(s.log().committed())
                .setRaftAppliedIndex(s.log().applied())
                .setRaftTerm(s.raft().term())
                .setIsLearner(s.config().learners().contains(s.self().id()));
    }

    /// Lists the member's own alarms, the alarms that clients raised, and an error if there is no leader.
    private static List<String> errors(StatusResponse s, List<StoreAlarm> raised) {
        List<String> errors = new ArrayList<>(s.alarms().stream()
                .filter(alarm -> Effects.of(alarm).etcd.isOwn())
                .map(Alarm::detail).toList());
        raised.stream().map(MaintenanceService::toProto)
                .forEach(alarm -> errors
                        .add("memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm() + " "));
        if (s.raft().lead() == 0) {
            errors.add(EtcdErrors.NO_LEADER.message());
        }
        return errors;
    }

    /// Clients can raise and clear the alarms in the store. A member's own alarms are cleared when their cause disappears.
    private void alarm(EtcdApi.AlarmRequest request, GrpcCall call) {
        switch (request.getAction()) {
            case GET, UNRECOGNIZED -> report(call, false, (s, store) -> respond(call, request.getAlarm(), activeAlarms(s, store.alarms())));
            case ACTIVATE -> setAlarm(request, true, call);
            case DEACTIVATE -> setAlarm(request, false, call);
        }
    }

    private void setAlarm(EtcdApi.AlarmRequest request, boolean active, GrpcCall call) {
        StoreAlarm.AlarmCause cause = switch (request.getAlarm()) {
            case NOSPACE -> StoreAlarm.AlarmCause.NO_SPACE;
            case CORRUPT -> StoreAlarm.AlarmCause.CORRUPT;
            case NONE, UNRECOGNIZED -> null;
        };
        StoreAlarm alarm = cause == null ? null : new StoreAlarm(request.getMemberID(), cause);
        gate.maintenance().summaryToSetAlarm(call.caller(), CallReply.of(call, store -> {
            if (alarm == null || !active && !store.alarms().contains(alarm)) {
                respond(call, EtcdApi.AlarmType.NONE, List.of());
                return;
            }
            gate.maintenance().setAlarm(call.caller(), alarm, active, CallReply.of(call, done -> {
                KvService.applied(done.result());
                respond(call, EtcdApi.AlarmType.NONE, List.of(toProto(alarm)));
            }));
        }));
    }

    /// @param type the type of alarms to return, `NONE` for all
    private void respond(GrpcCall call, EtcdApi.AlarmType type, List<EtcdApi.AlarmMember> alarms) {
        call.respond(EtcdApi.AlarmResponse.newBuilder().setHeader(headers.now())
                .addAllAlarms(alarms.stream().filter(a -> type == EtcdApi.AlarmType.NONE || a.getAlarm() == type).toList()).build());
    }

    /// Combines this member's own alarms with those in the store. If the store has a NOSPACE alarm, the member's own is omitted.
    private static List<EtcdApi.AlarmMember> activeAlarms(StatusResponse s, List<StoreAlarm> raised) {
        boolean noSpace = raised.stream().anyMatch(alarm -> alarm.cause() == StoreAlarm.AlarmCause.NO_SPACE);
        Stream<StoreAlarm> local = s.alarms().stream().flatMap(alarm -> switch (Effects.of(alarm).etcd) {
            case NOSPACE -> noSpace ? Stream.empty() : Stream.of(new StoreAlarm(s.self().id(), StoreAlarm.AlarmCause.NO_SPACE));
            case CORRUPT -> Stream.of(new StoreAlarm(s.self().id(), StoreAlarm.AlarmCause.CORRUPT));
            case OTHERS_CORRUPT -> minority(alarm).map(id -> new StoreAlarm(id, StoreAlarm.AlarmCause.CORRUPT));
            case NOTHING, ERROR -> Stream.empty();
        });
        return Stream.concat(local, raised.stream()).distinct().map(MaintenanceService::toProto).toList();
    }

    private static Stream<Long> minority(Alarm alarm) {
        List<Long> ids = AlarmText.facts(alarm, MemberCondition.StoresDiffer.class).minority();
        return ids.isEmpty() ? Stream.of(0L) : ids.stream();
    }

    private static EtcdApi.AlarmMember toProto(StoreAlarm alarm) {
        return EtcdApi.AlarmMember.newBuilder().setMemberID(alarm.member()).setAlarm(switch (alarm.cause()) {
            case NO_SPACE -> EtcdApi.AlarmType.NOSPACE;
            case CORRUPT -> EtcdApi.AlarmType.CORRUPT;
        }).build();
    }

    private void hash(EtcdApi.HashRequest request, PendingCall call) {
        withHash(call, 0, (view, hash) -> call
                .respond(EtcdApi.HashResponse.newBuilder().setHeader(headers.at(view.revision())).setHash(hash.hash()).build()));
    }

    private void hashKv(EtcdApi.HashKVRequest request, PendingCall call) {
        withHash(call, Math.max(0, request.getRevision()), (view, hash) -> call.respond(EtcdApi.HashKVResponse.newBuilder()
                .setHeader(headers.at(view.revision()))
                .setHash(hash.hash())
                .setCompactRevision(hash.compactRevision() == 0 ? -1 : hash.compactRevision())
                .setHashRevision(hash.revision())
                .build()));
    }

    @FunctionalInterface
    private interface HashConsumer {
        void answer(StoreView view, RevisionHash hash);
    }

    /// @param revision 0 for the current one
    private void withHash(PendingCall call, long revision, HashConsumer consumer) {
        call.acquire(hashing, 1, () -> gate.maintenance().storeToHash(call.caller(), CallReply.of(call, view -> background.execute(() -> {
            try (view) {
                CallReply.run(call, () -> {
                    requireReadable(view, revision);
                    consumer.answer(view, hash(view, revision));
                });
            } catch (RuntimeException e) {
                call.end(GrpcStatus.INTERNAL_ERROR);
                throw e;
            }
        }))));
    }

    /// A request for the current revision (0) never uses [CompactionHash]: a member that restarted after the compaction no longer has that
    /// hash, so members would disagree.
    private RevisionHash hash(StoreView view, long requested) {
        RevisionHash compacted = requested == 0 ? null : compactionHash.at(requested);
        long revision = requested == 0 ? view.revision() : requested;
        return compacted != null ? compacted : new RevisionHash(HashKv.of(view, revision), revision, view.compactedRevision());
    }

    private static void requireReadable(StoreView view, long revision) throws GrpcException {
        StoreRefusal refusal = view.check(revision);
        if (refusal != null) {
            throw EtcdErrors.exception(EtcdErrors.of(refusal));
        }
    }

    private void snapshot(EtcdApi.SnapshotRequest request, PendingCall call) {
        call.acquire(snapshots, 1,
                () -> gate.maintenance().streamStore(call.caller(), view -> new SnapshotBody(view, call),
                        CallReply.of(call, call::stream)));
    }

    /// etcd can be downgraded by one minor version; raftd does not support downgrades.
    static GrpcStatus downgradeRefusal(EtcdApi.DowngradeRequest request) {
        if (request.getAction() == EtcdApi.DowngradeRequest.DowngradeAction.CANCEL) {
            return EtcdErrors.NO_DOWNGRADE;
        }
        Matcher version = VERSION.matcher(request.getVersion());
        if (!version.matches()) {
            return EtcdErrors.WRONG_VERSION_FORMAT;
        }
        return version.group(1).equals(EtcdVersion.PREVIOUS) ? EtcdErrors.DOWNGRADE_UNSUPPORTED : EtcdErrors.INVALID_TARGET_VERSION;
    }

    private void moveLeader(EtcdApi.MoveLeaderRequest request, GrpcCall call) {
        if (gate.leader() != headers.memberId()) {
            call.end(EtcdErrors.NOT_LEADER);
            return;
        }
        if (request.getTargetID() == 0) {
            call.end(EtcdErrors.BAD_TRANSFEREE);
            return;
        }
        gate.members().transfer(call.caller(), request.getTargetID(), result -> {
            if (result instanceof Result.Failed<TransferResponse>(Failure failure) && failure.code() == ErrorCode.MEMBER_NOT_FOUND) {
                call.end(EtcdErrors.BAD_TRANSFEREE);
            } else {
                CallReply.<TransferResponse>of(call, done -> call.respond(EtcdApi.MoveLeaderResponse.getDefaultInstance())).answer(result);
            }
        });
    }
}
