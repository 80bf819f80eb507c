package dev.raftd.ctl.command.cluster;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.api.Placement;
import dev.raftd.api.Ranking;
import dev.raftd.api.TransferResponse;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.ctl.view.MembersView;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "transfer", description = {"Transfers leadership to a member, then prints the new leader.",
        "Without an ID, the leader chooses the other voter with the highest priority that is nearest to a majority.",
        "Rejects a member that is down, because writes wait during a transfer."})
public final class TransferCommand implements Callable<Integer> {
    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(1);

    private final Invocation invocation;

    @Parameters(index = "0", arity = "0..1", paramLabel = "ID", converter = MemberArgument.Converter.class, description = MemberArgument.DESCRIPTION)
    private @Nullable MemberArgument member;

    public TransferCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        Cluster cluster = invocation.cluster();
        Long id = member == null ? null : member.resolve(invocation);
        List<Evidence> answers = survey(cluster);
        if (id != null && isDown(answers, id)) {
            throw new CommandException(ExitCode.REFUSED, ErrorCode.TRANSFER_FAILED.toString(),
                    invocation.named(invocation.out()).named(MemberIds.member(id))
                            + " is down: it does not respond, and the leader has no connection to it",
                    "start it, or choose a member that responds in 'raftctl status'");
        }
        TransferResponse done;
        try (ProgressLine _ = ProgressLine.during(invocation, "transferring the leadership")) {
            done = transfer(cluster, id);
        }
        int status = invocation.showNamed(done, MembersView::transferred);
        preferredTo(done.leader(), answers).ifPresent(other -> invocation.namedErr().message(MemberIds.member(other.id())
                + " has a higher --leader-priority and will take over; restart it with a lower one to change that, or run "
                + "'raftctl members drain " + Long.toUnsignedString(other.id()) + "' if you are about to stop it"));
        return status;
    }

    private static TransferResponse transfer(Cluster cluster, @Nullable Long id) throws CommandException, RequestException {
        try {
            return new MemberClient(cluster).transfer(id);
        } catch (RequestException e) {
            if (id == null && e.problem().code().equals(ErrorCode.MALFORMED_JSON.toString())) {
                throw CommandException.usage("usage", "a member of an older release cannot choose the next leader",
                        "name the member: raftctl transfer ID");
            }
            throw e;
        }
    }

    private static List<Evidence> survey(Cluster cluster) {
        try {
            return ClusterSurvey.within(SURVEY_TIMEOUT, cluster).collect().evidence();
        } catch (CommandException e) {
            return List.of(); // no member answered in time; the transfer request has a longer timeout and reports the failure
        }
    }

    /// Requires the leader's evidence too, because a firewall may hide a healthy member from this client.
    private static boolean isDown(List<Evidence> answers, long id) {
        return answers.stream().noneMatch(member -> member.id() == id) && answers.stream().filter(member -> member.leading() != null)
                .flatMap(leader -> leader.links().stream()).anyMatch(link -> link.peer() == id && !link.connected());
    }

    /// The running voter to which a priority will move the leadership.
    private static Optional<Placement> preferredTo(long leader, List<Evidence> answers) {
        List<Placement> voters = answers.stream().flatMap(member -> Stream.ofNullable(member.status()))
                .filter(status -> status.config().voters().contains(status.self().id()))
                .flatMap(status -> status.placements().stream().filter(own -> own.id() == status.self().id())).toList();
        Optional<Placement> best = voters.stream().filter(voter -> voter.availability() == Placement.Availability.READY)
                .min(Comparator.comparing(Placement::id, Ranking.of(voters)::compare));
        return best.filter(other -> voters.stream().anyMatch(own -> own.id() == leader && own.leaderPriority() < other.leaderPriority()));
    }
}
