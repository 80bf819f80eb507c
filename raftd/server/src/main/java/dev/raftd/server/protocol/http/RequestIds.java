package dev.raftd.server.protocol.http;

import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicLong;

/// Creates request ids, which also appear in the log: a random prefix for this process, and a counter. Thread-safe.
final class RequestIds {
    private final String processPrefix = HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    private final AtomicLong count = new AtomicLong();

    String next() {
        return processPrefix + "-" + Long.toHexString(count.incrementAndGet());
    }
}
