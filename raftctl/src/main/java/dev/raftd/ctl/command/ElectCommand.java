package dev.raftd.ctl.command;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.ctl.client.LockQueue;
import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.output.Printable;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "elect", description = {"Waits to be elected, then stays leader until the command exits or you press Ctrl-C.",
        "Without VALUE, prints the VALUE of the current leader.",
        "Exits with the command's status. If raftctl is killed, another candidate is elected once --ttl expires."}, footer = {
                "",
                "A leader that was paused may have been replaced without noticing. To",
                "reject its writes, send the fencing token with each write, and reject tokens",
                "smaller than the largest one seen. The token grows with each leader. The",
                "command receives it in the environment variable RAFTCTL_TOKEN."})
final class ElectCommand implements Callable<Integer> {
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

    @Option(names = "--ttl", paramLabel = "SECONDS", defaultValue = "10", description = "Seconds after which a dead leader is replaced (default: ${DEFAULT-VALUE}).")
    private long ttl;

    ElectCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (value == null && spec.commandLine().getParseResult().hasMatchedOption("--ttl")) {
            throw CommandException.usage("usage", "--ttl needs VALUE", "add VALUE to become a candidate, or remove --ttl");
        }
        if (value == null) {
            return showLeader();
        }
        CommandSeparator.check(spec, Stream.concat(Stream.of(name, value), command.stream()).toList(), 2, 1);
        return new LockHolder(invocation, new LockHolder.LockRequest(LockHolder.ELECTION, name, value, ttl)).run(command);
    }

    private int showLeader() throws CommandException, RequestException {
        List<KeyValue> candidates = new LockQueue(invocation.cluster(), Bytes.utf8(name)).clients();
        if (candidates.isEmpty()) {
            throw new CommandException(ExitCode.NOT_FOUND, "no_candidate", "the election " + name + " has no leader and no candidate",
                    "start one with: raftctl elect " + name + " VALUE");
        }
        return invocation.show(candidates.getFirst(), (leader, out) -> out.line(Printable.value(leader.value())));
    }
}
