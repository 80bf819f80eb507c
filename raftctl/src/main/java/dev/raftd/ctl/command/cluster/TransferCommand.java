package dev.raftd.ctl.command.cluster;

import dev.raftd.MemberIds;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.Evidence;
import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MemberClient;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.ctl.view.MembersView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "transfer", description = {"Transfers leadership to a member, then prints the new leader.",
        "Rejects a member that is down, because writes wait during a transfer."})
public final class TransferCommand implements Callable<Integer> {
    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(1);

    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "ID", converter = MemberArgument.Converter.class, description = MemberArgument.DESCRIPTION)
    private MemberArgument member = MemberArgument.LEADER;

    public TransferCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        Cluster cluster = invocation.cluster();
        long id = member.resolve(invocation);
        if (isDown(cluster, id)) {
            throw new CommandException(ExitCode.REFUSED, ErrorCode.TRANSFER_FAILED.toString(),
                    invocation.named(invocation.out()).named(MemberIds.member(id))
                            + " is down: it does not respond, and the leader has no connection to it",
                    "start it, or choose a member that responds in 'raftctl status'");
        }
        return invocation.showNamed(new MemberClient(cluster).transfer(id), MembersView::transferred);
    }

    /// Requires the leader's evidence too, because a firewall may hide a healthy member from this client.
    private static boolean isDown(Cluster cluster, long id) {
        try {
            List<Evidence> answers = ClusterSurvey.within(SURVEY_TIMEOUT, cluster).collect().evidence();
            return answers.stream().noneMatch(member -> member.id() == id) && answers.stream().filter(member -> member.leading() != null)
                    .flatMap(leader -> leader.links().stream()).anyMatch(link -> link.peer() == id && !link.connected());
        } catch (CommandException e) {
            return false; // no member answered in time; the transfer request has a longer timeout and reports the failure
        }
    }
}
