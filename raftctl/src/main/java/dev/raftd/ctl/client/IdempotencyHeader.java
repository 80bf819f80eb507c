package dev.raftd.ctl.client;

import dev.raftd.api.Paths;
import java.util.UUID;

/// Header that identifies a write, so that the cluster applies it only once even if it is sent again.
public record IdempotencyHeader(String header, String value) {
    /// The cluster remembers this id for about two million log entries.
    static IdempotencyHeader unique() {
        return new IdempotencyHeader(Paths.IDEMPOTENCY_KEY, UUID.randomUUID().toString());
    }

    /// The cluster remembers this id as long as the session exists, and rejects a retry that arrives after the session has ended.
    static IdempotencyHeader inSession(long session, long sequence) {
        return new IdempotencyHeader(Paths.SESSION, session + "/" + sequence);
    }
}
