package dev.raftd.ctl.membership;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.HealthClient;
import dev.raftd.ctl.membership.StopCheck.Checked;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.survey.MarginSurvey;
import dev.raftd.why.Absence.AbsenceReason;
import dev.raftd.why.Margin;
import dev.raftd.why.StopAnswer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Drains a member, and returns when its process can be stopped.
///
/// The member is marked first, and the answer that counts is collected afterwards, from each voter itself. So of two concurrent drains,
/// at least one sees the other. If both do and the quorum cannot spare both members, the one with the lower id gives way.
///
/// @param grace how long the clients get to move
public record MemberDrain(Cluster cluster, StopCheck check, Duration grace) {
    /// @param drained false if the member is out of service, and so has no clients to move
    /// @param lasting whether the drain lasts until a restart; that of release 0.6.0 expires
    /// @param margin  how many more voters may fail while the member is stopped
    public record Drained(long member, boolean drained, boolean lasting, long leader, int margin, String sentence) {}

    public Drained run() throws CommandException, RequestException {
        while (true) {
            Checked before = check.await();
            if (!before.answer().allowsStop()) {
                throw refusal(before.answer(), "nothing was changed");
            }
            long id = before.answer().members().getFirst();
            Margin margin = before.survey().margin();
            if (margin.refusesRequests(id) || (margin.isOutOfService(id) && !before.survey().endpoints().containsKey(id))) {
                return new Drained(id, false, false, margin.leader(), before.answer().margin(),
                        MemberIds.member(id) + " is out of service, and needs no drain; " + before.answer().sentence());
            }
            Endpoint member = endpoint(before.survey(), id);
            boolean lasts = new HealthClient(cluster).drainUntilRestart(member).lasting();
            Checked after;
            try (ProgressLine _ = check.showing("draining")) {
                after = settle(id, lasts);
            }
            CommandException failure = failure(after, id, lasts, margin.drained().contains(id));
            if (failure == null) {
                return drained(after, id, lasts);
            }
            // an earlier command may rely on its own drain
            if (lasts && !margin.drained().contains(id)) {
                new HealthClient(cluster).cancelDrain(member);
            }
            if (!check.hasTimeLeft() || !after.survey().margin().drained().contains(id)) {
                throw failure;
            }
            check.pause("run the command again");
        }
    }

    /// Waits for the clients and the leadership to move. The answer is no for a moment while the leader changes.
    private Checked settle(long id, boolean lasts) throws CommandException {
        long graceEndNanos = System.nanoTime() + grace.toNanos();
        long endNanos = graceEndNanos + cluster.timeout().toNanos();
        while (true) {
            long askedNanos = System.nanoTime();
            Checked now = check.ask();
            boolean givesWay = now.answer().obstacles().stream()
                    .anyMatch(other -> other.reason() == AbsenceReason.DRAINED && Long.compareUnsigned(other.member(), id) > 0);
            boolean isDone = askedNanos - graceEndNanos >= 0 && now.answer().allowsStop() && !stillLeads(now, id, lasts);
            if (isDone || givesWay || askedNanos - endNanos >= 0) {
                return now;
            }
            check.pause(MemberIds.member(id) + " stays drained; run 'raftctl members drain " + Long.toUnsignedString(id)
                    + "' again, or with --cancel");
        }
    }

    /// A member of release 0.6.0 transfers its leadership only when it stops.
    private static boolean stillLeads(Checked now, long id, boolean lasts) {
        return lasts && now.survey().margin().leader() == id;
    }

    private static @Nullable CommandException failure(Checked after, long id, boolean lasts, boolean wasDrained) {
        String state = lasts && !wasDrained ? "the drain was cancelled" : MemberIds.member(id) + " stays drained for now";
        Margin margin = after.survey().margin();
        if (!after.answer().allowsStop()) {
            return refusal(after.answer(), state);
        }
        if (stillLeads(after, id, lasts)) {
            return new CommandException(ExitCode.REFUSED, "transfer_failed", "no other member has taken the leadership of "
                    + MemberIds.member(id), state + "; run 'raftctl why', or try again with a longer --timeout");
        }
        return margin.drained().contains(id) || margin.isOutOfService(id)
                ? null
                : new CommandException(ExitCode.REFUSED, "drain_ended", "the drain of " + MemberIds.member(id) + " has ended meanwhile",
                        "the member has restarted, or the drain was cancelled or has expired; run the command again");
    }

    private static CommandException refusal(StopAnswer answer, String state) {
        return new CommandException(StopCheck.exitCode(answer), "cannot_stop", answer.sentence(), state + "; " + StopCheck.next(answer));
    }

    private static Drained drained(Checked after, long id, boolean lasts) {
        String state = lasts
                ? " is drained until it restarts, and can be stopped"
                : " runs an older release, so it is drained for 30 seconds only; stop it now, with SIGTERM";
        return new Drained(id, true, lasts, after.survey().margin().leader(), after.answer().margin(), MemberIds.member(id) + state);
    }

    /// Ends the drain of the member, if it has one.
    public Drained cancel() throws CommandException, RequestException {
        Checked now = check.ask();
        long id = now.answer().members().getFirst();
        try {
            new HealthClient(cluster).cancelDrain(endpoint(now.survey(), id));
        } catch (RequestException e) {
            if (!e.problem().code().equals(ErrorCode.METHOD_NOT_ALLOWED.toString())) {
                throw e;
            }
            throw new CommandException(ExitCode.REFUSED, "unsupported", MemberIds.member(id) + " runs an older release",
                    "wait: its drain ends by itself within 30 seconds");
        }
        Set<Long> drained = now.survey().margin().drained();
        List<Long> others = drained.stream().filter(other -> other != id).toList();
        String sentence = MemberIds.member(id) + (drained.contains(id) ? " is no longer drained" : " was not drained")
                + (others.isEmpty() ? "" : "; still drained: " + MemberIds.members(others));
        return new Drained(id, false, false, now.survey().margin().leader(), now.answer().margin(), sentence);
    }

    private static Endpoint endpoint(MarginSurvey survey, long id) throws CommandException {
        Endpoint endpoint = survey.endpoints().get(id);
        if (endpoint == null) {
            throw new CommandException(ExitCode.UNREACHABLE, "unreachable", MemberIds.member(id) + " does not answer at its client URL",
                    "nothing was changed; if the member runs, add a URL at which it answers to -e");
        }
        return endpoint;
    }
}
