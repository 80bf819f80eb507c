package dev.raftd.server.base.disk;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A storage operation failed. The member then refuses to start or halts; only [StorageFault#NO_SPACE] is temporary. The message is one
/// sentence that names the file.
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final String WITHOUT_MAJORITY = " If no majority of the members can start, combine the directories of all "
            + "instead: see 'raftd recover assemble --help'.";

    /// The type of failure. The names are stable.
    public enum StorageFault {
        /// Another process uses the data directory.
        LOCKED,
        /// The data directory belongs to another member.
        OTHER_MEMBER,
        /// The data directory belongs to another cluster.
        OTHER_CLUSTER,
        /// The data directory is a copy of a member that runs elsewhere.
        DUPLICATE_MEMBER,
        /// The data was written by a newer version of raftd.
        NEWER_FORMAT,
        /// The data directory does not exist.
        MISSING,
        /// A command that creates or replaces the directory's contents has not finished.
        UNFINISHED,
        /// The path exists, but is not a directory.
        NOT_A_DIRECTORY,
        /// Permission denied, or a read-only file system.
        NOT_WRITABLE,
        /// Durable data is damaged. Nothing was changed.
        CORRUPT,
        /// The disk is full. Nothing is lost, and the call may be repeated once there is space.
        NO_SPACE,
        /// A read, write or sync failed, now or earlier. The contents on disk are unknown until the member restarts.
        IO
    }

    /// The position of damaged data.
    ///
    /// @param file       path of the file
    /// @param offset     byte position of the first invalid record
    /// @param firstIndex the first log index that may be affected
    /// @param lastIndex  the last one, or [#UNKNOWN]
    public record Damage(String file, long offset, long firstIndex, long lastIndex) {
        /// All entries from `firstIndex` on may be affected.
        public static final long UNKNOWN = -1;

        /// Such as `indexes 17 to 20`.
        public String indexRange() {
            if (lastIndex == UNKNOWN) {
                return "indexes from " + firstIndex + " on";
            }
            return "indexes " + firstIndex + " to " + lastIndex;
        }
    }

    private final StorageFault code;
    private final String nextStep;
    private final transient @Nullable Damage damage;

    public StorageException(StorageFault code, String message, String nextStep) {
        this(code, message, nextStep, null, null);
    }

    public StorageException(StorageFault code, String message, String nextStep, @Nullable Damage damage, @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
        this.nextStep = nextStep;
        this.damage = damage;
    }

    /// Converts an IO error.
    ///
    /// @param what the failed operation, such as `cannot write wal/0000000000000001.wal`
    public static StorageException of(IOException e, String what) {
        StorageFault code = StorageFault.IO;
        String next = "Check the disk and the kernel log, then restart.";
        if (e instanceof DiskException d) {
            switch (d.kind()) {
                case NO_SPACE -> {
                    code = StorageFault.NO_SPACE;
                    next = "Free space on the file system.";
                }
                case REFUSED -> {
                    code = StorageFault.NOT_WRITABLE;
                    next = "Grant write permission to the user that runs raftd, and check that the file system is not read-only.";
                }
                case MISSING -> code = StorageFault.MISSING;
                case MOUNT_POINT -> next = "A mount point, such as a container's volume, cannot be renamed; mount its parent directory.";
            }
        }
        return new StorageException(code, what + ": " + e.getMessage(), next, null, e);
    }

    /// Reports damage to durable data.
    public static StorageException corrupt(Damage damage, String problem) {
        return corrupt(damage, problem,
                "Nothing was changed. Keep the files, check the disk, and replace this member: raftctl members replace OLD NEW=URL."
                        + WITHOUT_MAJORITY);
    }

    /// Reports a damaged snapshot. After a restart, the member uses an older one if possible.
    public static StorageException corruptSnapshot(Damage damage, String problem) {
        return corrupt(damage, problem, "Nothing was changed. Keep the file, check the disk, and restart: an older snapshot is used if "
                + "the log reaches back to it. Otherwise replace this member: raftctl members replace OLD NEW=URL." + WITHOUT_MAJORITY);
    }

    private static StorageException corrupt(Damage damage, String problem, String nextStep) {
        return new StorageException(StorageFault.CORRUPT,
                damage.file() + " is damaged at offset " + damage.offset() + " (" + damage.indexRange() + "): " + problem, nextStep, damage,
                null);
    }

    public StorageFault code() {
        return code;
    }

    /// The next step for the operator, as a sentence.
    public String nextStep() {
        return nextStep;
    }

    /// The position of the damage; not null for [StorageFault#CORRUPT].
    public @Nullable Damage damage() {
        return damage;
    }
}
