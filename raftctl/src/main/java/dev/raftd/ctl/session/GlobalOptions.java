package dev.raftd.ctl.session;

import dev.raftd.ctl.client.Endpoint;
import dev.raftd.ctl.output.Format;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine;

/// The options that all commands inherit.
public final class GlobalOptions {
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

    /// Adds the options that annotations cannot express. Call it after the subcommands are added.
    public void configure(CommandLine root) {
        security.addKeyOption(root);
    }

    /// Whether an argument of a command also applies to its subcommands.
    public static boolean isInherited(ArgSpec argument) {
        return argument.scopeType() != ScopeType.LOCAL
                || (argument instanceof OptionSpec option && option.longestName().equals(SecurityOptions.KEY));
    }

    /// Whether the line has `-w json`.
    public boolean asksForEtcdctlJson() {
        return etcdctlFormat == Format.ETCDCTL_JSON;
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
