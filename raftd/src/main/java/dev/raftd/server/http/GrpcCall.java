package dev.raftd.server.http;

import com.google.protobuf.MessageLite;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The server's side of one gRPC call. Thread-safe: messages are sent in the order in which [#send] is called; anything after the end of
/// the call is dropped.
public interface GrpcCall {
    /// The value of a request header, such as `hasleader`. After [GrpcMethod#open], only about 1 KiB of headers is available.
    @Nullable
    String metadata(String name);

    /// The memory limits that all requests share.
    default RequestMemory memory() {
        return RequestMemory.UNLIMITED;
    }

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

    /// Sends the result of an applied write, even beyond the limit for unread responses, because its memory is already reserved.
    ///
    /// @param release frees that memory; runs when the client has received the message or the call has ended
    default void sendResult(MessageLite message, Runnable release) {
        send(message);
        release.run();
    }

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
    void execute(Runnable task);
}
