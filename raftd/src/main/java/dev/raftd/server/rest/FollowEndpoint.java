package dev.raftd.server.rest;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.Paths;
import dev.raftd.api.RevisionResponse;
import dev.raftd.server.gate.Gate;
import dev.raftd.server.http.BadRequestException;
import dev.raftd.server.http.ClientRequest;
import dev.raftd.server.http.Exchange;
import dev.raftd.server.http.JsonBodies;
import dev.raftd.server.http.LeaderProxy;
import dev.raftd.server.http.Query;
import dev.raftd.server.kv.FollowCommand.Promote;

/// Verifies and promotes a copy.
final class FollowEndpoint {
    private final ObjectWriter requested = JsonBodies.writer(FollowStatus.VerifyRequested.class);
    private final ObjectWriter revision = JsonBodies.writer(RevisionResponse.class);
    private final Gate gate;

    FollowEndpoint(Gate gate) {
        this.gate = gate;
    }

    void verify(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.follow().verify(exchange.caller(), exchange.reply(requested));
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
