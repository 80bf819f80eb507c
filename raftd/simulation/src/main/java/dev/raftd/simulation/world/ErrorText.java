package dev.raftd.simulation.world;

/// Formats errors.
public final class ErrorText {
    private static final int FRAMES = 6;

    private ErrorText() {}

    static String of(Throwable cause) {
        return cause.getClass().getSimpleName() + ": " + cause.getMessage();
    }

    /// The error and its innermost stack frames.
    public static String withStackTrace(Throwable cause) {
        StringBuilder text = new StringBuilder(of(cause));
        StackTraceElement[] stack = cause.getStackTrace();
        for (int i = 0; i < Math.min(FRAMES, stack.length); i++) {
            text.append(i == 0 ? "\nat " : " < ").append(stack[i].getClassName().replaceFirst(".*\\.", "")).append('.')
                    .append(stack[i].getMethodName()).append(':').append(stack[i].getLineNumber());
        }
        return text.toString();
    }
}
