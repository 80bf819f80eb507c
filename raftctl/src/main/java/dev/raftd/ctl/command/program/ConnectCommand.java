package dev.raftd.ctl.command.program;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MemberNames;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.shell.ShellState;
import dev.raftd.ctl.survey.ClusterSurvey;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.SeparateClusters;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "connect", description = {"Connects the shell to a member.",
        "The prompt, 'log', 'ready', 'record' and 'propose' then use only that member. Other commands try it first.",
        "Without ID, the shell again uses the endpoint that answered last."})
public final class ConnectCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", arity = "0..1", paramLabel = "ID", converter = MemberArgument.Converter.class, description = MemberArgument.DESCRIPTION)
    private @Nullable MemberArgument member;

    private record Connected(long id, String endpoint) {}

    public ConnectCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        Session session = invocation.session();
        if (!session.isShell()) {
            throw CommandException.usage("usage", "'connect' needs a shell", "start one with 'raftctl', or choose the member with -e URL");
        }
        if (member == null) {
            session.connect(null);
            return ExitCode.OK;
        }
        if (!invocation.settings().endpoints().equals(session.settings().endpoints())) {
            // the shell would fail over from one cluster to another
            throw CommandException.usage("usage", "'connect' and -e cannot be combined", "start another shell with these endpoints");
        }
        long id = member.resolve(invocation);
        ClusterSurvey survey = new ClusterSurvey(invocation.cluster(), 0);
        ClusterEvidence all = survey.collect();
        String clusterId = SeparateClusters.of(all).getFirst().clusterId();
        for (Evidence evidence : all.evidence()) {
            Endpoint endpoint = survey.endpointOf(evidence);
            if (evidence.id() == id && endpoint != null && evidence.clusterId().equals(clusterId)) {
                session.connect(new ShellState.Connection(endpoint, new MemberNames(evidence.members()).label(id)));
                return invocation.showNamed(new Connected(id, endpoint.url()), all,
                        (_, out) -> out.line("connected to " + MemberIds.member(id) + " at " + endpoint));
            }
        }
        for (SilentMember silent : all.silent()) {
            if (silent.id() == id) {
                throw new CommandException(ExitCode.UNREACHABLE, "unreachable",
                        "member " + member.text() + " does not answer: " + silent.detail(), "choose another member, or run 'why'");
            }
        }
        throw member.notFound(all.evidence().getFirst().members());
    }
}
