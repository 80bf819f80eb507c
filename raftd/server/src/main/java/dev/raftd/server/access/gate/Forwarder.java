package dev.raftd.server.access.gate;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Outcome;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Uncaught;
import dev.raftd.server.network.transport.ForwardingClient;
import dev.raftd.server.replica.requests.Requests;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Forwards calls to the leader's peer port, together with their caller. Thread-safe.
///
/// A forwarded call is never forwarded again. During an election, a call waits. If no leader is expected, the call is served here, so that
/// the client receives the reason. A call that is safe to repeat is retried until the timeout if the leader changes or cannot be reached.
/// Other calls are sent once.
public final class Forwarder {
    /// Approximate memory of a forwarded call without its request.
    private static final int CALL_BYTES = 1 << 10;

    /// A protocol's side of a call. Called on the call's event loop; only [Forward#retry] leads to a further call of these methods.
    public interface Listener {
        void serveHere(Forward forward);

        void answered(ForwardingClient.PeerResponse response, Forward forward);

        void failed(Failure failure);
    }

    private final long self;
    private final Requests requests;
    private final ForwardingClient client;
    private final long timeoutMillis;
    private final Budget bytes;
    private final Budget connections;
    /// Apart from [#connections], so that a flood of forwarded calls does not make the other members look silent.
    private final Budget queries;
    /// The repeatable calls that wait for a leader's response. A leader that hangs keeps its connections open until the timeout.
    private final Map<Forward, Long> sentTo = new ConcurrentHashMap<>();
    private final Queue<Forward> retries = new ConcurrentLinkedQueue<>();

    /// @param connections one for each HTTP/1.1 request
    Forwarder(long self, Requests requests, ForwardingClient client, long timeoutMillis, Budget bytes, Budget connections) {
        this.self = self;
        this.requests = requests;
        this.client = client;
        this.timeoutMillis = timeoutMillis;
        this.bytes = bytes;
        this.connections = connections;
        queries = new Budget(connections.max());
    }

    /// Serves a call here if this member leads, otherwise at the leader. Must be called on the event loop.
    ///
    /// @param repeatable whether the call is safe to retry even if the leader has already served it
    public Forward atLeader(Caller caller, ForwardingClient.PeerRequest request, boolean repeatable, Executor loop, Listener listener) {
        Forward forward = new Forward(caller, request, repeatable, loop, listener);
        forward.attempt();
        return forward;
    }

    /// Sends a read to a certain member. Completes within the timeout.
    ///
    /// @return null if too many requests to other members are in progress
    public @Nullable CompletableFuture<ForwardingClient.PeerResponse> toMember(Caller caller, String peerUrl,
            ForwardingClient.PeerRequest request, long memberTimeoutMillis) {
        Budget.Claim connection = queries.tryClaim(1);
        return connection == null
                ? null
                : client.send(peerUrl, request, caller.forwardingHeaders(self), memberTimeoutMillis)
                        .whenComplete((_, _) -> connection.release());
    }

    /// Must be called at regular intervals, by one thread at a time.
    void tick() {
        long leader = requests.leader();
        sentTo.forEach((forward, asked) -> {
            if (leader != 0 && leader != asked) {
                forward.loop.execute(() -> forward.leaderChanged(leader));
            }
        });
        // a retry that fails immediately waits for the next tick
        for (int left = retries.size(); left > 0; left--) {
            Forward forward = retries.remove();
            forward.loop.execute(forward::attempt);
        }
    }

    /// One call. Confined to its event loop.
    public final class Forward {
        private final Caller caller;
        private final ForwardingClient.PeerRequest request;
        private final boolean repeatable;
        private final Executor loop;
        private final Listener listener;
        private final long startNanos = System.nanoTime();
        private final List<Budget.Claim> claims = new ArrayList<>(2);
        private @Nullable CompletableFuture<ForwardingClient.PeerResponse> sent;
        private boolean cancelled;

        private Forward(Caller caller, ForwardingClient.PeerRequest request, boolean repeatable, Executor loop, Listener listener) {
            this.caller = caller;
            this.request = request;
            this.repeatable = repeatable;
            this.loop = loop;
            this.listener = listener;
        }

