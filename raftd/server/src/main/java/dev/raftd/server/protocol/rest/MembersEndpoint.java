package dev.raftd.server.protocol.rest;

import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.ChangePreview;
import dev.raftd.api.MemberAddRequest;
import dev.raftd.api.MemberReplaceRequest;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.TransferRequest;
import dev.raftd.api.TransferResponse;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.LeaderProxy;
import dev.raftd.server.protocol.http.Query;
import dev.raftd.server.store.members.MemberChange;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Membership operations: list, add, replace, promote, remove, transfer leadership. Leader-only operations are forwarded to the leader.
final class MembersEndpoint {
    /// Wildcard addresses. A member can listen on them, but its peers cannot connect to them.
    private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "[::]");

    private final ObjectReader addReader = JsonBodies.reader(MemberAddRequest.class);
    private final ObjectReader transferReader = JsonBodies.reader(TransferRequest.class);
    private final ObjectReader replaceReader = JsonBodies.reader(MemberReplaceRequest.class);
    private final ObjectWriter previewWriter = JsonBodies.writer(ChangePreview.class);
    private final ObjectWriter membersWriter = JsonBodies.writer(MembersResponse.class);
    private final ObjectWriter transferWriter = JsonBodies.writer(TransferResponse.class);
    private final Gate gate;

    MembersEndpoint(Gate gate) {
        this.gate = gate;
    }

    void list(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.members().list(exchange.caller(), exchange.reply(membersWriter));
    }

    void add(ClientRequest request, Exchange exchange) throws BadRequestException {
        MemberAddRequest add = JsonBodies.read(addReader, request.body());
        requireMemberId(add.id());
        change(request, exchange, new MemberChange.Add(add.id(), url(add.peerUrl()), add.learner()));
    }

    void replace(ClientRequest request, Exchange exchange) throws BadRequestException {
        MemberReplaceRequest replace = JsonBodies.read(replaceReader, request.body());
        requireMemberId(replace.id());
        change(request, exchange, new MemberChange.Replace(memberId(request), replace.id(), url(replace.peerUrl())));
    }

    void promote(ClientRequest request, Exchange exchange) throws BadRequestException {
        change(request, exchange, new MemberChange.Promote(memberId(request)));
    }

    void remove(ClientRequest request, Exchange exchange) throws BadRequestException {
        change(request, exchange, new MemberChange.Remove(memberId(request)));
    }

    private void change(ClientRequest request, Exchange exchange, MemberChange change) throws BadRequestException {
        Query query = request.query(Paths.FORCE, Paths.DRY_RUN);
        boolean force = query.flag(Paths.FORCE);
        if (query.flag(Paths.DRY_RUN)) {
            atLeader(request, exchange, () -> gate.members().preview(exchange.caller(), change, exchange.reply(previewWriter)));
        } else {
            atLeader(request, exchange, () -> gate.members().change(exchange.caller(), change, force, exchange.reply(membersWriter)));
        }
    }

    void transfer(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        TransferRequest transfer = JsonBodies.read(transferReader, request.body());
        if (transfer.to() != null) {
            requireMemberId(transfer.to());
        }
        long to = Objects.requireNonNullElse(transfer.to(), 0L);
        atLeader(request, exchange, () -> gate.members().transfer(exchange.caller(), to, exchange.reply(transferWriter)));
    }

    private void atLeader(ClientRequest request, Exchange exchange, Runnable serveLocally) {
        LeaderProxy.atLeader(gate, request, exchange, serveLocally);
    }

    private static long memberId(ClientRequest request) throws BadRequestException {
        String text = request.path().substring(Paths.MEMBERS.length() + 1);
        int slash = text.indexOf('/');
        String id = slash < 0 ? text : text.substring(0, slash);
        try {
            long member = Long.parseLong(id);
            requireMemberId(member);
            return member;
        } catch (NumberFormatException e) {
            throw badId(id);
        }
    }

    private static BadRequestException badId(String id) {
        return BadRequestException
                .invalid("member id " + BadRequestException.quoted(id) + " is invalid; it must be a number from 1 to 2^63-1");
    }

    private static void requireMemberId(long member) throws BadRequestException {
        if (member < 1) {
            throw badId(Long.toString(member));
        }
    }

    private static String url(@Nullable String text) throws BadRequestException {
        try {
            // URI rejects host names with underscores, which are common in container networks
            URI url = new URI(text == null ? "" : text.replace('_', 'a'));
            boolean hasNoPath = url.getRawPath() != null && (url.getRawPath().isEmpty() || url.getRawPath().equals("/"));
            boolean hasHostAndPort = url.getHost() != null && url.getPort() >= 1 && url.getPort() <= 65_535;
            if (("http".equals(url.getScheme()) || "https".equals(url.getScheme())) && hasHostAndPort && hasNoPath
                    && url.getRawQuery() == null && url.getRawUserInfo() == null
                    && url.getRawFragment() == null && !WILDCARDS.contains(url.getHost())) {
                return String.valueOf(text);
            }
        } catch (URISyntaxException e) {
            // reported below like any other invalid URL
        }
        throw BadRequestException.invalid("peerUrl is " + (text == null ? "missing" : BadRequestException.quoted(text))
                + "; it must be http://HOST:PORT or https://HOST:PORT, an address that the other members can reach");
    }
}
