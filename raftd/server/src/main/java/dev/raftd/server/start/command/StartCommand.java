package dev.raftd.server.start.command;

import static dev.raftd.server.start.settings.SettingTable.LOG_FORMAT;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.process.ErrorLine;
import dev.raftd.server.start.process.JournalStream;
import dev.raftd.server.start.settings.Dialect;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import picocli.CommandLine.Command;

/// `raftd start`: runs a member, and reads its settings by raftd's rules.
@Command(name = "start", description = "Starts a member and runs until it is stopped.", footer = {
        "",
        "Each option is also an environment variable, such as RAFTD_DATA_DIR, and a key",
        "of the --config-file, such as data-dir. A flag overrides a variable, and a",
        "variable overrides the file. 'raftd config check' shows the result.", "",
        "Example: a new cluster with three members, each in its own terminal:",
        "  P=1=http://127.0.0.1:2380,2=http://127.0.0.1:2480,3=http://127.0.0.1:2580",
        "  raftd start --id 1 --peers $P --listen-client http://127.0.0.1:2379",
        "  raftd start --id 2 --peers $P --listen-client http://127.0.0.1:2479",
        "  raftd start --id 3 --peers $P --listen-client http://127.0.0.1:2579"})
final class StartCommand extends MemberCommand {
    StartCommand() {
        this(System.getenv());
    }

    StartCommand(Map<String, String> environment) {
        super(Dialect.RAFTD, environment);
    }

    /// With JSON, everything goes to the log, because a container's log also collects standard output.
    @Override
    Consumer<String> logStarted(Logger log) throws UsageException {
        if (!sources().get(LOG_FORMAT).equals("json")) {
            return line -> System.out.println(JournalStream.OUT.mark(Level.INFO, line));
        }
        ErrorLine.useLog();
        return log::info;
    }
}
