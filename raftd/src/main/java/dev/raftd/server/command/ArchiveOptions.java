package dev.raftd.server.command;

import dev.raftd.server.archive.ArchiveTarget;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.settings.ArchiveAccess;
import dev.raftd.server.settings.Dialect;
import dev.raftd.server.settings.Setting;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

/// The options for reaching an archive in S3, for the commands that read one.
@Command
final class ArchiveOptions {
    private final Map<Setting<?>, OptionSpec> options = new HashMap<>();

    @Spec
    void declare(CommandSpec command) {
        for (Setting<?> setting : ArchiveAccess.SETTINGS) {
            command.addOption(options.computeIfAbsent(setting, _ -> setting.option(Dialect.RAFTD)));
        }
    }

    /// @param option the option or parameter that gave the location, for errors
    ArchiveTarget open(String option, String location) throws UsageException {
        return new ArchiveAccess(setting -> String.join("", Objects.requireNonNull(options.get(setting)).stringValues())).open(option,
                location);
    }
}
