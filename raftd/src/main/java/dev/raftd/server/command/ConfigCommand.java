package dev.raftd.server.command;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.server.ConfigCheck;
import dev.raftd.server.RaftdConfig;
import dev.raftd.server.command.Settings.GivenValue;
import dev.raftd.server.process.ExitStatus;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `raftd config`: commands for the settings of `raftd start`.
@Command(name = "config", description = "Checks the settings of 'raftd start'.", mixinStandardHelpOptions = true, subcommands = ConfigCommand.CheckSettings.class, synopsisSubcommandLabel = "COMMAND")
final class ConfigCommand {
    /// In lower case, as on the command line.
    enum ReportFormat {
        text,
        json
    }

    /// @param value  null if the setting has none
    /// @param source `flag`, `variable`, `file` or `default`
    /// @param origin the flag, the variable, or the file and the line; null for a default
    record EffectiveSetting(String name, @Nullable String value, String source, @Nullable String origin) {}

    record SettingsReport(List<EffectiveSetting> settings, List<String> warnings) {}

    @Command(name = "check", description = {"Validates the settings of 'raftd start', and prints each value with its source.",
            "Takes the same flags, variables and file. Changes no file and opens no port, so it can run beside the member."}, preprocessor = StartSettings.class, footer = {
                    "", "Example:", "  raftd config check --config-file raftd.yml"})
    static final class CheckSettings implements Callable<Integer> {
        /// A longer value shifts only its own line.
        private static final int VALUE_WIDTH_MAX = 40;
        /// The variables that [ArchiveOptions] reads for a setting without a value.
        private static final Map<String, String> AWS_VARIABLES = Map.of("backup-s3-region", "AWS_REGION", "backup-s3-access-key",
                "AWS_ACCESS_KEY_ID", "backup-s3-secret-key", "AWS_SECRET_ACCESS_KEY");

        @Spec
        private CommandSpec spec = CommandSpec.create();

        @Option(names = {"-o", "--output"}, paramLabel = "FORMAT", description = "Output format: text or json (default: text).")
        private ReportFormat output = ReportFormat.text;

        @Mixin(name = StartSettings.MIXIN)
        private final StartCommand start;

        CheckSettings() {
            this(System.getenv());
        }

        CheckSettings(Map<String, String> environment) {
            start = new StartCommand(environment);
        }

        @Override
        public Integer call() throws Exception {
            List<String> warnings = new ArrayList<>(start.warnings());
            RaftdConfig config;
            try {
                start.log().validate();
                config = start.config();
                warnings.addAll(ConfigCheck.run(config));
            } finally {
                // a misspelled variable may be the cause of the error
                warnings.forEach(warning -> spec.commandLine().getErr().println("raftd: warning: " + printable(warning)));
            }
            List<EffectiveSetting> settings = effective(start.sources(), derivedDefaults(config));
            PrintWriter out = spec.commandLine().getOut();
            switch (output) {
                case text -> printTable(settings, out);
                case json -> out.println(new ObjectMapper().writeValueAsString(new SettingsReport(settings, warnings)));
            }
            out.flush();
            return ExitStatus.OK;
        }

        /// The defaults that depend on other settings or on the machine.
        private static Map<String, String> derivedDefaults(RaftdConfig config) {
            RaftdConfig.RetentionConfig history = config.storage().history();
            return Map.of("id", Long.toString(config.id()), "name", config.name(), "data-dir", config.storage().dataDir().toString(),
                    "listen-peer", config.addresses().listenPeer().url(), "advertise-client", config.addresses().advertiseClient().url(),
                    "quota", (history.quotaBytes() >> 20) + "MiB", "index-limit", (history.indexBytesMax() >> 20) + "MiB",
                    "auto-compaction-retention", history.time().toMinutes() + "m");
        }

        private static List<EffectiveSetting> effective(StartSources sources, Map<String, String> derived) {
            Settings settings = sources.settings();
            List<EffectiveSetting> all = new ArrayList<>();
            for (OptionSpec option : settings.options()) {
                String name = Settings.name(option);
                GivenValue given = settings.given(name);
                GivenValue aws = given == null ? awsVariable(name, sources) : null;
                if (aws != null) {
                    all.add(new EffectiveSetting(name, aws.shown(), "variable", aws.source()));
                } else if (given == null) {
                    all.add(new EffectiveSetting(name, derived.containsKey(name) ? derived.get(name) : declaredDefault(option), "default",
                            null));
                } else {
                    all.add(new EffectiveSetting(name, parsed(option, given, derived), given.kind().name().toLowerCase(Locale.ROOT),
                            given.source()));
                }
            }
            all.sort(Comparator.comparing(EffectiveSetting::name));
            return all;
        }

        /// Null unless the member takes this setting from one of Amazon's variables.
        private static @Nullable GivenValue awsVariable(String name, StartSources sources) {
            String variable = AWS_VARIABLES.get(name);
            GivenValue target = sources.settings().given("backup-to");
            if (variable == null || target == null || !ArchiveOptions.isUrl(target.value())
                    || (Settings.isSecret(name) && sources.settings().given("backup-s3-credentials-file") != null)) {
                return null;
            }
            String value = sources.environment().getOrDefault(variable, "");
            return value.isBlank() ? null : new GivenValue(name, value, Settings.SourceKind.VARIABLE, variable);
        }

        /// The value as the member reads it, so `yes` is `true`, and `1e3` is `1000`.
        private static @Nullable String parsed(OptionSpec option, GivenValue given, Map<String, String> derived) {
            if (option.stringValues().isEmpty()) {
                return derived.containsKey(given.name()) ? derived.get(given.name()) : declaredDefault(option);
            }
            String value = Settings.isBoolean(option) || Settings.isNumber(option) || option.isMultiValue()
                    ? text(option.getValue())
                    : given.value();
            return new GivenValue(given.name(), value, given.kind(), given.source()).shown();
        }

        private static @Nullable String declaredDefault(OptionSpec option) {
            String value = option.defaultValue() != null ? option.defaultValue() : text(option.getValue());
            return value.isEmpty() ? null : value;
        }

        private static String text(@Nullable Object value) {
            if (value instanceof Collection<?> items) {
                return items.stream().map(String::valueOf).collect(Collectors.joining(","));
            }
            return value == null ? "" : value.toString();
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
}
