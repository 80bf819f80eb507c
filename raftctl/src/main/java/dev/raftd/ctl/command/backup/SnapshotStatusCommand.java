package dev.raftd.ctl.command.backup;

import dev.raftd.ctl.files.SnapshotVerifier;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.SnapshotView;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "status", description = {"Verifies a saved snapshot and summarizes its contents.",
        "Does not contact the cluster."})
final class SnapshotStatusCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "FILE", description = "File written by 'raftctl snapshot save', or - for standard input.")
    private Path file = Path.of("");

    SnapshotStatusCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException {
        return invocation.show(SnapshotVerifier.verify(file, file, invocation), SnapshotView::print);
    }
}
