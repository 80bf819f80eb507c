package dev.raftd.server.http;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.LeaseRequest;
import dev.raftd.api.LeaseResponse;
import dev.raftd.api.LeasesResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.server.kv.Command;
import dev.raftd.server.kv.Lease;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.CommandResult;
import dev.raftd.server.replica.Requests;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// Lease operations: grant, list, show, keep alive, revoke. Requests that return the remaining TTL are forwarded to the leader.
final class LeaseEndpoint {
    private static final long TTL_SECONDS_MAX = 9_000_000_000L;
    /// Approximate size as JSON.
    private static final long LEASE_BYTES = 50;

    private final ObjectReader grantRequests = JsonBodies.reader(LeaseRequest.class)
            .without(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
    private final ObjectWriter leaseWriter = JsonBodies.writer(LeaseResponse.class);
    private final ObjectWriter leaseListWriter = JsonBodies.writer(LeasesResponse.class);
    private final ObjectWriter revisionWriter = JsonBodies.writer(RevisionResponse.class);
    private final Requests requests;
    private final LeaderProxy proxy;

    LeaseEndpoint(Requests requests, LeaderProxy proxy) {
        this.requests = requests;
        this.proxy = proxy;
    }

    void grant(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        LeaseRequest body = JsonBodies.read(grantRequests, request.body());
        if (body.ttlSeconds() < 1 || body.ttlSeconds() > TTL_SECONDS_MAX) {
            throw BadRequestException
                    .invalid("ttlSeconds is " + body.ttlSeconds() + "; it must be a number from 1 to " + TTL_SECONDS_MAX);
        }
        long ttl = Math.max(body.ttlSeconds(), requests.leaseSecondsMin());
        long id = LeaseIds.parse(body.id(), ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
        requests.write(new Command.GrantLease(id, ttl), null, exchange.reply((CommandResult done) -> TxnEndpoint.ifApplied(exchange, done,
                applied -> exchange.json(leaseWriter, new LeaseResponse(LeaseIds.text(id), ttl, ttl, List.of())))));
    }

    void list(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        requests.read(false, exchange.reply(store -> {
            List<Lease> all;
            try (store) {
                all = store.leases();
            }
            exchange.json(leaseListWriter, all.size() * LEASE_BYTES, () -> new LeasesResponse(
                    all.stream().map(l -> new LeasesResponse.GrantedLease(LeaseIds.text(l.id()), l.ttlSeconds())).toList()));
        }));
    }

    void show(ClientRequest request, Exchange exchange) throws BadRequestException {
        respondWithTtl(request, exchange, false);
    }

    void keepAlive(ClientRequest request, Exchange exchange) throws BadRequestException {
        respondWithTtl(request, exchange, true);
    }

    private void respondWithTtl(ClientRequest request, Exchange exchange, boolean renew) throws BadRequestException {
        request.query();
        long id = id(request);
        proxy.atLeaderWithRetry(requests, request, exchange, () -> requests.lease(id, renew, exchange.reply((LeaseTime time) -> {
            if (time == null) {
                exchange.problem(ErrorCode.LEASE_NOT_FOUND, "lease " + LeaseIds.text(id) + " does not exist or has expired");
                return;
            }
            if (renew) {
                // without the keys, a renewal never fails for lack of memory
                exchange.json(leaseWriter, response(time, List.of()));
            } else {
                requests.read(true, exchange.reply(store -> respondWithKeys(time, store, exchange)));
            }
        })));
    }

    private void respondWithKeys(LeaseTime time, StoreView store, Exchange exchange) {
        boolean accepted = exchange.json(leaseWriter, store.leaseKeysSizeBytes(time.id()), () -> {
            try (store) {
                return response(time, store.leaseKeys(time.id()));
            }
        });
        if (!accepted) {
            store.close();
        }
    }

    private static LeaseResponse response(LeaseTime time, List<Bytes> keys) {
        return new LeaseResponse(LeaseIds.text(time.id()), time.grantedSeconds(), time.remainingSeconds(), keys);
    }

    void revoke(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        requests.write(new Command.RevokeLease(id(request)), null,
                exchange.reply((CommandResult done) -> TxnEndpoint.ifApplied(exchange, done,
                        applied -> exchange.json(revisionWriter, new RevisionResponse(applied.revision())))));
    }

    private static long id(ClientRequest request) throws BadRequestException {
        String text = request.path().substring(Paths.LEASES.length() + 1);
        int slash = text.indexOf('/');
        return LeaseIds.parse(slash < 0 ? text : text.substring(0, slash), 0);
    }
}
