package dev.raftd.server.protocol.etcd;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcHandler;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcRoute;
import dev.raftd.server.store.kv.Lease;
import java.util.Comparator;
import java.util.Map;

/// etcd's `Lease` service. Only the leader knows the remaining time of a lease, so other members forward the requests that need it.
final class LeaseService {
    private static final Parser<EtcdApi.LeaseKeepAliveRequest> KEEP_ALIVE = DiscardUnknownFieldsParser
            .wrap(EtcdApi.LeaseKeepAliveRequest.parser());

    private final Gate gate;
    private final Headers headers;

    LeaseService(Gate gate, Headers headers) {
        this.gate = gate;
        this.headers = headers;
    }

    Map<String, GrpcRoute> methods() {
        return Map.of(
                "/etcdserverpb.Lease/LeaseGrant",
                new GrpcRoute(Access.IDENTITY, GrpcMethod.unary(EtcdApi.LeaseGrantRequest.parser(), this::grant)),
                "/etcdserverpb.Lease/LeaseRevoke",
                new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.LeaseRevokeRequest.parser(), this::revoke)),
                "/etcdserverpb.Lease/LeaseKeepAlive",
                new GrpcRoute(Access.KEYS, new GrpcMethod.EachRequest(KeepAlive::new)),
                "/etcdserverpb.Lease/LeaseTimeToLive",
                new GrpcRoute(Access.IDENTITY,
                        new GrpcMethod.AtLeader(GrpcMethod.unary(EtcdApi.LeaseTimeToLiveRequest.parser(), this::timeToLive),
                                () -> headers.rewriter(headers.now()), true)),
                "/etcdserverpb.Lease/LeaseLeases",
                new GrpcRoute(Access.KEYS, GrpcMethod.unary(EtcdApi.LeaseLeasesRequest.parser(), this::list)));
    }

    private void grant(EtcdApi.LeaseGrantRequest request, GrpcCall call) {
        gate.leases().grant(call.caller(), request.getID(), request.getTTL(), CallReply.of(call, grant -> call.respond(
                EtcdApi.LeaseGrantResponse.newBuilder().setHeader(headers.at(KvService.applied(grant.done().result()).revision()))
                        .setID(grant.id())
                        .setTTL(grant.ttlSeconds()).build())));
    }

    private void revoke(EtcdApi.LeaseRevokeRequest request, GrpcCall call) {
        gate.leases().revoke(call.caller(), request.getID(), CallReply.of(call, done -> call
                .respond(EtcdApi.LeaseRevokeResponse.newBuilder().setHeader(headers.at(KvService.applied(done.result()).revision()))
                        .build())));
    }

    /// One renewal. For a lease that does not exist, the response has a TTL of 0, as in etcd.
    private final class KeepAlive implements GrpcHandler {
        private final GrpcCall call;
        private Runnable cancel = () -> {};

        KeepAlive(GrpcCall call) {
            this.call = call;
        }

        @Override
        public void message(byte[] request) throws InvalidProtocolBufferException {
            long id = KEEP_ALIVE.parseFrom(request).getID();
            // create the header before the renewal, so that a lease is never confirmed at a revision in which it was already revoked
            EtcdApi.ResponseHeader header = headers.now();
            cancel = gate.renewals().renew(call.caller(), id, CallReply.of(call, time -> call.respond(EtcdApi.LeaseKeepAliveResponse
                    .newBuilder().setHeader(header).setID(id).setTTL(time == null ? 0 : time.grantedSeconds()).build())));
        }

        @Override
        public void cancelled() {
            cancel.run();
        }
    }

    private void timeToLive(EtcdApi.LeaseTimeToLiveRequest request, GrpcCall call) {
        gate.leases().timeToLive(call.caller(), request.getID(), CallReply.of(call, time -> {
            EtcdApi.LeaseTimeToLiveResponse.Builder response = EtcdApi.LeaseTimeToLiveResponse.newBuilder().setID(request.getID())
                    .setTTL(-1);
            if (time != null) {
                response.setTTL(time.remainingSeconds()).setGrantedTTL(time.grantedSeconds());
            }
            if (time == null || !request.getKeys()) {
                call.respond(response.setHeader(headers.now()).build());
                return;
            }
            gate.leases().keys(call.caller(), time.id(), CallReply.of(call, keys -> call.stream(keys.body((revision, all, out) -> {
                all.forEach(key -> response.addKeys(Messages.string(key)));
                call.messages(out).send(response.setHeader(headers.at(revision)).build());
            }))));
        }));
    }

    /// etcd sorts the leases by expiry, which only the leader knows. The granted time to live and the order of the grants approximate it.
    private void list(EtcdApi.LeaseLeasesRequest request, GrpcCall call) {
        // as in etcd, this reads the member's own state and needs no leader
        gate.leases().list(call.caller(), true, CallReply.of(call, leases -> call.stream(leases.body((revision, all, out) -> {
            EtcdApi.LeaseLeasesResponse.Builder response = EtcdApi.LeaseLeasesResponse.newBuilder().setHeader(headers.at(revision));
            all.stream().sorted(Comparator.comparingLong(Lease::ttlSeconds).thenComparingLong(Lease::grantIndex))
                    .forEach(lease -> response.addLeases(EtcdApi.LeaseStatus.newBuilder().setID(lease.id())));
            call.messages(out).send(response.build());
        }))));
    }
}
