package dev.raftd.server.fair;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Decides when writes enter the log. While some connection sends only a few writes at a time, the others share a [WriteWindow], and take
/// turns in it. A connection's writes keep their order. Thread-safe.
public final class WriteTurns {
    /// A connection may always have this many writes in the log.
    static final int FREE_WRITES = 2;
    /// A connection is light if it becomes idle without having had more writes pending.
    static final int LIGHT_WRITES_MAX = 4;
    /// A connection is also light if another has this many times as many writes pending.
    private static final int LIGHT_DIVISOR = 16;
    /// Another light write is expected within a multiple of the last interval between two of them, up to this time.
    static final long PROTECTION_NANOS = 5_000_000_000L;
    /// Also applies after a lone write.
    static final long PROTECTION_NANOS_MIN = 500_000_000L;
    private static final int PROTECTED_INTERVALS = 3;
    /// After this time, or above this number, held writes go to the replica, whose own limits and deadlines then apply.
    static final long HELD_NANOS_MAX = 1_000_000_000L;
    public static final int HELD_MAX = 10_000;
    private static final int BYTES_PER_PLACE = 16 << 10;

    @FunctionalInterface
    public interface TurnStart {
        /// Proposes the write, on any thread. Must not block or throw, and must call [Turn#end] once.
        void start(Turn turn);
    }

    /// One write.
    public final class Turn {
        private final Flow flow;
        private final int places;
        private final TurnStart start;
        private long sinceNanos;

        private Turn(Flow flow, int places, TurnStart start, long nowNanos) {
            this.flow = flow;
            this.places = places;
            this.start = start;
            sinceNanos = nowNanos;
        }

        /// @param wasCommitted false if the write failed, so that its duration says nothing about the log
        public void end(boolean wasCommitted) {
            if (ended(this, wasCommitted)) {
                startDue();
            }
        }
    }

    /// The pending writes of one connection.
    private static final class Flow {
        final long connection;
        final Queue<Turn> held = new ArrayDeque<>(0);
        int running;
        /// Running writes that are still in [WriteTurns#due].
        int unstarted;
        int pendingMax;

        Flow(long connection) {
            this.connection = connection;
        }

        int pending() {
            return running + held.size();
        }
    }

    private final LongSupplier nanoTime;
    private final WriteWindow window;
    private final Map<Long, Flow> flows = new HashMap<>();
    /// The flows with held writes, next one first.
    private final SequencedSet<Flow> waiting = new LinkedHashSet<>();
    /// Writes whose turn has come. One thread at a time starts them, outside the lock.
    private final Queue<Turn> due = new ArrayDeque<>();
    private @Nullable Flow longest;
    private boolean isStarting;
    private long usedPlaces;
    private int held;
    private long protectedUntilNanos;
    private long lightConnection;
    private long lightWriteNanos;
    private long otherProtectedUntilNanos;

    public WriteTurns(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        protectedUntilNanos = nanoTime.getAsLong();
        otherProtectedUntilNanos = protectedUntilNanos;
        lightWriteNanos = protectedUntilNanos - PROTECTION_NANOS;
        window = new WriteWindow(protectedUntilNanos);
    }

    public synchronized int held() {
        return held;
    }

    public void submit(long connection, long sizeBytes, TurnStart start) {
        long nowNanos = nanoTime.getAsLong();
        Turn turn;
        boolean startsNow;
        boolean mustStart = false;
        synchronized (this) {
            Flow flow = flows.computeIfAbsent(connection, Flow::new);
            turn = new Turn(flow, 1 + (int) (sizeBytes / BYTES_PER_PLACE), start, nowNanos);
            flow.pendingMax = Math.max(flow.pendingMax, flow.pending() + 1);
            if (longest == null || flow.pending() > longest.pending()) {
                longest = flow;
            }
            startsNow = flow.held.isEmpty() && flow.unstarted == 0
                    && (isFree(flow, nowNanos) || (waiting.isEmpty() && usedPlaces < window.places()));
            if (startsNow) {
                run(turn, nowNanos);
            } else {
                flow.held.add(turn);
                waiting.add(flow);
                if (++held > HELD_MAX) {
                    release(flow, nowNanos);
                }
                mustStart = releaseAllowed(flow, nowNanos);
            }
        }
        if (startsNow) {
            start.start(turn);
        } else if (mustStart) {
            startDue();
        }
    }

