package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.Member;
import dev.raftd.api.Paths;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.stream.Stream;

/// Serves the diagnosis and the incidents of all members, for clients that can reach only this one.
final class OverviewEndpoint {
    /// @param missing the members that were asked, but did not answer
    record ClusterIncidents(List<IncidentsResponse> members, List<Long> missing) {}

    private final ObjectWriter overviewWriter = JsonBodies.writer(Overview.class);
    private final ObjectWriter incidentsWriter = JsonBodies.writer(ClusterIncidents.class);
    private final Gate gate;
    private final PeerSurvey<Evidence> evidence;
    private final PeerSurvey<IncidentsResponse> incidents;

    OverviewEndpoint(HttpConfig config, Gate gate) {
        this.gate = gate;
        evidence = new PeerSurvey<>(config, gate, Evidence.class);
        incidents = new PeerSurvey<>(config, gate, IncidentsResponse.class);
    }

    void overview(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        survey(exchange, true);
    }

    /// A member's first answer after its start can be late, because it loads classes. One timeout is therefore no reason to blame it.
    private void survey(Exchange exchange, boolean mayRepeat) {
        gate.inspection().why(exchange.caller(), 0, exchange.reply(
                (Evidence own) -> evidence.ask(exchange.caller(), Paths.WHY, exchange.reply((List<PeerAnswer<Member, Evidence>> others) -> {
                    if (mayRepeat && others.stream().anyMatch(answer -> answer.failure() instanceof InterruptedIOException)) {
                        survey(exchange, false);
                    } else {
                        diagnose(own, others, exchange);
                    }
                }))));
    }

    private void diagnose(Evidence own, List<PeerAnswer<Member, Evidence>> others, Exchange exchange) {
        ObjectWriter writer = gate.admission().hasAccess(exchange.caller(), Access.ROOT) ? overviewWriter : StatusWithoutKeys.WRITER;
        exchange.encode(JsonBodies.MEDIA_TYPE, () -> JsonBodies.bytes(writer, Overview.of(own, others)));
    }

    void incidents(ClientRequest request, Exchange exchange) throws BadRequestException {
        long sinceMillis = request.query("since").number("since", 0, 0);
        gate.inspection().incidents(exchange.caller(), sinceMillis,
                exchange.reply((IncidentsResponse own) -> incidents.ask(exchange.caller(), Paths.INCIDENTS + "?since=" + sinceMillis,
                        exchange.reply((List<PeerAnswer<Member, IncidentsResponse>> others) -> respond(own, others, exchange)))));
    }

    private void respond(IncidentsResponse own, List<PeerAnswer<Member, IncidentsResponse>> others, Exchange exchange) {
        ClusterIncidents all = new ClusterIncidents(Stream.concat(Stream.of(own), PeerSurvey.documents(others).stream()).toList(),
                PeerSurvey.missing(others));
        exchange.encode(JsonBodies.MEDIA_TYPE, () -> JsonBodies.bytes(incidentsWriter, all));
    }
}
