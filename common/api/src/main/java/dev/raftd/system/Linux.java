package dev.raftd.system;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Answers from `/proc`, which is much faster than the first call of the C library.
final class Linux implements OperatingSystem {
    private static final String DESCRIPTORS = "/proc/self/fd";

    @Override
    public String kernelFile(String path) {
        try (InputStream in = new FileInputStream(path)) {
            return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return "";
        }
    }

    @Override
    public boolean isTerminal(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of(DESCRIPTORS, Integer.toString(descriptor))).toString()
                    .matches("/dev/(pts/|tty|console).*");
        } catch (IOException e) {
            return false;
        }
    }

    /// After the name come the state, the parent, the group, the session, the terminal, and the terminal's foreground group.
    @Override
    public boolean isInForeground() {
        return kernelFile("/proc/self/stat").matches("(?s).*\\) \\S \\d+ (\\d+) \\d+ \\d+ \\1 [^)]*");
    }

    @Override
    public Object attribute(int descriptor, String name) throws IOException {
        return Files.getAttribute(Path.of(DESCRIPTORS, Integer.toString(descriptor)), "unix:" + name);
    }

    @Override
    public boolean isStopped(long pid) {
        return kernelFile("/proc/" + pid + "/status").contains("State:\tT");
    }

    /// Since Linux 6.2, the size of the directory is the number of its entries.
    @Override
    public long openFiles() {
        return new File(DESCRIPTORS).length();
    }

    @Override
    public int quotaErrno() {
        return 122;
    }

    @Override
    public boolean hasEpoll() {
        return true;
    }

    @Override
    public boolean hasSubreapers() {
        return true;
    }

    @Override
    public void nameProcess(String name) {
        try (FileChannel comm = FileChannel.open(Path.of("/proc/self/comm"), StandardOpenOption.WRITE)) {
            comm.write(StandardCharsets.UTF_8.encode(name));
        } catch (IOException e) {
            // the process keeps the name of its program
        }
    }

    @Override
    public boolean hasLoopbackNetwork() {
        return true;
    }
}