    /// Whether the window does not apply to the flow's next write. A connection is not protected from itself.
    private boolean isFree(Flow flow, long nowNanos) {
        long untilNanos = flow.connection == lightConnection ? otherProtectedUntilNanos : protectedUntilNanos;
        return flow.running < FREE_WRITES || untilNanos - nowNanos <= 0;
    }

    private void run(Turn turn, long nowNanos) {
        turn.sinceNanos = nowNanos;
        turn.flow.running++;
        usedPlaces += turn.places;
    }

    /// Makes the flow's oldest write due, and sends the flow to the end of the line.
    private void release(Flow flow, long nowNanos) {
        Turn turn = flow.held.remove();
        held--;
        run(turn, nowNanos);
        flow.unstarted++;
        due.add(turn);
        waiting.remove(flow);
        if (!flow.held.isEmpty()) {
            waiting.add(flow);
        }
    }

    /// @return whether the caller must call [#startDue]
    private boolean releaseAllowed(@Nullable Flow changed, long nowNanos) {
        while (changed != null && !changed.held.isEmpty() && isFree(changed, nowNanos)) {
            release(changed, nowNanos);
        }
        while (!waiting.isEmpty() && usedPlaces < window.places()) {
            release(waiting.getFirst(), nowNanos);
        }
        boolean mustStart = !isStarting && !due.isEmpty();
        isStarting |= mustStart;
        return mustStart;
    }

    private synchronized boolean ended(Turn turn, boolean wasCommitted) {
        long nowNanos = nanoTime.getAsLong();
        Flow flow = turn.flow;
        flow.running--;
        usedPlaces -= turn.places;
        if (wasCommitted) {
            window.committed(nowNanos - turn.sinceNanos, turn.places, held > 0, nowNanos);
        }
        if (flow.pending() == 0) {
            flows.remove(flow.connection);
        }
        if (isLight(flow)) {
            protect(flow.connection, nowNanos);
        }
        return releaseAllowed(flow, nowNanos);
    }

    /// A connection that sends at a steady rate is never idle while a backlog delays it, so it is also compared with the longest backlog.
    private boolean isLight(Flow flow) {
        boolean isIdle = flow.pending() == 0;
        return (isIdle && flow.pendingMax <= LIGHT_WRITES_MAX) || (longest != null && flow.pendingMax <= longest.pending() / LIGHT_DIVISOR);
    }

    private void protect(long connection, long nowNanos) {
        if (connection != lightConnection) {
            lightConnection = connection;
            otherProtectedUntilNanos = protectedUntilNanos;
        }
        long intervalNanos = nowNanos - lightWriteNanos;
        lightWriteNanos = nowNanos;
        long nanos = intervalNanos >= PROTECTION_NANOS
                ? PROTECTION_NANOS_MIN
                : Math.clamp(PROTECTED_INTERVALS * intervalNanos, PROTECTION_NANOS_MIN, PROTECTION_NANOS);
        protectedUntilNanos = nowNanos + Math.max(nanos, protectedUntilNanos - nowNanos);
    }

    /// Releases the writes that have waited too long. Must be called at regular intervals.
    public void tick() {
        boolean mustStart;
        synchronized (this) {
            long nowNanos = nanoTime.getAsLong();
            for (Flow flow : waiting.toArray(Flow[]::new)) {
                while (!flow.held.isEmpty() && nowNanos - flow.held.element().sinceNanos >= HELD_NANOS_MAX) {
                    release(flow, nowNanos);
                }
            }
            mustStart = releaseAllowed(null, nowNanos);
        }
        if (mustStart) {
            startDue();
        }
    }

    private void startDue() {
        for (Turn turn = nextDue(null); turn != null; turn = nextDue(turn)) {
            turn.start.start(turn);
        }
    }

    private synchronized @Nullable Turn nextDue(@Nullable Turn started) {
        if (started != null) {
            started.flow.unstarted--;
        }
        isStarting = !due.isEmpty();
        return due.poll();
    }
}
