package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.LeaseBatchRequest;
import dev.raftd.api.LeaseBatchResponse;
import dev.raftd.api.LeaseRequest;
import dev.raftd.api.LeaseResponse;
import dev.raftd.api.LeasesResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.access.gate.LeaseGate;
import dev.raftd.server.access.gate.RequestLimits;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.LeaderProxy;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.CommandResult;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Lease operations: grant, list, show, keep alive, revoke. Requests that return the remaining TTL are forwarded to the leader.
final class LeaseEndpoint {
    private final ObjectReader grantRequests = JsonBodies.reader(LeaseRequest.class)
            .without(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
    private final ObjectReader batchRequests = JsonBodies.reader(LeaseBatchRequest.class);
    private final ObjectWriter batchWriter = JsonBodies.writer(LeaseBatchResponse.class);
    private final ObjectWriter leaseWriter = JsonBodies.writer(LeaseResponse.class);
    private final ObjectWriter leaseListWriter = JsonBodies.writer(LeasesResponse.class);
    private final ObjectWriter revisionWriter = JsonBodies.writer(RevisionResponse.class);
    private final Gate gate;

    LeaseEndpoint(Gate gate) {
        this.gate = gate;
    }

    void grant(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        LeaseRequest body = JsonBodies.read(grantRequests, request.body());
        gate.leases().grant(exchange.caller(), LeaseIds.parse(body.id(), 0), ttlSeconds(body),
                exchange.reply(
                        (LeaseGate.Grant grant) -> TxnEndpoint.ifApplied(exchange, grant.done(), applied -> exchange.json(leaseWriter,
                                new LeaseResponse(LeaseIds.text(grant.id()), grant.ttlSeconds(), grant.ttlSeconds(), List.of())))));
    }

    private static long ttlSeconds(LeaseRequest lease) throws BadRequestException {
        if (lease.ttlSeconds() < 1) {
            throw BadRequestException
                    .invalid("ttlSeconds is " + lease.ttlSeconds() + "; it must be a number from 1 to " + RequestLimits.LEASE_SECONDS_MAX);
        }
        return lease.ttlSeconds();
    }

    void grantBatch(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        List<LeaseRequest> leases = JsonBodies.<LeaseBatchRequest>read(batchRequests, request.body()).leases();
        if (leases == null || leases.isEmpty() || leases.size() > LeaseBatchRequest.LEASES_MAX) {
            throw BadRequestException.invalid("the request has " + (leases == null ? 0 : leases.size()) + " leases; it must have 1 to "
                    + LeaseBatchRequest.LEASES_MAX);
        }
        Map<Long, Long> ttlSeconds = new LinkedHashMap<>();
        for (LeaseRequest lease : leases) {
            if (lease == null || lease.id() == null) {
                throw BadRequestException.invalid("a lease has no id; give each one an id, or grant it with POST " + Paths.LEASES);
            }
            ttlSeconds.putIfAbsent(LeaseIds.parse(lease.id(), 0), ttlSeconds(lease));
        }
        gate.leases().grantMissing(exchange.caller(), ttlSeconds, exchange.reply(
                (List<Long> failed) -> exchange.json(batchWriter, new LeaseBatchResponse(failed.stream().map(LeaseIds::text).toList()))));
    }

    void list(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.leases().list(exchange.caller(), false, exchange.reply(leases -> exchange.respond(JsonBodies.MEDIA_TYPE,
                leases.body((revision, all, out) -> leaseListWriter.writeValue(out, new LeasesResponse(
                        all.stream().map(l -> new LeasesResponse.GrantedLease(LeaseIds.text(l.id()), l.ttlSeconds())).toList()))))));
    }

    void show(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        long id = id(request);
        Reply<@Nullable LeaseTime> reply = ifFound(id, exchange,
                time -> gate.leases().keys(exchange.caller(), id, exchange.reply(keys -> exchange.respond(JsonBodies.MEDIA_TYPE,
                        keys.body((revision, all, out) -> leaseWriter.writeValue(out, response(time, all)))))));
        LeaderProxy.atLeaderWithRetry(gate, request, exchange, () -> gate.leases().timeToLive(exchange.caller(), id, reply));
    }

    /// The response has no keys, so that a renewal never fails for lack of memory.
    void keepAlive(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        long id = id(request);
        var _ = gate.renewals().renew(exchange.caller(), id,
                ifFound(id, exchange, time -> exchange.json(leaseWriter, response(time, List.of()))));
    }

    private static Reply<@Nullable LeaseTime> ifFound(long id, Exchange exchange, Consumer<LeaseTime> respond) {
        return exchange.reply((LeaseTime time) -> {
            if (time == null) {
                exchange.problem(ErrorCode.LEASE_NOT_FOUND, "lease " + LeaseIds.text(id) + " does not exist or has expired");
            } else {
                respond.accept(time);
            }
        });
    }

    private static LeaseResponse response(LeaseTime time, List<Bytes> keys) {
        return new LeaseResponse(LeaseIds.text(time.id()), time.grantedSeconds(), time.remainingSeconds(), keys);
    }

    void revoke(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.leases().revoke(exchange.caller(), id(request),
                exchange.reply((CommandResult done) -> TxnEndpoint.ifApplied(exchange, done,
                        applied -> exchange.json(revisionWriter, new RevisionResponse(applied.revision())))));
    }

    private static long id(ClientRequest request) throws BadRequestException {
        String text = request.path().substring(Paths.LEASES.length() + 1);
        int slash = text.indexOf('/');
        return LeaseIds.parse(slash < 0 ? text : text.substring(0, slash), 0);
    }
}
