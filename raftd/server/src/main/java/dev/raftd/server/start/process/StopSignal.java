package dev.raftd.server.start.process;

import dev.raftd.signal.IgnoredSignals;

/// Ends the process with status 0 after SIGTERM or SIGINT, at any stage of its start. The JVM would exit with 143, which systemd counts as
/// a failure. Thread-safe.
public final class StopSignal {
    private static volatile Runnable action = () -> {};
    private static volatile boolean exiting;

    private StopSignal() {}

    public static void install() {
        // not a lambda, whose linkage would delay the hook
        Runtime.getRuntime().addShutdownHook(new Thread("shutdown") {
            @Override
            public void run() {
                if (!exiting) {
                    action.run();
                    Runtime.getRuntime().halt(0);
                }
            }
        });
        IgnoredSignals.restore();
    }

    /// Replaces what the process does before it ends.
    public static void onSignal(Runnable newAction) {
        action = newAction;
    }

    /// Exits with a status. The JVM also runs the hook in this case, which must then keep the status.
    public static void exit(int status) {
        exiting = true;
        System.exit(status);
    }
}
