package dev.raftd.server.etcd;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.server.http.ForwardingCall;
import dev.raftd.server.http.GrpcCall;
import dev.raftd.server.http.GrpcHandler;
import dev.raftd.server.http.GrpcMethod;
import dev.raftd.server.http.GrpcStatus;
import dev.raftd.server.watch.WatchMemory;
import dev.raftd.server.watch.WatchMemory.WatchReservation;
import org.jspecify.annotations.Nullable;

/// A call that keeps its request and a watch in memory for an unlimited time: `Lock`, `Campaign` or `Observe`. It counts towards
/// [WatchMemory] until it ends. Wraps both the client's call and the method's handler.
final class WatchingCall extends ForwardingCall implements GrpcHandler {
    /// The request, the name, the client's key and both bounds of the watched range.
    private static final long REQUEST_COPIES = 5;

    private final WatchMemory memory;
    private final GrpcHandler handler;
    private volatile @Nullable WatchReservation reservation;

    private WatchingCall(WatchMemory memory, GrpcMethod method, GrpcCall call) {
        super(call);
        this.memory = memory;
        handler = method.open(this);
    }

    /// A method that takes one request, and rejects it if the memory limit is reached.
    static GrpcMethod method(WatchMemory memory, GrpcMethod method) {
        return GrpcMethod.oneRequest(call -> new WatchingCall(memory, method, call));
    }

    @Override
    public void message(byte[] message) throws InvalidProtocolBufferException {
        reservation = memory.reserve(REQUEST_COPIES * message.length);
        if (reservation == null) {
            end(EtcdErrors.TOO_MANY_REQUESTS);
        } else {
            handler.message(message);
        }
    }

    @Override
    public void end(GrpcStatus status) {
        release();
        super.end(status);
    }

    @Override
    public void cancelled() {
        release();
        handler.cancelled();
    }

    private void release() {
        WatchReservation held = reservation;
        if (held != null) {
            held.release();
        }
    }

    @Override
    public void halfClosed() {
        handler.halfClosed();
    }

    @Override
    public void writable() {
        handler.writable();
    }
}
