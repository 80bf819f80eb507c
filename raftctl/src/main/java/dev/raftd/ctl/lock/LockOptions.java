package dev.raftd.ctl.lock;

import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.DurationConverter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;

/// The options that `lock` and `elect` share.
public final class LockOptions {
    @Option(names = "--ttl", paramLabel = "SECONDS", defaultValue = "10", //
            description = "Seconds after which the next client replaces a dead one (default: ${DEFAULT-VALUE}).")
    long ttlSeconds;

    @Option(names = "--try", description = "Exit with status 75 instead of waiting for another client.")
    private boolean tries;

    @Option(names = "--wait", paramLabel = "DURATION", converter = WaitConverter.class, //
            description = "Exit with status 75 after waiting this long, such as 30s or 5m; a plain number means seconds (default: no limit).")
    private @Nullable Duration wait;

    @Option(names = {"-q", "--quiet"}, description = "Print only errors, and no message if another client holds the lock.")
    boolean isQuiet;

    /// Accepts the plain seconds of flock(1).
    static final class WaitConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return new DurationConverter.OrZero().convert(text.matches("[0-9]*\\.?[0-9]+") ? text + "s" : text);
        }
    }

    void check() throws CommandException {
        if (ttlSeconds < 1) {
            throw CommandException.usage("usage", "--ttl must be 1 or more",
                    "specify the number of seconds after which a dead client is replaced");
        }
        if (tries && wait != null) {
            throw CommandException.usage("usage", "--try and --wait cannot be combined", "use one of them");
        }
    }

    /// Null for no limit.
    @Nullable
    Duration patience() {
        return tries ? Duration.ZERO : wait;
    }
}
