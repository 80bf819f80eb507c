package dev.raftd.ctl.command.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.ErrorCode;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.AuthClient;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine;

@Command(name = "auth", description = "Turns authentication on or off, like 'etcdctl auth'.")
public final class AuthSwitchCommand implements Configured {
    private final Invocation invocation;

    public AuthSwitchCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("enable", new Enable(invocation));
        self.addSubcommand("disable", new Disable(invocation));
        self.addSubcommand("status", new Status(invocation));
    }

    @Command(name = "enable", description = {"Requires a user for every request.",
            "The user root must exist. It gets the role root if it does not have it."})
    private static final class Enable extends AuthSubcommand {
        Enable(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            AuthClient service = service();
            if (!isRootReady(service)) {
                addRootRole(service);
                service.grantRole(AuthClient.ROOT, AuthClient.ROOT);
            }
            return show(service.enable(), "Authentication Enabled");
        }

        private static boolean isRootReady(AuthClient service) throws CommandException, RequestException {
            try {
                return AuthClient.names(service.user(AuthClient.ROOT), "roles").contains(AuthClient.ROOT);
            } catch (RequestException e) {
                if (e.is(ErrorCode.USER_NOT_FOUND)) {
                    throw new CommandException(ExitCode.REFUSED, e.problem().code(), "the user root does not exist",
                            "add it with 'raftctl user add root'");
                }
                throw e;
            }
        }

        private static void addRootRole(AuthClient service) throws RequestException {
            try {
                service.addRole(AuthClient.ROOT);
            } catch (RequestException e) {
                if (!e.is(ErrorCode.ROLE_EXISTS)) {
                    throw e;
                }
            }
        }
    }

    @Command(name = "disable", description = "Allows every request without a user. Keeps the users and roles.")
    private static final class Disable extends AuthSubcommand {
        Disable(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            return show(service().disable(), "Authentication Disabled");
        }
    }

    @Command(name = "status", description = "Prints whether authentication is enabled.")
    private static final class Status extends AuthSubcommand {
        Status(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            ObjectNode response = service().status();
            boolean enabled = response.path("enabled").asBoolean();
            // protobuf's JSON omits false
            return show(invocation.isEtcdctlJson() ? response : response.put("enabled", enabled),
                    List.of("Authentication Status: " + enabled, "AuthRevision: " + response.path("authRevision").asLong()));
        }
    }
}
