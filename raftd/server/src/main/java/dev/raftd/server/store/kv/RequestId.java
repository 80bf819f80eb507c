package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;

/// An id that a client assigns to a command, so that the store applies the command only once, even if it arrives repeatedly.
public sealed interface RequestId {
    /// A key that the client uses for only one command. The store remembers it for [IdempotencyTable#ENTRIES_KEPT] log entries; a
    /// command that is repeated later is applied again.
    record IdempotencyKey(Bytes key) implements RequestId {
        public IdempotencyKey {
            if (key.isEmpty()) {
                throw new IllegalArgumentException("the idempotency key must not be empty");
            }
        }
    }

    /// The client's sequence number in a session (Raft thesis, section 6.3). A command that is repeated too late is rejected, and never
    /// applied again.
    ///
    /// @param session  see [Command.OpenSession]
    /// @param sequence number of the command in the session, starting at 1
    record SessionRequestId(long session, long sequence) implements RequestId {
        public SessionRequestId {
            if (session <= 0 || sequence <= 0) {
                throw new IllegalArgumentException("session and sequence must be at least 1, but are " + session + " and " + sequence);
            }
        }
    }
}
