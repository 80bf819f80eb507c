package dev.raftd.server.base.disk;

import java.io.IOException;

/// An IO error that callers handle specifically; all others are plain [IOException]s.
public final class DiskException extends IOException {
    private static final long serialVersionUID = 1L;

    /// What went wrong.
    public enum DiskFaultKind {
        /// The file system is full, or a quota is exceeded.
        NO_SPACE,
        /// Permission denied, or a read-only file system.
        REFUSED,
        /// No such file.
        MISSING,
        /// A mount point cannot be renamed.
        MOUNT_POINT
    }

    private final DiskFaultKind kind;

    public DiskException(DiskFaultKind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public DiskFaultKind kind() {
        return kind;
    }

    public static boolean isNoSpace(IOException e) {
        return e instanceof DiskException d && d.kind == DiskFaultKind.NO_SPACE;
    }

    public static boolean isMissing(IOException e) {
        return e instanceof DiskException d && d.kind == DiskFaultKind.MISSING;
    }
}
