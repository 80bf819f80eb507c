package dev.raftd.server.protocol.etcd;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.WatchGate;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcException;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.replica.watch.Watch;
import dev.raftd.server.replica.watch.WatchEvent;
import dev.raftd.server.replica.watch.WatchReceiver;
import dev.raftd.server.replica.watch.WatchRequest;
import dev.raftd.server.replica.watch.Watches;
import dev.raftd.server.store.kv.Compare;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// etcd's `Election` service.
final class ElectionService {
    private static final GrpcStatus NOT_LEADER = new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, "election: not leader");
    private static final GrpcStatus LEADER_MISSING = new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, "\"leader\" field must be provided");
    private static final GrpcStatus NO_LEADER = new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, "election: no leader");

    private final Gate gate;
    private final WatchGate watches;
    private final OwnerQueue queue;
    private final Headers headers;

    ElectionService(Gate gate, OwnerQueue queue, Headers headers) {
        this.gate = gate;
        watches = gate.watches();
        this.queue = queue;
        this.headers = headers;
    }

    Map<String, GrpcRoute> methods() {
        return Map.of(
                "/v3electionpb.Election/Campaign",
                new GrpcRoute(Access.KEYS,
                        WatchingCall.method(watches, EtcdApi.CampaignRequest.parser(), EtcdApi.CampaignRequest::getName, this::campaign)),
                "/v3electionpb.Election/Proclaim",
                new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.ProclaimRequest.parser(), this::proclaim)),
                "/v3electionpb.Election/Leader",
                new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.LeaderRequest.parser(), this::leader)),
                "/v3electionpb.Election/Observe",
                new GrpcRoute(Access.KEYS,
                        WatchingCall.method(watches, EtcdApi.LeaderRequest.parser(), EtcdApi.LeaderRequest::getName, this::observe)),
                "/v3electionpb.Election/Resign",
                new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.ResignRequest.parser(), this::resign)));
    }

    private WatchingCall.Waiting campaign(EtcdApi.CampaignRequest request, GrpcCall call, WatchGate.Permit permit) {
        return queue.join(call, permit, Messages.bytes(request.getName()), request.getLease(), Messages.bytes(request.getValue()),
                (clientKey, revision) -> {
                    EtcdApi.LeaderKey leader = EtcdApi.LeaderKey.newBuilder()
                            .setName(request.getName())
                            .setKey(Messages.string(clientKey.key()))
                            .setRev(clientKey.createRevision())
                            .setLease(clientKey.lease())
                            .build();
                    call.respond(EtcdApi.CampaignResponse.newBuilder().setHeader(headers.at(revision)).setLeader(leader).build());
                });
    }

    /// Runs the operation only if the key still belongs to the elected leader.
    private void asLeader(GrpcCall call, EtcdApi.LeaderKey leader, Operation operation, CallReply.ValueReply<WriteResult.Applied> answer)
            throws GrpcException {
        KeyRange key = KeyRange.of(OwnerQueue.clientKey(leader.getKey()));
        Compare elected = new Compare(key, Compare.Relation.EQUAL, new Compare.CreateRevision(leader.getRev()));
        Caller caller = operation instanceof Operation.Delete ? call.caller().exemptFromRate() : call.caller();
        queue.write(call, caller, new Write(List.of(elected), List.of(operation), List.of()),
                result -> answer.answer(KvService.applied(result)));
    }

    private void proclaim(EtcdApi.ProclaimRequest request, GrpcCall call) {
        if (!request.hasLeader()) {
            call.end(LEADER_MISSING);
            return;
        }
        EtcdApi.LeaderKey leader = request.getLeader();
        Bytes value = Messages.bytes(request.getValue());
        CallReply.run(call, () -> {
            asLeader(call, leader, new Operation.Put(OwnerQueue.clientKey(leader.getKey()), value, leader.getLease(), false), applied -> {
                if (!applied.succeeded()) {
                    throw EtcdErrors.exception(NOT_LEADER);
                }
                call.respond(EtcdApi.ProclaimResponse.newBuilder().setHeader(headers.at(applied.revision())).build());
            });
        });
    }

    /// As in etcd, a client may resign even if it is no longer the leader.
    private void resign(EtcdApi.ResignRequest request, GrpcCall call) {
        if (!request.hasLeader()) {
            call.end(LEADER_MISSING);
            return;
        }
        CallReply.run(call, () -> asLeader(call, request.getLeader(),
                new Operation.Delete(KeyRange.of(OwnerQueue.clientKey(request.getLeader().getKey())), false),
                applied -> call.respond(EtcdApi.ResignResponse.newBuilder().setHeader(headers.at(applied.revision())).build())));
    }

    private void leader(EtcdApi.LeaderRequest request, GrpcCall call) {
        Bytes name = Messages.bytes(request.getName());
        gate.keys().read(call.caller(), OwnerQueue.queueKeys(name), OwnerQueue.owner(name), false, CallReply.of(call, view -> {
            try (view) {
                List<KeyValue> first = view.range(OwnerQueue.owner(name)).kvs();
                if (first.isEmpty()) {
                    throw EtcdErrors.exception(NO_LEADER);
                }
                call.respond(response(view.revision(), first.getFirst()));
            }
        }));
    }

    private EtcdApi.LeaderResponse response(long revision, KeyValue leader) {
        return EtcdApi.LeaderResponse.newBuilder().setHeader(headers.at(revision)).setKv(Messages.keyValue(leader)).build();
    }

    private WatchingCall.Waiting observe(EtcdApi.LeaderRequest request, GrpcCall call, WatchGate.Permit permit) {
        Observer observer = new Observer(call, permit, Messages.bytes(request.getName()));
        watches.execute(observer::readLeader);
        return observer;
    }

    /// Reports the leader and each of its proclamations. Like etcd, it reads the leader, watches until the leader's key is deleted, and
    /// then reads again. Confined to tasks run by [Watches#execute].
    private final class Observer implements WatchingCall.Waiting, WatchReceiver {
        private final GrpcCall call;
        private final Runnable resume = () -> watches.execute(this::resumeWatch);
        private final WatchGate.Permit permit;
        private final Bytes name;
        private @Nullable Watch watch;
        /// The last reported value of the current leader, null if there is no leader.
        private @Nullable KeyValue leader;
        /// Whether responses are still on their way to the client.
        private boolean sending;
        private boolean cancelled;

        Observer(GrpcCall call, WatchGate.Permit permit, Bytes name) {
            this.call = call;
            this.permit = permit;
            this.name = name;
        }

        @Override
        public void cancelled() {
            watches.execute(() -> {
                cancelled = true;
                stop();
            });
        }

        private void stop() {
            if (watch != null) {
                watches.end(watch);
                watch = null;
            }
        }

        private void readLeader() {
            stop();
            gate.keys().read(call.caller().exemptFromRate(), OwnerQueue.queueKeys(name), OwnerQueue.owner(name), true,
                    CallReply.of(call, view -> {
                        try (view) {
                            List<KeyValue> first = view.range(OwnerQueue.owner(name)).kvs();
                            long revision = view.revision();
                            watches.execute(() -> follow(first.isEmpty() ? null : first.getFirst(), revision));
                        }
                    }));
        }

        private void follow(@Nullable KeyValue found, long revision) {
            if (cancelled) {
                return;
            }
            if (found != null && !found.equals(leader)) {
                EtcdApi.LeaderResponse response = response(revision, found);
                send(() -> call.send(response));
            }
            leader = found;
            watch = watches.watch(permit, new WatchRequest(OwnerQueue.queueKeys(name), revision + 1), this);
        }

        @Override
        public void started(long revision) {}

        @Override
        public boolean reserve(List<WatchEvent> events) {
            return call.reserve(WatchEvent.sizeBytes(events), resume);
        }

        @Override
        public void changed(long revision, List<WatchEvent> events) {
            List<EtcdApi.LeaderResponse> responses = new ArrayList<>();
            long reservedBytes = WatchEvent.sizeBytes(events);
            for (WatchEvent event : events) {
                KeyVersion version = event.version();
                // without a leader the queue is empty, so the next key is the new leader
                if (leader != null && !version.hasKey(leader.key().array())) {
                    continue;
                }
                if (version.isTombstone()) {
                    send(responses, reservedBytes);
                    readLeader();
                    return;
                }
                leader = new KeyValue(version.key(), version.value(), version.createRevision(), version.modRevision(), version.version(),
                        version.lease());
                responses.add(response(version.modRevision(), leader));
            }
            send(responses, reservedBytes);
        }

        private void send(List<EtcdApi.LeaderResponse> responses, long reservedBytes) {
            if (responses.isEmpty()) {
                call.sendReserved(responses, reservedBytes);
            } else {
                send(() -> call.sendReserved(responses, reservedBytes));
            }
        }

        private void send(Runnable write) {
            sending = true;
            call.execute(() -> {
                write.run();
                if (call.isWritable()) {
                    writable();
                }
            });
        }

        @Override
        public void writable() {
            watches.execute(() -> {
                sending = false;
                resumeWatch();
            });
        }

        private void resumeWatch() {
            if (watch != null) {
                watch.resume();
            }
        }

        /// A slow client skips the compacted proclamations and continues with the current leader.
        @Override
        public void compacted(long compacted) {
            readLeader();
        }

        @Override
        public boolean isReady() {
            return !sending;
        }
    }
}
