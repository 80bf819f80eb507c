package dev.raftd.ctl.session;

import dev.raftd.ctl.output.LineOutput;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Ends the process with one line when any thread runs out of memory. Thread-safe.
public final class MemoryExhaustion implements Thread.UncaughtExceptionHandler {
    private static final int CAUSES_MAX = 16;

    private final LineOutput err;
    private final AtomicBoolean isReported = new AtomicBoolean();

    public MemoryExhaustion(LineOutput err) {
        this.err = err;
    }

    /// Null if the failure has another cause.
    public static @Nullable OutOfMemoryError causeOf(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError exhausted) {
                return exhausted;
            }
        }
        return null;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        OutOfMemoryError exhausted = causeOf(failure);
        if (exhausted == null) {
            err.stream().print("Exception in thread \"" + thread.getName() + "\" ");
            failure.printStackTrace(err.stream());
            err.stream().flush();
        } else if (!isReported.getAndSet(true)) {
            try {
                err.message(sentence(String.valueOf(exhausted.getMessage())));
            } finally {
                System.exit(ExitCode.BUG);
            }
        }
    }

    private static String sentence(String reason) {
        long heapMebibytes = Runtime.getRuntime().maxMemory() >> 20;
        return reason.contains("native thread")
                ? "raftctl: out_of_memory: cannot start a thread; raise the limits of processes and memory ('ulimit -u', 'ulimit -v')"
                : "raftctl: out_of_memory: the command needs more than " + heapMebibytes + " MiB; check its input, or set "
                        + "RAFTCTL_JAVA_OPTS=-Xmx" + 4 * heapMebibytes + "m";
    }
}
