package dev.raftd.server.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.http.GrpcException;
import dev.raftd.server.http.GrpcHandler;
import dev.raftd.server.http.GrpcMethod;
import dev.raftd.server.http.GrpcStatus;
import dev.raftd.server.kv.Compare;
import dev.raftd.server.kv.KeyRange;
import dev.raftd.server.kv.Operation;
import dev.raftd.server.kv.Write;
import dev.raftd.server.kv.WriteResult;
import dev.raftd.server.mvcc.KeyVersion;
import dev.raftd.server.replica.Requests;
import dev.raftd.server.watch.Watch;
import dev.raftd.server.watch.WatchEvent;
import dev.raftd.server.watch.WatchReceiver;
import dev.raftd.server.watch.WatchRequest;
import dev.raftd.server.watch.Watches;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// etcd's `Election` service.
final class ElectionService {
    private static final GrpcStatus NOT_LEADER = new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, "election: not leader");
    private static final GrpcStatus LEADER_MISSING = new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, "\"leader\" field must be provided");
    private static final GrpcStatus NO_LEADER = new GrpcStatus(GrpcStatus.GrpcCode.UNKNOWN, "election: no leader");

    private final Requests requests;
    private final Watches watches;
    private final OwnerQueue queue;
    private final Headers headers;

    ElectionService(Requests requests, Watches watches, OwnerQueue queue, Headers headers) {
        this.requests = requests;
        this.watches = watches;
        this.queue = queue;
        this.headers = headers;
    }

    Map<String, GrpcMethod> methods() {
        return Map.of("/v3electionpb.Election/Campaign", WatchingCall.method(watches.memory(), Campaign::new),
                "/v3electionpb.Election/Proclaim", GrpcMethod.unary(EtcdApi.ProclaimRequest.parser(), this::proclaim),
                "/v3electionpb.Election/Leader", GrpcMethod.unary(EtcdApi.LeaderRequest.parser(), this::leader),
                "/v3electionpb.Election/Observe", WatchingCall.method(watches.memory(), Observer::new),
                "/v3electionpb.Election/Resign", GrpcMethod.unary(EtcdApi.ResignRequest.parser(), this::resign));
    }

    private final class Campaign implements GrpcHandler {
        private final GrpcCall call;
        private OwnerQueue.@Nullable QueuedClient waiter;
        private boolean cancelled;

        Campaign(GrpcCall call) {
            this.call = call;
        }

        @Override
        public void message(byte[] message) throws InvalidProtocolBufferException {
            EtcdApi.CampaignRequest request = EtcdApi.CampaignRequest.parseFrom(message);
            CallReply.run(call, () -> {
                queue.requireSize(Messages.bytes(request.getName()), Messages.bytes(request.getValue()));
                queue.withLease(call, request.getLease(), lease -> join(request, lease));
            });
        }

        private void join(EtcdApi.CampaignRequest request, long lease) {
            if (cancelled) {
                return;
            }
            Bytes name = Messages.bytes(request.getName());
            waiter = queue.join(call, name, lease, Messages.bytes(request.getValue()), (clientKey, revision) -> {
                EtcdApi.LeaderKey leader = EtcdApi.LeaderKey.newBuilder()
                        .setName(request.getName())
                        .setKey(Messages.string(clientKey.key()))
                        .setRev(clientKey.createRevision())
                        .setLease(clientKey.lease())
                        .build();
                call.respond(EtcdApi.CampaignResponse.newBuilder().setHeader(headers.at(revision)).setLeader(leader).build());
            });
        }

        @Override
        public void cancelled() {
            cancelled = true;
            if (waiter != null) {
                waiter.cancelled();
            }
        }
    }

    /// Runs the operation only if the key still belongs to the elected leader.
    private void asLeader(GrpcCall call, EtcdApi.LeaderKey leader, Operation operation, CallReply.ValueReply<WriteResult.Applied> answer)
            throws GrpcException {
        KeyRange key = KeyRange.of(OwnerQueue.clientKey(leader.getKey()));
        Compare elected = new Compare(key, Compare.Relation.EQUAL, new Compare.CreateRevision(leader.getRev()));
        requests.write(new Write(List.of(elected), List.of(operation), List.of()), null,
                CallReply.of(call, done -> answer.answer(KvService.applied(done.result()))));
    }

    private void proclaim(EtcdApi.ProclaimRequest request, GrpcCall call) {
        if (!request.hasLeader()) {
            call.end(LEADER_MISSING);
            return;
        }
        EtcdApi.LeaderKey leader = request.getLeader();
        Bytes value = Messages.bytes(request.getValue());
        CallReply.run(call, () -> {
            queue.requireSize(Messages.bytes(leader.getKey()), value);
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
        requests.read(false, CallReply.of(call, view -> {
            try (view) {
                List<KeyValue> first = view.range(OwnerQueue.owner(Messages.bytes(request.getName()))).kvs();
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

    /// Reports the leader and each of its proclamations. Like etcd, it reads the leader, watches until the leader's key is deleted, and
    /// then reads again. Confined to tasks run by [Watches#execute].
    private final class Observer implements GrpcHandler, WatchReceiver {
        private final GrpcCall call;
        private final Runnable resume = () -> watches.execute(this::resumeWatch);
        private Bytes name = Bytes.EMPTY;
        private @Nullable Watch watch;
        /// The last reported value of the current leader, null if there is no leader.
        private @Nullable KeyValue leader;
        /// Whether responses are still on their way to the client.
        private boolean sending;
        private boolean cancelled;

        Observer(GrpcCall call) {
            this.call = call;
        }

        @Override
        public void message(byte[] message) throws InvalidProtocolBufferException {
            Bytes requested = Messages.bytes(EtcdApi.LeaderRequest.parseFrom(message).getName());
            watches.execute(() -> {
                name = requested;
                readLeader();
            });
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
            requests.read(true, CallReply.of(call, view -> {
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
            watch = watches.watch(new WatchRequest(OwnerQueue.queueKeys(name), revision + 1), this);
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
