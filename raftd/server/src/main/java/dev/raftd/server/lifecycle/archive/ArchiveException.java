package dev.raftd.server.lifecycle.archive;

import java.io.IOException;

/// The target works, but its content cannot be used. The message names the file and the next step.
public final class ArchiveException extends IOException {
    private static final long serialVersionUID = 1L;

    public enum ArchiveFault {
        /// There is no archive at the location.
        MISSING,
        NEWER_FORMAT,
        DAMAGED,
        OTHER_CLUSTER,
        /// The cluster descends from the archive, but another one has the right to write it.
        OTHER_WRITER
    }

    private final ArchiveFault fault;

    public ArchiveException(ArchiveFault fault, String message) {
        super(message);
        this.fault = fault;
    }

    public ArchiveFault fault() {
        return fault;
    }

    static ArchiveException damaged(ArchiveTarget target, String name, String reason) {
        return new ArchiveException(ArchiveFault.DAMAGED, target.location() + "/" + name + " is damaged: " + reason);
    }
}
