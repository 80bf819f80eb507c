package dev.raftd.server.start.command;

import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.RealDisk;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.base.exit.ExitStatus;
import dev.raftd.server.lifecycle.recover.FoundersOrigin;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.ReportFile;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.store.log.DataDirRewrite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// One step of the chart's restore on the volume of a stopped member. `raftctl chart restore` runs each step in a pod.
///
///     data/         the member's data directory
///     restoring/    the restored data, until it replaces that
///     restored-ID   shows that this restore is complete, even if the records in Kubernetes are lost
@Command(name = "chart-volume", hidden = true, description = "Runs a step of the Helm chart's restore on one volume.")
final class ChartVolumeCommand implements Callable<Integer> {
    /// The exit status of a check that finds the restore complete.
    static final int ALREADY_RESTORED = 10;

    enum Step {
        CHECK,
        STAGE,
        SET_ASIDE,
        ACTIVATE
    }

    @Spec
    private CommandSpec spec;

    @Option(names = "--step", required = true, description = "One of ${COMPLETION-CANDIDATES}.")
    private Step step = Step.CHECK;

    @Option(names = "--volume", required = true, description = "Mount point of the volume.")
    private Path volume = Path.of("");

    @Option(names = "--restore-id", description = "The chart's restore.id. Without one, the volume must hold no data.")
    private String id = "";

    @Option(names = "--source", description = "Description of the backup and the moment in it.")
    private String source = "";

    @Parameters(description = "Arguments of 'raftd restore'.")
    private List<String> restoreArguments = new ArrayList<>();

    @Override
    public Integer call() throws RecoveryException {
        try {
            return switch (step) {
                case CHECK -> check();
                case STAGE -> stage();
                case SET_ASIDE -> setAside();
                case ACTIVATE -> activate();
            };
        } catch (IOException e) {
            throw StorageException.of(e, "cannot replace the data in " + data());
        }
    }

    private int check() throws IOException, RecoveryException {
        if (RealDisk.exists(volume.resolve(marker()))) {
            String restored = new String(RealDisk.readSmallFile(volume.resolve(marker())), StandardCharsets.UTF_8).strip();
            if (!restored.equals(source.strip())) {
                throw RecoveryException.exists("the restore '" + id + "' has already run, from " + restored + "; set another restore.id");
            }
            return ALREADY_RESTORED;
        }
        Disk data = RealDisk.open(data());
        DataDirRewrite.lock(data).close();
        if (DataDirRewrite.hasData(data)) {
            if (id.isEmpty()) {
                throw RecoveryException.exists("the volume holds data; to replace it, set restore.id to a name for this restore");
            }
            if (KeptCopies.isFull(data, ChartVolumeCommand::exists)) {
                throw RecoveryException.exists("the volume holds too many copies of old data; run 'helm rollback', "
                        + "and delete one with 'raftd recover delete-copy'");
            }
        }
        return ExitStatus.OK;
    }

    private int stage() throws IOException {
        // no member has ever run on what an earlier attempt left here
        DataDirRewrite.clear(RealDisk.open(staged()));
        List<String> arguments = new ArrayList<>(List.of("restore", "--data-dir=" + staged()));
        arguments.addAll(restoreArguments);
        CommandLine line = spec.commandLine();
        return Main.commandLine(List.of(RestoreCommand.ofSeed(data()))).setOut(line.getOut()).setErr(line.getErr())
                .execute(arguments.toArray(String[]::new));
    }

    private int setAside() throws IOException {
        Disk data = RealDisk.open(data());
        String copy = KeptCopies.setAside(data, ChartVolumeCommand::exists);
        if (copy != null) {
            spec.commandLine().getOut().println("moved the old data to " + copy);
        }
        return ExitStatus.OK;
    }

    private int activate() throws IOException {
        Disk staged = RealDisk.open(staged());
        if (!DataDirRewrite.hasData(staged)) {
            throw new IOException(staged() + " holds no restored data");
        }
        var _ = setAside();
        Disk data = RealDisk.open(data());
        try (DataDirRewrite rewrite = DataDirRewrite.lock(data)) {
            rewrite.beginWith(staged);
            staged.move(FoundersOrigin.FILE, data);
            rewrite.commit();
        }
        ReportFile.write(RealDisk.open(volume), marker(), List.of(source));
        return ExitStatus.OK;
    }

    private Path data() {
        return volume.resolve("data");
    }

    private Path staged() {
        return volume.resolve("restoring");
    }

    private String marker() {
        return "restored-" + id;
    }

    private static boolean exists(String path) {
        return RealDisk.exists(Path.of(path));
    }
}
