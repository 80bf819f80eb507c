package dev.raftd.ctl.command.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.ctl.client.service.AuthClient;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.EtcdctlJson;
import java.util.List;
import java.util.concurrent.Callable;

/// A subcommand of `user`, `role` or `auth`.
abstract class AuthSubcommand implements Callable<Integer> {
    final Invocation invocation;

    AuthSubcommand(Invocation invocation) {
        this.invocation = invocation;
    }

    AuthClient service() throws CommandException {
        return new AuthClient(invocation.cluster());
    }

    /// Prints the response as JSON, or else the lines.
    int show(ObjectNode response, List<String> lines) {
        if (invocation.isJson()) {
            return showJson(response);
        }
        lines.forEach(line -> invocation.out().line(Printable.line(line)));
        return ExitCode.OK;
    }

    int show(ObjectNode response, String line) {
        return show(response, List.of(line));
    }

    int showJson(ObjectNode response) {
        return invocation.showJson(invocation.isEtcdctlJson() ? EtcdctlJson.auth(response) : EtcdctlJson.of(response));
    }
}
