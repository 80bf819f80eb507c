package dev.raftd.ctl.command.cluster;

import dev.raftd.api.MemberReplaceRequest;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MembershipChange;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.membership.NewMember;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(name = "replace", description = {"Begins replacing a voter with a new member, and lists the members.",
        "Afterwards, start the new member's raftd with --join. When it has caught up, a single joint "
                + "configuration change makes it a voter and removes the old member. This works even if the old member is down or is "
                + "the leader. To cancel the replacement before that change, remove the new member."})
final class MembersReplaceCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "OLD", converter = MemberArgument.Converter.class, description = "Id or name of the member to replace.")
    private MemberArgument old = MemberArgument.LEADER;

    @Parameters(index = "1", paramLabel = "NEW=PEERURL", converter = NewMember.Converter.class, //
            description = "Id of the new member, which must never have been used before, and its peer URL.")
    private NewMember member = new NewMember(0, "");

    @Mixin
    private MembershipChangeOptions options = new MembershipChangeOptions();

    MembersReplaceCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        return options.run(invocation,
                MembershipChange.replace(old.resolve(invocation), new MemberReplaceRequest(member.id(), member.peerUrl())), member);
    }
}
