package dev.raftd.server.lifecycle.repair;

import dev.raftd.server.store.kv.Ancestry.Tenure;
import dev.raftd.server.store.kv.StoreState;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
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
    public static final String DAMAGED = "damaged";
    public static final String OF_LEARNER = "that of a learner";

    /// The last entry of a log, whether or not it is known to be committed.
    ///
    /// @param directoryIds the data directories of its cluster that the member knows; empty if they are unknown
    /// @param past         null if it is unknown
    public record LogEnd(long clusterId, long index, long term, Set<Long> directoryIds, @Nullable AppliedPast past) {
        /// Orders logs as Raft does.
        public static final Comparator<LogEnd> UP_TO_DATE = Comparator.comparingLong(LogEnd::term).thenComparingLong(LogEnd::index);

        public LogEnd {
            directoryIds = Set.copyOf(directoryIds);
        }

        public LogEnd(long clusterId, long index, long term, Set<Long> directoryIds) {
            this(clusterId, index, term, directoryIds, null);
        }

        public LogEnd withPastOf(StoreState store) {
            Map<Long, Long> ends = store.ancestry().tenures().stream()
                    .collect(Collectors.toMap(Tenure::id, tenure -> tenure.end().index(), Math::max));
            return new LogEnd(clusterId, index, term, directoryIds, new AppliedPast(store.appliedIndex(), ends));
        }
    }

    /// Identifies the history of a store. Indexes and terms do not, because a rolled-back cluster uses them again.
    ///
    /// @param tenureEnds the last index of each [Tenure], by its id
    public record AppliedPast(long index, Map<Long, Long> tenureEnds) {
        public AppliedPast {
            tenureEnds = Map.copyOf(tenureEnds);
        }

        /// Whether the store has applied another entry in place of the one that the leader with this tenure appended.
        public boolean contradicts(long tenure, long entryIndex) {
            return index >= entryIndex && tenureEnds.getOrDefault(tenure, 0L) < entryIndex;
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
