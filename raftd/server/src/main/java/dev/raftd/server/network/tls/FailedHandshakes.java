package dev.raftd.server.network.tls;

import dev.raftd.api.TlsEvidence;
import dev.raftd.tls.TlsFault;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers and logs the recent failures of one port. Neither memory nor the log grows with their rate. Thread-safe.
public final class FailedHandshakes {
    private static final Logger LOG = LoggerFactory.getLogger(FailedHandshakes.class);
    private static final int KINDS_MAX = 32;
    private static final int LINES_PER_MINUTE_MAX = 20;
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private record FailureKind(String remote, TlsFault fault, String detail, String next, String certificate) {}

    private record Occurrences(long count, long lastNanos, long loggedNanos) {}

    private final TlsSettings.TlsPort port;
    /// The most recent kind is the last.
    private final SequencedMap<FailureKind, Occurrences> recent = new LinkedHashMap<>();
    private final Map<TlsFault, Long> totals = new EnumMap<>(TlsFault.class);
    private long minuteStartNanos = System.nanoTime();
    private int lines;

    FailedHandshakes(TlsSettings.TlsPort port) {
        this.port = port;
    }

    /// Records that one side has used clear text, and the other side TLS.
    public HandshakeException wrongScheme(String remote, String detail) {
        return add(remote, TlsFault.WRONG_SCHEME, detail, "");
    }

    /// @param certificate describes the refused certificate; empty if there is none
    HandshakeException add(String remote, TlsFault fault, String detail, String certificate) {
        return add(new FailureKind(remote, fault, detail, fault.next(), certificate));
    }

    HandshakeException add(String remote, TlsFault.Refusal refusal, String certificate) {
        return add(new FailureKind(remote, refusal.fault(), String.valueOf(refusal.getMessage()), refusal.next(), certificate));
    }

    private HandshakeException add(FailureKind kind) {
        if (count(kind, System.nanoTime())) {
            LOG.warn("TLS with {} on the {} port failed: {}{}; {}", kind.remote, port, kind.detail, etcdText(kind.fault), kind.next);
        }
        return new HandshakeException(kind.fault, kind.detail, kind.next);
    }

    /// What etcd logs for the same failure. Operators and test suites search for these words.
    private static String etcdText(TlsFault fault) {
        return switch (fault) {
            case REFUSED -> " (remote error: tls: bad certificate)";
            case NOT_ALLOWED -> " (client certificate authentication failed)";
            default -> "";
        };
    }

    /// Returns whether to log the failure.
    private synchronized boolean count(FailureKind kind, long nowNanos) {
        totals.merge(kind.fault, 1L, Long::sum);
        if (nowNanos - minuteStartNanos >= MINUTE_NANOS) {
            minuteStartNanos = nowNanos;
            lines = 0;
        }
        Occurrences before = recent.remove(kind);
        if (before == null || nowNanos - before.lastNanos >= MINUTE_NANOS) {
            before = new Occurrences(0, nowNanos, nowNanos - MINUTE_NANOS);
        }
        boolean logs = nowNanos - before.loggedNanos >= MINUTE_NANOS && lines < LINES_PER_MINUTE_MAX;
        lines += logs ? 1 : 0;
        recent.put(kind, new Occurrences(before.count + 1, nowNanos, logs ? nowNanos : before.loggedNanos));
        if (recent.size() > KINDS_MAX) {
            recent.pollFirstEntry();
        }
        return logs;
    }

    /// The failures of the last minute, the most recent one first.
    synchronized List<TlsEvidence.FailedHandshake> recent() {
        long nowNanos = System.nanoTime();
        return recent.reversed().entrySet().stream().filter(e -> nowNanos - e.getValue().lastNanos < MINUTE_NANOS).map(e -> {
            FailureKind kind = e.getKey();
            return new TlsEvidence.FailedHandshake(port == TlsSettings.TlsPort.PEER, kind.remote, kind.fault.code(), kind.detail,
                    kind.next, kind.certificate, e.getValue().count, TimeUnit.NANOSECONDS.toMillis(nowNanos - e.getValue().lastNanos));
        }).toList();
    }

    synchronized long total(TlsFault fault) {
        return totals.getOrDefault(fault, 0L);
    }
}
