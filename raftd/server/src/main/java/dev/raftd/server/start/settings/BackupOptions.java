package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;
import static dev.raftd.server.start.settings.SettingTable.BACKUP_RETENTION;
import static dev.raftd.server.start.settings.SettingTable.BACKUP_S3_CREDENTIALS_FILE;
import static dev.raftd.server.start.settings.SettingTable.BACKUP_S3_SSE;
import static dev.raftd.server.start.settings.SettingTable.BACKUP_S3_SSE_KMS_KEY_ID;
import static dev.raftd.server.start.settings.SettingTable.BACKUP_TO;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveSettings;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.s3.S3Settings.Encryption;
import dev.raftd.server.lifecycle.recover.MemberLaunch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads the settings of the continuous backup.
final class BackupOptions {
    private BackupOptions() {}

    /// Null without a backup. Does not access the target, which may be absent or may hang.
    static @Nullable ArchiveSettings read(Sources sources, Path dataDir) throws UsageException {
        Duration retention = sources.get(BACKUP_RETENTION);
        String location = sources.get(BACKUP_TO, "");
        if (location.isBlank()) {
            return null;
        }
        ArchiveAccess access = new ArchiveAccess(setting -> Optional.ofNullable(sources.given(setting)).map(GivenValue::value).orElse(""),
                sources.environment());
        ArchiveTarget target = access.open("--backup-to", location, encryption(sources, location));
        check(ArchiveAccess.isUrl(location) || !Path.of(target.location()).startsWith(dataDir), "--backup-to: " + target.location()
                + " is in the data directory, and would be lost with it; use a directory on another disk, or s3://BUCKET/PREFIX");
        return new ArchiveSettings(target, retention);
    }

    private static Encryption encryption(Sources sources, String location) throws UsageException {
        String given = sources.get(BACKUP_S3_SSE, "").strip();
        String key = sources.get(BACKUP_S3_SSE_KMS_KEY_ID, "").strip();
        String algorithm = given.isEmpty()
                ? null
                : ValueType.choice("ALGORITHM", "AES256", "aws:kms", "aws:kms:dsse").parser().parse("--backup-s3-sse", given);
        check((algorithm == null && key.isEmpty()) || ArchiveAccess.isUrl(location), "--backup-to: raftd does not encrypt the directory "
                + location
                + "; remove --backup-s3-sse and --backup-s3-sse-kms-key-id and use an encrypted disk, or use s3://BUCKET/PREFIX");
        check(key.isEmpty() || (algorithm != null && algorithm.startsWith("aws:kms")),
                "--backup-s3-sse-kms-key-id: the key '" + key + "' needs encryption with KMS; set --backup-s3-sse aws:kms");
        check(key.matches("\\p{Graph}*"), "--backup-s3-sse-kms-key-id: '" + key + "' contains a space or a character that is not ASCII; "
                + "use the key's id, its ARN, or alias/NAME");
        return new Encryption(algorithm, key.isEmpty() ? null : key);
    }

    /// The variable of Amazon's tools from which the member takes a setting that has no value; null if there is none.
    static @Nullable GivenValue awsVariable(Sources sources, Setting<?> setting) throws UsageException {
        if (!ArchiveAccess.isUrl(sources.get(BACKUP_TO, ""))
                || (setting.has(Setting.Trait.SECRET) && !sources.get(BACKUP_S3_CREDENTIALS_FILE, "").isBlank())) {
            return null;
        }
        return ArchiveAccess.awsVariables(setting).stream()
                .map(name -> new GivenValue(setting.name(), sources.environment().getOrDefault(name, ""), GivenValue.SourceKind.VARIABLE,
                        name))
                .filter(variable -> !variable.value().isBlank()).findFirst().orElse(null);
    }

    /// The settings that printed commands repeat, because the operator's shell may lack the member's variables.
    static MemberLaunch.S3Access s3(Sources sources) throws UsageException {
        if (!ArchiveAccess.isUrl(sources.get(BACKUP_TO, ""))) {
            return MemberLaunch.S3Access.NONE;
        }
        Set<String> options = new TreeSet<>();
        String keysFile = null;
        boolean needsKeys = false;
        for (Setting<String> setting : ArchiveAccess.SETTINGS) {
            GivenValue given = sources.get(setting, "").isBlank() ? awsVariable(sources, setting) : sources.given(setting);
            if (given == null) {
                continue;
            }
            String flag = "--" + setting.name();
            if (!setting.has(Setting.Trait.SECRET)) {
                options.add(flag + "=" + (flag.endsWith("-file") ? OptionValues.path(flag, given.value()) : given.shown()));
            } else if (given.kind() == GivenValue.SourceKind.FILE) {
                keysFile = OptionValues.path("--config-file", Objects.requireNonNull(sources.configFile()).value()).toString();
            } else {
                needsKeys = true;
            }
        }
        return new MemberLaunch.S3Access(List.copyOf(options), keysFile, needsKeys);
    }
}
