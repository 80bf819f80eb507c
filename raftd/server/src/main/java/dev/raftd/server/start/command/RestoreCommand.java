package dev.raftd.server.start.command;

import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.archive.TimelineTree;
import dev.raftd.server.lifecycle.recover.BackupRestore;
import dev.raftd.server.lifecycle.recover.BackupRestore.EtcdChecks;
import dev.raftd.server.lifecycle.recover.BackupRestore.HashPolicy;
import dev.raftd.server.lifecycle.recover.EtcdDataDir;
import dev.raftd.server.lifecycle.recover.Founders;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.lifecycle.restore.ArchiveReader;
import dev.raftd.server.lifecycle.restore.ArchiveRestore;
import dev.raftd.server.lifecycle.restore.RestoreTarget;
import dev.raftd.server.start.settings.ArchiveAccess;
import dev.raftd.server.start.settings.MemberDefaults;
import dev.raftd.server.start.settings.OptionValues;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `raftd restore`: creates a new cluster from a backup.
@Command(name = "restore", mixinStandardHelpOptions = true, preprocessor = MemberDefaults.class, description = {
        "Creates the data directory of a new cluster's member from a backup.",
        "Restores an archive that a cluster wrote with --backup-to, up to a revision, a time, or its end.",
        "Also accepts files written by 'raftctl snapshot save' or 'etcdctl snapshot save', including backups of an etcd cluster, and the flags "
                + "of 'etcdutl snapshot restore'. For a cluster with several members, restore the same backup on each of them.",
        "The backup is verified first. The cluster gets a new id, and the store's revision is advanced and marked as compacted, so that "
                + "watchers and caches notice the restore."})
