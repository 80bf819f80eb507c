package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.SpaceResponse;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.insight.space.SpaceQuery;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Query;
import java.util.Objects;

/// Serves the sizes of the store's prefixes as a tree.
final class SpaceEndpoint {
    private static final int DEPTH_DEFAULT = 2;
    private static final int LIMIT_DEFAULT = 10;

    private final ObjectWriter writer = JsonBodies.writer(SpaceResponse.class);
    private final Gate gate;

    SpaceEndpoint(Gate gate) {
        this.gate = gate;
    }

    void space(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("prefix", "depth", "limit");
        SpaceQuery asked = new SpaceQuery(Objects.requireNonNullElse(query.bytes("prefix"), Bytes.EMPTY),
                (int) query.number("depth", DEPTH_DEFAULT, 0, SpaceQuery.DEPTH_MAX),
                query.limit("limit", LIMIT_DEFAULT, SpaceQuery.LIMIT_MAX));
        gate.space().report(exchange.caller(), asked,
                exchange.reply((SpaceResponse tree) -> exchange.encode(JsonBodies.MEDIA_TYPE, () -> JsonBodies.bytes(writer, tree))));
    }
}
