package dev.raftd.server.lifecycle.recover;

import dev.raftd.text.PrintedCommand;
import java.util.List;

/// A recovery or restore was rejected, and nothing was changed. The message is one sentence that includes the next step.
public final class RecoveryException extends Exception {
    private static final long serialVersionUID = 1L;

    /// What is wrong.
    public enum RecoveryFault {
        /// The request would needlessly lose data or create a second cluster.
        REFUSED,
        /// Two directories of the same member, or directories of different clusters.
        MIXED,
        /// The logs are inconsistent in a way that is impossible within one cluster.
        CONTRADICTION,
        /// The id was used by another member, or there is no store to start from.
        UNUSABLE,
        /// The target directory is not empty.
        EXISTS,
        /// The directory holds data of etcd.
        ETCD_DATA,
        /// The options of a member's first start contradict its restored directory.
        OTHER_MEMBERS,
        /// The file does not exist.
        MISSING,
        /// The file is not a snapshot.
        NOT_A_SNAPSHOT,
        /// The data was written by a newer version of raftd.
        NEWER_FORMAT,
        /// The data is damaged.
        CORRUPT,
        /// The moment to restore lies before or after the archive.
        NOT_IN_ARCHIVE,
        /// The archive lacks entries that lead to the moment to restore.
        GAP,
        /// A replay gives another store than the cluster had.
        HASH_DIFFERS,
        /// The place that holds the archive does not answer, or refuses access.
        UNREADABLE,
        /// A replay lacks disk space or memory.
        NO_ROOM
    }

    private final RecoveryFault code;
    private final transient List<String> script;

    public RecoveryException(RecoveryFault code, String message) {
        this(code, message, List.of());
    }

    private RecoveryException(RecoveryFault code, String message, List<String> script) {
        super(message);
        this.code = code;
        this.script = List.copyOf(script);
    }

    public static RecoveryException etcdData(String message, List<String> script) {
        return new RecoveryException(RecoveryFault.ETCD_DATA, message, script);
    }

    public static RecoveryException otherMembers(String message) {
        return new RecoveryException(RecoveryFault.OTHER_MEMBERS, message);
    }

    public static RecoveryException holdsData(String path) {
        return exists("--data-dir: " + path + " is not empty: it holds a member's data; use another directory, or stop the member and "
                + "move its data into a subdirectory: " + PrintedCommand.join("raftd", "recover", "set-aside", path));
    }

    public static RecoveryException exists(String message) {
        return new RecoveryException(RecoveryFault.EXISTS, message);
    }

    /// Shell commands and comments to print after the message, one per line.
    public List<String> script() {
        return script;
    }

    public RecoveryFault code() {
        return code;
    }
}
