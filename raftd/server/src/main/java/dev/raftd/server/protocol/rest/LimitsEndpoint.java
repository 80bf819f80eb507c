package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.Limit;
import dev.raftd.api.LimitsResponse;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Query;
import org.jspecify.annotations.Nullable;

/// Lists, sets and removes the limits on clients and prefixes.
final class LimitsEndpoint {
    private final ObjectReader reader = JsonBodies.reader(Limit.class).without(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES);
    private final ObjectWriter writer = JsonBodies.writer(LimitsResponse.class);
    private final Gate gate;

    LimitsEndpoint(Gate gate) {
        this.gate = gate;
    }

    void list(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.clientLimits().list(exchange.caller(), exchange.reply(writer));
    }

    void set(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        // ignoring usedBytes lets a client send back an item of the list
        Limit limit = JsonBodies.<Limit>read(reader, request.body()).withUsedBytes(null);
        requireValid(limit.fault());
        gate.clientLimits().set(exchange.caller(), limit, exchange.reply(writer));
    }

    void remove(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("client", "agent", "prefix");
        Limit selector = new Limit(text(query, "client"), text(query, "agent"), query.bytes("prefix"), null, null, null, null);
        requireValid(selector.selectorFault());
        gate.clientLimits().remove(exchange.caller(), selector, exchange.reply(writer));
    }

    private static @Nullable String text(Query query, String name) throws BadRequestException {
        Bytes bytes = query.bytes(name);
        String text = bytes == null ? null : bytes.asUtf8();
        if (bytes != null && text == null) {
            throw query.invalidValue(name, "UTF-8");
        }
        return text;
    }

    private static void requireValid(@Nullable String fault) throws BadRequestException {
        if (fault != null) {
            throw BadRequestException.invalid(fault);
        }
    }
}
