package dev.raftd.ctl.command.coordination;

import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.lock.LockHolder;
import dev.raftd.ctl.lock.LockOptions;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.CommandSeparator;
import dev.raftd.ctl.session.Invocation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(name = "lock", description = {
        "Waits for a lock, then holds it until the command and all its processes have ended, or until Ctrl-C without a command.",
        "Exits with the command's status. If the lock is lost or raftctl is killed, all these processes are ended."}, footer = {"",
                "Example: raftctl lock --try --quiet backup -- ./backup.sh", "",
                "A program that was paused may have lost the lock without noticing. So the",
                "program should send its fencing token with each write, and the receiver should",
                "reject tokens smaller than the largest one it has seen. The token grows with",
                "each holder. The command finds it in the environment variable RAFTCTL_TOKEN."})
public final class LockCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock.")
    private String name = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", description = "Command to run while the lock is held, after '--'.")
    private List<String> command = new ArrayList<>();

    @Mixin
    private LockOptions options = new LockOptions();

    public LockCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        CommandSeparator.check(spec, Stream.concat(Stream.of(name), command.stream()).toList(), 1, 1);
        return LockHolder.run(invocation, new LockHolder.LockRequest(LockHolder.LOCK, name, null, options, command));
    }
}
