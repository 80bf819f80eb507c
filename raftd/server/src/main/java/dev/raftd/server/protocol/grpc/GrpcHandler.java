package dev.raftd.server.protocol.grpc;

import com.google.protobuf.InvalidProtocolBufferException;

/// Receives what a client sends in one call. Called on the call's event loop, which it must not block.
public interface GrpcHandler {
    /// @param message the encoded protobuf message
    void message(byte[] message) throws InvalidProtocolBufferException;

    /// Whether the call has one request, and ends by itself. Other calls may stay open for an unlimited time.
    default boolean isUnary() {
        return false;
    }

    /// The client has sent its last message.
    default void halfClosed() {}

    /// The call ended before the server ended it: the client cancelled it, its deadline passed, or the connection closed.
    default void cancelled() {}

    /// The client is reading again after [GrpcCall#isWritable] was false.
    default void writable() {}
}
