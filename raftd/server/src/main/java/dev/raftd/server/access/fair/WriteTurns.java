package dev.raftd.server.access.fair;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Decides when writes enter the log. While the [WriteWindow] is full, the connections take turns, and single writes pass the line.
/// A connection's writes keep their order. Thread-safe.
public final class WriteTurns {
    /// A connection is quiet after this time without a pending write.
    static final long QUIET_NANOS = 100_000_000;
    /// This many connections that were not quiet may pass the line with their only write. More would be a flood, too.
    static final int PASSING_MAX = 16;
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

    /// The writes of one connection.
    private static final class Flow {
        final Queue<Turn> held = new ArrayDeque<>(0);
        int running;
        /// Running writes that are still in [WriteTurns#due].
        int unstarted;
        long lastEndNanos;

        Flow(long nowNanos) {
            lastEndNanos = nowNanos - QUIET_NANOS;
        }

        boolean isIdle() {
            return running == 0 && held.isEmpty();
        }

        boolean isQuiet(long nowNanos) {
            return isIdle() && nowNanos - lastEndNanos >= QUIET_NANOS;
        }
    }

    private final LongSupplier nanoTime;
    private final WriteWindow window;
    /// [#tick] removes the quiet ones.
    private final Map<Long, Flow> flows = new HashMap<>();
    /// The flows with held writes, next one first.
    private final Queue<Flow> line = new ArrayDeque<>();
    /// Writes whose turn has come. One thread at a time starts them, outside the lock.
    private final Queue<Turn> due = new ArrayDeque<>();
    private boolean isStarting;
    private int held;
    /// The writes in the log that passed the line.
    private int passing;

    public WriteTurns(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        window = new WriteWindow(nanoTime.getAsLong());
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
            Flow flow = flows.computeIfAbsent(connection, _ -> new Flow(nowNanos));
            boolean hasRoom = held == 0 && flow.unstarted == 0 && window.hasRoom();
            // a write that passes the line takes no place, so that many quiet connections cannot lock out the others
            boolean passes = !hasRoom && (passing < PASSING_MAX ? flow.isIdle() : flow.isQuiet(nowNanos));
            passing += passes ? 1 : 0;
            int places = passes ? 0 : (int) Math.min(1 + sizeBytes / BYTES_PER_PLACE, WriteWindow.WRITE_PLACES_MAX);
            turn = new Turn(flow, places, start, nowNanos);
            startsNow = hasRoom || passes;
            if (startsNow) {
                run(turn, nowNanos);
            } else {
                hold(turn);
                mustStart = releaseAllowed(nowNanos);
            }
        }
        if (startsNow) {
            start.start(turn);
        } else if (mustStart) {
            startDue();
        }
    }

    private void run(Turn turn, long nowNanos) {
        turn.sinceNanos = nowNanos;
        turn.flow.running++;
        window.entered(turn.places);
    }

    private void hold(Turn turn) {
        if (turn.flow.held.isEmpty()) {
            line.add(turn.flow);
        }
        turn.flow.held.add(turn);
        held++;
    }

    /// Makes the flow's oldest write due.
    private void release(Flow flow, long nowNanos) {
        Turn turn = flow.held.remove();
        held--;
        run(turn, nowNanos);
        flow.unstarted++;
        due.add(turn);
    }

    /// @return whether the caller must call [#startDue]
    private boolean releaseAllowed(long nowNanos) {
        while (held > HELD_MAX || (held > 0 && window.hasRoom())) {
            Flow next = line.remove();
            release(next, nowNanos);
            if (!next.held.isEmpty()) {
                line.add(next);
            }
        }
        boolean mustStart = !isStarting && !due.isEmpty();
        isStarting |= mustStart;
        return mustStart;
    }

    private synchronized boolean ended(Turn turn, boolean wasCommitted) {
        long nowNanos = nanoTime.getAsLong();
        turn.flow.running--;
        turn.flow.lastEndNanos = nowNanos;
        window.left(turn.places);
        passing -= turn.places == 0 ? 1 : 0;
        if (wasCommitted) {
            window.committed(nowNanos - turn.sinceNanos, held > 0, nowNanos);
        }
        return releaseAllowed(nowNanos);
    }

    /// Releases the writes that have waited too long. Must be called at regular intervals.
    public void tick() {
        boolean mustStart;
        synchronized (this) {
            long nowNanos = nanoTime.getAsLong();
            flows.values().removeIf(flow -> flow.isQuiet(nowNanos));
            for (Flow flow : line) {
                while (!flow.held.isEmpty() && nowNanos - flow.held.element().sinceNanos >= HELD_NANOS_MAX) {
                    release(flow, nowNanos);
                }
            }
            line.removeIf(flow -> flow.held.isEmpty());
            mustStart = releaseAllowed(nowNanos);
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
