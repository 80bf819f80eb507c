package dev.raftd.simulation.world;

import dev.raftd.api.Evidence;
import dev.raftd.api.Placement;
import java.util.ArrayDeque;
import java.util.Collections;

/// The echo requests of one [SimLink], which measure the round trip and carry the member's placement. As in the daemon, there is one
/// request at a time: every second, and when the placement has changed.
final class SimEchoes {
    private static final long PERIOD_NANOS = RunParameters.SECOND;
    private static final long TIMEOUT_NANOS = 5 * RunParameters.SECOND;
    private static final int SAMPLES = 15;
    private static final Evidence.Descriptors AMPLE_DESCRIPTORS = new Evidence.Descriptors(100, 10_000);

    private final World world;
    private final SimProcess from;
    private final SimLink link;
    private final ArrayDeque<Long> samplesMillis = new ArrayDeque<>();
    private long roundTripMillis = -1;
    private long passedNanos;
    private boolean isRepeating;
    /// Counts the requests that have ended, so that a late response can be ignored.
    private long ended;
    private boolean isWaiting;
    private boolean isDue;

    SimEchoes(World world, SimProcess from, SimLink link) {
        this.world = world;
        this.from = from;
        this.link = link;
    }

    /// The shortest recent round trip; -1 if the last request failed.
    long roundTripMillis() {
        return roundTripMillis;
    }

    /// Stands for the peer's last echo request, which shows `raftctl` that the path works.
    Evidence.DescriptorsReport lastReport() {
        return new Evidence.DescriptorsReport(AMPLE_DESCRIPTORS, (world.events.nowNanos() - passedNanos) / RunParameters.MILLIS);
    }

    /// Called when the peer has accepted a stream.
    void connected() {
        passedNanos = world.events.nowNanos();
        if (isRepeating) {
            hurry();
        } else {
            isRepeating = true;
            repeat();
        }
    }

    private void repeat() {
        if (!link.isClosed()) {
            hurry();
            link.keepAlive();
            from.after(PERIOD_NANOS, this::repeat);
        }
    }

    /// Sends a request as soon as the previous one has ended.
    void hurry() {
        isDue = isRepeating;
        if (isDue && !isWaiting) {
            send();
        }
    }

    private void send() {
        isDue = false;
        isWaiting = true;
        long request = ended;
        long sentNanos = from.localNanos();
        Placement placement = from.replica().placement();
        SimNet.Path path = world.net.pathTo(from.node(), link.url());
        path.travelBeside(() -> {
            SimProcess to = path.receiverAt(link.url());
            if (to == null || to.id() != link.peer()) {
                path.back().travelBeside(() -> from.after(0, () -> end(request, -1)));
                return;
            }
            to.after(0, () -> {
                if (request == ended) {
                    to.transport().announced(from, placement);
                }
                path.back().travelBeside(() -> from.after(0, () -> end(request, (from.localNanos() - sentNanos) / RunParameters.MILLIS)));
            });
        });
        from.after(TIMEOUT_NANOS, () -> end(request, -1));
    }

    private void end(long request, long millis) {
        if (request != ended || link.isClosed()) {
            return;
        }
        ended++;
        isWaiting = false;
        if (millis < 0) {
            roundTripMillis = -1;
        } else {
            add(millis);
        }
        if (isDue) {
            send();
        }
    }

    private void add(long millis) {
        passedNanos = world.events.nowNanos();
        samplesMillis.addLast(millis);
        if (samplesMillis.size() > SAMPLES) {
            samplesMillis.removeFirst();
        }
        boolean isNew = roundTripMillis < 0;
        roundTripMillis = Collections.min(samplesMillis);
        if (isNew) {
            from.replica().peerMeasured();
            from.nudgeLoop();
        }
    }
}
