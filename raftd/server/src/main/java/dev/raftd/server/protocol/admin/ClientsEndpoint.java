package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.ClientsMerge;
import dev.raftd.api.ClientsResponse;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Member;
import dev.raftd.api.Paths;
import dev.raftd.server.access.accounting.Accounts;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Query;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Serves who loads the cluster and who changed a key: this member's records, merged with those of the others.
final class ClientsEndpoint {
    private static final String WINDOW = "window";
    private static final String KEY = "key";
    private static final String BEFORE = "before";
    private static final Map<String, Accounts.Window> WINDOWS = Map.of("minute", Accounts.Window.MINUTE, "hour", Accounts.Window.HOUR);
    /// Keeps the response of a member small enough to forward.
    private static final int AUTHORS_MAX = 1_000;

    private final ObjectWriter clientsWriter = JsonBodies.writer(ClientsResponse.class);
    private final ObjectWriter authorsWriter = JsonBodies.writer(ChangeAuthors.class);
    private final Gate gate;
    private final PeerSurvey<ClientsResponse> peerClients;
    private final PeerSurvey<ChangeAuthors> peerAuthors;

    ClientsEndpoint(HttpConfig config, Gate gate) {
        this.gate = gate;
        peerClients = new PeerSurvey<>(config, gate, ClientsResponse.class);
        peerAuthors = new PeerSurvey<>(config, gate, ChangeAuthors.class);
    }

    void clients(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query(WINDOW, Paths.LOCAL);
        String name = Objects.requireNonNullElse(query.text(WINDOW), "minute");
        Accounts.Window window = WINDOWS.get(name);
        if (window == null) {
            throw query.invalidValue(WINDOW, "minute or hour");
        }
        gate.workload().clients(exchange.caller(), window,
                merged(exchange, query, Paths.CLIENTS + "?window=" + name, peerClients, ClientsMerge::ofMembers, clientsWriter));
    }

    void authors(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query(KEY, BEFORE, Paths.LOCAL);
        Bytes key = query.bytes(KEY);
        if (key == null || key.isEmpty()) {
            throw new BadRequestException(ErrorCode.KEY_EMPTY, "parameter key is missing");
        }
        long before = query.number(BEFORE, Long.MAX_VALUE, 1);
        gate.workload().authors(exchange.caller(), key, before,
                merged(exchange, query, request.target(), peerAuthors, ClientsEndpoint::newest, authorsWriter));
    }

    private static ChangeAuthors newest(List<ChangeAuthors> parts, List<Long> missing) {
        List<ChangeAuthor> all = parts.stream().flatMap(part -> part.changes().stream())
                .sorted(Comparator.comparingLong(ChangeAuthor::revision)).toList();
        List<ChangeAuthor> page = all.subList(Math.max(0, all.size() - AUTHORS_MAX), all.size());
        // a full page may be the part of one member, which has cut it already
        return new ChangeAuthors(page, missing, page.size() == AUTHORS_MAX ? page.getFirst().revision() : null);
    }

    /// A reply for this member's part, which adds those of the others unless the request is local.
    private static <T> Reply<T> merged(Exchange exchange, Query query, String target, PeerSurvey<T> peers,
            BiFunction<List<T>, List<Long>, T> merge, ObjectWriter writer) throws BadRequestException {
        if (query.flag(Paths.LOCAL) || exchange.caller().isForwarded()) {
            return exchange.reply((T own) -> send(exchange, writer, () -> merge.apply(List.of(own), List.of())));
        }
        return exchange.reply((T own) -> peers.ask(exchange.caller(), target,
                exchange.reply((List<PeerAnswer<Member, T>> answers) -> send(exchange, writer,
                        () -> merge.apply(Stream.concat(Stream.of(own), PeerSurvey.documents(answers).stream()).toList(),
                                PeerSurvey.missing(answers))))));
    }

    private static void send(Exchange exchange, ObjectWriter writer, Supplier<?> document) {
        exchange.encode(JsonBodies.MEDIA_TYPE, () -> JsonBodies.bytes(writer, document.get()));
    }
}
