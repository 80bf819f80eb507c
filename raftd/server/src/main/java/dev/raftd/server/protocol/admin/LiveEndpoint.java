package dev.raftd.server.protocol.admin;

import com.fasterxml.jackson.databind.ObjectWriter;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.LiveFrame.RecentFrames;
import dev.raftd.server.access.gate.Gate;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.insight.inspect.Inspection;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.HttpMetrics;
import dev.raftd.server.protocol.http.JsonBodies;
import dev.raftd.server.protocol.http.ServerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/// Serves the frames of the live view: as a stream to clients, and on request to the members that relay them.
final class LiveEndpoint {
    private final ObjectWriter recentWriter = JsonBodies.writer(RecentFrames.class);
    private final long self;
    private final LiveFeed feed;
    private final HttpMetrics metrics;
    private final Gate gate;
    private final Budget streams;
    private final PeerSurvey<RecentFrames> peers;

    /// @param loop has a single thread
    LiveEndpoint(ServerContext context, ScheduledExecutorService loop) {
        self = context.config().id();
        feed = new LiveFeed(loop);
        gate = context.gate();
        streams = gate.budgets().count("live_views", context.config().limits().counts().streams().max());
        metrics = context.metrics();
        peers = new PeerSurvey<>(context.config(), gate, RecentFrames.class);
    }

    void stream(ClientRequest request, Exchange exchange) throws BadRequestException {
        LiveRelay relay = request.query("cluster").flag("cluster") ? new LiveRelay(self, peers, exchange.caller()) : null;
        gate.inspection().everything(exchange.caller(), exchange.reply((Inspection inspection) -> stream(inspection, relay, exchange)));
    }

    private void stream(Inspection inspection, @Nullable LiveRelay relay, Exchange exchange) {
        Budget.Claim slot = streams.tryClaim(1);
        if (slot == null) {
            exchange.problem(ErrorCode.OVERLOADED, streams.max() + " clients already watch this member, which is the limit");
            return;
        }
        exchange.header(HttpHeaderNames.CACHE_CONTROL, "no-store");
        new LiveStream(exchange.stream(), feed, metrics, slot::release).start(inspection, relay);
    }

    void recent(ClientRequest request, Exchange exchange) throws BadRequestException {
        long afterSeq = request.query("after").number("after", 0, 0);
        Runnable answer = () -> feed.framesAfter(afterSeq,
                frames -> exchange.later(() -> exchange.json(recentWriter, new RecentFrames(self, frames))));
        // the route has admitted the caller; only the first of a relay's many requests belongs in the audit log
        if (feed.isRecording()) {
            answer.run();
        } else {
            gate.inspection().everything(exchange.caller(), exchange.reply((Inspection inspection) -> {
                feed.startRecording(inspection);
                answer.run();
            }));
        }
    }
}
