package dev.raftd.server.http;

import com.google.protobuf.InvalidProtocolBufferException;

/// Serves each request of a streaming call as a separate call. Ends when the client has sent its last request and all requests are
/// answered. Confined to the event loop.
final class RequestSplitter implements GrpcHandler {
    private final GrpcCall call;
    private final GrpcMethod method;
    private int unanswered;
    private boolean halfClosed;

    RequestSplitter(GrpcCall call, GrpcMethod method) {
        this.call = call;
        this.method = method;
    }

    @Override
    public void message(byte[] message) throws InvalidProtocolBufferException {
        unanswered++;
        GrpcHandler handler = method.open(new SplitCall());
        handler.message(message);
        handler.halfClosed();
    }

    @Override
    public void halfClosed() {
        halfClosed = true;
        endIfAnswered();
    }

    private void endIfAnswered() {
        if (halfClosed && unanswered == 0) {
            call.end(GrpcStatus.OK);
        }
    }

    /// The call for a single request. Only a failure ends the client's call.
    private final class SplitCall extends ForwardingCall {
        SplitCall() {
            super(call);
        }

        @Override
        public void end(GrpcStatus status) {
            if (status.code() == GrpcStatus.GrpcCode.OK) {
                execute(() -> {
                    unanswered--;
                    endIfAnswered();
                });
            } else {
                super.end(status);
            }
        }
    }
}
