package dev.raftd.simulation.world;

import dev.raftd.server.base.task.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs blocking code in virtual time. Each fiber has a thread, but runs only while the event that resumed it waits. So one thread runs at
/// a time, and the seed still determines the order.
public final class SimFibers {
    /// Unwinds a fiber at the end of a run.
    static final class Ended extends Error {
        private static final long serialVersionUID = 1L;
    }

    private record Fiber(SimProcess process, Semaphore turn) {}

    private static final long IDLE_MILLIS = 100;
    private static final long LOCKED_NANOS = 5 * RunParameters.MILLIS;

    private final Semaphore returned = new Semaphore(0);
    private final List<Fiber> alive = new ArrayList<>();
    private @Nullable Fiber current;
    private @Nullable Throwable failure;
    private boolean isClosed;

    /// The fiber is never resumed after its process has ended.
    public void start(SimProcess process, Runnable body) {
        Fiber fiber = new Fiber(process, new Semaphore(0));
        alive.add(fiber);
        Thread.startVirtualThread(() -> {
            try {
                awaitTurn(fiber);
                body.run();
            } catch (RuntimeException | Error e) {
                failure = e;
            } finally {
                alive.remove(fiber);
                returned.release();
            }
        });
        resumeAfter(0, fiber);
    }

    /// Runs each task on its own fiber, while the condition holds.
    public void repeat(SimProcess process, List<Task> tasks, BooleanSupplier mayRun) {
        tasks.forEach(task -> start(process, () -> {
            while (true) {
                sleep((mayRun.getAsBoolean() ? task.run().getAsLong() : IDLE_MILLIS) * RunParameters.MILLIS);
            }
        }));
    }

    /// Lets time pass for the calling fiber. Returns at once outside a fiber.
    public void sleep(long nanos) {
        Fiber fiber = current;
        if (isClosed) {
            throw new Ended();
        }
        if (fiber != null) {
            resumeAfter(nanos, fiber);
            returned.release();
            awaitTurn(fiber);
        }
    }

    boolean isInFiber() {
        return current != null;
    }

    /// A fiber waits for the syncs of its machine, because it would block the whole run on a lock that their callers hold.
    private void resumeAfter(long nanos, Fiber fiber) {
        fiber.process.after(nanos, () -> {
            if (fiber.process.node().device().isSyncing()) {
                resumeAfter(LOCKED_NANOS, fiber);
            } else {
                resume(fiber);
            }
        });
    }

    private void awaitTurn(Fiber fiber) {
        fiber.turn.acquireUninterruptibly();
        if (isClosed) {
            throw new Ended();
        }
    }

    private void resume(Fiber fiber) {
        current = fiber;
        fiber.turn.release();
        returned.acquireUninterruptibly();
        current = null;
        Throwable thrown = isClosed ? null : failure;
        failure = null;
        if (thrown instanceof RuntimeException exception) {
            throw exception;
        } else if (thrown instanceof Error error) {
            throw error;
        }
    }

    void close() {
        isClosed = true;
        List.copyOf(alive).forEach(this::resume);
    }
}
