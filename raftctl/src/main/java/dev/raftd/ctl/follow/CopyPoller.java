package dev.raftd.ctl.follow;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Pauses;
import dev.raftd.ctl.view.CopyReport;
import org.jspecify.annotations.Nullable;

/// Reads the state of a copy repeatedly, also through elections and restarts. Handles Ctrl-C until it is closed. Confined to one thread.
public final class CopyPoller implements AutoCloseable {
    private static final long PAUSE_MILLIS_MIN = 100;
    private static final long PAUSE_MILLIS_MAX = 1_000;

    private final Cluster cluster;
    private final Pauses pauses;
    private long pauseMillis = PAUSE_MILLIS_MIN;

    public CopyPoller(Invocation invocation) throws CommandException {
        cluster = invocation.cluster();
        pauses = new Pauses(invocation.session());
    }

    /// Null if no member reports its state.
    ///
    /// @throws CommandException if the members reject the user
    public @Nullable CopyReport read() throws CommandException {
        try {
            return CopySurvey.collect(cluster);
        } catch (CommandException e) {
            if (e.exitCode() == ExitCode.UNREACHABLE) {
                return null;
            }
            throw e;
        }
    }

    /// The progress text while no leader reports.
    public static String awaited(@Nullable CopyReport copy) {
        return copy == null ? "waiting for a member to answer" : "waiting for a leader";
    }

    /// Returns false after Ctrl-C.
    public boolean pause() {
        long millis = pauseMillis;
        pauseMillis = Math.min(2 * millis, PAUSE_MILLIS_MAX);
        return pauses.pause(millis);
    }

    @Override
    public void close() {
        pauses.close();
    }
}
