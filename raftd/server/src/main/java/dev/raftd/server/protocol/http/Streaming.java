package dev.raftd.server.protocol.http;

/// Produces a streaming response, and is notified of the connection's events.
public interface Streaming {
    /// The client can receive more data.
    void writable();

    /// Called at least once a second.
    default void ticked() {}

    /// The connection is closed or about to close. Called once.
    void closed();
}
