package dev.raftd.server.repair;

import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Where a member keeps its data, and what is left of it. Other members need this to print the commands of a recovery.
///
/// @param key        the value of its `--id`, or of `--name` for `raftd etcd`; a repair changes neither
/// @param keysFile   its configuration file if that contains the keys for S3, otherwise null
/// @param nextCopy   the subdirectory to which `raftd recover set-aside` would move its data
/// @param condition  the state of its data directory, such as `damaged`
/// @param log        null unless the member runs
public record MemberSite(String key, String dataDir, @Nullable String keysFile, String nextCopy, String condition, @Nullable LogEnd log) {
    public static final String EMPTY = "empty";

    /// The last entry of a log, whether or not it is known to be committed.
    ///
    /// @param directoryIds the data directories of its cluster that the member knows; empty if they are unknown
    public record LogEnd(long clusterId, long index, long term, Set<Long> directoryIds) {
        public LogEnd {
            directoryIds = Set.copyOf(directoryIds);
        }
    }

    public MemberSite {
        Objects.requireNonNull(key);
        Objects.requireNonNull(dataDir);
        Objects.requireNonNull(nextCopy);
        Objects.requireNonNull(condition);
    }

    public MemberSite with(String newCondition, @Nullable LogEnd newLog) {
        return new MemberSite(key, dataDir, keysFile, nextCopy, newCondition, newLog);
    }
}
