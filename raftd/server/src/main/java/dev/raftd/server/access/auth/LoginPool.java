package dev.raftd.server.access.auth;

import dev.raftd.server.base.reply.Uncaught;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs bcrypt and signatures on a few threads of their own, so that logins delay neither heartbeats nor other requests. Thread-safe.
///
/// Each source has its own queue, and the queues take turns, so a flood delays mainly its own source. Within a queue, the newest task runs
/// first and old ones are rejected: their clients have probably given up, and the first login after a flood should not wait for them.
public final class LoginPool {
    /// Enough for a fleet of clients that log in at the same time, also behind one address. Beyond it, the longest queue loses a task.
    static final int TASKS_MAX = 4_096;
    static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    private static final Logger LOG = LoggerFactory.getLogger(LoginPool.class);

    private record LoginTask(Runnable work, Runnable rejected, long queuedNanos) {}

    private final int threadsMax;
    private final LongSupplier nanoClock;
    private final SequencedMap<String, Deque<LoginTask>> waiting = new LinkedHashMap<>();
    private int tasks;
    private int threads;

    LoginPool(int threadsMax, LongSupplier nanoClock) {
        this.threadsMax = threadsMax;
        this.nanoClock = nanoClock;
    }

    /// A pool that leaves at least half of the cores to other work.
    public static LoginPool forThisMachine() {
        return new LoginPool(Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8), System::nanoTime);
    }

    /// Runs either `work` or, if too many tasks are waiting, `rejected`.
    public void submit(String source, Runnable work, Runnable rejected) {
        LoginTask dropped = add(source, new LoginTask(work, rejected, nanoClock.getAsLong()));
        if (dropped != null) {
            dropped.rejected.run();
        }
    }

    /// Whether a task of this source would have to compete with others of the same source, or would be rejected.
    public synchronized boolean isBusy(String source) {
        return waiting.size() >= TASKS_MAX || waiting.containsKey(source);
    }

    /// Returns the task for which there is no room, if any.
    private synchronized @Nullable LoginTask add(String source, LoginTask task) {
        if (waiting.size() >= TASKS_MAX && !waiting.containsKey(source)) {
            return task;
        }
        Deque<LoginTask> queue = waiting.computeIfAbsent(source, _ -> new ArrayDeque<>());
        queue.addLast(task);
        if (tasks >= TASKS_MAX) {
            // there are more tasks than sources now, so this queue does not become empty
            return Collections.max(waiting.values(), Comparator.comparingInt(Deque::size)).removeFirst();
        }
        tasks++;
        if (threads < threadsMax) {
            Thread.ofPlatform().daemon().name("logins").start(this::work);
            threads++;
        }
        return null;
    }

    private void work() {
        for (List<Runnable> turn = nextTurn(); !turn.isEmpty(); turn = nextTurn()) {
            for (Runnable step : turn) {
                try {
                    step.run();
                } catch (RuntimeException | Error e) {
                    Uncaught.haltIfBroken(e);
                    LOG.error("a login failed", e);
                }
            }
        }
    }

    /// The rejections and the work of the next source. An empty list tells the calling thread to end.
    private synchronized List<Runnable> nextTurn() {
        Map.Entry<String, Deque<LoginTask>> first = waiting.pollFirstEntry();
        if (first == null) {
            threads--;
            return List.of();
        }
        Deque<LoginTask> queue = first.getValue();
        List<Runnable> turn = new ArrayList<>();
        while (queue.size() > 1 && nanoClock.getAsLong() - queue.getFirst().queuedNanos > WAIT_NANOS_MAX) {
            turn.add(queue.removeFirst().rejected);
        }
        turn.add(queue.removeLast().work);
        tasks -= turn.size();
        if (!queue.isEmpty()) {
            waiting.putLast(first.getKey(), queue);
        }
        return List.copyOf(turn);
    }
}
