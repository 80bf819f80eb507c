package dev.raftd.system;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// A system without `/proc`, such as macOS. Uses only what Linux has too, so that the tests can run it there.
final class OtherUnix implements OperatingSystem {
    @Override
    public String kernelFile(String path) {
        return "";
    }

    @Override
    @SuppressWarnings("restricted") // Java asks only whether both input and output are terminals
    public boolean isTerminal(int descriptor) {
        Linker linker = Linker.nativeLinker();
        try {
            return (int) linker.downcallHandle(linker.defaultLookup().findOrThrow("isatty"),
                    FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT)).invokeExact(descriptor) == 1;
        } catch (Throwable e) {
            throw new IllegalStateException("isatty failed", e);
        }
    }

    @Override
    public boolean isInForeground() {
        return isTerminal(1);
    }

    @Override
    public Object attribute(int descriptor, String name) throws IOException {
        return Files.getAttribute(Path.of("/dev/fd/" + descriptor), "unix:" + name);
    }

    @Override
    public boolean isStopped(long pid) {
        ProcessBuilder ps = new ProcessBuilder("/bin/ps", "-o", "stat=", "-p", Long.toString(pid));
        try (InputStream state = ps.redirectError(ProcessBuilder.Redirect.DISCARD).start().getInputStream()) {
            return new String(state.readAllBytes(), StandardCharsets.US_ASCII).strip().startsWith("T");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot ask ps about process " + pid, e);
        }
    }

    @Override
    public long openFiles() {
        return 0;
    }

    @Override
    public int quotaErrno() {
        return 69;
    }

    @Override
    public boolean hasEpoll() {
        return false;
    }

    @Override
    public boolean hasSubreapers() {
        return false;
    }

    @Override
    public void nameProcess(String name) {}

    @Override
    public boolean hasLoopbackNetwork() {
        return false;
    }
}
