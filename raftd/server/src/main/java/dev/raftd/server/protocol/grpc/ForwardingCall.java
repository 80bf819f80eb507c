package dev.raftd.server.protocol.grpc;

import com.google.protobuf.MessageLite;
import dev.raftd.server.access.gate.Caller;
import dev.raftd.server.access.gate.RequestMemory;
import dev.raftd.server.base.memory.FairQueue;
import dev.raftd.server.network.net.StreamedResponse;
import dev.raftd.server.network.net.UnreadResponses;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Delegates to another call. Subclasses override some of the methods.
public abstract class ForwardingCall implements GrpcCall {
    private final GrpcCall call;

    protected ForwardingCall(GrpcCall call) {
        this.call = call;
    }

    @Override
    public CallMetadata metadata() {
        return call.metadata();
    }

    @Override
    public RequestMemory memory() {
        return call.memory();
    }

    @Override
    public FairQueue.@Nullable Ticket takeTicket() {
        return call.takeTicket();
    }

    @Override
    public @Nullable UnreadResponses unread() {
        return call.unread();
    }

    @Override
    public Caller caller() {
        return call.caller();
    }

    @Override
    public void pauseRequests(boolean paused) {
        call.pauseRequests(paused);
    }

    @Override
    public void send(MessageLite message) {
        call.send(message);
    }

    @Override
    public void sendEncoded(byte[] message) {
        call.sendEncoded(message);
    }

    @Override
    public boolean reserve(long bytes, Runnable retry) {
        return call.reserve(bytes, retry);
    }

    @Override
    public void sendReserved(List<? extends MessageLite> messages, long bytes) {
        call.sendReserved(messages, bytes);
    }

    @Override
    public void stream(StreamedResponse.Body body, Consumer<GrpcStatus> ended) {
        call.stream(body, ended);
    }

    @Override
    public MessageOutput messages(StreamedResponse out) {
        return call.messages(out);
    }

    @Override
    public void end(GrpcStatus status) {
        call.end(status);
    }

    @Override
    public boolean isWritable() {
        return call.isWritable();
    }

    @Override
    public void execute(Runnable task) {
        call.execute(task);
    }
}
