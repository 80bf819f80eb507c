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

@Command(name = "promote", description = "Promotes a learner to voter, then lists the members.")
final class MembersPromoteCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "ID", converter = MemberArgument.Converter.class, description = MemberArgument.DESCRIPTION)
    private MemberArgument member = MemberArgument.LEADER;

    @Mixin
    private MembershipChangeOptions options = new MembershipChangeOptions();

    MembersPromoteCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        return options.run(invocation, MembershipChange.promote(member.resolve(invocation)));
    }
}