final class RestoreCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", arity = "0..1", paramLabel = "FILE", description = {
            "Backup file, - for standard input, archive (a directory or s3://BUCKET/PREFIX), or member/snap/db of a stopped etcd "
                    + "(default: --backup-to)."})
    private String file = "";

    @Option(names = "--config-file", paramLabel = "FILE", description = MemberDefaults.HELP)
    private @Nullable String configFile;

    @Option(names = "--backup-to", paramLabel = "DIR|URL", description = "The cluster's archive, which is restored if FILE is omitted.")
    private String backupTo = "";

    @Option(names = "--data-dir", paramLabel = "NEW", description = {
            "Data directory to create; must be new or empty (default: raftd-ID or NAME.etcd)."})
    private @Nullable String dataDir;

    @Option(names = "--set-aside", description = {
            "Once the backup is verified, move the data in the data directory into its subdirectory set-aside-N."})
    private boolean setsAside;

    @Mixin
    private RestoredMembers members = new RestoredMembers();

    @Mixin
    private NewClusterOptions newCluster = new NewClusterOptions();

    @Mixin
    private MomentOptions moment = new MomentOptions();

    @Mixin
    private ArchiveOptions archive = new ArchiveOptions();

    @Option(names = "--temp-dir", paramLabel = "DIR", description = {
            "Directory for a temporary file of about the store's size, to replay an archive (default: the new data directory or its parent)."})
    private @Nullable String tempDir;

    @Option(names = "--skip-hash-check", description = {
            "Do not verify the SHA-256 at the end of a file in etcd's format. Needed for member/snap/db, which has none."})
    private boolean skipHashCheck;

    @Option(names = "--wal-dir", paramLabel = "DIR", description = {
            "etcd's --wal-dir, to verify that member/snap/db has all writes. raftd keeps its own log in the data directory."})
    private String walDir = "";

    @Option(names = "--initial-memory-map-size", hidden = true)
    private String unusedMapSize = "";

    @Option(names = {"-w", "--write-out"}, hidden = true)
    private String unusedFormat = "";

    /// The directory that the restored one replaces; null unless this member is a seed.
    private @Nullable Path replaced;

    /// Restores one member, which the other members join by self-repair.
    static RestoreCommand ofSeed(Path replaced) {
        RestoreCommand command = new RestoreCommand();
        command.replaced = replaced;
        return command;
    }

    @Override
    public Integer call() throws Exception {
        CommandLine line = spec.commandLine();
        if (!line.getParseResult().hasMatchedPositional(0)) {
            if (backupTo.isBlank()) {
                throw new UsageException("Missing required parameter: 'FILE'; name a backup, or a --config-file that has backup-to");
            }
            file = backupTo;
        }
        List<String> report;
        try (TerminalProgress progress = new TerminalProgress(line.getErr());
                SpooledInput input = file.equals("-") ? SpooledInput.of(System.in, tempDir, directory()) : null) {
            file = input == null ? file : input.path().toString();
            report = isArchive() ? restoreArchive(progress) : restoreFile(progress);
        }
        report.forEach(line.getOut()::println);
        line.getOut().flush();
        return ExitStatus.OK;
    }

    private boolean isArchive() throws UsageException {
        if (ArchiveAccess.isUrl(file)) {
            return true;
        }
        Path path = OptionValues.path("FILE", file);
        boolean isFile = RealDisk.exists(path) && !RealDisk.isDirectory(path);
        if (isFile && moment.isGiven()) {
            throw new UsageException("--timeline, --to-revision and --to-time need an archive, but " + path
                    + " is a file; use the directory or URL of the cluster's --backup-to, or omit the option");
        }
        return moment.isGiven() || TimelineTree.TOP_NAMES.stream().anyMatch(name -> RealDisk.exists(path.resolve(name)));
    }

    private List<String> restoreArchive(TerminalProgress progress) throws UsageException, RecoveryException {
        RestoreTarget to = moment.target();
        Path directory = directory();
        // a URL is no part of the data directory
        Path source = ArchiveAccess.isUrl(file) ? directory.getRoot() : RealDisk.resolve(OptionValues.path("FILE", file));
        TargetDirectory target = target(source);
        Path existing = directory;
        while (!RealDisk.isDirectory(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        try (ArchiveTarget files = archive.open("FILE", file)) {
            ArchiveReader reader = ArchiveReader.open(files, moment.timeline(), ArchiveCommand.scratch(tempDir, existing), progress);
            return ArchiveRestore.run(reader, to, target, newCluster.hasDefaultBump(), progress);
        }
    }

    private List<String> restoreFile(TerminalProgress progress) throws UsageException, RecoveryException, InterruptedException {
        Path given = OptionValues.path("FILE", file);
        Path path = RealDisk.resolve(given);
        Path parent = path.getParent();
        if (parent == null || RealDisk.isDirectory(path)) {
            EtcdDataDir.refuse(given, null, members.options());
            throw new UsageException("FILE: " + given + " is a directory; specify a backup file or the archive of --backup-to, "
                    + "or use 'raftd recover' for a data directory");
        }
        TargetDirectory target = archive.knowingArchive(target(path), backupTo);
        return BackupRestore.run(RealDisk.openReadOnly(parent), path.getFileName().toString(), checks(path), target, progress);
    }

    private TargetDirectory target(Path source) throws UsageException, RecoveryException {
        TargetDirectory target = newCluster.target(directory(), founders(), List.of(source), members.options(),
                setsAside ? this::reportSetAside : null);
        return replaced == null ? target : NewClusterOptions.knowingDirectory(target, replaced);
    }

    private void reportSetAside(String copy) {
        spec.commandLine().getOut().println("moved the data to " + copy);
        spec.commandLine().getOut().flush();
    }

    private Founders founders() throws UsageException {
        return replaced != null ? members.founders().asSeed(Founders.newClusterId()) : members.founders();
    }

    private Path directory() throws UsageException {
        return OptionValues.path("--data-dir", dataDir == null ? members.defaultDataDir() : dataDir);
    }

    private EtcdChecks checks(Path path) throws UsageException {
        // scripts that use --id may rely on restoring a member's database without the flag
        HashPolicy hash = skipHashCheck
                ? HashPolicy.SKIP
                : members.hasId() && path.endsWith("db") ? HashPolicy.IF_PRESENT : HashPolicy.REQUIRE;
        if (!path.endsWith(Path.of("snap", "db"))) {
            return new EtcdChecks(hash, null);
        }
        Path wal = walDir.isEmpty() ? path.getParent().resolveSibling("wal") : OptionValues.path("--wal-dir", walDir);
        return new EtcdChecks(hash, RealDisk.isDirectory(wal) ? RealDisk.openReadOnly(wal) : null);
    }
}
