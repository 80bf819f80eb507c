package dev.raftd.server.lifecycle.archive;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What a member has found out about its archive.
public sealed interface ArchiveFinding {
    /// The target has answered that it holds no archive, or the member has no target.
    record Absent() implements ArchiveFinding {}

    /// @param directoryIds the data directories of its cluster; they distinguish clusters that were founded with the same options
    /// @param end          null if nothing can be restored
    /// @param rivals       the ancestors of this timeline that another cluster has continued beside it
    /// @param formerDirectoryIds the data directories of the other clusters that have written to the archive
    /// @param timeline           the id of this timeline
    /// @param sites              those of all timelines
    record Present(String location, long clusterId, Set<Long> directoryIds, @Nullable RestorableEnd end, List<Present> rivals,
            Set<Long> formerDirectoryIds, String timeline, TimelineSites sites)
            implements
                ArchiveFinding {
        public Present(String location, long clusterId, Set<Long> directoryIds, @Nullable RestorableEnd end) {
            this(location, clusterId, directoryIds, end, List.of(), Set.of(), "", TimelineSites.NONE);
        }

        public Present {
            directoryIds = Set.copyOf(directoryIds);
        }
    }

    /// @param reason   names the place and the fault
    /// @param hasFiles whether the target has shown files of an archive
    record Unknown(String reason, boolean hasFiles) implements ArchiveFinding {}

    /// The newest entry that can be restored.
    ///
    /// @param millis         no later entry was committed before this time
    /// @param restoreOptions the options with which `raftd restore` selects it
    /// @param tenure         the id of the tenure of its term; 0 if that leader has not written to the archive
    /// @param tenureEnds     the last index of each tenure in this timeline, by its id
    record RestorableEnd(long index, long term, long revision, long millis, List<String> restoreOptions, long tenure,
            Map<Long, Long> tenureEnds) {
        public RestorableEnd(long index, long term, long revision, long millis, List<String> restoreOptions, long tenure) {
            this(index, term, revision, millis, restoreOptions, tenure, Map.of());
        }

        public RestorableEnd {
            restoreOptions = List.copyOf(restoreOptions);
            tenureEnds = Map.copyOf(tenureEnds);
        }
    }

    /// Empty unless the archive was read.
    default TimelineSites sites() {
        return TimelineSites.NONE;
    }

    /// Whether a cluster has written to the target.
    default boolean showsCluster() {
        return this instanceof Present || (this instanceof Unknown unknown && unknown.hasFiles());
    }
}
