package dev.raftd.server.protocol.admin;

import dev.raftd.api.ApiJson;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Paths;
import dev.raftd.api.RecoveryAdvice;
import dev.raftd.server.access.gate.Access;
import dev.raftd.server.protocol.http.BadRequestException;
import dev.raftd.server.protocol.http.ClientRequest;
import dev.raftd.server.protocol.http.Exchange;
import dev.raftd.server.protocol.http.Route;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;

/// Serves the advice for a lost majority. Each request runs on a thread of its own, because it waits for other members and the archive.
public final class RecoveryEndpoint {
    private static final int REQUESTS_MAX = 4;

    private final Callable<RecoveryAdvice> advisor;
    private final Semaphore permits = new Semaphore(REQUESTS_MAX);

    private RecoveryEndpoint(Callable<RecoveryAdvice> advisor) {
        this.advisor = advisor;
    }

    public static Route route(Callable<RecoveryAdvice> advisor) {
        return Route.get(Paths.RECOVERY, "recovery", Access.ROOT, new RecoveryEndpoint(advisor)::serve);
    }

    private void serve(ClientRequest request, Exchange exchange) throws BadRequestException {
        request.query();
        if (permits.tryAcquire()) {
            Thread.ofVirtual().name("recovery-advice").start(() -> advise(exchange));
        } else {
            exchange.problem(ErrorCode.OVERLOADED, REQUESTS_MAX + " requests for advice are already running, which is the limit");
        }
    }

    private void advise(Exchange exchange) {
        try {
            exchange.respondLater(200, "application/json", ApiJson.strict().writeValueAsBytes(advisor.call()));
        } catch (Exception e) {
            exchange.later(() -> exchange.problem(ErrorCode.INTERNAL, "cannot compare the members with the archive: " + e));
        } finally {
            permits.release();
        }
    }
}
