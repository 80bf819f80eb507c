package dev.raftd.server.protocol.grpc;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.FairQueue;
import dev.raftd.server.network.net.BodyBuffer;
import dev.raftd.server.network.net.RequestIntake;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The input of one gRPC call: passes its messages on when the handler and the member's memory allow it. Confined to the event loop.
///
/// The request of a unary call is passed on only when the client has finished sending, so an unfinished call holds no heap.
final class GrpcRequests implements RequestIntake.Listener {
    /// A request of this size waits in the heap, as part of its call.
    private static final int UNCOUNTED_BYTES_MAX = RequestIntake.FREE_BYTES;
    /// Only a client that ignores flow control sends more than this to a paused call.
    private static final int HELD_BYTES_MAX = 16 << 20;

    /// The call.
    interface Receiver {
        /// Null once the call has ended.
        @Nullable
        GrpcHandler handler();

        void received(int messageBytes);

        boolean isWritable();

        /// Ends the call because of a [GrpcException], an invalid message or a bug.
        void failed(Exception cause);

        void abort(GrpcStatus status);
    }

    private final Receiver call;
    private final RequestIntake intake;
    private final ReceiveWindows.Window window;
    private final Budget buffers;
    private final GrpcMessageReader reader;
    private RequestIntake.@Nullable Upload upload;
    /// The input that arrived while the handler had paused it; null if there is none.
    private @Nullable BodyBuffer heldInput;
    /// The payload of a unary request that has not started is in one of these two.
    private byte @Nullable [] request;
    private @Nullable BodyBuffer parkedRequest;
    private FairQueue.@Nullable Ticket ticket;
    private boolean paused;
    private boolean reading;
    private boolean isComplete;
    private boolean isEndHandled;
    /// Since when the member has been waiting for the rest of a request; 0 if it is not.
    private long startNanos;

    GrpcRequests(Receiver call, RequestIntake intake, ReceiveWindows.Window window, Budget buffers, int messageBytesMax) {
        this.call = call;
        this.intake = intake;
        this.window = window;
        this.buffers = buffers;
        reader = new GrpcMessageReader(messageBytesMax, buffers);
    }

    void useGzip() {
        reader.useGzip();
    }

    /// Whether the client has ended its side of the call.
    boolean isComplete() {
        return isComplete;
    }

    /// Whether this is a unary call whose request has not been passed on yet.
    boolean isArriving() {
        GrpcHandler handler = call.handler();
        return handler != null && handler.isUnary() && (!isComplete || hasRequest());
    }

    void markComplete(boolean last) {
        isComplete |= last;
    }

    /// @param last whether the request ends with this data; [#halfClosed] must then follow
    void data(ByteBuf data, int padding, boolean last) {
        markComplete(last);
        window.received(data.readableBytes() + padding);
        if (upload != null) {
            upload.received(data.readableBytes());
        }
        if (heldInput == null) {
            read(data);
        }
        if (data.isReadable() && call.handler() != null) {
            heldInput = heldInput == null ? new BodyBuffer(buffers) : heldInput;
            if (heldInput.size() > HELD_BYTES_MAX || !heldInput.append(data)) {
                refuse();
            }
        }
    }

    private void refuse() {
        call.failed(new GrpcException(GrpcStatus.TOO_MANY_REQUESTS));
    }

    /// See [GrpcCall#pauseRequests].
    void pause(boolean now) {
        boolean resumes = paused && !now;
        paused = now;
        if (!resumes || reading || !readHeldInput()) {
            return;
        }
        if (isComplete) {
            halfClosed();
        } else {
            invite();
        }
    }

    /// @return whether nothing is left
    private boolean readHeldInput() {
        if (heldInput != null) {
            // retained, because the handler may end the call
            ByteBuf input = heldInput.content().retain();
            try {
                read(input);
                if (input.isReadable()) {
                    return false;
                }
            } finally {
                input.release();
            }
            dropHeldInput();
        }
        return true;
    }

    private void dropHeldInput() {
        if (heldInput != null) {
            heldInput.clear();
            heldInput = null;
        }
    }

