package dev.raftd.ctl.session;

import dev.raftd.ctl.shell.Interrupts.Registration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The pauses of a command that polls. Handles Ctrl-C until it is closed.
public final class Pauses implements AutoCloseable {
    private final CountDownLatch interrupted = new CountDownLatch(1);
    private final Registration registration;

    public Pauses(Session session) {
        this(session, () -> {});
    }

    /// @param onInterrupt ends what the command waits for between two pauses
    public Pauses(Session session, Runnable onInterrupt) {
        registration = session.interrupts().on(() -> {
            interrupted.countDown();
            onInterrupt.run();
        });
    }

    /// Returns false after Ctrl-C.
    public boolean pause(long millis) {
        try {
            return !interrupted.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public void close() {
        registration.close();
    }
}
