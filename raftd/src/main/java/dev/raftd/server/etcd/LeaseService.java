package dev.raftd.server.etcd;

import dev.raftd.api.Bytes;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.http.GrpcMethod;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.Lease;
import dev.raftd.server.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.Requests;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// etcd's `Lease` service. Only the leader knows the remaining time of a lease, so other members forward the requests that need it.
final class LeaseService {
    private static final long TTL_SECONDS_MAX = 9_000_000_000L;

    private final Requests requests;
    private final Headers headers;

    LeaseService(Requests requests, Headers headers) {
        this.requests = requests;
        this.headers = headers;
    }

    Map<String, GrpcMethod> methods() {
        return Map.of(
                "/etcdserverpb.Lease/LeaseGrant", GrpcMethod.unary(EtcdApi.LeaseGrantRequest.parser(), this::grant),
                "/etcdserverpb.Lease/LeaseRevoke", GrpcMethod.unary(EtcdApi.LeaseRevokeRequest.parser(), this::revoke),
                "/etcdserverpb.Lease/LeaseKeepAlive",
                new GrpcMethod.EachAtLeader<>(EtcdApi.LeaseKeepAliveRequest.parser(), this::keepAlive,
                        () -> headers.rewriter(headers.now())),
                "/etcdserverpb.Lease/LeaseTimeToLive",
                new GrpcMethod.AtLeader(GrpcMethod.unary(EtcdApi.LeaseTimeToLiveRequest.parser(), this::timeToLive),
                        () -> headers.rewriter(headers.now()), true),
                "/etcdserverpb.Lease/LeaseLeases", GrpcMethod.unary(EtcdApi.LeaseLeasesRequest.parser(), this::list));
    }

    private void grant(EtcdApi.LeaseGrantRequest request, GrpcCall call) {
        if (request.getTTL() > TTL_SECONDS_MAX) {
            call.end(EtcdErrors.LEASE_TTL_TOO_LARGE);
            return;
        }
        long id = request.getID() == 0 ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE) : request.getID();
        long ttl = Math.max(request.getTTL(), requests.leaseSecondsMin());
        requests.write(new Command.GrantLease(id, ttl), null, CallReply.of(call, done -> call.respond(
                EtcdApi.LeaseGrantResponse.newBuilder().setHeader(headers.at(KvService.applied(done.result()).revision())).setID(id)
                        .setTTL(ttl).build())));
    }

    private void revoke(EtcdApi.LeaseRevokeRequest request, GrpcCall call) {
        requests.write(new Command.RevokeLease(request.getID()), null, CallReply.of(call, done -> call
                .respond(EtcdApi.LeaseRevokeResponse.newBuilder().setHeader(headers.at(KvService.applied(done.result()).revision()))
                        .build())));
    }

    /// For a lease that does not exist, the response has a TTL of 0, as in etcd.
    private void keepAlive(EtcdApi.LeaseKeepAliveRequest request, GrpcCall call) {
        // create the header before the renewal, so that a lease is never confirmed at a revision in which it was already revoked
        EtcdApi.ResponseHeader header = headers.now();
        requests.lease(request.getID(), true, CallReply.of(call, time -> call.respond(EtcdApi.LeaseKeepAliveResponse.newBuilder()
                .setHeader(header)
                .setID(request.getID())
                .setTTL(time == null ? 0 : time.grantedSeconds())
                .build())));
    }

    private void timeToLive(EtcdApi.LeaseTimeToLiveRequest request, GrpcCall call) {
        requests.lease(request.getID(), false, CallReply.of(call, time -> requests.read(true, CallReply.of(call, view -> {
            try (view) {
                EtcdApi.LeaseTimeToLiveResponse.Builder response = EtcdApi.LeaseTimeToLiveResponse.newBuilder()
                        .setHeader(headers.at(view.revision()))
                        .setID(request.getID());
                call.respond(time == null
                        ? response.setTTL(-1).build()
                        : withLeaseDetails(response, time, request.getKeys() ? view.leaseKeys(time.id()) : null));
            }
        }))));
    }

    private static EtcdApi.LeaseTimeToLiveResponse withLeaseDetails(EtcdApi.LeaseTimeToLiveResponse.Builder response, LeaseTime time,
            @Nullable List<Bytes> keys) {
        if (keys != null) {
            keys.forEach(key -> response.addKeys(Messages.string(key)));
        }
        return response.setTTL(time.remainingSeconds()).setGrantedTTL(time.grantedSeconds()).build();
    }

    /// etcd sorts the leases by expiry, which only the leader knows. The granted time to live and the order of the grants approximate it.
    private void list(EtcdApi.LeaseLeasesRequest request, GrpcCall call) {
        // as in etcd, this reads the member's own state and needs no leader
        requests.read(true, CallReply.of(call, view -> {
            try (view) {
                EtcdApi.LeaseLeasesResponse.Builder response = EtcdApi.LeaseLeasesResponse.newBuilder()
                        .setHeader(headers.at(view.revision()));
                view.leases().stream().sorted(Comparator.comparingLong(Lease::ttlSeconds).thenComparingLong(Lease::grantIndex))
                        .forEach(lease -> response.addLeases(EtcdApi.LeaseStatus.newBuilder().setID(lease.id())));
                call.respond(response.build());
            }
        }));
    }
}
