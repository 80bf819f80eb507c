package dev.raftd.server.base.memory;

import dev.raftd.Invariant;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Lets connections take turns at a [Budget] of bytes. A request that does not fit waits, and is refused only after a timeout. Thread-safe.
///
/// 1. Each connection has a [Line]. The lines with waiting requests are served in rotation.
/// 2. A line that holds more than is still free gets nothing more, so one connection takes at most half.
/// 3. A few small requests of each line pass all waiting ones.
public final class FairQueue {
    /// A request counts with at least this fraction of the limit. That keeps their number below the replica's limits.
    static final int TICKETS_MAX = 7_000;
    static final int PASSING_PER_LINE = 16;
    private static final int PASSING_MAX = 900;
    /// A request may take more of the budget when it starts, so only this many are granted before they have done so.
    private static final int STARTING_MAX = 16;
    /// Rule 2 spares a line below this fraction of the limit, so a turn skips only a few lines.
    private static final int MODEST_DIVISOR = 16;

    private final Budget budget;
    private final long limit;
    private final long smallBytes;
    private final long waitNanos;
    private final LongSupplier nanoTime;
    /// The lines with waiting requests, next one first.
    private final SequencedSet<Line> rotation = new LinkedHashSet<>();
    private int passing;
    private int starting;

    /// @param limit the part of the budget that is handed out in turns; the rest is for small requests and the budget's other users
    public FairQueue(Budget budget, long limit, Duration wait, LongSupplier nanoTime) {
        this.budget = budget;
        this.limit = limit;
        this.nanoTime = nanoTime;
        smallBytes = Math.max(1, limit / TICKETS_MAX);
        waitNanos = wait.toNanos();
    }

    /// @param loop runs the line's listeners in later tasks
    public Line line(Executor loop) {
        return new Line(loop);
    }

    public synchronized boolean hasWaiting() {
        return !rotation.isEmpty();
    }

    /// The requests of one connection.
    public final class Line {
        private final Executor loop;
        private final SequencedSet<Ticket> waiting = new LinkedHashSet<>();
        private long heldBytes;
        private int smallTickets;

        private Line(Executor loop) {
            this.loop = loop;
        }

        /// @return null if the request must wait
        public @Nullable Ticket tryTake(long bytes) {
            Ticket ticket = new Ticket(this, bytes);
            synchronized (FairQueue.this) {
                boolean hasTurn = waiting.isEmpty() && isWithinShare() && fits(ticket) && nextLine() == null;
                if (!hasTurn && !mayPass(ticket)) {
                    return null;
                }
                ticket.hasPassed = !hasTurn;
                ticket.grant();
                return ticket;
            }
        }

        /// @param listener receives true when the ticket is granted, or false after the timeout; nothing once the line's loop has released it
        public Ticket await(long bytes, Consumer<Boolean> listener) {
            Ticket ticket = new Ticket(this, bytes);
            budget.refused();
            synchronized (FairQueue.this) {
                ticket.listener = listener;
                ticket.deadlineNanos = nanoTime.getAsLong() + waitNanos;
                waiting.add(ticket);
                rotation.add(this);
                grantWaiting();
            }
            return ticket;
        }

        private boolean isWithinShare() {
            return heldBytes <= Math.max(limit / MODEST_DIVISOR, limit - budget.used());
        }

        private boolean mayPass(Ticket ticket) {
            int passingMax = budget.used() < (limit + budget.max()) / 2 ? PASSING_MAX : PASSING_PER_LINE;
            return ticket.isSmall() && smallTickets < PASSING_PER_LINE && passing < passingMax;
        }
    }

    /// The bytes of one request.
    public final class Ticket {
        private final Line line;
        private final long bytes;
        private volatile @Nullable Consumer<Boolean> listener;
        private long deadlineNanos;
        private boolean isGranted;
        private boolean hasPassed;

        private Ticket(Line line, long bytes) {
            this.line = line;
            this.bytes = Math.max(bytes, smallBytes);
        }

        public boolean isSmall() {
            return bytes == smallBytes;
        }

        private void grant() {
            isGranted = true;
            count(1);
        }

        private void count(int sign) {
            budget.acquireAnyway(sign * bytes);
            line.heldBytes += sign * bytes;
            line.smallTickets += isSmall() ? sign : 0;
            passing += hasPassed ? sign : 0;
            Invariant.check(line.heldBytes >= 0 && passing >= 0, "a line holds %d bytes, and %d requests have passed", line.heldBytes,
                    passing);
        }

        /// Returns the bytes, or stops waiting for them. Further calls do nothing.
        public void release() {
            synchronized (FairQueue.this) {
                listener = null;
                if (isGranted) {
                    isGranted = false;
                    count(-1);
                } else if (line.waiting.remove(this) && line.waiting.isEmpty()) {
                    rotation.remove(line);
                }
                grantWaiting();
            }
        }

        private void decide(boolean granted) {
            starting++;
            try {
                line.loop.execute(() -> tell(granted));
            } catch (RejectedExecutionException e) {
                // the port is closed
                starting--;
            }
        }

        private void tell(boolean granted) {
            Consumer<Boolean> waiter = listener;
            try {
                if (waiter != null) {
                    waiter.accept(granted);
                }
            } finally {
                synchronized (FairQueue.this) {
                    starting--;
                    grantWaiting();
                }
            }
        }
    }

    /// A request of any size fits into an almost empty budget.
    private boolean fits(Ticket ticket) {
        long used = budget.used();
        return used + ticket.bytes <= limit || used <= limit / 4;
    }

    private @Nullable Line nextLine() {
        if (!rotation.isEmpty()) {
            for (Line line : rotation) {
                if (line.isWithinShare()) {
                    return line;
                }
            }
        }
        return null;
    }

    private void grantWaiting() {
        for (Line line = nextLine(); line != null && starting < STARTING_MAX && fits(line.waiting.getFirst()); line = nextLine()) {
            Ticket ticket = line.waiting.removeFirst();
            rotation.remove(line);
            if (!line.waiting.isEmpty()) {
                rotation.add(line);
            }
            ticket.grant();
            ticket.decide(true);
        }
    }

    /// Refuses the requests that have waited too long. Must be called at regular intervals.
    public synchronized void tick() {
        long nowNanos = nanoTime.getAsLong();
        for (Line line : rotation) {
            while (!line.waiting.isEmpty() && nowNanos - line.waiting.getFirst().deadlineNanos >= 0) {
                line.waiting.removeFirst().decide(false);
            }
        }
        rotation.removeIf(line -> line.waiting.isEmpty());
        grantWaiting();
    }
}
