package dev.raftd.ctl.session;

import dev.raftd.ctl.shell.Interrupts.Registration;
import java.util.concurrent.locks.LockSupport;

/// The action that restores the terminal when the process is terminated, before the terminal is closed. Thread-safe.
public final class ShutdownActions {
    private static final Runnable NOTHING = () -> {};

    private volatile Runnable action = NOTHING;
    private volatile boolean shuttingDown;

    /// Replaces the action until the registration is closed.
    public Registration onShutdown(Runnable restore) {
        Runnable before = action;
        action = restore;
        return () -> action = before;
    }

    void begin() {
        shuttingDown = true;
        action.run();
    }

    /// Blocks forever if the process is shutting down. Shutdown closes the terminal while a command is still using it, and the command must
    /// not report the resulting errors.
    public void blockIfShuttingDown() {
        while (shuttingDown) {
            LockSupport.park();
        }
    }
}
