package dev.raftd.ctl.client;

import org.jspecify.annotations.Nullable;

/// A platform thread whose interrupt cancels its request. An interrupt would also close the socket of a virtual thread, but once one of
/// those has waited for a socket, the JVM takes 300 ms longer to exit.
final class RequestThread extends Thread {
    private volatile @Nullable Runnable cancel;

    RequestThread(Runnable task) {
        super(task, "request");
        setDaemon(true);
    }

    /// Sets the action that cancels the current thread's request. Has no effect on other kinds of threads.
    static void onInterrupt(Runnable cancel) {
        if (Thread.currentThread() instanceof RequestThread thread) {
            thread.cancel = cancel;
            if (thread.isInterrupted()) {
                cancel.run();
            }
        }
    }

    @Override
    public void interrupt() {
        super.interrupt();
        Runnable current = cancel;
        if (current != null) {
            current.run();
        }
    }
}
