package dev.raftd.server.command;

import dev.raftd.server.RaftdConfig;
import dev.raftd.server.archive.ArchiveSettings;
import dev.raftd.server.archive.ArchiveTarget;
import dev.raftd.server.process.UsageException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of the continuous backup, which `raftd start` and `raftd etcd` share.
final class BackupOptions {
    private static final String RETENTION_DEFAULT = "24h";
    private static final Pattern RETENTION = Pattern.compile("(?:(\\d{1,5})d)?(?:(\\d{1,6})h)?(?:(\\d{1,8})m)?(?:(\\d{1,9})s)?");

    @Option(names = "--backup-to", paramLabel = "DIR|URL", description = {
            "Keep snapshots and every committed change in a directory that all members share, or in s3://BUCKET/PREFIX (default: none)."})
    private String location = "";

    @Option(names = "--backup-retention", paramLabel = "TIME", defaultValue = RETENTION_DEFAULT, description = {
            "How far back a restore must be possible, such as 12h or 7d; older files are deleted (default: ${DEFAULT-VALUE})."})
    private String retention = RETENTION_DEFAULT;

    @Mixin
    private ArchiveOptions archive = new ArchiveOptions();

    /// Adds the backup to a configuration. Does not access the target, which may be absent or may hang.
    RaftdConfig addTo(RaftdConfig config, Map<String, String> variables) throws UsageException {
        Duration period = retention();
        if (location.isBlank()) {
            return config;
        }
        ArchiveTarget target = archive.open("--backup-to", location, variables);
        if (!ArchiveOptions.isUrl(location) && Path.of(target.location()).startsWith(config.storage().dataDir())) {
            throw new UsageException("--backup-to: " + target.location() + " is in the data directory, and would be lost with it; "
                    + "use a directory on another disk, or s3://BUCKET/PREFIX");
        }
        return config.withArchive(new ArchiveSettings(target, period));
    }

    private Duration retention() throws UsageException {
        Matcher parts = RETENTION.matcher(retention);
        Duration period = parts.matches()
                ? Duration.ofDays(part(parts, 1)).plusHours(part(parts, 2)).plusMinutes(part(parts, 3)).plusSeconds(part(parts, 4))
                : Duration.ZERO;
        if (period.isZero()) {
            throw new UsageException("--backup-retention: '" + retention + "' is not a duration of at least 1s, such as 30m, 12h or 7d");
        }
        return period;
    }

    private static long part(Matcher parts, int group) {
        return parts.group(group) == null ? 0 : Long.parseLong(parts.group(group));
    }
}
