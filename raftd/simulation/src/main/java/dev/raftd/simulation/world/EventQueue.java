package dev.raftd.simulation.world;

import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Virtual time: runs events in time order; events with the same time run in the order they were added.
///
/// A call that takes time, such as a sync, uses [#sleep]: other events run inside that call until the time has passed. A nested sleep ends
/// no later than the outer one, as if the disk had been faster.
public final class EventQueue {
    private record ScheduledAction(long nanos, long sequence, Runnable action) {
        boolean isBefore(ScheduledAction o) {
            return nanos < o.nanos || nanos == o.nanos && sequence < o.sequence;
        }
    }

    private @Nullable ScheduledAction[] heap = new @Nullable ScheduledAction[1024];
    private int size;
    private long nextSequence;
    private long nowNanos;
    private long steps;
    private long hash;
    private int depth;
    private long innerEndNanos = Long.MAX_VALUE;
    private long outerEndNanos = Long.MAX_VALUE;
    private boolean stopped;

    public long nowNanos() {
        return nowNanos;
    }

    public long steps() {
        return steps;
    }

    /// The hash of everything passed to [#note].
    long hash() {
        return hash;
    }

    /// Adds a value to the run's hash. Runs with equal hashes are identical.
    public void note(long value) {
        hash = SeededRandom.mix(hash, value);
    }

    /// Stops all further events.
    void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped;
    }

    public void after(long nanos, Runnable action) {
        at(nowNanos + nanos, action);
    }

    public void at(long nanos, Runnable action) {
        if (size == heap.length) {
            heap = Arrays.copyOf(heap, 2 * size);
        }
        ScheduledAction event = new ScheduledAction(Math.max(nanos, nowNanos), nextSequence++, action);
        int i = size++;
        while (i > 0 && event.isBefore(event((i - 1) / 2))) {
            heap[i] = heap[(i - 1) / 2];
            i = (i - 1) / 2;
        }
        heap[i] = event;
    }

    private ScheduledAction event(int i) {
        ScheduledAction event = heap[i];
        assert event != null;
        return event;
    }

    private ScheduledAction removeFirst() {
        ScheduledAction first = event(0);
        ScheduledAction last = event(--size);
        heap[size] = null;
        if (size > 0) {
            siftDown(last);
        }
        return first;
    }

    private void siftDown(ScheduledAction event) {
        int i = 0;
        while (2 * i + 1 < size) {
            int child = 2 * i + 1;
            if (child + 1 < size && event(child + 1).isBefore(event(child))) {
                child++;
            }
            if (event.isBefore(event(child))) {
                break;
            }
            heap[i] = heap[child];
            i = child;
        }
        heap[i] = event;
    }

    /// Runs the events before `endNanos` while `keepRunning` returns true.
    public void run(long endNanos, BooleanSupplier keepRunning) {
        while (!stopped && size > 0 && event(0).nanos < endNanos && keepRunning.getAsBoolean()) {
            ScheduledAction event = removeFirst();
            nowNanos = event.nanos;
            steps++;
            hash = SeededRandom.mix(hash, nowNanos);
            event.action.run();
        }
        if (!stopped && keepRunning.getAsBoolean()) {
            nowNanos = Math.max(nowNanos, endNanos);
        }
    }

    /// Lets time pass within a call; returns early if the sleeping process has ended.
    void sleep(long nanos, BooleanSupplier alive) {
        long previousEndNanos = innerEndNanos;
        long end = Math.min(nowNanos + nanos, previousEndNanos);
        if (depth++ == 0) {
            outerEndNanos = end;
        }
        innerEndNanos = end;
        try {
            run(end, alive);
        } finally {
            innerEndNanos = previousEndNanos;
            depth--;
        }
    }

    /// Whether a sleep is in progress. A new sleep would be nested in it and could not outlast it.
    boolean isNested() {
        return depth > 0;
    }

    /// The time at which the outermost sleep ends.
    long outerEndNanos() {
        return outerEndNanos;
    }
}
