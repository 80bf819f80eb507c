package dev.raftd.ctl.session;

import dev.raftd.ctl.client.ClientSecurity;
import dev.raftd.ctl.client.Login;
import dev.raftd.ctl.client.TlsFiles;
import dev.raftd.ctl.client.TlsFiles.NamedFile;
import dev.raftd.ctl.session.ClientVariables.Variable;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ISetter;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/// etcdctl's options for TLS and for the user. A flag overrides the options of the shell or, outside a shell, the environment.
final class SecurityOptions {
    static final String KEY = "--key";

    @Option(names = "--cacert", paramLabel = "FILE", scope = ScopeType.INHERIT, //
            description = "CAs that verify the members' certificates (default: the public CAs).")
    private @Nullable String authorities;

    @Option(names = "--cert", paramLabel = "FILE", scope = ScopeType.INHERIT, description = "Client certificate; needs --key.")
    private @Nullable String certificate;

    private @Nullable String key;

    @Option(names = "--insecure-skip-tls-verify", scope = ScopeType.INHERIT, description = "Do not verify the members' certificates.")
    private @Nullable Boolean skipVerification;

    @Option(names = "--user", paramLabel = "NAME[:PASSWORD]", scope = ScopeType.INHERIT, //
            description = "User to log in as; prompts for a missing password.")
    private @Nullable String user;

    @Option(names = "--password", paramLabel = "PASSWORD", scope = ScopeType.INHERIT, description = "Password of --user.")
    private @Nullable String password;

    /// Adds `--key` to a command and its subcommands. picocli cannot inherit it, because `journey` has an option of the same name.
    void addKeyOption(CommandLine command) {
        if (!command.getCommandSpec().optionsMap().containsKey(KEY)) {
            command.getCommandSpec().addOption(OptionSpec.builder(KEY).paramLabel("FILE").type(String.class).hasInitialValue(false)
                    .description("Private key of the client certificate.").setter(new KeySetter()).build());
        }
        for (CommandLine subcommand : command.getSubcommands().values()) {
            addKeyOption(subcommand);
        }
    }

    private final class KeySetter implements ISetter {
        @Override
        @SuppressWarnings("NullAway") // picocli ignores the result
        public <T> T set(T value) {
            key = (String) value;
            return null;
        }
    }

    /// @param inherited the options of the shell; null outside a shell
    TlsFiles tls(ClientVariables variables, @Nullable ClientSecurity inherited) throws CommandException {
        if (inherited != null && authorities == null && certificate == null && key == null && skipVerification == null) {
            return inherited.tls();
        }
        TlsFiles.Options defaults = inherited != null ? inherited.tls().options() : fromEnvironment(variables);
        TlsFiles.Options options = new TlsFiles.Options(file("--cacert", authorities, defaults.authorities()),
                file("--cert", certificate, defaults.certificate()), file(KEY, key, defaults.key()),
                skipVerification != null ? skipVerification : defaults.skipVerification());
        if (options.certificate() != null && options.key() == null) {
            throw CommandException.usage("usage", options.certificate() + " needs its private key",
                    "add --key FILE; for 'journey', which has its own --key, put it before the command");
        }
        if (options.key() != null && options.certificate() == null) {
            throw CommandException.usage("usage", options.key() + " needs its certificate", "add --cert FILE");
        }
        return new TlsFiles(options);
    }

    /// The files of etcdctl also serve raftctl's endpoints, as for a copy of etcd: they reveal no secret, and work only with their own CA.
    private TlsFiles.Options fromEnvironment(ClientVariables variables) throws CommandException {
        Variable skip = variables.get("INSECURE_SKIP_TLS_VERIFY");
        boolean skips = skip != null && ClientVariables.isTrue(skip);
        if (skip != null && skips && skipVerification == null) {
            variables.requireSameCluster(skip, "--insecure-skip-tls-verify=false");
        }
        Variable identity = variables.get("CERT");
        if (identity != null && identity.isOwn() && certificate == null) {
            variables.requireSameCluster(identity, "--cert");
        }
        return new TlsFiles.Options(file(variables.get("CACERT")), file(identity), file(variables.get("KEY")), skips);
    }

    private static @Nullable NamedFile file(@Nullable Variable variable) throws CommandException {
        return variable == null ? null : file(variable.name(), variable.value(), null);
    }

    /// An empty path turns the default off.
    private static @Nullable NamedFile file(String origin, @Nullable String path, @Nullable NamedFile fallback) throws CommandException {
        if (path == null || path.isEmpty()) {
            return path == null ? fallback : null;
        }
        if (path.equals("-")) {
            throw CommandException.usage("usage", origin + " cannot be standard input", "pass a path, or ./- for a file named -");
        }
        // a message about a missing file would print the key
        if (path.contains("-----BEGIN")) {
            throw CommandException.usage("usage", origin + " has the content of a PEM file", "save it to a file, and give the file's path");
        }
        try {
            return new NamedFile(origin, Path.of(path));
        } catch (InvalidPathException e) {
            throw CommandException.usage("usage", origin + ": '" + path + "' is not a path", "correct it");
        }
    }

    /// Prompts for the password if there is a user without one. Null without a user.
    @Nullable
    Login login(Session session, ClientVariables variables, @Nullable ClientSecurity inherited) throws CommandException {
        if (user == null && inherited != null) {
            Login login = inherited.login();
            return password == null ? login : login(session, login == null ? "" : login.user(), password);
        }
        Variable name = user == null ? variables.get("USER") : null;
        if (name != null) {
            variables.requireSameCluster(name, "--user");
        }
        String given = user != null ? user : name == null ? "" : name.value();
        if (password != null) {
            // the flag replaces the password in a variable
            return login(session, user == null ? given.split(":", 2)[0] : given, password);
        }
        if (given.isEmpty()) {
            return null;
        }
        Variable secret = inherited == null ? variables.get("PASSWORD") : null;
        boolean isPair = name != null && secret != null && name.isOwn() == secret.isOwn();
        // a password after a colon overrides one from a source with less precedence
        if (secret == null || (given.contains(":") && !isPair && (name == null || name.isOwn()))) {
            return login(session, given, null);
        }
        variables.requireSameCluster(secret, "--password");
        return login(session, isPair ? given : given.split(":", 2)[0], secret.value());
    }

    /// As in etcdctl, a colon is part of the name if the password is given separately.
    private static Login login(Session session, String user, @Nullable String password) throws CommandException {
        String[] parts = password == null ? user.split(":", 2) : new String[]{user, password};
        if (parts[0].isEmpty()) {
            throw CommandException.usage("usage", "there is a password, but no user name", "add --user NAME");
        }
        return new Login(parts[0], parts.length == 2
                ? parts[1]
                : PasswordPrompt.ask(session, "Password: ", "set RAFTCTL_PASSWORD, or use --user NAME:PASSWORD"));
    }
}
