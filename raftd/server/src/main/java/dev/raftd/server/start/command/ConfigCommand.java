package dev.raftd.server.start.command;

import static dev.raftd.server.start.settings.SettingTable.LOG_LEVEL;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.Dialect;
import dev.raftd.server.start.settings.EffectiveSetting;
import dev.raftd.server.start.settings.LogOutputs;
import dev.raftd.server.start.settings.MemberConfig;
import dev.raftd.server.start.settings.Sources;
import dev.raftd.server.start.startup.ListenAddresses;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/// `raftd config`: commands for the settings of a member.
@Command(name = "config", description = "Checks the settings of a member.", mixinStandardHelpOptions = true, subcommands = ConfigCommand.CheckSettings.class, synopsisSubcommandLabel = "COMMAND")
final class ConfigCommand {
    /// In lower case, as on the command line.
    enum ReportFormat {
        text,
        json
    }

    record SettingsReport(List<EffectiveSetting> settings, List<String> warnings) {}

    @Command(name = "check", description = {"Validates the settings of 'raftd start', and prints each value with its source.",
            "Takes the same flags, variables and file. Changes no file and opens no port, so it can run beside the member."}, subcommands = CheckEtcdSettings.class, footer = {
                    "", "Examples:", "  raftd config check --config-file raftd.yml",
                    "  raftd config check etcd --name infra0 --quota 4GiB"})
    static final class CheckSettings extends SettingsCommand {
        /// A longer value shifts only its own line.
        private static final int VALUE_WIDTH_MAX = 40;

        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Option(names = {"-o",
                "--output"}, scope = ScopeType.INHERIT, paramLabel = "FORMAT", description = "Output format: text or json (default: text).")
        private ReportFormat output = ReportFormat.text;

        CheckSettings() {
            this(System.getenv());
        }

        CheckSettings(Map<String, String> environment) {
            super(Dialect.RAFTD, environment);
        }

        @Override
        public Integer call() throws Exception {
            return report(this);
        }

        int report(SettingsCommand command) throws UsageException, IOException {
            Sources sources = command.sources();
            List<EffectiveSetting> settings;
            try {
                var _ = EtcdLog.level(sources.get(LOG_LEVEL));
                var _ = LogOutputs.of(sources);
                MemberConfig config = command.config();
                settings = EffectiveSetting.all(sources, config);
                dryRun(config).forEach(sources::warn);
            } finally {
                // a misspelled variable may be the cause of the error
                sources.warnings().forEach(warning -> spec.commandLine().getErr().println("raftd: warning: " + printable(warning)));
            }
            PrintWriter out = spec.commandLine().getOut();
            switch (output) {
                case text -> printTable(settings, out);
                case json -> out.println(new ObjectMapper().writeValueAsString(new SettingsReport(settings, sources.warnings())));
            }
            out.flush();
            return ExitStatus.OK;
        }

        private static void printTable(List<EffectiveSetting> settings, PrintWriter out) {
            int nameWidth = settings.stream().mapToInt(setting -> setting.name().length()).max().orElse(1);
            int valueWidth = settings.stream().mapToInt(setting -> cell(setting).length()).filter(width -> width <= VALUE_WIDTH_MAX).max()
                    .orElse(1);
            String line = "%-" + nameWidth + "s  %-" + valueWidth + "s  %s%n";
            out.printf(Locale.ROOT, line, "SETTING", "VALUE", "SOURCE");
            for (EffectiveSetting setting : settings) {
                out.printf(Locale.ROOT, line, setting.name(), cell(setting),
                        printable(setting.source() + (setting.origin() == null ? "" : " " + setting.origin())));
            }
        }

        private static String cell(EffectiveSetting setting) {
            return setting.value() == null ? "-" : setting.value().isEmpty() ? "''" : printable(setting.value());
        }

        private static String printable(String text) {
            return text.replaceAll("\\p{Cc}", "?");
        }
    }

    @Command(name = "etcd", description = "Validates the settings of 'raftd etcd', and prints each value with its source.")
    static final class CheckEtcdSettings extends SettingsCommand {
        @ParentCommand
        private CheckSettings check;

        CheckEtcdSettings() {
            super(Dialect.ETCD, System.getenv());
        }

        @Override
        public Integer call() throws Exception {
            return check.report(this);
        }
    }

    /// The checks that change no file and need no port. Throws for the first error, and returns the warnings.
    private static List<String> dryRun(MemberConfig config) throws UsageException {
        new ListenAddresses(config, config.security().openTls()).requireCertificates();
        var _ = config.openSourceTls();
        Path data = config.storage().dataDir();
        if (RealDisk.exists(data) && !RealDisk.isDirectory(data)) {
            throw new UsageException("--data-dir: " + data + " is not a directory; use the path of a directory");
        }
        List<String> warnings = new ArrayList<>();
        if (!RealDisk.exists(data.resolve("identity"))) {
            config.cluster().requireSelfInPeers();
            if (!config.follow().urls().isEmpty()) {
                config.cluster().requireSoleImporter();
            } else if (config.cluster().peers().isEmpty() && config.cluster().join().isEmpty()) {
                warnings.add("found no member's data in " + data + "; a first start needs --peers or --join");
            }
        }
        warnings.addAll(config.machineWarnings());
        return warnings;
    }
}
