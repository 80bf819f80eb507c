package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.FollowStatus.SourceStatus;
import dev.raftd.api.FollowStatus.VerifyResult;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.view.CopyReport.CopyProblem;
import dev.raftd.ctl.view.CopyReport.MeasuredLag;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/// The output of `raftctl follow`, and the line about a copy in `raftctl status`.
public final class CopyView {
    private static final int LABEL_COLUMNS = 14;

    private CopyView() {}

    public static void print(CopyReport copy, long nowMillis, LineOutput out) {
        SourceStatus source = copy.source();
        if (source == null) {
            String progress = copy.progress();
            out.line(progress != null ? Printable.line(progress) : "this cluster is not a copy: it was not started with --follow");
            return;
        }
        row(copy.needsAttention() ? Style.BAD : Style.GOOD, "state", copy.state() + meaning(copy.state()), out);
        row(Style.PLAIN, "source", String.join(", ", source.urls()) + " (cluster " + source.clusterId()
                + (source.version() == null ? "" : ", version " + source.version()) + ")", out);
        row(Style.PLAIN, "last contact", contact(source, nowMillis), out);
        row(Style.PLAIN, "revision", String.valueOf(copy.revision()), out);
        if (copy.state().equals(FollowStatus.STANDBY)) {
            row(Style.PLAIN, "lag", lag(copy.lag()), out);
        }
        copy.problems().forEach(problem -> row(Style.BAD, "problem", problem(copy, problem), out));
        if (!copy.silent().isEmpty()) {
            row(Style.BAD, "no answer", MemberIds.members(copy.silent()), out);
        }
        VerifyResult last = copy.verification();
        if (last != null) {
            row(Style.PLAIN, "verification", last.verdict() + ", " + time(last.timeMillis(), nowMillis) + ": " + last.detail(), out);
        }
        if (copy.state().equals(FollowStatus.STANDBY) && (copy.verifying() || last == null)) {
            row(Style.PLAIN, "verification", copy.verifying() ? "in progress" : "none yet; run 'raftctl follow verify'", out);
        }
        copy.warnings().forEach(warning -> row(Style.PLAIN, "warning", warning, out));
    }

    private static String meaning(String state) {
        return switch (state) {
            case FollowStatus.STANDBY -> ": a read-only copy that follows its source";
            case FollowStatus.STOPPED -> ": a read-only copy that cannot follow its source again";
            case FollowStatus.PROMOTED -> ": no longer a copy; accepts writes";
            default -> "";
        };
    }

    private static String problem(CopyReport copy, CopyProblem problem) {
        if (problem.member() == 0) {
            return problem.detail();
        }
        MeasuredLag lag = copy.lag();
        boolean leads = lag != null && lag.leader() == problem.member();
        return MemberIds.member(problem.member()) + (leads ? ", the leader: " : " could not take over: ") + problem.detail();
    }

    /// Without contact, the time grows although no revision is known to be missing.
    private static String lag(@Nullable MeasuredLag lag) {
        if (lag == null) {
            return "unknown";
        }
        String time = lag.millis() < 1_000 ? lag.millis() + " ms" : ViewText.duration(lag.millis());
        return lag.revisions() == 0 ? time : time + " (" + revisions(lag.revisions()) + ")";
    }

    private static String revisions(long count) {
        return count + (count == 1 ? " revision" : " revisions");
    }

    private static String contact(SourceStatus source, long nowMillis) {
        return time(source.contactMillis(), nowMillis) + ", at revision " + source.revision();
    }

    private static String time(long millis, long nowMillis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS) + " (" + ViewText.duration(Math.max(0, nowMillis - millis))
                + " ago)";
    }

    private static void row(Style style, String label, String text, LineOutput out) {
        out.line(style, label + " ".repeat(LABEL_COLUMNS - label.length()) + Printable.line(text));
    }

    public static void verification(VerifyResult result, LineOutput out) {
        out.line(result.verdict().equals(VerifyResult.EQUAL) ? Style.GOOD : Style.BAD,
                Printable.line(result.verdict() + ": " + result.detail()));
    }

    /// What a promotion at this revision of the copy would lose.
    public static void loss(SourceStatus source, long revision, boolean isStopped, long nowMillis, LineOutput out) {
        long lost = source.revision() - revision;
        row(Style.PLAIN, "source", String.join(", ", source.urls()), out);
        row(Style.PLAIN, "last contact", contact(source, nowMillis), out);
        row(isStopped ? Style.BAD : Style.PLAIN, "copy", isStopped
                ? "stopped at revision " + revision + "; the source may have run on, so choose --bump-revision with care"
                : "revision " + revision, out);
        row(lost > 0 ? Style.BAD : Style.PLAIN, "lost", lost > 0
                ? revisions(lost) + " after revision " + revision + ", and any write after the last contact"
                : "no known revision, but any later write that the source accepted", out);
    }

    /// Prints nothing unless the cluster is a copy.
    static void line(ClusterStatus status, LineOutput out) {
        CopyReport copy = CopyReport.of(status);
        SourceStatus source = copy.source();
        if (source == null || copy.state().equals(FollowStatus.PROMOTED)) {
            return;
        }
        String extent = copy.state().equals(FollowStatus.STOPPED)
                ? ", stopped at revision " + copy.revision()
                : ", revision " + copy.revision() + ", lag " + lag(copy.lag());
        String problem = copy.problems().isEmpty() ? "" : "; " + problem(copy, copy.problems().getFirst());
        out.line(copy.needsAttention() ? Style.BAD : Style.PLAIN,
                Printable.line("copy: read-only, of " + String.join(",", source.urls()) + extent + problem));
    }
}
