package dev.raftd.server.insight.inspect;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.raftd.api.Evidence.Descriptors;
import dev.raftd.system.OperatingSystem;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import org.jspecify.annotations.Nullable;

/// Counts the file descriptors of this process, even if it cannot open another one. Thread-safe.
public final class OpenFiles {
    private static final OperatingSystemMXBean SYSTEM = ManagementFactory.getOperatingSystemMXBean();

    private OpenFiles() {}

    /// Returns null if the operating system has no open-file limit.
    public static @Nullable Descriptors count() {
        if (!(SYSTEM instanceof UnixOperatingSystemMXBean os)) {
            return null;
        }
        long max = os.getMaxFileDescriptorCount();
        long open = OperatingSystem.CURRENT.openFiles();
        return max < 0 ? null : new Descriptors(open > 0 ? open : listed(os, max), max);
    }

    private static long listed(UnixOperatingSystemMXBean os, long max) {
        try {
            return os.getOpenFileDescriptorCount();
        } catch (InternalError e) {
            // listing the directory needs a descriptor, too
            return max;
        }
    }
}
