package dev.raftd.server.protocol.grpc;

import io.netty.handler.codec.http2.DefaultHttp2Connection;

/// The state of a server's HTTP/2 connection, which also remembers the streams that Netty refused without creating them.
///
/// A client sends the body of a call before it learns of the refusal, for example when the call crosses a GOAWAY. Netty would treat that
/// body as a frame for a stream that was never opened, and close the connection with all its running calls.
final class RefusingConnection extends DefaultHttp2Connection {
    private int lastRefusedId;

    RefusingConnection() {
        super(true);
    }

    void refused(int streamId) {
        lastRefusedId = Math.max(lastRefusedId, streamId);
    }

    @Override
    public boolean streamMayHaveExisted(int streamId) {
        return super.streamMayHaveExisted(streamId) || (remote().isValidStreamId(streamId) && streamId <= lastRefusedId);
    }
}
