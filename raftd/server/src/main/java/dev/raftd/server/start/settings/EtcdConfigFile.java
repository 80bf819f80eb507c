package dev.raftd.server.start.settings;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.settings.ConfigFile.FileSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Maps the names in etcd's configuration file, which has sections for TLS, to flags.
///
///     name: 'infra0'                     # --name=infra0
///     log-outputs: [stderr, etcd.log]    # --log-outputs=stderr,etcd.log
///     peer-transport-security:
///       cert-file: server.crt            # --peer-cert-file=server.crt
final class EtcdConfigFile {
    /// Maps each section to the prefix of its flags.
    private static final Map<String, String> SECTIONS = Map.of("client-transport-security", "", "peer-transport-security", "peer-",
            "discovery-config", "discovery-");
    /// Names that differ from their flags.
    private static final Map<String, String> ALIASES = Map.of("experimental-snapshot-catch-up-entries",
            "experimental-snapshot-catchup-entries", "snapshot-catch-up-entries", "snapshot-catchup-entries");
    /// Names in a section, with its prefix, that differ from their flags.
    private static final Map<String, String> SECTION_ALIASES = Map.of("allowed-cn", "client-cert-allowed-cn", "allowed-hostname",
            "client-cert-allowed-hostname", "crl-file", "client-crl-file", "peer-allowed-cn", "peer-cert-allowed-cn",
            "peer-allowed-hostname", "peer-cert-allowed-hostname");

    /// A setting under the name of its flag.
    record EtcdSetting(FileSetting setting, boolean inSection) {}

    private EtcdConfigFile() {}

    /// The settings that have a value.
    static List<EtcdSetting> settings(ConfigFile file) throws UsageException {
        List<EtcdSetting> settings = new ArrayList<>();
        for (FileSetting entry : file.settings()) {
            String prefix = SECTIONS.get(entry.flag());
            if (prefix == null) {
                settings.add(named(ALIASES.getOrDefault(entry.flag(), entry.flag()), entry, false));
            } else if (!entry.isEmpty()) {
                for (FileSetting inner : file.entries(entry.value())) {
                    settings.add(named(SECTION_ALIASES.getOrDefault(prefix + inner.flag(), prefix + inner.flag()), inner, true));
                }
            }
        }
        settings.removeIf(named -> named.setting().isEmpty());
        return settings;
    }

    private static EtcdSetting named(String flag, FileSetting entry, boolean inSection) {
        return new EtcdSetting(new FileSetting(flag, entry.position(), entry.value()), inSection);
    }
}
