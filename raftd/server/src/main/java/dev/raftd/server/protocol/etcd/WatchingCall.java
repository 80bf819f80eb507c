package dev.raftd.server.protocol.etcd;

import com.google.protobuf.ByteString;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.raftd.server.access.gate.WatchGate;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.protocol.grpc.ForwardingCall;
import dev.raftd.server.protocol.grpc.GrpcCall;
import dev.raftd.server.protocol.grpc.GrpcHandler;
import dev.raftd.server.protocol.grpc.GrpcMethod;
import dev.raftd.server.protocol.grpc.GrpcStatus;
import dev.raftd.server.store.kv.KeyRange;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A call that keeps its request and a watch on a queue in memory for an unlimited time: `Lock`, `Campaign` or `Observe`. It holds a
/// [WatchGate.Permit] until it ends. Wraps the client's call.
final class WatchingCall<T extends Message> extends ForwardingCall implements GrpcHandler {
    /// The request, the name, the client's key and both bounds of the watched range.
    private static final long REQUEST_COPIES = 5;

    /// Serves an admitted request.
    @FunctionalInterface
    interface Waiter<T> {
        Waiting start(T request, GrpcCall call, WatchGate.Permit permit);
    }

    /// Receives the events of the call after its request; see [GrpcHandler].
    @FunctionalInterface
    interface Waiting {
        void cancelled();

        default void writable() {}
    }

    private final WatchGate watches;
    private final Parser<T> parser;
    private final Function<T, ByteString> name;
    private final Waiter<T> waiter;
    private volatile WatchGate.@Nullable Permit permit;
    private Waiting waiting = () -> {};

    private WatchingCall(WatchGate watches, Parser<T> parser, Function<T, ByteString> name, Waiter<T> waiter, GrpcCall call) {
        super(call);
        this.watches = watches;
        this.parser = parser;
        this.name = name;
        this.waiter = waiter;
    }

    /// A method that takes one request, and rejects it unless the gate admits a watch on the queue that it names.
    static <T extends Message> GrpcMethod method(WatchGate watches, Parser<T> parser, Function<T, ByteString> name, Waiter<T> waiter) {
        Parser<T> knownFields = DiscardUnknownFieldsParser.wrap(parser);
        return GrpcMethod.oneRequest(call -> new WatchingCall<>(watches, knownFields, name, waiter, call));
    }

    @Override
    public void message(byte[] message) throws InvalidProtocolBufferException {
        T request = parser.parseFrom(message);
        KeyRange queue = OwnerQueue.queueKeys(Messages.bytes(name.apply(request)));
        switch (watches.admit(caller(), queue, REQUEST_COPIES * message.length)) {
            case Result.Ok<WatchGate.Permit>(WatchGate.Permit admitted) -> {
                permit = admitted;
                admitted.onRevoked(refusal -> execute(() -> revoked(refusal)));
                waiting = waiter.start(request, this, admitted);
            }
            case Result.Failed<WatchGate.Permit>(Failure failure) -> end(EtcdErrors.of(failure));
        }
    }

    private void revoked(Failure refusal) {
        // a call that has just acquired its lock must keep it
        if (permit != null) {
            end(EtcdErrors.of(refusal));
            waiting.cancelled();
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
        waiting.cancelled();
    }

    @Override
    public void writable() {
        waiting.writable();
    }

    private void release() {
        WatchGate.Permit held = permit;
        permit = null;
        if (held != null) {
            held.release();
        }
    }
}
