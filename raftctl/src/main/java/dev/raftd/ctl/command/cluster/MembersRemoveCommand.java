package dev.raftd.ctl.command.cluster;

import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MembershipChange;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "remove", description = {"Removes a member permanently, then lists the members.",
        "Asks for confirmation if the remaining members would not survive a failure. Without a terminal, this "
                + "needs --yes or --force.",
        "The removed member's raftd exits with status 79. Its id cannot be used again."})
final class MembersRemoveCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "ID", converter = MemberArgument.Converter.class, description = MemberArgument.DESCRIPTION)
    private MemberArgument member = MemberArgument.LEADER;

    @Mixin
    private MembershipChangeOptions options = new MembershipChangeOptions();

    MembersRemoveCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        MembershipChange removal = MembershipChange.remove(member.resolve(invocation));
        options.confirmLostFaultTolerance(invocation, removal);
        return options.run(invocation, removal);
    }
}
