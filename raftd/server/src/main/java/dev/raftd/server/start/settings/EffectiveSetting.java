package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.SettingTable.*;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.text.DurationText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A setting as the member reads it, without keys and passwords.
///
/// @param value  null if the setting has none
/// @param source `flag`, `variable`, `file` or `default`
/// @param origin the flag, the variable, or the file and the line; null for a default
public record EffectiveSetting(String name, @Nullable String value, String source, @Nullable String origin) {
    /// All settings, sorted by their names in the command's dialect.
    public static List<EffectiveSetting> all(Sources sources, MemberConfig config) throws UsageException {
        Map<Setting<?>, String> derived = derivedDefaults(config);
        List<EffectiveSetting> all = new ArrayList<>();
        for (Setting<?> setting : SettingTable.all()) {
            String name = setting.name(sources.dialect());
            String value = derived.getOrDefault(setting, setting.defaultText(sources.dialect()));
            GivenValue given = sources.given(setting) != null ? sources.given(setting) : BackupOptions.awsVariable(sources, setting);
            if (given == null) {
                all.add(new EffectiveSetting(name, value, "default", null));
                continue;
            }
            if (sources.parse(setting, given) != null) {
                // only the member's machine sees this list, and operators must compare the members' tokens
                String plain = sources.plain(setting, given);
                value = setting.equals(CLUSTER_TOKEN) ? plain : given.withValue(plain).shown();
            }
            all.add(new EffectiveSetting(name, value, given.kind().name().toLowerCase(Locale.ROOT), given.source()));
        }
        all.sort(Comparator.comparing(EffectiveSetting::name));
        return all;
    }

    /// The defaults that depend on other settings or on the machine.
    private static Map<Setting<?>, String> derivedDefaults(MemberConfig config) {
        StorageConfig.RetentionConfig history = config.storage().history();
        StorageConfig.StoreSize size = config.storage().size();
        Map<Setting<?>, String> all = new HashMap<>(
                Map.of(NAME, config.name(), CLUSTER_TOKEN, config.cluster().token(), DATA_DIR, config.storage().dataDir().toString(),
                        LISTEN_PEER, config.listeners().peers().getFirst().url(),
                        ADVERTISE_CLIENT, config.listeners().advertised().getFirst().url(),
                        REQUEST_TIMEOUT, DurationText.exact(config.timing().requestTimeout()), AUTO_COMPACTION_RETENTION,
                        DurationText.exact(history.time()),
                        QUOTA, (size.quotaBytes() >> 20) + "MiB", INDEX_LIMIT, (size.indexBytesMax() >> 20) + "MiB",
                        MAX_CONNECTIONS, Integer.toString(config.limits().connections().max())));
        all.put(MAX_CONNECTIONS_PER_ADDRESS, Integer.toString(config.limits().connections().perAddressMax()));
        return all;
    }
}
