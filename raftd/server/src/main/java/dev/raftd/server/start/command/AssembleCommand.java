package dev.raftd.server.start.command;

import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.archive.ArchiveProbe;
import dev.raftd.server.lifecycle.archive.ArchiveTarget;
import dev.raftd.server.lifecycle.recover.ArchiveComparison;
import dev.raftd.server.lifecycle.recover.LogAssembly;
import dev.raftd.server.lifecycle.recover.LogAssembly.AssembledStore;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.RecoveryException.RecoveryFault;
import dev.raftd.server.lifecycle.restore.ArchiveReader;
import dev.raftd.server.lifecycle.restore.ArchiveReplay;
import dev.raftd.server.start.process.ResourceStack;
import dev.raftd.server.start.settings.MemberDefaults;
import dev.raftd.server.start.settings.OptionValues;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.SnapshotEncoder;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.DataDir;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.LogSalvage;
import dev.raftd.server.store.log.SnapshotWriter;
import dev.raftd.server.store.log.SourceFile;
import dev.raftd.text.PrintedCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `raftd recover assemble`: combines damaged data directories and the archive into a backup file.
@NullMarked
@Command(name = "assemble", mixinStandardHelpOptions = true, preprocessor = MemberDefaults.class, description = {
        "Combines damaged and intact data directories into a backup file for 'raftd restore'.",
        "Takes each entry from a directory in which it is intact, or from the archive, and changes none of them.",
        "If an entry is lost everywhere, lists the lost writes and offers the state before that entry."})
