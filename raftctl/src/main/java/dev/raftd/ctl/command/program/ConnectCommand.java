package dev.raftd.ctl.command.program;

import dev.raftd.MemberIds;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MemberNames;
import dev.raftd.ctl.membership.MemberArgument.LocatedMember;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Session;
import dev.raftd.ctl.shell.ShellState;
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
        LocatedMember found = member.locate(invocation);
        session.connect(new ShellState.Connection(found.endpoint(), new MemberNames(found.members()).label(found.id())));
        return invocation.showNamed(new Connected(found.id(), found.endpoint().url()), found.members(),
                (_, out) -> out.line("connected to " + MemberIds.member(found.id()) + " at " + found.endpoint()));
    }
}
