package dev.raftd.server.protocol.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A method of a gRPC service.
@FunctionalInterface
public interface GrpcMethod {
    GrpcStatus SECOND_REQUEST = new GrpcStatus(GrpcStatus.GrpcCode.INTERNAL, "this method takes one request; a second one was sent");
    GrpcStatus MISSING_REQUEST = new GrpcStatus(GrpcStatus.GrpcCode.INTERNAL, "the request message is missing");

    /// Starts a call. Called on the call's event loop.
    GrpcHandler open(GrpcCall call);

    /// A unary method that only the leader can serve. Other members forward its calls.
    ///
    /// @param rewriter   called before a request is forwarded; the returned function rewrites the leader's encoded response
    /// @param repeatable whether a call is safe to retry even if the leader has already served it
    record AtLeader(GrpcMethod local, Supplier<UnaryOperator<byte[]>> rewriter, boolean repeatable) implements GrpcMethod {
        /// A method that is not safe to retry.
        public AtLeader(GrpcMethod local, Supplier<UnaryOperator<byte[]>> rewriter) {
            this(local, rewriter, false);
        }

        @Override
        public GrpcHandler open(GrpcCall call) {
            return local.open(call);
        }
    }

    /// A streaming method that answers each request individually. The peer port serves it, for followers of release 0.6.0.
    ///
    /// @param each is opened for one request, and ends the call passed to it
    record EachRequest(GrpcMethod each) implements GrpcMethod {
        @Override
        public GrpcHandler open(GrpcCall call) {
            return each.open(call);
        }
    }

    /// Intercepts the calls of a method, to reject them or to observe when they end.
    @FunctionalInterface
    interface CallInterceptor {
        GrpcHandler open(GrpcMethod delegate, GrpcCall call);
    }

    /// A method whose calls are intercepted before they are served or forwarded.
    record Intercepted(GrpcMethod delegate, CallInterceptor interceptor) implements GrpcMethod {
        @Override
        public GrpcHandler open(GrpcCall call) {
            return interceptor.open(delegate, call);
        }
    }

    /// A method that takes one request, which is served when the client has finished sending.
    static <T extends Message> GrpcMethod unary(Parser<T> parser, BiConsumer<T, ? super PendingCall> handler) {
        // unknown fields can take 50 times their encoded size
        Parser<T> knownFields = DiscardUnknownFieldsParser.wrap(parser);
        return call -> new UnaryHandler<>(knownFields, handler, call);
    }

    /// Ends calls that send a second request, which the handler could mistake for the first.
    static GrpcMethod oneRequest(GrpcMethod delegate) {
        return call -> new SingleRequestHandler(call, delegate.open(call));
    }

    /// Passes the first request of a call to its handler, and ends the call if there is a second one.
    final class SingleRequestHandler implements GrpcHandler {
        private final GrpcCall call;
        private final GrpcHandler handler;
        private boolean requestReceived;

        private SingleRequestHandler(GrpcCall call, GrpcHandler handler) {
            this.call = call;
            this.handler = handler;
        }

        @Override
        public void message(byte[] message) throws InvalidProtocolBufferException {
            if (requestReceived) {
                handler.cancelled();
                call.end(SECOND_REQUEST);
                return;
            }
            requestReceived = true;
            handler.message(message);
        }

        @Override
        public void halfClosed() {
            handler.halfClosed();
        }

        @Override
        public void cancelled() {
            handler.cancelled();
        }

        @Override
        public boolean isUnary() {
            return handler.isUnary();
        }

        @Override
        public void writable() {
            handler.writable();
        }
    }

    /// Handles the single request of a unary or server-streaming call. The request is served once the client has finished sending, so a
    /// call with a second request has no effect. Until then it stays encoded, because a parsed message can be much larger.
    final class UnaryHandler<T extends MessageLite> implements GrpcHandler {
        private final Parser<T> parser;
        private final BiConsumer<T, ? super PendingCall> handler;
        private final PendingCall call;
        private byte @Nullable [] request;

        private UnaryHandler(Parser<T> parser, BiConsumer<T, ? super PendingCall> handler, GrpcCall call) {
            this.parser = parser;
            this.handler = handler;
            this.call = new PendingCall(call);
        }

        @Override
        public boolean isUnary() {
            return true;
        }

        @Override
        public void message(byte[] message) {
            if (request != null) {
                call.end(SECOND_REQUEST);
                return;
            }
            request = message;
        }

        @Override
        public void halfClosed() {
            byte[] encoded = request;
            request = null;
            if (encoded == null) {
                call.end(MISSING_REQUEST);
                return;
            }
            try {
                call.holdRequest(encoded.length);
                handler.accept(parse(encoded), call);
            } catch (GrpcException e) {
                call.end(e.status());
            } catch (InvalidProtocolBufferException e) {
                call.end(GrpcStream.undecodable(e));
            } catch (RuntimeException e) {
                call.release();
                throw e;
            }
        }

        /// The message's byte strings share the array.
        private T parse(byte[] encoded) throws InvalidProtocolBufferException {
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(encoded).newCodedInput();
            in.enableAliasing(true);
            T message = parser.parseFrom(in);
            in.checkLastTagWas(0);
            return message;
        }

        @Override
        public void cancelled() {
            call.cancelled();
        }
    }
}