final class AssembleCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(arity = "1..*", paramLabel = "DIR", description = "Data directories of all stopped members, or copies of them.")
    private List<String> dirs;

    @Option(names = "--to", required = true, paramLabel = "FILE", description = "Backup file to create.")
    private String to;

    @Option(names = "--i-accept-losing-writes", description = "Write the state before the first entry that is lost everywhere.")
    private boolean acceptsLoss;

    @Mixin
    private ComparedArchive archive;

    @Override
    public Integer call() throws Exception {
        Path file = OptionValues.path("--to", to);
        Path parent = file.getParent();
        if (parent == null || !RealDisk.isDirectory(parent)) {
            throw new UsageException("--to: the directory of " + file + " does not exist; create it, or use another path");
        }
        if (RealDisk.exists(file)) {
            throw RecoveryException.exists(
                    "--to: " + file + " exists; if this recovery has written it, continue with the restore; otherwise use another path");
        }
        try (ResourceStack opened = new ResourceStack(); ArchiveTarget target = archive.open()) {
            LogAssembly assembly = opened.add(new LogAssembly());
            for (Path path : RecoverCommand.paths(dirs)) {
                if (Stream.of("wal", "snap").anyMatch(own -> RealDisk.resolve(parent).equals(RealDisk.resolve(path.resolve(own))))) {
                    throw new UsageException("--to: " + parent + " holds a member's files; use another directory");
                }
                if (!RealDisk.isDirectory(path)) {
                    throw new UsageException("DIR: " + path + " is not a directory; copy the member's data directory there");
                }
                Disk root = RealDisk.openReadOnly(path);
                opened.add(LogSalvage.lock(root));
                assembly.add(root);
            }
            AssembledStore assembled = assembly.replay();
            if (target != null && addArchive(assembly, assembled, target, parent, opened)) {
                assembled = assembly.replay();
            }
            print(assembled.report());
            print(assembled.loss());
            requireConsent(assembled);
            save(assembled, assembly.clusterId(), RealDisk.open(parent), file.getFileName().toString());
        } catch (IOException e) {
            throw StorageException.of(e, "cannot assemble " + file);
        }
        print(List.of("next: on each member, keep its data with 'raftd recover set-aside DIR', and run this with its --config-file, or "
                + "its id, list of members and data directory: " + PrintedCommand.join("raftd", "restore", file.toString())));
        return ExitStatus.OK;
    }

    /// Adds the end of the archive as a snapshot, after which the logs may continue. Returns false if the logs have all of the archive.
    private boolean addArchive(LogAssembly assembly, AssembledStore logs, ArchiveTarget target, Path scratch, ResourceStack opened)
            throws RecoveryException, UsageException, IOException {
        StoreState own = logs.store().publish();
        ArchiveComparison comparison = new ArchiveComparison(assembly.end().withPastOf(own), target.location(), ArchiveProbe.probe(target));
        print(List.of(comparison.archiveText()));
        if (comparison.newer() == ArchiveComparison.Newer.LOG) {
            return false;
        }
        if (!comparison.continuesLog()) {
            throw withoutArchive(ArchiveComparison.next(comparison, "omit it"));
        }
        MomentOptions end = MomentOptions.of(comparison.restoreOptions());
        ArchiveReader reader = ArchiveReader.open(target, end.timeline(), ArchiveCommand.scratch(null, scratch), _ -> {});
        try (ArchiveReplay replay = reader.replayTo(end.target())) {
            if (replay.store().publish().ancestry().contradicts(own.ancestry())) {
                throw withoutArchive("the logs and the archive have different histories, as after a rollback; restore the archive");
            }
            DiskFile file = opened.add(SourceFile.temporary(RealDisk.open(scratch), ".assemble-" + UUID.randomUUID()).file());
            write(replay.store(), SnapshotWriter.to(file, assembly.clusterId(), replay.metadata()));
            assembly.addSnapshot(new LogSalvage.ValidSnapshot(SourceFile.snapshot(file, target.location()), replay.metadata()));
            return true;
        }
    }

    private static RecoveryException withoutArchive(String step) {
        return new RecoveryException(RecoveryFault.REFUSED, "--backup-to: " + step + "; to use only the directories, pass --backup-to ''");
    }

    private void requireConsent(AssembledStore assembled) throws RecoveryException {
        if (assembled.metadata().index() == 0) {
            throw new RecoveryException(RecoveryFault.UNUSABLE, "no directory has a valid snapshot or the first entry of the log; "
                    + "add other directories or --backup-to, or restore a backup");
        }
        if (!assembled.loss().isEmpty() && !acceptsLoss) {
            throw new RecoveryException(RecoveryFault.REFUSED, "entry " + (assembled.metadata().index() + 1) + " is lost, so no file was "
                    + "written; add a directory or an archive that has it, or accept the state at revision " + assembled.store().revision()
                    + " with --i-accept-losing-writes");
        }
    }

    private static void save(AssembledStore assembled, long clusterId, Disk directory, String name) throws IOException {
        String temporary = name + ".part";
        try (DiskFile file = directory.open(temporary, Disk.OpenMode.CREATE)) {
            write(assembled.store(), SnapshotWriter.to(file, clusterId, assembled.metadata()));
            file.sync();
        } catch (StorageException e) {
            directory.delete(temporary);
            throw e;
        }
        directory.rename(temporary, name);
        directory.sync();
    }

    private static void write(KvStore store, SnapshotWriter writer) {
        try (StoreView view = store.view()) {
            SnapshotEncoder.encode(view, writer);
        }
        writer.commit();
    }

    /// Keeps a pasted script from emptying the members after a refused assembly, or for the file of an earlier recovery.
    static void requireBackupOf(Path dataDir, Path backup) throws RecoveryException {
        Identity owner = DataDir.identityUnlessDamaged(RealDisk.openReadOnly(dataDir));
        Disk parent = RealDisk.openReadOnly(Objects.requireNonNullElse(backup.getParent(), backup));
        String fault;
        try (DiskFile file = parent.open(String.valueOf(backup.getFileName()), Disk.OpenMode.READ)) {
            BackupReader reader = new BackupReader(file::read, file.size());
            if (owner == null || owner.clusterId() == reader.clusterId()) {
                while (reader.next() != null) {
                    // reading verifies the checksums
                }
                return;
            }
            fault = "belongs to another cluster than " + dataDir;
        } catch (IOException | BackupException e) {
            fault = "cannot be read: " + e.getMessage();
        }
        throw new RecoveryException(RecoveryFault.REFUSED, "--for-restore: " + backup + " " + fault
                + "; nothing was moved; unless the member is already restored, run 'raftd recover assemble' first");
    }

    private void print(List<String> lines) {
        lines.forEach(spec.commandLine().getOut()::println);
        spec.commandLine().getOut().flush();
    }
}
