package dev.raftd.ctl.command.access;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.ErrorCode;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.AuthClient;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.AuthView;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine;

@Command(name = "user", description = "Manages users, like 'etcdctl user'.")
public final class UserCommand implements Configured {
    private final Invocation invocation;

    public UserCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("add", new Add(invocation));
        self.addSubcommand("delete", new Delete(invocation));
        self.addSubcommand("get", new Get(invocation));
        self.addSubcommand("list", new ListUsers(invocation));
        self.addSubcommand("passwd", new ChangePassword(invocation));
        self.addSubcommand("grant-role", new GrantRole(invocation));
        self.addSubcommand("revoke-role", new RevokeRole(invocation));
    }

    @Command(name = "add", description = "Adds a user. Prompts for the password unless it is given.")
    private static final class Add extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "NAME[:PASSWORD]", description = "Name of the user, and optionally its password.")
        private String user = "";

        @Mixin
        private NewPassword newPassword = new NewPassword();

        @Option(names = "--no-password", description = "Add a user that is identified only by the common name of its certificate.")
        private boolean noPassword;

        Add(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            // as in etcdctl, a colon is part of the name if an option decides about the password
            String[] parts = noPassword || newPassword.isGiven() ? new String[]{user} : user.split(":", 2);
            if (parts[0].isEmpty()) {
                throw CommandException.usage("usage", "the user name is empty", "see 'raftctl user add --help'");
            }
            if (noPassword && newPassword.isGiven()) {
                throw CommandException.usage("usage", "--no-password and --new-user-password cannot be combined", "leave out one of them");
            }
            AuthClient service = service();
            String password = noPassword
                    ? null
                    : parts.length == 2 ? NewPassword.requireNotEmpty(parts[1]) : newPassword.read(invocation.session(), parts[0]);
            return show(service.addUser(parts[0], password), "User " + parts[0] + " created");
        }
    }

    @Command(name = "delete", description = "Deletes a user.")
    private static final class Delete extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "USER", description = "Name of the user.")
        private String user = "";

        Delete(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            return show(service().deleteUser(user), "User " + user + " deleted");
        }
    }

    @Command(name = "get", description = "Prints a user's roles.")
    private static final class Get extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "USER", description = "Name of the user.")
        private String user = "";

        @Option(names = "--detail", description = "Also print the permissions of each role.")
        private boolean detail;

        Get(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            ObjectNode response = service().user(user);
            List<String> roles = AuthClient.names(response, "roles");
            if (!detail) {
                return show(response, List.of("User: " + user, "Roles:" + (roles.isEmpty() ? "" : " " + String.join(" ", roles))));
            }
            ObjectNode details = response.objectNode();
            for (String role : roles) {
                details.set(role, role(role));
            }
            if (invocation.isJson()) {
                details.forEach(role -> ((ObjectNode) role).remove("header"));
                return showJson(response.set("details", details));
            }
            invocation.out().line(Printable.line("User: " + user));
            for (String role : roles) {
                invocation.out().line("");
                AuthView.role(role, AuthClient.permissions(details.path(role)), invocation.out());
            }
            return ExitCode.OK;
        }

        /// A user can have the role root although that role was never added.
        private ObjectNode role(String name) throws CommandException, RequestException {
            try {
                return service().role(name);
            } catch (RequestException e) {
                if (name.equals(AuthClient.ROOT) && e.is(ErrorCode.ROLE_NOT_FOUND)) {
                    return JsonNodeFactory.instance.objectNode();
                }
                throw e;
            }
        }
    }

    @Command(name = "list", description = "Lists the users.")
    private static final class ListUsers extends AuthSubcommand {
        ListUsers(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            ObjectNode response = service().users();
            return show(response, AuthClient.names(response, "users"));
        }
    }

    @Command(name = "passwd", description = "Changes a user's password. Prompts for it unless it is given.")
    private static final class ChangePassword extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "USER", description = "Name of the user.")
        private String user = "";

        @Mixin
        private NewPassword newPassword = new NewPassword();

        ChangePassword(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            return show(service().changePassword(user, newPassword.read(invocation.session(), user)), "Password updated");
        }
    }

    @Command(name = "grant-role", description = "Grants a role to a user.")
    private static final class GrantRole extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "USER", description = "Name of the user.")
        private String user = "";

        @Parameters(index = "1", paramLabel = "ROLE", description = "Name of the role.")
        private String role = "";

        GrantRole(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            return show(service().grantRole(user, role), "Role " + role + " is granted to user " + user);
        }
    }

    @Command(name = "revoke-role", description = "Revokes a role from a user.")
    private static final class RevokeRole extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "USER", description = "Name of the user.")
        private String user = "";

        @Parameters(index = "1", paramLabel = "ROLE", description = "Name of the role.")
        private String role = "";

        RevokeRole(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            return show(service().revokeRole(user, role), "Role " + role + " is revoked from user " + user);
        }
    }
}
