package dev.raftd.ctl.command.coordination;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.lock.LockHolder;
import dev.raftd.ctl.lock.LockOptions;
import dev.raftd.ctl.lock.LockQueue;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.CommandSeparator;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "elect", description = {
        "Waits to be elected, then leads until the command and all its processes have ended, or until Ctrl-C without a command.",
        "Without VALUE, prints the VALUE of the current leader.",
        "Exits with the command's status. If the leadership is lost or raftctl is killed, all these processes are ended."}, footer = {
                "",
                "A leader that was paused may have been replaced without noticing. To",
                "reject its writes, send the fencing token with each write, and reject tokens",
                "smaller than the largest one seen. The token grows with each leader. The",
                "command receives it in the environment variable RAFTCTL_TOKEN."})
public final class ElectCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the election.")
    private String name = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "Text that other clients can read while this candidate leads, such as its address.")
    private @Nullable String value;

    @Parameters(index = "2..*", paramLabel = "COMMAND", description = "Command to run while this client leads, after '--'.")
    private List<String> command = new ArrayList<>();

    @Mixin
    private LockOptions options = new LockOptions();

    public ElectCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        for (String option : List.of("--ttl", "--try", "--wait", "--quiet")) {
            if (value == null && spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw CommandException.usage("usage", option + " needs VALUE", "add VALUE to become a candidate, or remove " + option);
            }
        }
        if (value == null) {
            return showLeader();
        }
        CommandSeparator.check(spec, Stream.concat(Stream.of(name, value), command.stream()).toList(), 2, 1);
        return LockHolder.run(invocation, new LockHolder.LockRequest(LockHolder.ELECTION, name, value, options, command));
    }

    private int showLeader() throws CommandException, RequestException {
        List<KeyValue> candidates = new LockQueue(invocation.cluster(), Bytes.utf8(name)).clients();
        if (candidates.isEmpty()) {
            throw new CommandException(ExitCode.NOT_FOUND, "no_candidate", "the election " + name + " has no leader and no candidate",
                    "start one with: raftctl elect " + name + " VALUE");
        }
        return invocation.show(candidates.getFirst(), invocation.literalValues()::printValue);
    }
}
