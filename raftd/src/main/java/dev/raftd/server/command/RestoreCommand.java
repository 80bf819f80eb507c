package dev.raftd.server.command;

import dev.raftd.server.ExitStatus;
import dev.raftd.server.UsageException;
import dev.raftd.server.recovery.BackupRestore;
import dev.raftd.server.storage.RealDisk;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `raftd restore`: creates a new cluster from a backup.
@Command(name = "restore", mixinStandardHelpOptions = true, description = {
        "Creates the data directory of a new cluster with one member from a backup.",
        "Accepts files written by 'raftctl snapshot save' or 'etcdctl snapshot save', including backups of an etcd cluster.",
        "The file is verified first. The cluster gets a new id, and the store's revision is advanced so that watchers and caches notice the restore."})
final class RestoreCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(index = "0", paramLabel = "FILE", description = "Backup file.")
    private String file = "";

    @Mixin
    private NewClusterOptions newDataDir = new NewClusterOptions();

    @Option(names = "--bump-revision", paramLabel = "N", defaultValue = "1000000", description = {
            "Amount by which to advance the store's revision; the revisions of the keys do not change (default: ${DEFAULT-VALUE})."})
    private long revisions;

    @Override
    public Integer call() throws Exception {
        Path path = NewClusterOptions.path("FILE", file);
        Path parent = path.getParent();
        if (parent == null) {
            throw new UsageException("FILE: " + path + " is not a file");
        }
        PrintWriter out = spec.commandLine().getOut();
        BackupRestore.run(RealDisk.openReadOnly(parent), path.getFileName().toString(), newDataDir.target(revisions)).forEach(out::println);
        out.flush();
        return ExitStatus.OK;
    }
}
