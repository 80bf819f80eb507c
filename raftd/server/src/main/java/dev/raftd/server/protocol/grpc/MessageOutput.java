package dev.raftd.server.protocol.grpc;

import com.google.protobuf.Message;

/// Encodes the messages of a streamed response. Blocks while the client is not reading.
public interface MessageOutput {
    void send(Message message);

    /// @throws GrpcException if the protocol cannot carry a message of that size
    void send(LargeMessage message) throws GrpcException;
}
