package dev.raftd.ctl.command;

import dev.raftd.ctl.shell.Interrupts.Registration;
import java.util.concurrent.locks.LockSupport;

/// The action that restores the terminal when the process is terminated, before the terminal is closed. Thread-safe.
final class ShutdownActions {
    private static final Runnable NOTHING = () -> {};

    private volatile Runnable action = NOTHING;
    private volatile boolean shuttingDown;

    /// Replaces the action until the registration is closed.
    Registration onShutdown(Runnable restore) {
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
    void blockIfShuttingDown() {
        while (shuttingDown) {
            LockSupport.park();
        }
    }
}
