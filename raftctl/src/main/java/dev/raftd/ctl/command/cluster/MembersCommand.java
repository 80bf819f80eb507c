package dev.raftd.ctl.command.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.raftd.api.MembersResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.membership.MembersSurvey;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.EtcdctlJson;
import dev.raftd.ctl.view.MembersView;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine;

@Command(name = "members", description = {"Lists the members. Subcommands add, replace, promote, drain and remove them.",
        "The list includes members that are down; 'raftctl status' shows which ones respond."}, synopsisSubcommandLabel = "[COMMAND]")
public final class MembersCommand implements Callable<Integer>, Configured {
    private final Invocation invocation;

    public MembersCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("list", new ListMembers(invocation));
        self.addSubcommand("add", new MembersAddCommand(invocation));
        self.addSubcommand("replace", new MembersReplaceCommand(invocation));
        self.addSubcommand("promote", new MembersPromoteCommand(invocation));
        self.addSubcommand("remove", new MembersRemoveCommand(invocation));
        self.addSubcommand("can-stop", new MembersCanStopCommand(invocation));
        self.addSubcommand("drain", new MembersDrainCommand(invocation));
        self.addSubcommand("shrink", new MembersShrinkCommand(invocation));
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (invocation.isEtcdctlJson()) {
            return invocation.showJson(EtcdctlJson.of(invocation.gateway().members()));
        }
        MembersResponse answer = MembersSurvey.collect(invocation.cluster());
        return invocation.showNamed(new MemberList(answer, MembersSurvey.drained(invocation.cluster())), answer.members(),
                MemberList::print);
    }

    private record MemberList(@JsonUnwrapped MembersResponse answer, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Long> drained) {
        void print(LineOutput out) {
            MembersView.print(answer, out);
            MembersView.drained(drained, out);
        }
    }

    @Command(name = "list", description = "Lists the members.")
    private record ListMembers(Invocation invocation) implements Callable<Integer> {
        @Override
        public Integer call() throws CommandException, RequestException {
            return new MembersCommand(invocation).call();
        }
    }
}
