package dev.raftd.server.command;

import dev.raftd.server.process.ErrorLine;
import dev.raftd.server.process.UsageException;
import java.util.List;
import java.util.Locale;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/// The options of `raftd start` for its log, which goes to standard error.
final class LogOptions {
    @Option(names = "--log-level", paramLabel = "LEVEL", defaultValue = "info", description = {
            "Minimum log level: debug, info, warn or error (default: ${DEFAULT-VALUE})."})
    private String level = "info";

    @Option(names = "--log-format", paramLabel = "FORMAT", defaultValue = "text", description = {
            "Log format: text, or json for one object per line (default: ${DEFAULT-VALUE})."})
    private String format = "text";

    void validate() throws UsageException {
        var _ = EtcdLog.level(level);
        if (!List.of("text", "console", "json").contains(format.toLowerCase(Locale.ROOT))) {
            throw new UsageException("--log-format: '" + format + "' is not a log format; use text or json");
        }
    }

    /// Configures the log of this process.
    void apply() throws UsageException {
        validate();
        if (isJson()) {
            EtcdLog.configure("json", level, List.of("stderr"));
            ErrorLine.useLog();
        } else {
            EtcdLog.setLevel(level);
        }
    }

    /// Prints the startup message. With JSON, it goes to the log, because a container's log also collects standard output.
    void announce(String ready) {
        if (isJson()) {
            LoggerFactory.getLogger(StartCommand.class).info("{}", ready);
        } else {
            System.out.println(ready);
            System.out.flush();
        }
    }

    private boolean isJson() {
        return format.equalsIgnoreCase("json");
    }
}
