package dev.raftd.ctl.output;

import dev.raftd.system.OperatingSystem;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Standard output that remembers write errors, because `PrintStream` does not report them. Thread-safe.
public final class StandardOutput extends FilterOutputStream {
    private static final int FILE_TYPE = 0170000;
    private static final int PIPE = 0010000;
    private static final int SOCKET = 0140000;

    private volatile @Nullable IOException failure;

    public StandardOutput() {
        super(new FileOutputStream(FileDescriptor.out));
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[]{(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            out.write(bytes, offset, length);
        } catch (IOException e) {
            failure = failure == null ? e : failure;
            throw e;
        }
    }

    /// The first write error, or null. Errors on a pipe do not count, because the reader may exit early, as `| head` does.
    public @Nullable IOException writeError() {
        return failure == null || isPipe() ? null : failure;
    }

    private static boolean isPipe() {
        try {
            int type = (int) OperatingSystem.CURRENT.attribute(1, "mode") & FILE_TYPE;
            return type == PIPE || type == SOCKET;
        } catch (IOException e) {
            return false;
        }
    }

    /// Unlike `System.console()`, this does not depend on standard input.
    public static boolean isTerminal() {
        return OperatingSystem.CURRENT.isTerminal(1);
    }

    /// Whether standard error is a terminal on which no reader of this output, such as `grep` or `less`, prints as well.
    public static boolean leavesTerminalToErrors() {
        return OperatingSystem.CURRENT.isTerminal(2) && !isPipe();
    }
}
