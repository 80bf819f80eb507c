package dev.raftd.ctl.command.cluster;

import dev.raftd.api.MemberAddRequest;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.MembershipChange;
import dev.raftd.ctl.membership.NewMember;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "add", description = {"Adds a member, then lists the members.",
        "Afterwards, start the new member's raftd with --join. The member automatically becomes a voter when it has caught up."})
final class MembersAddCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "ID=PEERURL", converter = NewMember.Converter.class, //
            description = "Id of the new member, which must never have been used before, and its peer URL.")
    private NewMember member = new NewMember(0, "");

    @Option(names = "--learner", description = "Keep the member as a non-voting learner until it is promoted.")
    private boolean learner;

    @Mixin
    private MembershipChangeOptions options = new MembershipChangeOptions();

    MembersAddCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        return options.run(invocation, MembershipChange.add(new MemberAddRequest(member.id(), member.peerUrl(), learner)), member);
    }
}
