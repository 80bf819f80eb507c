package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.raftd.api.PastChange.MissingRevisions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One line of a response that a member computes from its archive. The last line has `done` or `problem`; a response without such a line
/// is incomplete.
///
/// @param revision the revision that a time stands for
/// @param kvs      the next keys, in ascending order
/// @param changes  the next changes, oldest first
/// @param missing  revisions whose changes the archive lacks, at their place among the changes
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public record ArchiveFrame(@Nullable ArchiveProgress progress, @Nullable ArchiveReport report, @Nullable Long revision,
        @Nullable List<KeyValue> kvs, @Nullable List<PastChange> changes, @Nullable MissingRevisions missing, @Nullable Problem problem,
        boolean done) {
    public static final ArchiveFrame DONE = new ArchiveFrame(null, null, null, null, null, null, null, true);

    public static ArchiveFrame of(ArchiveProgress progress) {
        return new ArchiveFrame(progress, null, null, null, null, null, null, false);
    }

    public static ArchiveFrame of(ArchiveReport report) {
        return new ArchiveFrame(null, report, null, null, null, null, null, false);
    }

    public static ArchiveFrame of(Problem problem) {
        return new ArchiveFrame(null, null, null, null, null, null, problem, false);
    }

    public static ArchiveFrame ofRevision(long revision) {
        return new ArchiveFrame(null, null, revision, null, null, null, null, false);
    }

    public static ArchiveFrame ofKeys(List<KeyValue> kvs) {
        return new ArchiveFrame(null, null, null, List.copyOf(kvs), null, null, null, false);
    }

    public static ArchiveFrame ofChanges(List<PastChange> changes) {
        return new ArchiveFrame(null, null, null, null, List.copyOf(changes), null, null, false);
    }

    public static ArchiveFrame of(MissingRevisions missing) {
        return new ArchiveFrame(null, null, null, null, null, missing, null, false);
    }
}
