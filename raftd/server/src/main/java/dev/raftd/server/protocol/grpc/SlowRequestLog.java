package dev.raftd.server.protocol.grpc;

import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs slow KV requests. Other requests, such as watches and locks, wait by design. Thread-safe.
final class SlowRequestLog {
    private static final Logger LOG = LoggerFactory.getLogger(SlowRequestLog.class);
    private static final String KV_PATH_PREFIX = "/etcdserverpb.KV/";
    /// Logging runs on the event loops, so without a limit it would add to the delay when every request is slow.
    private static final int LINES_PER_SECOND_MAX = 10;
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int slowMicros;
    private long secondStartNanos = System.nanoTime();
    private int lines;

    /// @param slowMicros how long a request may take without being logged; 0 to log none
    SlowRequestLog(int slowMicros) {
        this.slowMicros = slowMicros;
    }

    void ended(String path, String client, GrpcStatus.GrpcCode code, long nanos) {
        long micros = TimeUnit.NANOSECONDS.toMicros(nanos);
        if (slowMicros > 0 && micros > slowMicros && path.startsWith(KV_PATH_PREFIX) && !path.endsWith("/RangeStream") && tryCountLine()) {
            // etcd's message starts with "request stats", too, so existing log searches find this one
            LOG.warn("request stats: slow {} from {} took {} µs and ended with {}", path.substring(KV_PATH_PREFIX.length()), client, micros,
                    code);
        }
    }

    /// Returns false if the limit for the current second is reached.
    private synchronized boolean tryCountLine() {
        long nowNanos = System.nanoTime();
        if (nowNanos - secondStartNanos >= SECOND_NANOS) {
            secondStartNanos = nowNanos;
            lines = 0;
        }
        return lines++ < LINES_PER_SECOND_MAX;
    }
}
