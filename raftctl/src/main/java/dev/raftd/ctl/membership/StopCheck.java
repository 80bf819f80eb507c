package dev.raftd.ctl.membership;

import dev.raftd.api.Member;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.output.Style;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Pauses;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.survey.MarginSurvey;
import dev.raftd.why.StopAnswer.StopVerdict;
import dev.raftd.why.StopAnswer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Asks the cluster whether members can stop, and repeats the question for a limited time. Handles Ctrl-C until it is closed.
public final class StopCheck implements AutoCloseable {
    private static final long POLL_MILLIS = 250;

    private final Invocation invocation;
    private final List<MemberArgument> members;
    private final long endNanos;
    private final Pauses pauses;
    /// Resolved once, because `leader` can change its meaning.
    private List<Long> ids = List.of();
    private String reported = "";

    public record Checked(MarginSurvey survey, StopAnswer answer) {}

    public StopCheck(Invocation invocation, List<MemberArgument> members, Duration patience) {
        this.invocation = invocation;
        this.members = List.copyOf(members);
        endNanos = System.nanoTime() + patience.toNanos();
        pauses = new Pauses(invocation.session());
    }

    /// Returns the first yes, or else the last answer.
    public Checked await() throws CommandException {
        while (true) {
            try {
                Checked checked = ask();
                StopAnswer answer = checked.answer;
                if (answer.allowsStop() || answer.verdict() == StopVerdict.NEVER || !hasTimeLeft()) {
                    return checked;
                }
                report(answer.sentence(),
                        answer.verdict() + " " + answer.obstacles().stream().map(o -> o.member() + " " + o.reason()).toList());
            } catch (CommandException e) {
                // the only endpoint may be a member that is restarting
                if (e.exitCode() != ExitCode.UNREACHABLE || !hasTimeLeft()) {
                    throw e;
                }
                report(e.sentence(), e.code());
            }
            pause("nothing was changed");
        }
    }

    Checked ask() throws CommandException {
        MarginSurvey survey = MarginSurvey.collect(invocation.cluster());
        List<Member> known = survey.margin().listedMembers();
        if (ids.isEmpty()) {
            List<Long> resolved = new ArrayList<>();
            for (MemberArgument member : members) {
                resolved.add(member.resolve(invocation, known));
            }
            ids = resolved;
        }
        for (int i = 0; i < ids.size(); i++) {
            if (!survey.margin().members().contains(ids.get(i))) {
                throw members.get(i).notFound(known);
            }
        }
        return new Checked(survey, survey.margin().canStop(ids));
    }

    ProgressLine showing(String activity) {
        return ProgressLine.during(invocation, activity);
    }

    boolean hasTimeLeft() {
        return System.nanoTime() - endNanos < 0;
    }

    /// @param next the next step to print after Ctrl-C
    void pause(String next) throws CommandException {
        if (!pauses.pause(POLL_MILLIS)) {
            throw new CommandException(ExitCode.INTERRUPTED, "interrupted", "the wait was cancelled", next);
        }
    }

    /// @param kind the sentence without its figures, which change at each question
    private void report(String sentence, String kind) {
        if (!kind.equals(reported) && !invocation.isJson()) {
            invocation.session().err().message(Style.FAINT, Printable.line("waiting: " + sentence));
        }
        reported = kind;
    }

    public static int exitCode(StopAnswer answer) {
        return switch (answer.verdict()) {
            case YES -> ExitCode.OK;
            case NOT_NOW, NEVER -> ExitCode.REFUSED;
            case UNKNOWN -> ExitCode.UNREACHABLE;
        };
    }

    /// The next step after an answer other than yes.
    public static String next(StopAnswer answer) {
        return answer.verdict() == StopVerdict.NEVER
                ? "stop fewer members at a time, add voters, or accept the outage"
                : "repair what 'raftctl why' reports, or wait with --wait TIME";
    }

    @Override
    public void close() {
        pauses.close();
    }
}
