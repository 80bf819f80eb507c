package dev.raftd.server.net;

import io.netty.channel.Channel;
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

/// Limits the unfinished TLS handshakes of a port, and computes them outside the event loops. Thread-safe.
///
/// Connections that stall cannot lock out others: at the limit, the address with the most handshakes loses its oldest one.
final class PendingHandshakes {
    static final int COUNT_MAX = 1_024;
    static final int LARGE_COUNT_MAX = 64;
    private static final int IDLE_SECONDS = 30;

    private final FairSet all = new FairSet(COUNT_MAX);
    private final FairSet large = new FairSet(LARGE_COUNT_MAX);
    private final ThreadPoolExecutor pool;

    PendingHandshakes() {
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
        all.add(address, channel);
    }

    /// Counts a handshake also among the few that may hold much memory.
    void addLarge(String address, Channel channel) {
        if (channel.isOpen()) {
            large.add(address, channel);
        }
    }

    void remove(String address, Channel channel) {
        all.remove(address, channel);
        large.remove(address, channel);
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

        void add(String address, Channel channel) {
            Channel evicted = null;
            synchronized (this) {
                if (byAddress.computeIfAbsent(address, _ -> new LinkedHashSet<>()).add(channel) && ++count > countMax) {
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
