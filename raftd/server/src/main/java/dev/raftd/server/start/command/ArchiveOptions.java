package dev.raftd.server.start.command;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveFinding;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.BackgroundProbe;
import dev.raftd.server.lifecycle.archive.TimelineSites;
import dev.raftd.server.lifecycle.recover.SeenRevision;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.lifecycle.restore.ArchiveRestore;
import dev.raftd.server.start.settings.ArchiveAccess;
import dev.raftd.server.start.settings.Dialect;
import dev.raftd.server.start.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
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
        ArchiveTarget target = new ArchiveAccess(setting -> String.join("", Objects.requireNonNull(options.get(setting)).stringValues()),
                System.getenv()).withMemberVariables().open(option, location);
        Path directory = ArchiveAccess.isUrl(location) ? null : Path.of(target.location());
        for (Path path = directory; path != null && !RealDisk.isDirectory(path); path = path.getParent()) {
            if (RealDisk.exists(path) && !RealDisk.isSymbolicLink(RealDisk.resolve(path))) {
                throw new UsageException(option + ": " + path + " is not a directory; use a directory or s3://BUCKET/PREFIX");
            }
        }
        return target;
    }

    /// Adds the revisions in the cluster's archive. One that cannot be read does not keep other data from being restored.
    ///
    /// @param location the value of `--backup-to`; blank for none
    TargetDirectory knowingArchive(TargetDirectory target, String location) throws InterruptedException {
        if (location.isBlank() || target.bump().revisions() == 0) {
            return target;
        }
        try (ArchiveTarget files = open("--backup-to", location)) {
            ArchiveFinding found = BackgroundProbe.once(files);
            List<TimelineSites.Site> sites = found.sites().sites();
            // the members that were restored before this one have passed the same check
            return !sites.isEmpty() && ArchiveRestore.awaitsFounder(files, sites.getLast().timeline(), target)
                    ? target
                    : target.knowing(SeenRevision.inArchive(found, target.founders().peerUrls()));
        } catch (UsageException | IOException e) {
            return target;
        }
    }
}
