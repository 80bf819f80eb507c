package dev.raftd.ctl.command.diagnosis;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.SpaceResponse;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.DiagnosisClient;
import dev.raftd.ctl.client.service.KeyClient;
import dev.raftd.ctl.client.service.KeySelection;
import dev.raftd.ctl.kv.PrefixOption;
import dev.raftd.ctl.output.Printable;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.SpaceView;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "du", description = {"Shows the keys, bytes, old versions and growth of each prefix as a tree.",
        "Slashes and colons separate the levels. Only keys that you may read count; if that is not the whole prefix, the exit status is 8."})
public final class DuCommand implements Callable<Integer> {
    private static final int DEPTH_MAX = 8;
    private static final int LIMIT_MAX = 100;

    private final Invocation invocation;

    @Parameters(index = "0", arity = "0..1", paramLabel = "PREFIX", description = "Count only keys that start with this text.")
    private @Nullable String argument;

    @Mixin
    private PrefixOption prefix = new PrefixOption();

    @Option(names = "--depth", paramLabel = "N", defaultValue = "2", description = "Levels below the prefix (default: ${DEFAULT-VALUE}).")
    private int depth;

    @Option(names = "--limit", paramLabel = "N", defaultValue = "10", //
            description = "Maximum number of rows directly below each prefix (default: ${DEFAULT-VALUE}).")
    private int limit;

    public DuCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        requireWithin("--depth", depth, 0, DEPTH_MAX);
        requireWithin("--limit", limit, 1, LIMIT_MAX);
        Bytes start = Bytes.utf8(prefix.orArgument(argument));
        SpaceResponse space = new DiagnosisClient(invocation.cluster()).space(start, depth, limit);
        Boolean reported = space.partial();
        boolean isPartial = reported != null ? reported : isDenied(start);
        invocation.showNamed(new SpaceResponse(space.member(), space.revision(), space.growthMillis(), space.root(), isPartial),
                SpaceView::print);
        if (isPartial) {
            throw CommandException.incomplete("the keys that you may not read are not counted",
                    "name a prefix that you may read completely, or ask for READ on "
                            + (start.isEmpty() ? "all keys" : Printable.quoted(start)));
        }
        return ExitCode.OK;
    }

    /// A member of 0.6.0 does not say whether it has left keys out, but refuses to count them.
    private boolean isDenied(Bytes start) throws CommandException, RequestException {
        try {
            var _ = new KeyClient(invocation.cluster()).count(new KeySelection(start, 0, true, false));
            return false;
        } catch (RequestException e) {
            if (e.is(ErrorCode.PERMISSION_DENIED)) {
                return true;
            }
            throw e;
        }
    }

    private static void requireWithin(String option, int value, int min, int max) throws CommandException {
        if (value < min || value > max) {
            throw CommandException.usage("usage", option + " is " + value + "; it must be a number from " + min + " to " + max,
                    "see 'raftctl du --help'");
        }
    }
}
