package dev.raftd.server.start.command;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.ClusterConfig;
import dev.raftd.server.start.settings.Dialect;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.settings.SettingTable;
import dev.raftd.server.start.settings.Sources;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// A command that takes the settings of a member. [Sources] reads them; picocli gets them only for the help, and parses all other words.
@Command(mixinStandardHelpOptions = true, abbreviateSynopsis = true, sortOptions = false)
abstract class SettingsCommand implements Callable<Integer> {
    private final Sources sources;

    SettingsCommand(Dialect dialect, Map<String, String> environment) {
        sources = new Sources(dialect, environment);
    }

    @Spec
    final void declare(CommandSpec command) {
        SettingTable.all().forEach(setting -> command.addOption(setting.option(sources.dialect())));
        command.preprocessor((args, _, _, _) -> {
            try {
                List<String> others = read(new ArrayDeque<>(args.reversed()), command);
                args.clear();
                args.addAll(others.reversed());
                return false;
            } catch (UsageException e) {
                throw new ParameterException(command.commandLine(), e.getMessage(), e);
            }
        });
    }

    /// Reads the settings, and returns the other words.
    private List<String> read(Deque<String> words, CommandSpec command) throws UsageException {
        List<String> others = new ArrayList<>();
        sources.readFlags(words);
        while (!words.isEmpty()) {
            String word = words.pop();
            others.add(word);
            if (word.matches("-[hV]+|--help|--version")) {
                return List.of(word);
            }
            if (command.subcommands().containsKey(word)) {
                if (!sources.given().isEmpty()) {
                    throw new UsageException("'" + word + "' must come before the settings");
                }
                others.addAll(words);
                return List.copyOf(others);
            }
            // picocli would read -hartbeat as -h
            if (word.matches("(?s)-[hV].*")) {
                throw new UsageException("Unknown option: '" + word.split("=", 2)[0] + "'");
            }
            sources.readFlags(words);
        }
        sources.readVariablesAndFile();
        return List.copyOf(others);
    }

    final Sources sources() {
        return sources;
    }

    /// The validated configuration, with the id from the data directory for a member without `--id`. Contacts no member.
    final MemberConfig config() throws UsageException {
        MemberConfig config = MemberConfig.of(sources);
        ClusterConfig cluster = config.cluster();
        if (cluster.named() == null) {
            return config;
        }
        Disk disk = RealDisk.exists(config.storage().dataDir()) ? RealDisk.openReadOnly(config.storage().dataDir()) : null;
        Identity stored = disk == null ? null : cluster.repair() == null ? DataDir.identityOf(disk) : DataDir.identityUnlessDamaged(disk);
        if (stored == null || cluster.repair() != null) {
            cluster.requireSelfInPeers();
        }
        return config.with(cluster.withStoredId(stored));
    }
}