    private void read(ByteBuf data) {
        reading = true;
        try {
            for (GrpcHandler handler = call.handler(); handler != null && data.isReadable() && !paused; handler = call.handler()) {
                if (hasRequest()) {
                    call.abort(GrpcMethod.SECOND_REQUEST);
                    return;
                }
                byte[] payload = reader.read(data);
                if (payload != null && handler.isUnary()) {
                    request = payload;
                } else if (payload != null) {
                    pass(reader.decode(payload), handler);
                }
            }
        } catch (GrpcException | InvalidProtocolBufferException | RuntimeException e) {
            call.failed(e);
        } finally {
            reading = false;
        }
    }

    private boolean hasRequest() {
        return request != null || parkedRequest != null;
    }

    private void pass(byte[] message, GrpcHandler handler) throws InvalidProtocolBufferException {
        resetUpload();
        call.received(message.length);
        handler.message(message);
    }

    /// Opens the window for what the client may send next. A client that does not read its responses gets none.
    void invite() {
        if (isComplete || call.handler() == null || !park()) {
            return;
        }
        if (startNanos == 0 && (reader.isIncomplete() || parkedRequest != null)) {
            startNanos = System.nanoTime();
        }
        int expected = reader.expectedBytes();
        window.expect(expected);
        if (heldInput == null && call.isWritable() && (expected < RequestIntake.FREE_BYTES || upload().mayArrive(expected))) {
            window.open(reader.missingBytes());
        }
    }

    /// Moves a complete request out of the heap, or ends the call.
    private boolean park() {
        if (request == null || request.length <= UNCOUNTED_BYTES_MAX) {
            return true;
        }
        parkedRequest = new BodyBuffer(buffers);
        boolean fits = parkedRequest.append(Unpooled.wrappedBuffer(request));
        request = null;
        if (!fits) {
            refuse();
        }
        return fits;
    }

    void halfClosed() {
        isComplete = true;
        if (call.handler() == null || paused || heldInput != null || isEndHandled) {
            return;
        }
        isEndHandled = true;
        startNanos = 0;
        if (reader.isIncomplete()) {
            call.abort(new GrpcStatus(GrpcStatus.GrpcCode.INTERNAL, "the request ended in the middle of a message"));
        } else {
            passEnd();
        }
    }

    private void passEnd() {
        try {
            GrpcHandler handler = Objects.requireNonNull(call.handler());
            if ((!hasRequest() || tryStart(handler)) && call.handler() != null) {
                handler.halfClosed();
            }
        } catch (GrpcException | InvalidProtocolBufferException | RuntimeException e) {
            call.failed(e);
        }
    }

    private boolean tryStart(GrpcHandler handler) throws GrpcException, InvalidProtocolBufferException {
        request = parkedRequest == null ? Objects.requireNonNull(request) : parkedRequest.take();
        parkedRequest = null;
        byte[] message = reader.decode(request);
        ticket = ticket == null ? intake.tryStart(message.length) : ticket;
        if (ticket != null) {
            request = null;
            pass(message, handler);
            return true;
        }
        if (park()) {
            upload().awaitStart(message.length);
        }
        return false;
    }

    private RequestIntake.Upload upload() {
        if (upload == null) {
            upload = intake.upload(this);
        }
        return upload;
    }

    private void resetUpload() {
        startNanos = 0;
        if (upload != null) {
            upload.reset();
            upload = null;
        }
    }

    @Override
    public void mayArrive() {
        startNanos = 0;
        invite();
    }

    @Override
    public void mayStart(FairQueue.Ticket granted) {
        ticket = granted;
        passEnd();
    }

    @Override
    public void waitedTooLong(String budget) {
        refuse();
    }

    /// See [GrpcCall#takeTicket].
    FairQueue.@Nullable Ticket takeTicket() {
        FairQueue.Ticket taken = ticket;
        ticket = null;
        return taken;
    }

    /// Ends the call if the client does not finish a message in time.
    void enforceTimeout(long nanosMax) {
        if (startNanos != 0 && (paused || (upload != null && upload.isWaiting()))) {
            startNanos = System.nanoTime();
        } else if (startNanos != 0 && System.nanoTime() - startNanos > nanosMax) {
            call.abort(new GrpcStatus(GrpcStatus.GrpcCode.DEADLINE_EXCEEDED, "the request message did not arrive in time"));
        }
    }

    /// Frees all memory at the end of the call.
    void close() {
        reader.close();
        dropHeldInput();
        resetUpload();
        request = null;
        if (parkedRequest != null) {
            parkedRequest.clear();
        }
        if (ticket != null) {
            ticket.release();
        }
    }
}
