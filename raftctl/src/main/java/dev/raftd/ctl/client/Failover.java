package dev.raftd.ctl.client;

import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.api.Paths;
import dev.raftd.api.Problem;
import dev.raftd.ctl.client.ApiRequest.Safety;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends each request to the endpoint that answered last. If that fails, hangs or is slow, tries the others in turn, as long as a retry is
/// safe and may help.
final class Failover {
    /// Errors after which another member may still serve the request.
    private static final Set<String> RETRIABLE_ERRORS = Stream
            .of(ErrorCode.NO_LEADER, ErrorCode.LEADER_URL_UNKNOWN, ErrorCode.LEADER_UNREACHABLE, ErrorCode.NO_QUORUM,
                    ErrorCode.LEADER_CHANGED, ErrorCode.SHUTTING_DOWN,
                    ErrorCode.MEMBER_REMOVED, ErrorCode.STATE_DIFFERS, ErrorCode.DIRECTORY_LOST, ErrorCode.NO_SPACE,
                    ErrorCode.TOO_MANY_CONNECTIONS, ErrorCode.ROLLED_BACK, ErrorCode.COPY_STOPPED,
                    ErrorCode.TIMEOUT)
            .map(ErrorCode::toString).collect(Collectors.toUnmodifiableSet());
    private static final String READ_FIRST = "read before you write again";

    private final MemberConnections transport;
    private final List<Endpoint> endpoints;
    /// Time within which all endpoints are tried; null for the request's time limit.
    private final @Nullable Duration hedgeWindow;
    /// Index of the endpoint that answered last.
    private final AtomicInteger preferred;

    Failover(MemberConnections transport, List<Endpoint> endpoints) {
        this(transport, endpoints, null, new AtomicInteger());
    }

