package dev.raftd.ctl.command.access;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.raftd.api.Bytes;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.AuthClient;
import dev.raftd.ctl.client.service.KeySpan;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Configured;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.AuthView;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine;

@Command(name = "role", description = {"Manages roles and their permissions, like 'etcdctl role'.",
        "A request needs a permission for its whole range of keys. The role root allows everything."})
public final class RoleCommand implements Configured {
    private final Invocation invocation;

    public RoleCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public void configure(CommandLine self) {
        self.addSubcommand("add", new Add(invocation));
        self.addSubcommand("delete", new Delete(invocation));
        self.addSubcommand("get", new Get(invocation));
        self.addSubcommand("list", new ListRoles(invocation));
        self.addSubcommand("grant-permission", new GrantPermission(invocation));
        self.addSubcommand("revoke-permission", new RevokePermission(invocation));
    }

    /// Permission types for completion.
    static final class Types implements Iterable<String> {
        private static final List<String> NAMES = List.of("read", "write", "readwrite");

        @Override
        public Iterator<String> iterator() {
            return NAMES.iterator();
        }
    }

    private static final class RangeOptions {
        @Option(names = "--prefix", description = "All keys that start with KEY.")
        private boolean prefix;

        @Option(names = "--from-key", description = "KEY and all keys after it, in byte order.")
        private boolean fromKey;

        KeySpan span(String key, String end) throws CommandException {
            try {
                return KeySpan.of(Bytes.utf8(key), Bytes.utf8(end), prefix, fromKey);
            } catch (IllegalArgumentException e) {
                throw CommandException.usage("usage", String.valueOf(e.getMessage()), "give KEY, KEY END, KEY --prefix or KEY --from-key");
            }
        }
    }

    @Command(name = "add", description = "Adds a role without permissions.")
    private static final class Add extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Name of the role.")
        private String role = "";

        Add(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            return show(service().addRole(role), "Role " + role + " created");
        }
    }

    @Command(name = "delete", description = "Deletes a role, and revokes it from all users.")
    private static final class Delete extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "ROLE", description = "Name of the role.")
        private String role = "";

        Delete(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            return show(service().deleteRole(role), "Role " + role + " deleted");
        }
    }

    @Command(name = "get", description = "Prints a role's permissions.")
    private static final class Get extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "ROLE", description = "Name of the role.")
        private String role = "";

        Get(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            ObjectNode response = service().role(role);
            if (invocation.isJson()) {
                return showJson(response);
            }
            AuthView.role(role, AuthClient.permissions(response), invocation.out());
            return ExitCode.OK;
        }
    }

    @Command(name = "list", description = "Lists the roles.")
    private static final class ListRoles extends AuthSubcommand {
        ListRoles(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            ObjectNode response = service().roles();
            return show(response, AuthClient.names(response, "roles"));
        }
    }

    @Command(name = "grant-permission", description = "Lets a role read or write a key or a range of keys.")
    private static final class GrantPermission extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "ROLE", description = "Name of the role.")
        private String role = "";

        @Parameters(index = "1", paramLabel = "read|write|readwrite", completionCandidates = Types.class, description = "What the role may do.")
        private String type = "";

        @Parameters(index = "2", paramLabel = "KEY", description = "Key, prefix, or first key of a range.")
        private String key = "";

        @Parameters(index = "3", arity = "0..1", paramLabel = "END", description = "First key after the range.")
        private String end = "";

        @Mixin
        private RangeOptions range = new RangeOptions();

        GrantPermission(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            if (!Types.NAMES.contains(type.toLowerCase(Locale.ROOT))) {
                throw CommandException.usage("usage", "'" + type + "' is not a permission", "use read, write or readwrite");
            }
            KeySpan keys = range.span(key, end);
            return show(service().grantPermission(role, AuthClient.PermissionType.valueOf(type.toUpperCase(Locale.ROOT)), keys),
                    "Role " + role + " updated");
        }
    }

    @Command(name = "revoke-permission", description = "Revokes a permission from a role. The keys must be given as they were granted.")
    private static final class RevokePermission extends AuthSubcommand {
        @Parameters(index = "0", paramLabel = "ROLE", description = "Name of the role.")
        private String role = "";

        @Parameters(index = "1", paramLabel = "KEY", description = "Key, prefix, or first key of a range.")
        private String key = "";

        @Parameters(index = "2", arity = "0..1", paramLabel = "END", description = "First key after the range.")
        private String end = "";

        @Mixin
        private RangeOptions range = new RangeOptions();

        RevokePermission(Invocation invocation) {
            super(invocation);
        }

        @Override
        public Integer call() throws CommandException, RequestException {
            KeySpan keys = range.span(key, end);
            String what = keys.isSingleKey() ? "key " + Printable.word(keys.key()) : "range " + AuthView.range(keys.key(), keys.end());
            return show(service().revokePermission(role, keys), "Permission of " + what + " is revoked from role " + role);
        }
    }
}
