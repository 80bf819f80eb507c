package dev.raftd.ctl.session;

import dev.raftd.ctl.client.ClientSecurity;
import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.client.Login;
import dev.raftd.ctl.client.TlsFiles;
import dev.raftd.ctl.client.TlsFiles.NamedFile;
import dev.raftd.ctl.output.Format;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.Session.SessionDefaults;
import dev.raftd.text.PrintedCommand;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Formats command lines with the global options of the running command, but without its password. Immutable.
public final class PastableCommand {
    private static final String SKIP_VERIFICATION = "--insecure-skip-tls-verify";

    private final List<String> systemOptions;
    /// Null outside the interactive shell.
    private final @Nullable List<String> shellOptions;

    public PastableCommand(Session session, SessionDefaults settings) {
        systemOptions = differences(options(settings), processDefaults(session));
        shellOptions = session.shellTerminal() == null ? null : differences(options(settings), options(session.settings()));
    }

    /// The line for the prompt that the user sees next.
    public String forPrompt(List<String> words) {
        // raftctl's shell has no escapes for unprintable characters
        return shellOptions != null && words.stream().allMatch(PastableCommand::isPrintable)
                ? line(shellOptions, words)
                : forSystemShell(words);
    }

    public String forSystemShell(List<String> words) {
        return "raftctl " + line(systemOptions, words);
    }

    private static Map<String, String> options(SessionDefaults settings) {
        ClientSecurity security = Objects.requireNonNullElse(settings.security(), ClientSecurity.NONE);
        TlsFiles.Options tls = security.tls().options();
        Login login = security.login();
        long timeoutMillis = settings.timeout().toMillis();
        Map<String, String> options = new LinkedHashMap<>();
        options.put("-e", settings.endpoints().stream().map(Endpoint::url).collect(Collectors.joining(",")));
        options.put("--cacert", path(tls.authorities()));
        options.put("--cert", path(tls.certificate()));
        options.put("--key", path(tls.key()));
        options.put(SKIP_VERIFICATION, Boolean.toString(tls.skipVerification()));
        options.put("--user", login == null ? "" : login.user());
        options.put("--timeout", timeoutMillis % 1_000 == 0 ? timeoutMillis / 1_000 + "s" : timeoutMillis + "ms");
        options.put("-o", settings.format() == Format.TABLE ? "table" : "json");
        return options;
    }

    /// The options that a new process does not need. A variable may have been set for one command only, so it is repeated as a flag. The
    /// exception is a user with a password, which the flag would hide.
    private static Map<String, String> processDefaults(Session session) {
        Map<String, String> defaults = options(new SessionDefaults(List.of(), Format.TABLE, Session.TIMEOUT, null));
        ClientVariables variables = new ClientVariables(session.environment(), true);
        Map.of("CACERT", "--cacert", "CERT", "--cert", "KEY", "--key", "INSECURE_SKIP_TLS_VERIFY", SKIP_VERIFICATION, "USER", "--user")
                .forEach((variable, option) -> {
                    if (variables.get(variable) != null) {
                        defaults.remove(option);
                    }
                });
        ClientVariables.Variable user = variables.get("USER");
        if (user != null && user.value().contains(":")) {
            defaults.put("--user", user.value().substring(0, user.value().indexOf(':')));
        }
        return defaults;
    }

    private static String path(@Nullable NamedFile file) {
        return file == null ? "" : file.path().toString();
    }

    private static List<String> differences(Map<String, String> options, Map<String, String> defaults) {
        List<String> words = new ArrayList<>();
        options.forEach((name, value) -> {
            if (!value.equals(defaults.get(name))) {
                words.addAll(name.equals(SKIP_VERIFICATION) ? List.of(name + "=" + value) : List.of(name, value));
            }
        });
        return List.copyOf(words);
    }

    private static String line(List<String> options, List<String> words) {
        return Stream.concat(options.stream(), words.stream()).map(PastableCommand::quote).collect(Collectors.joining(" "));
    }

    private static String quote(String word) {
        return isPrintable(word)
                ? PrintedCommand.quote(word)
                : "$'" + HexFormat.of().withPrefix("\\x").formatHex(word.getBytes(StandardCharsets.UTF_8)) + "'";
    }

    private static boolean isPrintable(String word) {
        return Printable.line(word).equals(word);
    }
}
