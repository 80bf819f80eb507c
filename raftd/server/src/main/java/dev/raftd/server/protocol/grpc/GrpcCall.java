package dev.raftd.server.protocol.grpc;

import com.google.protobuf.MessageLite;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.RequestMemory;
import dev.raftd.server.access.gate.ResponseLoop;
import dev.raftd.server.base.memory.FairQueue;
import dev.raftd.server.network.net.StreamedResponse;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The server's side of one gRPC call. Thread-safe: messages are sent in the order in which [#send] is called; anything after the end of
/// the call is dropped.
public interface GrpcCall extends ResponseLoop {
    CallMetadata metadata();

    Caller caller();

    /// The memory limit that all requests share.
    RequestMemory memory();

    /// Leaves it to the caller to release the memory with which a unary request has started; null if it has none. Call this on the event loop.
    default FairQueue.@Nullable Ticket takeTicket() {
        return null;
    }

    /// Stops or resumes passing requests to the handler. Meanwhile, flow control stops the client. Call this on the event loop.
    default void pauseRequests(boolean paused) {}

    void send(MessageLite message);

    /// Sends an encoded message. The array must not be changed afterwards.
    void sendEncoded(byte[] message);

    /// Reserves memory for messages that can wait, such as watch events. The caller must pass the bytes to [#sendReserved].
    ///
    /// @param retry if the result is false, runs once when there may be room again; must not block
    default boolean reserve(long bytes, Runnable retry) {
        return true;
    }

    /// Sends any number of messages. Releases the reserved bytes when the client has received them or the call has ended.
    default void sendReserved(List<? extends MessageLite> messages, long bytes) {
        messages.forEach(this::send);
    }

    /// Sends the messages that a body writes to [#messages], and then ends the call. Call this on the event loop.
    default void stream(StreamedResponse.Body body) {
        stream(body, this::end);
    }

    /// Leaves the call open. Nothing else may be sent until the body has ended.
    ///
    /// @param ended receives the status, even if the call has ended already; after a failure, it must end the call with it
    void stream(StreamedResponse.Body body, Consumer<GrpcStatus> ended);

    /// Encodes messages in this call's protocol.
    MessageOutput messages(StreamedResponse out);

    void end(GrpcStatus status);

    /// Sends the only message of a successful call.
    default void respond(MessageLite message) {
        send(message);
        end(GrpcStatus.OK);
    }

    /// Whether the client is keeping up with the messages. If not, [GrpcHandler#writable] is called once it has caught up. Call this on
    /// the event loop, where the result takes all previous messages into account.
    boolean isWritable();

    /// Runs a task on the call's event loop. Tasks that are submitted at the same time share one write to the socket.
    @Override
    void execute(Runnable task);
}
