package dev.raftd.server.command;

import dev.raftd.server.command.Settings.GivenValue;
import dev.raftd.server.command.Settings.SourceKind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/// Where the settings of `raftd start` came from, for error messages, warnings and the log. Shows no secrets.
final class StartSources {
    /// Variables of the start script and of `raftctl`.
    private static final Set<String> OTHER_VARIABLES = Set.of("RAFTD_JAVA_OPTS", "RAFTD_HOME");
    /// Kubernetes sets these in every pod, for each service whose name starts with `raftd`.
    private static final Pattern SERVICE_LINK = Pattern
            .compile("(?s)\\w+_(SERVICE_(HOST|PORT\\w*)=|PORT_\\d+_(TCP|UDP|SCTP)\\w*=|PORT=(tcp|udp|sctp)://).*");
    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--([a-z][a-z0-9-]*)");
    private static final Pattern MISSING = Pattern.compile("Missing required option: '--([a-z-]+).*");

    private final Map<String, String> environment;
    /// Empty until the arguments are read.
    private Settings settings = new Settings(CommandSpec.create(), StartSettings.VARIABLE_PREFIX);

    StartSources(Map<String, String> environment) {
        this.environment = environment;
    }

    Map<String, String> environment() {
        return environment;
    }

    Settings settings() {
        return settings;
    }

    void use(Settings read) {
        settings = read;
    }

    /// The given settings as flags, with the source of those that are not flags.
    String summary() {
        return settings.given().stream()
                .map(given -> "--" + given.name() + "=" + given.shown()
                        + (given.kind() == SourceKind.FLAG ? "" : " (" + given.source() + ")"))
                .collect(Collectors.joining(" "));
    }

    /// A warning for each `RAFTD_` variable that has no effect.
    List<String> unknownVariables() {
        List<String> names = settings.options().stream().flatMap(option -> Settings.names(option).stream()).toList();
        Set<String> known = new HashSet<>(OTHER_VARIABLES);
        names.forEach(name -> StartSettings.variableSpellings(name).forEach(spelling -> known.add(settings.variable(spelling))));
        List<String> warnings = new ArrayList<>();
        new TreeMap<>(environment).forEach((variable, value) -> {
            if (variable.startsWith(StartSettings.VARIABLE_PREFIX) && !value.isEmpty() && !known.contains(variable)
                    && !SERVICE_LINK.matcher(variable + "=" + value).matches()) {
                String similar = SimilarNames.closest(variable.substring(StartSettings.VARIABLE_PREFIX.length()), names);
                warnings.add("the variable " + variable + " is unknown and has no effect; "
                        + (similar == null ? "unset it" : "did you mean " + settings.variable(similar) + "?"));
            }
        });
        return warnings;
    }

    /// Adds sources and values to an error message that is phrased in terms of flags.
    ///
    ///     --election: must be at least twice --heartbeat
    ///     raftd.yml:3: election: '1s' must be at least twice --heartbeat (--heartbeat is '2s' from RAFTD_HEARTBEAT)
    String explain(String message) {
        Matcher missing = MISSING.matcher(message);
        if (missing.matches()) {
            String name = missing.group(1);
            return message + "; add the flag, the variable " + settings.variable(name) + ", or the key '" + name + "' of --config-file";
        }
        String text = withoutSecrets(message);
        List<GivenValue> mentioned = OPTION.matcher(text).results().map(option -> given(option.group(1))).filter(Objects::nonNull)
                .distinct().toList();
        List<String> notes = new ArrayList<>();
        for (GivenValue given : mentioned) {
            String subject = "--" + given.name() + ": ";
            if (text.startsWith(subject)) {
                String fault = text.substring(subject.length());
                text = given.where() + ": " + (fault.startsWith("must ") ? "'" + given.shown() + "' " : "") + fault;
            } else if (given.kind() != SourceKind.FLAG) {
                notes.add("--" + given.name() + " is '" + given.shown() + "' from " + given.source());
            }
        }
        return notes.isEmpty() ? text : text + " (" + String.join(", ", notes) + ")";
    }

    private @Nullable GivenValue given(String name) {
        return name.equals(Settings.CONFIG_FILE) ? null : settings.given(name);
    }

    private String withoutSecrets(String message) {
        String text = message;
        for (GivenValue given : settings.given()) {
            text = text.replace("'" + given.value() + "'", "'" + given.shown() + "'");
        }
        return text;
    }
}
