package dev.raftd.server.http;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.IncidentsResponse;
import dev.raftd.api.LogResponse;
import dev.raftd.api.Paths;
import dev.raftd.api.ReadyResponse;
import dev.raftd.api.StatusResponse;
import dev.raftd.recording.ReadyRing;
import dev.raftd.server.replica.Requests;
import dev.raftd.server.reply.Reply;
import java.util.concurrent.Semaphore;

/// Serves the member's status, log and Readys for inspection.
final class InspectEndpoint {
    private static final int READYS_DEFAULT = 20;
    /// Limits the CPU time spent on reading and formatting entries.
    private static final int LOG_READS_MAX = 4;
    /// Approximate sizes as JSON.
    private static final long CHAR_BYTES = 2;
    /// Readys are formatted after their memory is reserved, so this assumes the longest text.
    private static final long READY_BYTES = CHAR_BYTES * ReadyRing.TEXT_CHARS_MAX;
    private static final long LOG_ENTRY_BYTES = 256;
    private static final long INCIDENT_BYTES = 256;

    private final ObjectWriter statusWriter = JsonBodies.writer(StatusResponse.class);
    private final ObjectWriter evidenceWriter = JsonBodies.writer(Evidence.class);
    private final ObjectWriter incidentsWriter = JsonBodies.writer(IncidentsResponse.class);
    private final ObjectWriter logPageWriter = JsonBodies.writer(LogResponse.class);
    private final ObjectWriter readyWriter = JsonBodies.writer(ReadyResponse.class);
    private final Requests requests;
    private final LeaderProxy proxy;
    private final HttpConfig.RequestCounts counts;
    private final int progressMillis;
    private final HttpMetrics metrics;
    private final Semaphore streams;
    private final Semaphore logReads = new Semaphore(LOG_READS_MAX);

    InspectEndpoint(Requests requests, LeaderProxy proxy, HttpConfig.HttpLimits limits, HttpMetrics metrics) {
        this.requests = requests;
        this.proxy = proxy;
        counts = limits.counts();
        progressMillis = limits.times().progressMillis();
        this.metrics = metrics;
        streams = new Semaphore(counts.streams().max());
    }

    void status(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        requests.inspection().status(exchange.reply(statusWriter));
    }

    void why(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("index", Paths.LEADER);
        long index = query.number("index", 0, 0);
        if (query.flag(Paths.LEADER)) {
            proxy.atLeader(requests, request, exchange, () -> requests.inspection().why(index, exchange.reply(evidenceWriter)));
        } else {
            requests.inspection().why(index, exchange.reply(evidenceWriter));
        }
    }

    void incidents(ClientRequest request, Exchange exchange) throws BadRequestException {
        long sinceMillis = request.query("since").number("since", 0, 0);
        IncidentsResponse response = requests.inspection().incidents(sinceMillis);
        exchange.encode(JsonBodies.MEDIA_TYPE, response.incidents().size() * INCIDENT_BYTES,
                () -> JsonBodies.bytes(incidentsWriter, response));
    }

    void log(ClientRequest request, Exchange exchange) throws BadRequestException {
        Query query = request.query("from", "to", "limit");
        long from = query.number("from", 0, 0);
        long to = query.number("to", 0, 0);
        if (to > 0 && from > to) {
            throw BadRequestException.invalid("from is " + from + " and to is " + to + "; from must not be larger than to");
        }
        int limit = query.limit("limit", counts.items().logEntriesMax(), counts.items().logEntriesMax());
        if (!logReads.tryAcquire()) {
            exchange.problem(ErrorCode.OVERLOADED, LOG_READS_MAX + " requests are already reading this member's log, which is the limit");
            return;
        }
        Reply<LogResponse> reply = exchange.reply(page -> exchange.json(logPageWriter, page, sizeBytes(page)));
        requests.inspection().log(from, to, limit, answer -> {
            logReads.release();
            reply.answer(answer);
        });
    }

    private static long sizeBytes(LogResponse page) {
        return page.entries().stream().mapToLong(entry -> LOG_ENTRY_BYTES + CHAR_BYTES * entry.text().length()).sum();
    }

    void readys(ClientRequest request, Exchange exchange) throws BadRequestException {
        int count = request.query("last").limit("last", READYS_DEFAULT, counts.items().readysMax());
        exchange.encode(JsonBodies.MEDIA_TYPE, count * READY_BYTES,
                () -> JsonBodies.bytes(readyWriter, new ReadyResponse(requests.inspection().lastReadys(count))));
    }

    void stream(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        if (!streams.tryAcquire()) {
            exchange.problem(ErrorCode.OVERLOADED,
                    counts.streams().max() + " clients are already following this member's Readys, which is the limit");
            return;
        }
        ReadyStream stream = new ReadyStream(exchange.stream(), counts.streams().queueMax(), progressMillis, metrics, streams::release);
        stream.start(requests);
    }
}
