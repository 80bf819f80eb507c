package dev.raftd.ctl.command.raft;

import dev.raftd.ctl.client.Cluster;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.membership.MemberArgument;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// `--member`, for the commands that show the state of one member.
final class MemberOption {
    @Option(names = "--member", paramLabel = "ID", converter = MemberArgument.Converter.class, //
            description = "Id or name of the member, or 'leader' (default: the connected member).")
    private @Nullable MemberArgument member;

    @Nullable
    MemberArgument argument() {
        return member;
    }

    /// A client for the chosen member. It never fails over from a member that the user has named.
    Cluster cluster(Invocation invocation) throws CommandException, RequestException {
        if (member == null) {
            return invocation.member();
        }
        Cluster all = invocation.cluster();
        return all.with(List.of(member.locate(invocation).endpoint()), all.timeout());
    }
}
