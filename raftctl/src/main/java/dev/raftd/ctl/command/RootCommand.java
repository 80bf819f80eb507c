package dev.raftd.ctl.command;

import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.output.Format;
import dev.raftd.text.TextInput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/// The top-level `raftctl` command, with the options that all commands inherit.
@Command(name = "raftctl", description = {"Reads, writes and inspects a raftd cluster.",
        "Without a command, starts the interactive shell, or reads one command per line from standard input if "
                + "that is not a terminal."}, //
        synopsisSubcommandLabel = "[COMMAND]", exitCodeListHeading = "%nExit status:%n", exitCodeList = {"0:success",
                "1:rejected by the cluster, for example without a leader; nothing was applied", "2:invalid command line",
                "3:no endpoint responded, or TLS failed; nothing was applied",
                "4:the result of a write is unknown; it may have been applied",
                "5:a condition of a write or transaction did not hold",
                "6:the key, lease, member, user or role does not exist",
                "7:a lock, an election or a lease was lost while it was held",
                "8:the command left something out, and said what", "70:a bug in raftctl",
                "74:a local file cannot be read or written", "75:with --try or --wait, another client holds the lock",
                "78:a local file or the archive is damaged or has the wrong format",
                "130:interrupted with Ctrl-C"}, footer = {"", "Environment:", "  RAFTCTL_ENDPOINTS  default for -e",
                        "  RAFTCTL_CACERT     default for --cacert", "  RAFTCTL_CERT       default for --cert",
                        "  RAFTCTL_KEY_FILE   default for --key", "  RAFTCTL_USER       default for --user",
                        "  RAFTCTL_PASSWORD   default for --password",
                        "  RAFTCTL_INSECURE_SKIP_TLS_VERIFY  default for --insecure-skip-tls-verify",
                        "  ETCDCTL_*          fallback for the variables above; without -e, the login",
                        "                     must come from the same family as the endpoints",
                        "  RAFTCTL_HISTORY    history file of the shell",
                        "  RAFTD_HOME         directory of the raftd distribution, used by 'dev'",
                        "  NO_COLOR           turns off colours if not empty"})
final class RootCommand implements Callable<Integer> {
    @Mixin
    SecurityOptions security = new SecurityOptions();

    @Option(names = {"-e", "--endpoints"}, paramLabel = "URL[,URL]", scope = ScopeType.INHERIT, converter = EndpointsConverter.class, //
            description = "Client URLs of members; if one does not respond, the next is used (default: http://127.0.0.1:2379).")
    EndpointsConverter.@Nullable Endpoints endpoints;

    @Option(names = {"-o", "--output"}, paramLabel = "table|json", scope = ScopeType.INHERIT, converter = FormatConverter.class, //
            description = "Output format: table for people, json for scripts (default: table).")
    @Nullable
    Format format;

    @Option(names = {"-w", "--write-out"}, paramLabel = "FORMAT", scope = ScopeType.INHERIT, converter = WriteOutConverter.class, //
            description = "etcdctl's option: json prints etcdctl's JSON, with keys and values in base64; simple and table print text.")
    @Nullable
    Format etcdctlFormat;

    @Option(names = "--command-timeout", hidden = true, scope = ScopeType.INHERIT, converter = DurationConverter.class)
    void commandTimeout(Duration limit) {
        timeout = limit;
    }

    /// Scripts for etcdctl pass these options. `--timeout` covers connecting, and raftctl has no gRPC connections to keep alive.
    @Option(names = {"--dial-timeout", "--keepalive-time", "--keepalive-timeout"}, hidden = true, scope = ScopeType.INHERIT, //
            converter = DurationConverter.OrZero.class)
    List<Duration> ignoredTimeouts = new ArrayList<>();

    @Option(names = "--timeout", paramLabel = "DURATION", scope = ScopeType.INHERIT, converter = DurationConverter.class, //
            description = "Request timeout, including retries on other endpoints (default: 6s).")
    @Nullable
    Duration timeout;

    @Option(names = {"-V", "--version"}, description = "Print the version of raftctl and exit.")
    private boolean version;

    @Option(names = {"-h", "--help"}, usageHelp = true, scope = ScopeType.INHERIT, description = "Show this help and exit.")
    boolean help;

    private final Invocation invocation;

    RootCommand(Session session, @Nullable TextInput following) {
        this.invocation = new Invocation(session, this, following);
    }

    Invocation invocation() {
        return invocation;
    }

    @Override
    public Integer call() throws CommandException {
        return version ? new VersionCommand(invocation).call() : new ShellCommand(invocation).call();
    }

    /// Parses comma-separated endpoints.
    static final class EndpointsConverter implements ITypeConverter<EndpointsConverter.Endpoints> {
        /// Still text, because the scheme depends on the TLS options.
        record Endpoints(String text) {
            /// picocli calls it, and a record's own version would generate code first.
            @Override
            public String toString() {
                return text;
            }
        }

        @Override
        public Endpoints convert(String text) {
            try {
                Endpoint.list(text);
                return new Endpoints(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    /// Parses etcdctl's output formats.
    static final class WriteOutConverter implements ITypeConverter<Format> {
        @Override
        public Format convert(String text) {
            return switch (text) {
                case "simple", "table" -> Format.TABLE;
                case "json" -> Format.ETCDCTL_JSON;
                default -> throw new TypeConversionException("'" + text + "' is not supported; use simple, table or json");
            };
        }
    }

    /// Parses `table` and `json`.
    static final class FormatConverter implements ITypeConverter<Format> {
        @Override
        public Format convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "table" -> Format.TABLE;
                case "json" -> Format.JSON;
                default -> throw new TypeConversionException("'" + text + "' is not an output format; use table or json");
            };
        }
    }
}
