package dev.raftd.server.http;

import org.jspecify.annotations.Nullable;

/// A call that holds shared resources until the server ends it. A cancellation does not release them, because the member still keeps the
/// request until it is answered. Confined to the call's event loop, except for the methods of [GrpcCall].
public final class PendingCall extends ForwardingCall {
    private volatile @Nullable Runnable release;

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
            throw new GrpcException(GrpcStatus.GrpcCode.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
        }
        onRelease(held);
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
