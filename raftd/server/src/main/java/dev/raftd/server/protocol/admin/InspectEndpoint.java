package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.LogResponse;
import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.api.OverwrittenResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.QuotedText;
import dev.raftd.api.ReadyResponse;
import dev.raftd.api.StatusResponse;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.server.network.net.HttpConfig;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.network.transport.FanOut.PeerAnswer;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.HttpMetrics;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.LeaderProxy;
import dev.raftd.server.protocol.http.Query;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Serves the member's status, log and Readys for inspection.
final class InspectEndpoint {
    private static final int READYS_DEFAULT = 20;
    /// Limits the CPU time spent on reading and formatting entries.
    private static final int LOG_READS_MAX = 4;

    private final ObjectWriter overwrittenWriter = JsonBodies.writer(OverwrittenResponse.class);
    private final ObjectWriter statusWriter = JsonBodies.writer(StatusResponse.class);
    private final ObjectWriter evidenceWriter = JsonBodies.writer(Evidence.class);
    private final ObjectWriter incidentsWriter = JsonBodies.writer(IncidentsResponse.class);
    private final ObjectWriter logPageWriter = JsonBodies.writer(LogResponse.class);
    private final ObjectWriter readyWriter = JsonBodies.writer(ReadyResponse.class);
    private final ObjectWriter entryReadysWriter = JsonBodies.writer(ReadyResponse.EntryReadys.class);
    private final Gate gate;
    private final PeerSurvey<Evidence> peers;
    private final HttpConfig.RequestCounts counts;
    private final int progressMillis;
    private final HttpMetrics metrics;
    private final Budget streams;
    private final Budget logReads;

    InspectEndpoint(Gate gate, HttpConfig config, HttpMetrics metrics) {
        HttpConfig.HttpLimits limits = config.limits();
        peers = new PeerSurvey<>(config, gate, Evidence.class);
        this.gate = gate;
        counts = limits.counts();
        progressMillis = limits.times().progressMillis();
        this.metrics = metrics;
        streams = gate.budgets().count("ready_streams", counts.streams().max());
        logReads = gate.budgets().count("log_reads", LOG_READS_MAX);
    }

    void status(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.inspection().status(exchange.caller(), exchange.reply(writer(exchange, statusWriter)));
    }

    void why(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("index", Paths.LEADER, Paths.MEMBER, Paths.KEYS);
        long index = query.number("index", 0, 0);
        boolean withKeys = withKeys(query);
        Runnable answer = () -> gate.inspection().why(exchange.caller(), index, withKeys,
                exchange.reply(withKeys ? writer(exchange, evidenceWriter) : StatusWithoutKeys.WRITER));
        String member = query.text(Paths.MEMBER);
        if (query.flag(Paths.LEADER)) {
            LeaderProxy.atLeader(gate, request, exchange, answer);
        } else if (member != null) {
            whyOf(member, Paths.WHY + "?index=" + index + (withKeys ? "" : "&" + Paths.KEYS + "=false"), exchange);
        } else {
            answer.run();
        }
    }

    /// Fetches a member's evidence from its peer port. That member leaves out what the caller may not see.
    private void whyOf(String id, String target, Exchange exchange) {
        gate.members().list(exchange.caller(), exchange.reply((MembersResponse all) -> {
            Member member = all.members().stream().filter(each -> Long.toUnsignedString(each.id()).equals(id)).findFirst().orElse(null);
            if (member == null) {
                exchange.problem(ErrorCode.MEMBER_NOT_FOUND, "no member has the id " + QuotedText.line(id));
                return;
            }
            Caller caller = exchange.caller();
            // a member's first answer can be late, because it loads classes
            CompletableFuture<PeerAnswer<Member, Evidence>> asked = peers.ask(caller, member, target).thenCompose(
                    first -> first.failure() instanceof InterruptedIOException
                            ? peers.ask(caller, member, target)
                            : CompletableFuture.completedFuture(first));
            Uncaught.watch(asked.thenAcceptAsync(answer -> {
                Evidence evidence = answer.value();
                if (evidence != null && evidence.id() == member.id()) {
                    exchange.json(evidenceWriter, evidence);
                } else {
                    exchange.problem(ErrorCode.TIMEOUT, MemberIds.member(member.id()) + " does not answer at its peer URL");
                }
            }, exchange::later));
        }));
    }

