package dev.raftd.server.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Serves each request of a streaming call as a separate unary call, and sends the responses in the order of the requests. Ends when the
/// client has sent its last request and all requests are answered. Confined to the event loop.
final class RequestSplitter implements GrpcHandler {
    private final GrpcCall call;
    private final GrpcMethod method;
    private final Queue<SplitCall> unanswered = new ArrayDeque<>();
    private boolean halfClosed;
    private boolean ended;

    RequestSplitter(GrpcCall call, GrpcMethod method) {
        this.call = call;
        this.method = method;
    }

    @Override
    public void message(byte[] message) throws InvalidProtocolBufferException {
        if (ended) {
            return;
        }
        SplitCall split = new SplitCall();
        unanswered.add(split);
        GrpcHandler handler = method.open(split);
        split.handler = handler;
        handler.message(message);
        handler.halfClosed();
    }

    @Override
    public void halfClosed() {
        halfClosed = true;
        sendResponses();
    }

    @Override
    public void cancelled() {
        ended = true;
        while (!unanswered.isEmpty()) {
            GrpcHandler handler = unanswered.remove().handler;
            if (handler != null) {
                handler.cancelled();
            }
        }
    }

    private void sendResponses() {
        while (!unanswered.isEmpty() && unanswered.element().succeeded) {
            unanswered.remove().response.run();
        }
        if (halfClosed && unanswered.isEmpty() && !ended) {
            ended = true;
            call.end(GrpcStatus.OK);
        }
    }

    /// The call for a single request. Only a failure ends the client's call.
    private final class SplitCall extends ForwardingCall {
        private @Nullable GrpcHandler handler;
        private volatile Runnable response = () -> {};
        private boolean succeeded;

        SplitCall() {
            super(call);
        }

        @Override
        public void send(MessageLite message) {
            response = () -> call.send(message);
        }

        @Override
        public void sendEncoded(byte[] message) {
            response = () -> call.sendEncoded(message);
        }

        @Override
        public void end(GrpcStatus status) {
            execute(() -> {
                if (status.code() == GrpcStatus.GrpcCode.OK) {
                    succeeded = true;
                    sendResponses();
                } else if (!ended) {
                    cancelled();
                    call.end(status);
                }
            });
        }
    }
}
