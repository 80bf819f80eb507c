package dev.raftd.ctl.client;

import dev.raftd.api.Paths;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Tells a member that hangs from one that is busy with a large request, by probes that cost a member nothing. Confined to one thread.
///
/// It probes the suspect, and a little later the others. The suspect hangs if it stays silent well after another one has responded. So a
/// slow network, which delays all probes, makes no member look hung.
final class HangDetector implements AutoCloseable {
    /// The wait before each step, on the [NetworkClock].
    static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(70);
    /// How often the caller polls.
    static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private record Probe(Endpoint endpoint, boolean hasResponded) {}

    private final MemberConnections transport;
    private final Endpoint suspect;
    private final List<Endpoint> others;
    private final ParallelRequests<Probe> probes = new ParallelRequests<>();
    private long stepStartNanos;
    private boolean hasProbedOthers;
    private @Nullable Endpoint responsive;
    private long graceNanos;

    HangDetector(MemberConnections transport, Endpoint suspect, List<Endpoint> others) {
        this.transport = transport;
        this.suspect = suspect;
        this.others = List.copyOf(others);
        stepStartNanos = transport.clock().nanos();
        probe(suspect);
    }

    /// Returns the endpoint that should serve: another one if the suspect hangs, and otherwise the suspect. Null if that is still open.
    @Nullable
    Endpoint poll(long timeoutNanos) throws InterruptedException {
        Probe done = probes.poll(timeoutNanos);
        if (done != null && done.endpoint.equals(suspect)) {
            // a suspect that is gone needs no detection either, because its request fails by itself
            return done.hasResponded || responsive == null ? suspect : responsive;
        }
        long elapsedNanos = transport.clock().nanos() - stepStartNanos;
        if (responsive != null) {
            return elapsedNanos >= graceNanos ? responsive : null;
        }
        if (done != null && done.hasResponded) {
            responsive = done.endpoint;
            graceNanos = Math.max(DELAY_NANOS, elapsedNanos);
            stepStartNanos += elapsedNanos;
        } else if (!hasProbedOthers && elapsedNanos >= DELAY_NANOS) {
            hasProbedOthers = true;
            stepStartNanos += elapsedNanos;
            others.forEach(this::probe);
        }
        return null;
    }

    /// Waits for the result of [#poll]; the suspect's probe ends at its timeout.
    Endpoint await() throws InterruptedException {
        Endpoint chosen = null;
        while (chosen == null) {
            chosen = poll(POLL_NANOS);
        }
        return chosen;
    }

    private void probe(Endpoint endpoint) {
        probes.start(() -> {
            Attempt<Void> attempt = transport.attempt(endpoint, ApiRequest.read(Paths.VERSION, Void.class), PROBE_TIMEOUT);
            return new Probe(endpoint, attempt instanceof Attempt.Answered || attempt instanceof Attempt.RefusedRequest);
        });
    }

    @Override
    public void close() {
        probes.cancel();
    }
}