    private static boolean withKeys(Query query) throws BadRequestException {
        return query.text(Paths.KEYS) == null || query.flag(Paths.KEYS);
    }

    private ObjectWriter writer(Exchange exchange, ObjectWriter complete) {
        return gate.admission().hasAccess(exchange.caller(), Access.ROOT) ? complete : StatusWithoutKeys.WRITER;
    }

    void incidents(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("since", Paths.KEYS);
        gate.inspection().incidents(exchange.caller(), query.number("since", 0, 0), withKeys(query),
                exchange.reply((IncidentsResponse response) -> exchange
                        .encode(JsonBodies.MEDIA_TYPE, () -> JsonBodies.bytes(incidentsWriter, response))));
    }

    void overwritten(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        gate.inspection().overwritten(exchange.caller(), exchange.reply(overwrittenWriter));
    }

    void log(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("from", "to", "limit");
        long from = query.number("from", 0, 0);
        long to = query.number("to", 0, 0);
        if (to > 0 && from > to) {
            throw BadRequestException.invalid("from is " + from + " and to is " + to + "; from must not be larger than to");
        }
        int limit = query.limit("limit", counts.items().logEntriesMax(), counts.items().logEntriesMax());
        inspect(exchange, inspection -> {
            Budget.Claim read = logReads.tryClaim(1);
            if (read == null) {
                exchange.problem(ErrorCode.OVERLOADED,
                        LOG_READS_MAX + " requests are already reading this member's log, which is the limit");
                return;
            }
            // the page counts until it is encoded, because it may have to wait for memory
            Reply<LogResponse> reply = exchange
                    .reply((LogResponse page) -> exchange.respond(JsonBodies.MEDIA_TYPE, new StreamedResponse.Body() {
                        @Override
                        public void write(StreamedResponse out) throws IOException {
                            out.pace();
                            logPageWriter.writeValue(out, page);
                        }

                        @Override
                        public void close() {
                            read.release();
                        }
                    }));
            inspection.log(from, to, limit, answer -> {
                if (answer instanceof Result.Failed<LogResponse>) {
                    read.release();
                }
                reply.answer(answer);
            });
        });
    }

    private void inspect(Exchange exchange, Consumer<Inspection> action) {
        gate.inspection().everything(exchange.caller(), exchange.reply(action));
    }

    void readys(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("last", "entry");
        long entry = query.number("entry", 0, 1);
        if (entry > 0) {
            if (query.text("last") != null) {
                throw BadRequestException.invalid("last and entry cannot be combined; give one of them");
            }
            inspect(exchange, inspection -> exchange.encode(JsonBodies.MEDIA_TYPE,
                    () -> JsonBodies.bytes(entryReadysWriter, inspection.readysOf(entry))));
            return;
        }
        int count = query.limit("last", READYS_DEFAULT, counts.items().readysMax());
        inspect(exchange, inspection -> exchange.encode(JsonBodies.MEDIA_TYPE,
                () -> JsonBodies.bytes(readyWriter, new ReadyResponse(inspection.lastReadys(count)))));
    }

    void stream(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        inspect(exchange, inspection -> stream(inspection, exchange));
    }

    private void stream(Inspection inspection, Exchange exchange) {
        Budget.Claim slot = streams.tryClaim(1);
        if (slot == null) {
            exchange.problem(ErrorCode.OVERLOADED,
                    counts.streams().max() + " clients are already following this member's Readys, which is the limit");
            return;
        }
        ReadyStream stream = new ReadyStream(exchange.stream(), counts.streams().queueMax(), progressMillis, metrics, slot::release);
        stream.start(inspection);
    }
}
