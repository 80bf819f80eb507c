package dev.raftd.server.process;

import dev.raftd.server.reply.Uncaught;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs a periodic task's exceptions. Otherwise, the scheduled executor would silently cancel the task after the first one. A broken
/// invariant halts the member instead.
///
/// @param name identifies the task in log messages
public record RepeatedTask(String name, Runnable task) implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(RepeatedTask.class);

    @Override
    public void run() {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            Uncaught.haltIfBroken(e);
            LOG.error("{} failed and will run again", name, e);
        }
    }
}
