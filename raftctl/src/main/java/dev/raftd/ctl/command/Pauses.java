package dev.raftd.ctl.command;

import dev.raftd.ctl.shell.Interrupts.Registration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The pauses of a command that polls. Handles Ctrl-C until it is closed.
final class Pauses implements AutoCloseable {
    private final CountDownLatch interrupted = new CountDownLatch(1);
    private final Registration registration;

    Pauses(Session session) {
        registration = session.interrupts().on(interrupted::countDown);
    }

    /// Returns false after Ctrl-C.
    boolean pause(long millis) {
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
