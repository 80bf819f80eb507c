package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.LeaderProxy;
import dev.raftd.server.protocol.http.Query;
import dev.raftd.server.store.kv.FollowCommand.Promote;
import dev.raftd.server.store.kv.FollowCommand.RequestSwitch;

/// Verifies, switches and promotes a copy.
final class FollowEndpoint {
    private final ObjectWriter requested = JsonBodies.writer(FollowStatus.VerifyRequested.class);
    private final ObjectWriter switching = JsonBodies.writer(FollowStatus.SwitchRequested.class);
    private final ObjectWriter revision = JsonBodies.writer(RevisionResponse.class);
    private final Gate gate;

    FollowEndpoint(Gate gate) {
        this.gate = gate;
    }

    void verify(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.follow().verify(exchange.caller(), exchange.reply(requested));
    }

    void forward(ClientRequest request, Exchange exchange) throws BadRequestException {
        boolean isOn = !request.query(Paths.OFF).flag(Paths.OFF);
        Reply<RevisionResponse> reply = exchange.reply(revision);
        LeaderProxy.atLeaderWithRetry(gate, request, exchange, () -> gate.follow().forward(exchange.caller(), isOn, reply));
    }

    void requestSwitch(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query(Paths.DRY_RUN, Paths.SKIP_CLIENT_CHECK, Paths.PAUSE_MILLIS);
        boolean isDryRun = query.flag(Paths.DRY_RUN);
        boolean skipsClients = query.flag(Paths.SKIP_CLIENT_CHECK);
        long pauseMillis = query.number(Paths.PAUSE_MILLIS, RequestSwitch.PAUSE_MILLIS_DEFAULT, 1, RequestSwitch.PAUSE_MILLIS_MAX);
        Reply<FollowStatus.SwitchRequested> reply = exchange.reply(switching);
        LeaderProxy.atLeader(gate, request, exchange,
                () -> gate.follow().requestSwitch(exchange.caller(), isDryRun, skipsClients, pauseMillis, reply));
    }

    void finish(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query(Paths.DRY_RUN, Paths.FORCE);
        boolean isDryRun = query.flag(Paths.DRY_RUN);
        boolean isForced = query.flag(Paths.FORCE);
        LeaderProxy.atLeader(gate, request, exchange,
                () -> gate.follow().finish(exchange.caller(), isDryRun, isForced, exchange.reply(revision)));
    }

    void promote(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query(Paths.DRY_RUN, Paths.FORCE, Paths.BUMP_REVISION);
        Promote command = new Promote(query.number(Paths.BUMP_REVISION, Promote.REVISIONS_DEFAULT, 1, Promote.REVISIONS_MAX));
        boolean isDryRun = query.flag(Paths.DRY_RUN);
        boolean isForced = query.flag(Paths.FORCE);
        LeaderProxy.atLeader(gate, request, exchange,
                () -> gate.follow().promote(exchange.caller(), command, isDryRun, isForced, exchange.reply(revision)));
    }
}
