package dev.raftd.simulation;

import dev.raftd.server.base.task.Task;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Runs blocking code in virtual time. Each fiber has a thread, but runs only while the event that resumed it waits. So one thread runs at
/// a time, and the seed still determines the order.
final class SimFibers implements AutoCloseable {
    /// Unwinds a fiber at the end of a run.
    private static final class Ended extends Error {
        private static final long serialVersionUID = 1L;
    }

    private record Fiber(RepairMachine machine, Semaphore turn) {}

    private final Semaphore returned = new Semaphore(0);
    private final List<Fiber> alive = new ArrayList<>();
    private @Nullable Fiber current;
    private @Nullable Throwable failure;
    private boolean isClosed;

    /// The fiber is never resumed after the machine's process has ended.
    void start(RepairMachine machine, Runnable body) {
        Fiber fiber = new Fiber(machine, new Semaphore(0));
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
        machine.after(0, () -> resume(fiber));
    }

    /// Runs each task on its own fiber, while the condition holds.
    void repeat(RepairMachine machine, List<Task> tasks, BooleanSupplier mayRun) {
        tasks.forEach(task -> start(machine, () -> {
            while (true) {
                sleep((mayRun.getAsBoolean() ? task.run().getAsLong() : RepairWorld.TICK_MILLIS) * RunParameters.MILLIS);
            }
        }));
    }

    /// Lets time pass for the calling fiber. Returns at once outside a fiber.
    void sleep(long nanos) {
        Fiber fiber = current;
        if (isClosed) {
            throw new Ended();
        }
        if (fiber != null) {
            fiber.machine.after(nanos, () -> resume(fiber));
            returned.release();
            awaitTurn(fiber);
        }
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
        if (thrown instanceof RepairWorld.BrokenInvariant broken) {
            throw broken;
        } else if (thrown != null) {
            throw thrown instanceof Error error ? error : new AssertionError(thrown);
        }
    }

    @Override
    public void close() {
        isClosed = true;
        List.copyOf(alive).forEach(this::resume);
    }
}
