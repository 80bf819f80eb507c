package dev.raftd.ctl.view;

import dev.raftd.MemberIds;
import dev.raftd.api.FollowStatus;
import dev.raftd.api.FollowStatus.SourceStatus;
import dev.raftd.api.FollowStatus.SwitchStatus;
import dev.raftd.api.FollowStatus.VerifyResult;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.view.CopyReport.CopyProblem;
import dev.raftd.ctl.view.CopyReport.MeasuredLag;
import dev.raftd.text.DurationText;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The output of `raftctl follow`, and the line about a copy in `raftctl status`.
public final class CopyView {
    public static final String AFTER_SWITCH = "stop all members of the source soon, and then run 'raftctl follow finish'; "
            + "never run 'etcdctl alarm disarm' on the source";
    private static final Set<String> FOLLOWING = Set.of(FollowStatus.STANDBY, FollowStatus.FORWARDING, FollowStatus.SWITCHING);
    private static final int LABEL_COLUMNS = 14;

    private CopyView() {}

    public static void print(CopyReport copy, long nowMillis, LineOutput out) {
        SourceStatus source = copy.source();
        if (source == null) {
            String progress = copy.progress();
            out.message(progress != null ? Printable.line(progress) : "this cluster is not a copy: it was not started with --follow");
            return;
        }
        row(copy.needsAttention() ? Style.BAD : Style.GOOD, "state", copy.state() + meaning(copy.state()), out);
        row(Style.PLAIN, "source", String.join(", ", source.urls()) + " (cluster " + source.clusterId()
                + (source.version() == null ? "" : ", version " + source.version()) + ")", out);
        // after a switch, the leader still calls the source but no longer records the time
        if (!copy.state().equals(FollowStatus.SWITCHED)) {
            row(Style.PLAIN, "last contact", contact(source, nowMillis), out);
        }
        row(Style.PLAIN, "revision", String.valueOf(copy.revision()), out);
        if (FOLLOWING.contains(copy.state())) {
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
        if (FOLLOWING.contains(copy.state()) && (copy.verifying() || last == null)) {
            row(Style.PLAIN, "verification", copy.verifying() ? "in progress" : "none yet; run 'raftctl follow verify'", out);
        }
        SwitchStatus lastSwitch = copy.lastSwitch();
        if (lastSwitch != null) {
            row(Style.PLAIN, "last switch", progress(lastSwitch), out);
            strayWrites(lastSwitch, out);
        }
        warnings(copy, out);
        if (copy.state().equals(FollowStatus.SWITCHED)) {
            row(Style.PLAIN, "next", AFTER_SWITCH, out);
        }
    }

    public static void warnings(CopyReport copy, LineOutput out) {
        copy.warnings().forEach(warning -> row(Style.PLAIN, "warning", warning, out));
    }

    private static String progress(SwitchStatus last) {
        return last.step() + switch (last.step()) {
            case SwitchStatus.CHECKING -> "";
            case SwitchStatus.READY -> " (dry run): " + last.detail();
            case SwitchStatus.PAUSING -> ": the fence is the source's CORRUPT alarm of member " + last.fence();
            case SwitchStatus.DONE -> " at revision " + last.revision() + ", after a pause of " + last.pauseMillis() + " ms";
            default -> ": " + last.detail();
        };
    }

    private static void strayWrites(SwitchStatus last, LineOutput out) {
        if (last.strayRevision() != 0) {
            row(Style.BAD, "stray writes", revisions(last.strayRevision() - last.revision()) + " on the source after revision "
                    + last.revision() + ", missing here" + (last.strayKeys().isEmpty() ? "" : "; first keys: " + last.strayKeys()), out);
        }
    }

    /// The result of a dry run, and the consequence of a switch.
    public static void beforeSwitch(CopyReport ready, LineOutput out) {
        row(Style.PLAIN, "source", String.join(", ", Objects.requireNonNull(ready.source()).urls()), out);
        row(Style.PLAIN, "checked", Objects.requireNonNull(ready.lastSwitch()).detail(), out);
        warnings(ready, out);
        row(Style.PLAIN, "way back", "after the switch, only by restoring a new source from a snapshot of this cluster", out);
    }

    public static void beforeFinish(SourceStatus source, @Nullable SwitchStatus last, LineOutput out) {
        row(Style.PLAIN, "source", String.join(", ", source.urls()), out);
        if (last != null) {
            row(Style.PLAIN, "last switch", progress(last), out);
            strayWrites(last, out);
        }
    }

    private static String meaning(String state) {
        return switch (state) {
            case FollowStatus.STANDBY -> ": a read-only copy that follows its source";
            case FollowStatus.FORWARDING -> ": a copy that follows its source, and sends the writes of its clients there";
            case FollowStatus.SWITCHING -> ": writes wait while the copy replaces its source";
            case FollowStatus.SWITCHED -> ": accepts writes, and still observes its former source";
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
        String time = DurationText.of(lag.millis());
        return lag.revisions() == 0 ? time : time + " (" + revisions(lag.revisions()) + ")";
    }

    private static String revisions(long count) {
        return count + (count == 1 ? " revision" : " revisions");
    }

    private static String contact(SourceStatus source, long nowMillis) {
        return time(source.contactMillis(), nowMillis) + ", at revision " + source.revision();
    }

    private static String time(long millis, long nowMillis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS) + " (" + DurationText.of(Math.max(0, nowMillis - millis))
                + " ago)";
    }

    private static void row(Style style, String label, String text, LineOutput out) {
        out.message(style, label + " ".repeat(LABEL_COLUMNS - label.length()) + Printable.line(text));
    }

    public static void verification(VerifyResult result, LineOutput out) {
        out.message(result.verdict().equals(VerifyResult.EQUAL) ? Style.GOOD : Style.BAD,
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
        String urls = String.join(",", source.urls());
        String following = ", of " + urls + ", revision " + copy.revision() + ", lag " + lag(copy.lag());
        String text = switch (copy.state()) {
            case FollowStatus.STANDBY -> "read-only" + following;
            case FollowStatus.STOPPED -> "read-only, of " + urls + ", stopped at revision " + copy.revision();
            case FollowStatus.SWITCHED -> "switched from " + urls + ", accepts writes"
                    + (copy.problems().isEmpty() ? "; stop the source, and then run 'raftctl follow finish'" : "");
            default -> copy.state() + following;
        };
        String problem = copy.problems().isEmpty() ? "" : "; " + problem(copy, copy.problems().getFirst());
        out.message(copy.needsAttention() ? Style.BAD : Style.PLAIN,
                Printable.line("copy: " + text + problem));
    }
}
