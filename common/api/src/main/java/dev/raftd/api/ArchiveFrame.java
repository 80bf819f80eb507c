package dev.raftd.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One line of a response that a member computes from its archive. The last line has `done` or `problem`; a response without such a line
/// is incomplete.
///
/// @param revision the revision that a time stands for
/// @param kvs      the next keys, in ascending order
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
public record ArchiveFrame(@Nullable ArchiveProgress progress, @Nullable ArchiveReport report, @Nullable Long revision,
        @Nullable List<KeyValue> kvs, @Nullable Problem problem, boolean done) {
    public static final ArchiveFrame DONE = new ArchiveFrame(null, null, null, null, null, true);

    public static ArchiveFrame of(ArchiveProgress progress) {
        return new ArchiveFrame(progress, null, null, null, null, false);
    }

    public static ArchiveFrame of(ArchiveReport report) {
        return new ArchiveFrame(null, report, null, null, null, false);
    }

    public static ArchiveFrame of(Problem problem) {
        return new ArchiveFrame(null, null, null, null, problem, false);
    }

    public static ArchiveFrame ofRevision(long revision) {
        return new ArchiveFrame(null, null, revision, null, null, false);
    }

    public static ArchiveFrame ofKeys(List<KeyValue> kvs) {
        return new ArchiveFrame(null, null, null, List.copyOf(kvs), null, false);
    }
}
