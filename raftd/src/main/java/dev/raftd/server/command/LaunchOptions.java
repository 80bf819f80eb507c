package dev.raftd.server.command;

import dev.raftd.server.Address;
import dev.raftd.server.command.Settings.GivenValue;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.recovery.MemberLaunch.S3Access;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Selects the settings of a member that printed commands repeat.
final class LaunchOptions {
    static final String S3_PREFIX = "backup-s3-";

    private LaunchOptions() {}

    /// The ids or names by peer URL.
    static Map<String, String> listed(Map<?, Address> members) {
        Map<String, String> keys = new HashMap<>();
        members.forEach((key, address) -> keys.put(address.url(), key.toString()));
        return keys;
    }

    static S3Access s3(Collection<GivenValue> given, Map<String, String> environment, @Nullable String configFile) throws UsageException {
        if (given.stream().noneMatch(value -> value.name().equals("backup-to") && ArchiveOptions.isUrl(value.value()))) {
            return S3Access.NONE;
        }
        // the operator's shell may lack the member's variables
        Map<String, String> options = new TreeMap<>();
        firstSet(environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL").ifPresent(url -> options.put(S3_PREFIX + "endpoint", url));
        firstSet(environment, "AWS_REGION", "AWS_DEFAULT_REGION").ifPresent(region -> options.put(S3_PREFIX + "region", region));
        String keysFile = null;
        boolean needsKeys = firstSet(environment, "AWS_SECRET_ACCESS_KEY").isPresent();
        for (GivenValue value : given) {
            if (!value.name().startsWith(S3_PREFIX) || value.value().isBlank()) {
                continue;
            }
            if (!Settings.isSecret(value.name())) {
                options.put(value.name(), value.name().endsWith("-file") ? absolute(value.name(), value.value()) : value.shown());
            } else if (value.kind() == Settings.SourceKind.FILE && configFile != null) {
                keysFile = absolute(Settings.CONFIG_FILE, configFile);
            } else {
                needsKeys = true;
            }
        }
        return new S3Access(options.entrySet().stream().map(e -> "--" + e.getKey() + "=" + e.getValue()).toList(), keysFile, needsKeys);
    }

    private static Optional<String> firstSet(Map<String, String> environment, String... names) {
        return Stream.of(names).map(name -> environment.getOrDefault(name, "")).filter(value -> !value.isBlank()).findFirst();
    }

    private static String absolute(String name, String path) throws UsageException {
        return StartCommand.parsePath("--" + name, path).toString();
    }
}
