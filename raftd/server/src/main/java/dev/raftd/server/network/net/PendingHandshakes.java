package dev.raftd.server.network.net;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the unfinished TLS handshakes of a port, and computes them outside the event loops. Thread-safe.
///
/// At the limit, further connections wait in the kernel. Connections that stall cannot lock them out: if no handshake has succeeded for a
/// while, the address with the most handshakes loses its oldest one.
final class PendingHandshakes {
    static final int COUNT_MAX = 1_024;
    static final int LARGE_COUNT_MAX = 64;
    private static final int IDLE_SECONDS = 30;
    private static final long STALL_MILLIS = 2_000;

    private final FairSet all = new FairSet(COUNT_MAX);
    private final FairSet large = new FairSet(LARGE_COUNT_MAX);
    private final ThreadPoolExecutor pool;
    private final Runnable onPauseChanged;
    private volatile long progressNanos = System.nanoTime();
    private final AtomicBoolean isPaused = new AtomicBoolean();
    private final AtomicLong pauses = new AtomicLong();

    /// @param onPauseChanged called on any thread when [#isPaused] has changed
    PendingHandshakes(Runnable onPauseChanged) {
        this.onPauseChanged = onPauseChanged;
        int threads = Math.max(2, Runtime.getRuntime().availableProcessors() / 2);
        // a connection queues one task at a time
        pool = new ThreadPoolExecutor(threads, threads, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("tls-handshake").factory());
        pool.allowCoreThreadTimeOut(true);
    }

    /// Runs the tasks of a connection, unless it was closed while they waited.
    Executor executor(Channel channel) {
        return task -> pool.execute(() -> {
            if (channel.isOpen()) {
                task.run();
            }
        });
    }

    void add(String address, Channel channel) {
        if (all.count() < COUNT_MAX / 2) {
            progressed();
        }
        boolean isStalled = isStalled();
        all.add(address, channel, isStalled);
        if (!isStalled && all.count() >= COUNT_MAX && !isPaused.getAndSet(true)) {
            onPauseChanged.run();
            watchPause(channel.eventLoop(), pauses.incrementAndGet());
        }
    }

    private boolean isStalled() {
        return pool.getQueue().isEmpty() && System.nanoTime() - progressNanos > TimeUnit.MILLISECONDS.toNanos(STALL_MILLIS);
    }

    private void watchPause(EventLoop loop, long pause) {
        if (isStalled() || all.count() < COUNT_MAX) {
            resume();
        } else if (pause == pauses.get() && isPaused()) {
            var _ = loop.schedule(() -> watchPause(loop, pause), STALL_MILLIS / 10, TimeUnit.MILLISECONDS);
        }
    }

    /// A handshake has succeeded.
    void progressed() {
        progressNanos = System.nanoTime();
    }

    /// Whether the port should accept no connections now.
    boolean isPaused() {
        return isPaused.get();
    }

    private void resume() {
        if (isPaused.getAndSet(false)) {
            onPauseChanged.run();
        }
    }

    /// A task that counts a handshake also among the few that may hold much memory.
    Runnable largeHandshake(String address, Channel channel) {
        return () -> {
            if (channel.isOpen()) {
                large.add(address, channel, true);
            }
        };
    }

    void remove(String address, Channel channel) {
        all.remove(address, channel);
        large.remove(address, channel);
        if (all.count() < COUNT_MAX) {
            resume();
        }
    }

    void closeAll() {
        all.channels().forEach(LingeringClose::abort);
    }

    private static final class FairSet {
        private final int countMax;
        private final Map<String, SequencedSet<Channel>> byAddress = new HashMap<>();
        private int count;

        FairSet(int countMax) {
            this.countMax = countMax;
        }

        synchronized int count() {
            return count;
        }

        void add(String address, Channel channel, boolean evicts) {
            Channel evicted = null;
            synchronized (this) {
                if (byAddress.computeIfAbsent(address, _ -> new LinkedHashSet<>()).add(channel) && ++count > countMax && evicts) {
                    Map.Entry<String, SequencedSet<Channel>> most = Collections.max(byAddress.entrySet(),
                            Comparator.comparingInt(e -> e.getValue().size()));
                    evicted = most.getValue().getFirst();
                    remove(most.getKey(), evicted);
                }
            }
            if (evicted != null) {
                LingeringClose.abort(evicted);
            }
        }

        synchronized void remove(String address, Channel channel) {
            Set<Channel> channels = byAddress.get(address);
            if (channels != null && channels.remove(channel)) {
                count--;
                if (channels.isEmpty()) {
                    byAddress.remove(address);
                }
            }
        }

        synchronized List<Channel> channels() {
            return byAddress.values().stream().flatMap(Set::stream).toList();
        }
    }
}
