package dev.raftd.server.protocol.grpc;

import com.google.protobuf.MessageLite;
import dev.raftd.server.access.gate.RequestMemory;
import dev.raftd.server.base.memory.Budget;
import dev.raftd.server.base.memory.FairQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A call that holds shared resources until the server ends it. A cancellation releases them only while the call waits for
/// permits; later, the member keeps the request until it is answered. Confined to the call's event loop, except for the methods of
/// [GrpcCall].
public final class PendingCall extends ForwardingCall {
    private static final Logger LOG = LoggerFactory.getLogger(PendingCall.class);

    private final GrpcCall call;
    private volatile @Nullable Runnable release;
    private boolean waiting;
    private boolean cancelled;

    public PendingCall(GrpcCall call) {
        super(call);
        this.call = call;
    }

    /// Keeps the memory with which the request has started, or else counts it now.
    public void holdRequest(int bytes) throws GrpcException {
        FairQueue.Ticket ticket = takeTicket();
        if (ticket == null) {
            hold(bytes);
        } else {
            onRelease(ticket::release);
        }
    }

    /// Counts further memory that the request occupies.
    ///
    /// @throws GrpcException if the limit of [RequestMemory] is reached
    public void hold(int bytes) throws GrpcException {
        if (!RequestMemory.isCounted(bytes)) {
            return;
        }
        Runnable held = memory().hold(bytes);
        if (held == null) {
            throw new GrpcException(GrpcStatus.TOO_MANY_REQUESTS);
        }
        onRelease(held);
    }

    /// Runs a task on the event loop once the call has acquired permits, unless the call is cancelled before that.
    public void acquire(Budget budget, long permits, Runnable task) {
        Budget.Claim claim = budget.claim(permits);
        onRelease(claim::release);
        await(claim, task);
    }

    private void await(Budget.Claim claim, Runnable task) {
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

    /// Runs a task when the server has ended the call.
    public void onRelease(Runnable task) {
        Runnable earlier = release;
        release = earlier == null ? task : () -> {
            earlier.run();
            task.run();
        };
    }

    /// Releases first, so that the client's next call finds the resources free.
    @Override
    public void end(GrpcStatus status) {
        if (release == null) {
            super.end(status);
            return;
        }
        execute(() -> {
            release();
            super.end(status);
        });
    }

    @Override
    public void respond(MessageLite message) {
        if (release == null) {
            call.respond(message);
            return;
        }
        execute(() -> {
            release();
            call.respond(message);
        });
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
