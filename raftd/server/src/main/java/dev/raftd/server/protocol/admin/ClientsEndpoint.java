package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.ChangeAuthors.ChangeAuthor;
import dev.raftd.api.ChangeAuthors;
import dev.raftd.api.ClientsMerge;
import dev.raftd.api.ClientsResponse;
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
import dev.raftd.server.store.kv.KeyRange;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Serves who loads the cluster and who changed a key: this member's records, merged with those of the others.
final class ClientsEndpoint {
    private static final String WINDOW = "window";
    private static final String KEY = "key";
    private static final String BEFORE = "before";
    private static final String REVISIONS = "revisions";
    /// Members not to ask, so that a silent one delays only the first of many requests.
    private static final String EXCEPT = "except";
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
        Query query = request.query(KEY, "prefix", BEFORE, REVISIONS, EXCEPT, Paths.LOCAL);
        KeyRange keys = ChangesEndpoint.keys(query);
        Set<Long> revisions = numbers(query, REVISIONS);
        if (revisions.isEmpty() && !keys.isSingle()) {
            throw BadRequestException.invalid("parameter prefix needs parameter revisions");
        }
        long before = query.number(BEFORE, Long.MAX_VALUE, 1);
        Reply<ChangeAuthors> reply = merged(exchange, query, request.target(), peerAuthors, ClientsEndpoint::newest, authorsWriter);
        if (revisions.isEmpty()) {
            gate.workload().authors(exchange.caller(), keys.from(), before, reply);
        } else {
            gate.workload().authors(exchange.caller(), keys, revisions, reply);
        }
    }

    private static Set<Long> numbers(Query query, String name) throws BadRequestException {
        String text = query.text(name);
        try {
            Set<Long> numbers = text == null
                    ? Set.of()
                    : Stream.of(text.split(",", -1)).map(Long::parseUnsignedLong).collect(Collectors.toSet());
            if (numbers.size() < AUTHORS_MAX) {
                return numbers;
            }
        } catch (NumberFormatException e) {
            // reported below
        }
        throw query.invalidValue(name, "fewer than " + AUTHORS_MAX + " numbers with commas between them");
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
        Set<Long> except = numbers(query, EXCEPT);
        return exchange.reply((T own) -> peers.ask(exchange.caller(), target, except,
                exchange.reply((List<PeerAnswer<Member, T>> answers) -> send(exchange, writer,
                        () -> merge.apply(Stream.concat(Stream.of(own), PeerSurvey.documents(answers).stream()).toList(),
                                PeerSurvey.missing(answers))))));
    }

    private static void send(Exchange exchange, ObjectWriter writer, Supplier<?> document) {
        exchange.encode(JsonBodies.MEDIA_TYPE, () -> JsonBodies.bytes(writer, document.get()));
    }
}
