package dev.raftd.server.protocol.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import dev.raftd.server.base.memory.Budget;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Serves each request of a streaming call as a separate unary call, and sends the responses in the order of the requests. Ends when the
/// client has sent its last request and all requests are answered. While too many requests are running, further ones wait in the client.
/// Confined to the event loop.
final class RequestSplitter implements GrpcHandler {
    /// Leaves most of the shared limit to other streams.
    private static final int UNANSWERED_MAX = 256;

    private final GrpcCall call;
    private final Budget running;
    private final Queue<byte[]> unstarted = new ArrayDeque<>();
    /// The claim for the next request, while the shared limit is reached.
    private Budget.@Nullable Claim awaited;
    private final GrpcMethod method;
    private final Queue<SplitCall> unanswered = new ArrayDeque<>();
    private boolean halfClosed;
    private boolean ended;

    /// @param running the number of unanswered requests of all streams
    RequestSplitter(GrpcCall call, GrpcMethod method, Budget running) {
        this.running = running;
        this.call = call;
        this.method = method;
    }

    @Override
    public void message(byte[] message) {
        if (!ended) {
            unstarted.add(message);
            startNext();
        }
    }

    private void startNext() {
        while (!unstarted.isEmpty() && awaited == null && unanswered.size() < UNANSWERED_MAX) {
            Budget.Claim claim = running.tryClaim(1);
            if (claim == null) {
                awaitClaim();
            } else {
                start(claim);
            }
        }
        call.pauseRequests(!unstarted.isEmpty());
    }

    private void awaitClaim() {
        Budget.Claim claim = running.claim(1);
        awaited = claim;
        claim.acquire(() -> call.execute(() -> {
            if (!ended) {
                awaited = null;
                start(claim);
                startNext();
            }
        }));
    }

    private void start(Budget.Claim claim) {
        SplitCall split = new SplitCall(claim);
        unanswered.add(split);
        byte[] message = unstarted.remove();
        GrpcHandler handler = method.open(split);
        split.handler = handler;
        try {
            handler.message(message);
            handler.halfClosed();
        } catch (InvalidProtocolBufferException e) {
            split.end(GrpcStream.undecodable(e));
        }
    }

    @Override
    public void halfClosed() {
        halfClosed = true;
        sendResponses();
    }

    @Override
    public void cancelled() {
        ended = true;
        unstarted.clear();
        if (awaited != null) {
            awaited.release();
        }
        while (!unanswered.isEmpty()) {
            SplitCall split = unanswered.remove();
            split.claim.release();
            GrpcHandler handler = split.handler;
            if (handler != null) {
                handler.cancelled();
            }
        }
    }

    private void sendResponses() {
        while (!unanswered.isEmpty() && unanswered.element().succeeded) {
            SplitCall split = unanswered.remove();
            split.response.run();
            split.claim.release();
        }
        startNext();
        if (halfClosed && unanswered.isEmpty() && unstarted.isEmpty() && !ended) {
            ended = true;
            call.end(GrpcStatus.OK);
        }
    }

    /// The call for a single request. Only a failure ends the client's call.
    private final class SplitCall extends ForwardingCall {
        private final Budget.Claim claim;
        private @Nullable GrpcHandler handler;
        private volatile Runnable response = () -> {};
        private boolean succeeded;

        SplitCall(Budget.Claim claim) {
            super(call);
            this.claim = claim;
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
