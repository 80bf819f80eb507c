package dev.raftd.ctl.output;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Standard output that remembers write errors, because `PrintStream` does not report them. Thread-safe.
public final class StandardOutput extends FilterOutputStream {
    private static final Path STDOUT_LINK = Path.of("/proc/self/fd/1");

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
        return leadsTo("(pipe|socket):.*");
    }

    /// Unlike `System.console()`, this does not depend on standard input.
    public static boolean isTerminal() {
        return leadsTo("/dev/(pts/|tty|console).*");
    }

    private static boolean leadsTo(String pattern) {
        try {
            return Files.readSymbolicLink(STDOUT_LINK).toString().matches(pattern);
        } catch (IOException e) {
            return false;
        }
    }
}
