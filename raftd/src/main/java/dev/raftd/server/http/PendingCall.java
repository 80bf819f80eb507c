package dev.raftd.server.http;

import com.google.protobuf.MessageLite;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A call that holds shared resources until the server ends it. A cancellation releases them only while the call waits for
/// permits; later, the member keeps the request until it is answered. Confined to the call's event loop, except for the methods of
/// [GrpcCall].
public final class PendingCall extends ForwardingCall {
    private static final Logger LOG = LoggerFactory.getLogger(PendingCall.class);
    private static final GrpcStatus TOO_MANY_REQUESTS = new GrpcStatus(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED,
            "etcdserver: too many requests");

    private volatile @Nullable Runnable release;
    /// The memory for the result of a write, until the result is sent.
    private volatile AsyncSemaphore.@Nullable Claim resultMemory;
    private boolean waiting;
    private boolean cancelled;

    public PendingCall(GrpcCall call) {
        super(call);
    }

    /// Counts memory that the request occupies.
    ///
    /// @throws GrpcException if the limit of [RequestMemory] is reached
    public void hold(int bytes) throws GrpcException {
        if (!RequestMemory.isCounted(bytes)) {
            return;
        }
        Runnable held = memory().hold(bytes);
        if (held == null) {
            throw new GrpcException(TOO_MANY_REQUESTS.code(), TOO_MANY_REQUESTS.message());
        }
        onRelease(held);
    }

    /// Runs a task on the event loop once the call has acquired permits, unless the call is cancelled before that.
    public void acquire(AsyncSemaphore semaphore, long permits, Runnable task) {
        AsyncSemaphore.Claim claim = claim(semaphore, permits);
        onRelease(claim::release);
        await(claim, task);
    }

    /// Runs a write once there is memory for its result. The memory stays reserved until the client has received the result.
    public void reserveResult(long bytes, Runnable write) {
        if (!RequestMemory.isLargeResult(bytes)) {
            write.run();
            return;
        }
        AsyncSemaphore.Claim claim = claim(memory().resultBytes(), bytes);
        resultMemory = claim;
        onRelease(() -> {
            if (resultMemory != null) {
                claim.release();
            }
        });
        await(claim, write);
    }

    @Override
    public void send(MessageLite message) {
        AsyncSemaphore.Claim claim = resultMemory;
        if (claim == null) {
            super.send(message);
        } else {
            resultMemory = null;
            sendResult(message, claim::release);
        }
    }

    private AsyncSemaphore.Claim claim(AsyncSemaphore semaphore, long permits) {
        return semaphore.claim(permits, () -> end(TOO_MANY_REQUESTS));
    }

    private void await(AsyncSemaphore.Claim claim, Runnable task) {
        if (cancelled) {
            release();
            return;
        }
        waiting = true;
        claim.acquire(() -> execute(() -> resume(task)));
    }

    private void resume(Runnable task) {
        waiting = false;
        if (cancelled) {
            return;
        }
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.error("a gRPC call failed", e);
            end(GrpcStatus.INTERNAL_ERROR);
        }
    }

    /// Must be called by the call's handler; see [GrpcHandler#cancelled].
    public void cancelled() {
        cancelled = true;
        if (waiting) {
            release();
        }
    }

    private void onRelease(Runnable task) {
        Runnable earlier = release;
        release = earlier == null ? task : () -> {
            earlier.run();
            task.run();
        };
    }

    @Override
    public void end(GrpcStatus status) {
        super.end(status);
        if (release != null) {
            execute(this::release);
        }
    }

    /// Releases the resources without ending the call. Does nothing if they are released already.
    public void release() {
        Runnable task = release;
        release = null;
        if (task != null) {
            task.run();
        }
    }
}
