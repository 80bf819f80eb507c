package dev.raftd.server.start.command;

import dev.raftd.server.protocol.admin.EtcdVersion;
import dev.raftd.server.start.process.BuildVersion;
import dev.raftd.server.start.settings.Dialect;
import dev.raftd.server.start.settings.GivenValue;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;

/// `raftd etcd`: runs a member, and reads its settings by etcd's rules.
@Command(name = "etcd", description = {"Starts a member with etcd's flags and environment variables.",
        "Use 'raftd etcd' instead of 'etcd' in scripts, systemd units and test suites."}, versionProvider = EtcdCommand.EtcdVersionText.class, footer = {
                "",
                "Flags can be written as --flag=value, --flag value or -flag=value. The default",
                "of a flag is its environment variable, such as ETCD_DATA_DIR. Other flags of",
                "etcd are accepted with a warning, but those for discovery are rejected.",
                "--id, --peers, --join and --cluster-token have no variable under these names.",
                "'raftd config check etcd' shows the result."})
final class EtcdCommand extends MemberCommand {
    EtcdCommand() {
        this(System.getenv());
    }

    EtcdCommand(Map<String, String> environment) {
        super(Dialect.ETCD, environment);
    }

    /// Programs that launch etcd look for its flags in the fields of the log.
    @Override
    Consumer<String> logStarted(Logger log) {
        LoggingEventBuilder line = log.atInfo();
        for (GivenValue flag : sources().given()) {
            // etcd enforces this value
            String value = flag.name().equals("v2-deprecation") ? "write-only" : flag.shown();
            line = line.addKeyValue(flag.name(), value.matches("\\d{1,18}") ? (Object) Long.valueOf(value) : value);
        }
        line.log("starting with these flags");
        return log::info;
    }

    static final class EtcdVersionText implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[]{"etcd Version: " + EtcdVersion.SERVER, "API version: 3.6", "raftd " + BuildVersion.NUMBER};
        }
    }
}
