package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Journey.JourneyMissing;
import dev.raftd.api.Journey;
import dev.raftd.api.JourneyPart;
import dev.raftd.journey.JourneyMerge;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.insight.inspect.Inspection.EntrySelector;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.server.protocol.admin.JourneyClient.PartResult;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Serves a log entry's journey (when it passed each stage of replication): this member's part, or the merged parts of all members.
final class JourneyEndpoint {
    private static final String INDEX = "index";
    private static final String KEY = "key";
    private static final String REVISION = "revision";
    private static final String LAST = "last";

    private final ObjectWriter partWriter = JsonBodies.writer(JourneyPart.class);
    private final ObjectWriter journeyWriter = JsonBodies.writer(Journey.class);
    private final long id;
    private final Gate gate;
    private final JourneyClient client;

    JourneyEndpoint(long id, Gate gate, JourneyClient client) {
        this.id = id;
        this.gate = gate;
        this.client = client;
    }

    void part(ClientRequest request, Exchange exchange) throws BadRequestException {
        EntrySelector selector = selector(request);
        gate.inspection().everything(exchange.caller(),
                exchange.reply((Inspection inspection) -> inspection.journey(selector, exchange.reply(partWriter))));
    }

    void whole(ClientRequest request, Exchange exchange) throws BadRequestException {
        whole(selector(request), exchange);
    }

    private void whole(EntrySelector selector, Exchange exchange) {
        // the reply arrives on the raft loop, so continue on the event loop
        gate.inspection().everything(exchange.caller(), exchange.reply((Inspection inspection) -> inspection.journey(selector,
                localPart -> exchange.later(() -> whole(selector, localPart, exchange)))));
    }

    private void whole(EntrySelector selector, Result<JourneyPart> localPart, Exchange exchange) {
        switch (localPart) {
            case Result.Ok<JourneyPart>(JourneyPart part) -> gather(part.index(), localPart, exchange);
            case Result.Failed<JourneyPart>(Failure failure) -> {
                // other members may have recorded an entry that this one has not
                if (selector instanceof EntrySelector.At at && failure.code() == ErrorCode.JOURNEY_NOT_RECORDED) {
                    gather(at.index(), localPart, exchange);
                } else if (selector instanceof EntrySelector.OfRevision of && failure.code() == ErrorCode.JOURNEY_NOT_RECORDED) {
                    client.findIndex(exchange.caller(), of.revision(), exchange.reply((OptionalLong index) -> index.ifPresentOrElse(
                            found -> whole(new EntrySelector.At(found), exchange),
                            () -> exchange.<Journey>reply(journeyWriter).answer(notRecorded(failure.detail())))));
                } else {
                    exchange.reply(journeyWriter).answer(new Result.Failed<>(failure));
                }
            }
        }
    }

    private static EntrySelector selector(ClientRequest request) throws BadRequestException {
        Query query = request.query(INDEX, REVISION, KEY, LAST);
        long index = query.number(INDEX, 0, 1);
        long revision = query.number(REVISION, 0, 1);
        Bytes key = query.bytes(KEY);
        boolean last = query.flag(LAST);
        if ((index > 0 ? 1 : 0) + (revision > 0 ? 1 : 0) + (key != null ? 1 : 0) + (last ? 1 : 0) != 1) {
            throw BadRequestException.invalid("give exactly one of index=I, revision=R, key=K and last=true");
        }
        if (revision > 0) {
            return new EntrySelector.OfRevision(revision);
        }
        return key != null ? new EntrySelector.OfKey(key) : last ? new EntrySelector.LastCommand() : new EntrySelector.At(index);
    }

    private void gather(long index, Result<JourneyPart> localPart, Exchange exchange) {
        client.request(exchange.caller(), index, exchange.reply(answers -> {
            List<PartResult> results = answers.stream().map(answer -> client.result(answer, index)).toList();
            exchange.<Journey>reply(journeyWriter).answer(merge(localPart, results));
        }));
    }

    private Result<Journey> merge(Result<JourneyPart> localPart, List<PartResult> results) {
        List<JourneyPart> received = new ArrayList<>();
        List<JourneyMissing> missing = new ArrayList<>();
        switch (localPart) {
            case Result.Ok<JourneyPart>(JourneyPart part) -> received.add(part);
            case Result.Failed<JourneyPart>(Failure failure) -> missing.add(new JourneyMissing(id, failure.detail()));
        }
        for (PartResult result : results) {
            switch (result) {
                case PartResult.ReceivedPart(JourneyPart part) -> received.add(part);
                case PartResult.Missing(JourneyMissing reason) -> missing.add(reason);
            }
        }
        return received.isEmpty() ? notRecorded(missing.getFirst().reason()) : new Result.Ok<>(JourneyMerge.of(received, missing));
    }

    private static Result<Journey> notRecorded(String localReason) {
        return new Result.Failed<>(Failure.notApplied(ErrorCode.JOURNEY_NOT_RECORDED,
                localReason + "; the other members that answered have not recorded it either"));
    }
}