        private void attempt() {
            release();
            if (cancelled) {
                return;
            }
            long leader = requests.leader();
            String url = requests.leaderPeerUrl();
            // the URL belongs to the leader only if that has not changed in between
            boolean isElecting = leader == 0 ? requests.expectsLeader() : leader != requests.leader();
            if (isElecting && attemptLater()) {
                return;
            }
            if (caller.isForwarded() || leader == self || leader == 0) {
                listener.serveHere(this);
            } else if (url == null || !ForwardingClient.isValid(url)) {
                listener.failed(Failure.notApplied(ErrorCode.LEADER_URL_UNKNOWN,
                        MemberIds.member(leader) + " is the leader, but this member does not know its peer URL yet"));
            } else {
                Runnable send = () -> {
                    if (leader == requests.leader()) {
                        send(leader, url);
                    } else {
                        attempt();
                    }
                };
                await(bytes, CALL_BYTES + request.body().length, request.isGrpc() ? send : () -> await(connections, 1, send));
            }
        }

        /// Waits at most until the calls before this one have timed out.
        private void await(Budget budget, long amount, Runnable next) {
            Budget.Claim claim = budget.claim(amount);
            claims.add(claim);
            claim.acquire(() -> loop.execute(() -> {
                if (cancelled) {
                    return;
                }
                if (hasTime()) {
                    next.run();
                } else {
                    release();
                    listener.failed(Failure.notApplied(ErrorCode.LEADER_UNREACHABLE,
                            "the leader has not answered earlier forwarded requests in time"));
                }
            }));
        }

        private boolean hasTime() {
            return System.nanoTime() - startNanos < TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        }

        private boolean claimMemory() {
            Budget.Claim claim = bytes.tryClaim(CALL_BYTES + request.body().length);
            return claim != null && claims.add(claim);
        }

        @SuppressWarnings("UndefinedEquals") // futures are compared by identity
        private void send(long leader, String url) {
            CompletableFuture<ForwardingClient.PeerResponse> attempt = client.send(url, request, caller.forwardingHeaders(self),
                    timeoutMillis);
            sent = attempt;
            if (repeatable) {
                sentTo.put(this, leader);
            }
            Uncaught.whenComplete(attempt, (response, failure) -> loop.execute(() -> {
                if (attempt.equals(sent)) {
                    completed(response, failure);
                }
            }));
        }

        private void completed(ForwardingClient.@Nullable PeerResponse response, @Nullable Throwable failure) {
            release();
            if (response != null) {
                listener.answered(response, this);
            } else if (failure instanceof ForwardingClient.ResponseTooLargeException) {
                listener.failed(new Failure(ErrorCode.OVERLOADED, "this member has no memory for the leader's response; ask the leader",
                        request.isRead() ? Outcome.NOT_APPLIED : Outcome.UNKNOWN));
            } else if (!retry()) {
                listener.failed(unanswered(failure));
            }
        }

        private Failure unanswered(@Nullable Throwable failure) {
            if (failure instanceof ConnectException) {
                return Failure.notApplied(ErrorCode.LEADER_UNREACHABLE, "this member cannot connect to the leader's peer URL");
            }
            return request.isRead()
                    ? Failure.notApplied(ErrorCode.LEADER_UNREACHABLE, "the leader does not respond to this member at its peer URL")
                    : Failure.unknown(ErrorCode.CHANGE_OUTCOME_UNKNOWN, "the leader did not respond to the forwarded request");
        }

        /// Makes another attempt at the next tick.
        ///
        /// @return false if the call is not repeatable or has run out of time; then the listener must answer the client
        public boolean retry() {
            return repeatable && attemptLater();
        }

        private boolean attemptLater() {
            return !caller.isForwarded() && !cancelled && hasTime() && claimMemory() && retries.add(this);
        }

        private void leaderChanged(long leader) {
            Long asked = sentTo.get(this);
            if (asked != null && asked != leader) {
                attempt();
            }
        }

        /// Stops waiting for the leader. The listener is not called again.
        public void cancel() {
            cancelled = true;
            release();
        }

        /// Ends the current attempt.
        private void release() {
            CompletableFuture<ForwardingClient.PeerResponse> attempt = sent;
            sent = null;
            if (attempt != null) {
                sentTo.remove(this);
                attempt.cancel(false);
            }
            // a release may run the next call, whose failure cancels this one
            while (!claims.isEmpty()) {
                claims.removeLast().release();
            }
        }
    }
}
