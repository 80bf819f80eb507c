package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.recording.Recording;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Summaries of recordings, and results of replaying them.
public final class RecordingView {
    /// Summary of a verified recording.
    ///
    /// @param build the raftd version that made the recording
    public record RecordingSummary(String file, long member, String clusterId, String build, long firstEvent, long lastEvent,
            long events, long sizeBytes) {}

    /// @param events     number of replayed events
    /// @param event      the event at which the replay first differed, 0 if it matched
    /// @param difference the first difference, null if the replay matched
    public record CheckedRecording(long member, long events, long event, @Nullable String difference) {}

    /// @param same whether all Readys of all members match the recordings
    public record ReplayReport(boolean same, List<CheckedRecording> recordings) {}

    private RecordingView() {}

    public static RecordingSummary of(Recording r, Path file) {
        return new RecordingSummary(file.toString(), r.origin().node(), r.origin().cluster(), r.origin().build(), r.firstSeq(),
                r.lastSeq(), r.eventCount(), r.sizeBytes());
    }

    public static void print(RecordingSummary s, LineOutput out) {
        out.line(Printable.line(s.file() + ": " + MemberIds.member(s.member()) + "  events " + s.firstEvent() + " to "
                + s.lastEvent() + "  size " + s.sizeBytes() + "  raftd " + s.build() + "  cluster " + s.clusterId() + "  verified"));
    }

    public static void print(ReplayReport report, LineOutput out) {
        for (CheckedRecording c : report.recordings()) {
            String result = c.difference() == null
                    ? "all Readys match the recording byte for byte"
                    : "first difference at event " + c.event() + ": " + c.difference();
            out.line(Printable.line(MemberIds.member(c.member()) + ": " + c.events() + " events replayed; " + result));
        }
    }
}
