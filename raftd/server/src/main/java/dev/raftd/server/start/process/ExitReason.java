package dev.raftd.server.start.process;

import dev.raftd.InvariantError;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.LostDataException;
import dev.raftd.server.base.exit.RemovedException;
import dev.raftd.server.base.exit.StateDiffersException;
import dev.raftd.server.base.exit.UnavailableException;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.replica.guard.DirectoryReturnedException;
import dev.raftd.server.replica.host.DiskStalledException;
import dev.raftd.server.replica.host.NewerFormatException;
import dev.raftd.server.replica.storage.UnreadableStoreException;
import java.util.Locale;

/// The error message and exit status when the process cannot start or continue.
///
/// @param code    stable error code, in lower case
/// @param message one sentence and the next step
public record ExitReason(String code, String message, int exitStatus) {
    public static ExitReason of(Throwable e) {
        return switch (e) {
            case UsageException u -> new ExitReason("usage", u.getMessage(), ExitStatus.USAGE);
            case UnavailableException u -> new ExitReason(u.code(), u.getMessage(), ExitStatus.UNAVAILABLE);
            case LostDataException l -> new ExitReason(l.code(), l.getMessage(), ExitStatus.OTHER_IDENTITY);
            case RemovedException r -> new ExitReason("member_removed", r.getMessage(), ExitStatus.REMOVED);
            case StorageException s -> new ExitReason(code(s), s.getMessage() + "; " + clause(s.nextStep()), exitStatus(s));
            case InvariantError i -> new ExitReason("bug", "an invariant is broken: " + i.getMessage(), ExitStatus.BUG);
            case DiskStalledException d -> new ExitReason("disk_stalled", d.getMessage() + "; check the disk, then restart",
                    ExitStatus.DISK_STALLED);
            case DirectoryReturnedException d -> new ExitReason("directory_returned", d.getMessage() + "; start the member again",
                    ExitStatus.RESTART);
            case RecoveryException r -> new ExitReason(r.code().name().toLowerCase(Locale.ROOT), r.getMessage(), exitStatus(r));
            case UnreadableStoreException u -> new ExitReason("corrupt", u.getMessage(), ExitStatus.CORRUPT);
            case StateDiffersException s -> new ExitReason("state_differs", s.getMessage(), ExitStatus.CORRUPT);
            case NewerFormatException n ->
                new ExitReason("newer_format", n.getMessage(), ExitStatus.OTHER_IDENTITY);
            default -> new ExitReason("bug", e.toString(), ExitStatus.BUG);
        };
    }

    /// Converts a sentence to a clause that can follow a semicolon.
    private static String clause(String sentence) {
        String withoutPeriod = sentence.endsWith(".") ? sentence.substring(0, sentence.length() - 1) : sentence;
        return withoutPeriod.substring(0, 1).toLowerCase(Locale.ROOT) + withoutPeriod.substring(1);
    }

    private static String code(StorageException e) {
        return switch (e.code()) {
            case NOT_WRITABLE -> "no_permission";
            default -> e.code().name().toLowerCase(Locale.ROOT);
        };
    }

    private static int exitStatus(RecoveryException e) {
        return switch (e.code()) {
            case REFUSED, MIXED, UNUSABLE, NOT_A_SNAPSHOT, NOT_IN_ARCHIVE -> ExitStatus.USAGE;
            case EXISTS, MISSING -> ExitStatus.CANNOT_CREATE;
            case NEWER_FORMAT, ETCD_DATA, OTHER_MEMBERS -> ExitStatus.OTHER_IDENTITY;
            case CONTRADICTION, CORRUPT, GAP, HASH_DIFFERS -> ExitStatus.CORRUPT;
            case UNREADABLE, NO_ROOM -> ExitStatus.IO_ERROR;
        };
    }

    private static int exitStatus(StorageException e) {
        return switch (e.code()) {
            case LOCKED, MISSING, UNFINISHED, NOT_A_DIRECTORY -> ExitStatus.CANNOT_CREATE;
            case OTHER_MEMBER, OTHER_CLUSTER, DUPLICATE_MEMBER, NEWER_FORMAT -> ExitStatus.OTHER_IDENTITY;
            case NOT_WRITABLE -> ExitStatus.NO_PERMISSION;
            case CORRUPT -> ExitStatus.CORRUPT;
            case NO_SPACE, IO -> ExitStatus.IO_ERROR;
        };
    }
}
