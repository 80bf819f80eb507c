package dev.raftd.ctl.command.program;

import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.Session;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

@Command(name = "clear", description = "Clears the screen.")
public record ClearCommand(Invocation invocation) implements Callable<Integer> {
    @Override
    public Integer call() {
        Session session = invocation.session();
        if (session.isTerminal() && !"dumb".equals(session.environment().get("TERM"))) {
            session.out().raw("\u001b[H\u001b[2J".getBytes(StandardCharsets.US_ASCII));
        }
        return ExitCode.OK;
    }
}
