package dev.raftd.server.network.transport;

import io.netty.handler.codec.http.HttpObject;

/// Reads what follows the head of a connection's first request. Called on the connection's event loop.
interface BodyReader {
    /// For a call that needs only the head.
    BodyReader NONE = _ -> {};

    /// Receives the next input, which may be invalid HTTP. Not called after [PeerResponder#isDone].
    void read(HttpObject input);

    /// Called when the connection is closed, even after a response.
    default void closed() {}
}