    private Failover(MemberConnections transport, List<Endpoint> endpoints, @Nullable Duration hedgeWindow, AtomicInteger preferred) {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("no endpoints");
        }
        this.transport = transport;
        this.endpoints = List.copyOf(endpoints);
        this.hedgeWindow = hedgeWindow;
        this.preferred = preferred;
    }

    /// See [Cluster#hedgingWithin].
    Failover hedgingWithin(Duration window) {
        return new Failover(transport, endpoints, window, preferred);
    }

    List<Endpoint> endpoints() {
        return endpoints;
    }

    /// The endpoint that gets the next request.
    Endpoint connected() {
        return endpoints.get(preferred.get());
    }

    interface StreamOpener<T> {
        T open(Endpoint endpoint) throws IOException, RequestException;
    }

    /// Opens a stream or a download at the first endpoint that accepts it.
    ///
    /// @param timeout the opener's time limit, for the error message
    <T> T open(StreamOpener<T> request, Duration timeout) throws RequestException {
        Failures failures = new Failures();
        for (Endpoint endpoint : responsiveFirst()) {
            try {
                T opened = request.open(endpoint);
                prefer(endpoint);
                return opened;
            } catch (TlsException e) {
                failures.addTlsFailure(endpoint, e.reason(), e.next());
            } catch (IOException e) {
                failures.add(endpoint, FailureReasons.of(e, timeout));
            } catch (RequestException e) {
                if (e.kind() != RequestException.RequestFailure.REFUSED) {
                    throw e;
                }
                failures.addRefusal(endpoint, e.problem(), Safety.READ);
            }
        }
        throw failures.toException(Safety.READ);
    }

    /// The endpoints in the order in which to try them.
    private List<Endpoint> inTurn() {
        List<Endpoint> order = new ArrayList<>(endpoints);
        Collections.rotate(order, -preferred.get());
        return order;
    }

    private void prefer(Endpoint endpoint) {
        preferred.set(endpoints.indexOf(endpoint));
    }

    private static void moveToFront(List<Endpoint> order, Endpoint endpoint) {
        order.remove(endpoint);
        order.addFirst(endpoint);
    }

    /// A stream lasts long and can be expensive to start, so it is worth a probe, and is never opened twice at once.
    private List<Endpoint> responsiveFirst() throws RequestException {
        List<Endpoint> order = inTurn();
        if (order.size() > 1) {
            try (HangDetector detector = new HangDetector(transport, order.getFirst(), order.subList(1, order.size()))) {
                moveToFront(order, detector.await());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw RequestException.interrupted(false);
            }
        }
        return order;
    }

    /// A forwarding copy refuses a write with an id, so the write is then sent once without it.
    <T> T send(ApiRequest<T> request, Duration timeLimit) throws RequestException {
        long deadlineNanos = System.nanoTime() + timeLimit.toNanos();
        try {
            return sendUntil(request, deadlineNanos);
        } catch (RequestException e) {
            // after an attempt that may have been applied, the problem is an unknown outcome instead
            if (!request.isRefusedForId(e.problem())) {
                throw e;
            }
        }
        try {
            // a new time limit, because a write that runs out of time has an unknown outcome
            return sendInTurn(request.withoutId(), System.nanoTime() + timeLimit.toNanos());
        } catch (RequestException e) {
            throw e.problem().mayBeApplied() ? e.reworded(e.problem().detail(), READ_FIRST) : e;
        }
    }

    private <T> T sendUntil(ApiRequest<T> request, long deadlineNanos) throws RequestException {
        if (request.safety() == Safety.WRITE || endpoints.size() == 1) {
            return sendInTurn(request, deadlineNanos);
        }
        ParallelRequests<EndpointAttempt<T>> attempts = new ParallelRequests<>();
        try {
            return sendHedged(request, deadlineNanos, attempts);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RequestException.interrupted(request.safety() != Safety.READ);
        } finally {
            attempts.cancel();
        }
    }

    /// Tries the next endpoint only after the previous one has failed.
    private <T> T sendInTurn(ApiRequest<T> request, long deadlineNanos) throws RequestException {
        Failures failures = new Failures();
        failures.changesMembers = request.target().startsWith(Paths.MEMBERS);
        for (Endpoint endpoint : inTurn()) {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0) {
                break;
            }
            Attempt<T> attempt = transport.attempt(endpoint, request, Duration.ofNanos(leftNanos));
            if (attempt instanceof Attempt.Answered<T>(T answer)) {
                prefer(endpoint);
                return answer;
            }
            failures.add(endpoint, attempt, request.safety());
        }
        throw failures.toException(request.safety());
    }

    private record EndpointAttempt<T>(Endpoint endpoint, Attempt<T> attempt) {}

    /// Also tries the next endpoint when a member hangs, or an attempt has used its share of the time. The slow attempt continues until the
    /// deadline, because a member without a leader waits for an election before it answers `no_leader`.
    private <T> T sendHedged(ApiRequest<T> request, long deadlineNanos, ParallelRequests<EndpointAttempt<T>> attempts)
            throws RequestException, InterruptedException {
        Failures failures = new Failures();
        List<Endpoint> untried = inTurn();
        while (true) {
            long leftNanos = deadlineNanos - System.nanoTime();
            EndpointAttempt<T> done;
            if (!untried.isEmpty() && leftNanos > 0) {
                Endpoint endpoint = untried.removeFirst();
                attempts.start(() -> new EndpointAttempt<>(endpoint, transport.attempt(endpoint, request, Duration.ofNanos(leftNanos))));
                if (untried.isEmpty()) {
                    continue;
                }
                done = hedgeWindow == null
                        ? awaitShare(attempts, leftNanos / (untried.size() + 1), endpoint, untried)
                        : transport.clock().await(hedgeWindow.dividedBy(endpoints.size()), attempts::poll);
            } else if (attempts.hasPending()) {
                done = attempts.take();
            } else {
                throw failures.toException(request.safety());
            }
            if (done == null) {
                continue;
            }
            if (done.attempt instanceof Attempt.Answered<T>(T answer)) {
                prefer(done.endpoint);
                return answer;
            }
            if (request.isRefusedForId(done.attempt)) {
                prefer(done.endpoint);
            }
            failures.hasRunningAttempt = attempts.hasPending();
            failures.add(done.endpoint, done.attempt, request.safety());
        }
    }

    /// Returns null when the next endpoint is due. If the current one hangs, one that responds becomes the next.
    private <T> @Nullable T awaitShare(ParallelRequests<T> attempts, long shareNanos, Endpoint current, List<Endpoint> untried)
            throws InterruptedException {
        long endNanos = System.nanoTime() + shareNanos;
        long suspicionNanos = transport.clock().nanos() + HangDetector.DELAY_NANOS;
        HangDetector detector = null;
        try {
            Endpoint chosen = null;
            while (chosen == null && endNanos - System.nanoTime() > 0) {
                T done = attempts.poll(HangDetector.POLL_NANOS);
                if (done != null) {
                    return done;
                }
                if (detector != null) {
                    chosen = detector.poll(0);
                } else if (transport.clock().nanos() >= suspicionNanos) {
                    detector = new HangDetector(transport, current, untried);
                }
            }
            if (chosen == null || chosen.equals(current)) {
                return attempts.poll(endNanos - System.nanoTime());
            }
            moveToFront(untried, chosen);
            return null;
        } finally {
            if (detector != null) {
                detector.close();
            }
        }
    }

    /// Collects the failures of the endpoints tried so far.
    private static final class Failures {
        private final StringBuilder reasons = new StringBuilder();
        private String lastReason = "";
        private boolean isTooLarge;
        private boolean hasLostAttempt;
        private boolean hasRunningAttempt;
        private boolean changesMembers;
        /// The last error with an unknown outcome; if there is none, `not_repeatable` or else the first error.
        private @Nullable Problem refusal;
        /// The next step after the first failed handshake.
        private @Nullable String tlsNext;

        /// @throws RequestException if no other endpoint should be tried
        <T> void add(Endpoint endpoint, Attempt<T> attempt, Safety safety) throws RequestException {
            switch (attempt) {
                case Attempt.Answered<T> _ -> throw new IllegalArgumentException("an answer is not a failure");
                case Attempt.RefusedRequest<T>(Problem problem) -> addRefusal(endpoint, problem, safety);
                case Attempt.Cancelled<T>(boolean sent, boolean _) ->
                    throw RequestException.interrupted((sent || mayBeApplied()) && safety != Safety.READ);
                case Attempt.NotSent<T>(String reason, Attempt.Fault _) -> add(endpoint, reason);
                case Attempt.TlsFailed<T>(String reason, String next) -> addTlsFailure(endpoint, reason, next);
                case Attempt.Lost<T>(String reason, Attempt.Fault fault) -> {
                    hasLostAttempt = true;
                    isTooLarge |= fault == Attempt.Fault.TOO_LARGE;
                    add(endpoint, reason);
                    if (safety == Safety.WRITE) {
                        throw outcomeUnknown();
                    }
                }
            }
        }

        /// Whether another attempt may have been applied, or may still be applied.
        private boolean mayBeApplied() {
            return hasLostAttempt || hasRunningAttempt || (refusal != null && refusal.outcome() == Outcome.UNKNOWN);
        }

        void add(Endpoint endpoint, String reason) {
            reasons.append(reasons.isEmpty() ? "" : ", ").append(endpoint).append(": ").append(reason);
            lastReason = reason;
        }

        void addTlsFailure(Endpoint endpoint, String reason, String next) {
            add(endpoint, reason);
            tlsNext = tlsNext == null ? next : tlsNext;
        }

        private void addRefusal(Endpoint endpoint, Problem problem, Safety safety) throws RequestException {
            boolean unknown = problem.outcome() == Outcome.UNKNOWN;
            add(endpoint, problem.code());
            boolean isRetriable = RETRIABLE_ERRORS.contains(problem.code());
            // a write is known to be refused only if the running attempts are refused, too
            boolean awaitsOthers = hasRunningAttempt && safety != Safety.READ && !isRetriable
                    && !Attempt.RefusedRequest.settlesEarlierAttempts(problem);
            if (!(awaitsOthers || isRetriable) || (unknown && safety == Safety.WRITE)) {
                throw mayBeApplied() && !Attempt.RefusedRequest.settlesEarlierAttempts(problem) && safety != Safety.READ
                        ? outcomeUnknown()
                        : RequestException.refused(problem);
            }
            // An unknown outcome is more important than the other failures.
            if (refusal == null || unknown || (awaitsOthers && refusal.outcome() != Outcome.UNKNOWN)) {
                refusal = problem;
            }
        }

        RequestException toException(Safety safety) {
            if (hasLostAttempt && safety != Safety.READ) {
                return outcomeUnknown();
            }
            return refusal != null ? RequestException.refused(refusal) : unreachable();
        }

        private RequestException outcomeUnknown() {
            return RequestException.outcomeUnknown("the request was sent, but its outcome is unknown: " + reasons,
                    changesMembers ? ErrorCode.CHANGE_OUTCOME_UNKNOWN.next() : READ_FIRST);
        }

        RequestException unreachable() {
            RequestException failure = tlsNext == null
                    ? RequestException.unreachable("no endpoint answered: " + reasons)
                    : RequestException.tlsFailed(reasons.toString(), tlsNext);
            return failure.unanswered(lastReason, isTooLarge);
        }
    }
}
