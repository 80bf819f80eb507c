package dev.raftd.ctl.command.backup;

import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.SnapshotClient;
import dev.raftd.ctl.files.DownloadStream;
import dev.raftd.ctl.files.FileDownload;
import dev.raftd.ctl.files.SnapshotVerifier;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.SnapshotView;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "save", description = {
        "Saves a backup with every write that was acknowledged before it began.",
        "Creates the file only when the snapshot is complete, verified and synced. An interrupted download "
                + "resumes, or starts again if the member no longer has that snapshot."})
final class SnapshotSaveCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "FILE", description = "File to write, or - for standard output.")
    private Path file = Path.of("");

    @Option(names = "--force", description = "Replace an existing file.")
    private boolean force;

    @Option(names = "--serializable", description = {
            "Save what the connected member has applied, which may lack acknowledged writes. Needs no quorum."})
    private boolean serializable;

    SnapshotSaveCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        if (FileArgument.isOutput(file)) {
            return invocation.showSaved(file, writeTo(FileArgument.binaryOutput(invocation.session())), SnapshotView::print);
        }
        SnapshotView.SnapshotSummary saved = new FileDownload(invocation, file, force).save(
                (cluster, part) -> new SnapshotClient(cluster).download(serializable, part),
                (temporary, name) -> SnapshotVerifier.verify(temporary, name, invocation));
        return invocation.show(saved, SnapshotView::print);
    }

    private SnapshotView.SnapshotSummary writeTo(OutputStream out) throws CommandException, RequestException {
        try (DownloadStream in = new DownloadStream(invocation.cluster(), serializable)) {
            return new SnapshotVerifier(in, file, out).verify(_ -> {});
        } catch (IOException e) {
            if (e.getCause() instanceof RequestException failure) {
                throw failure;
            }
            throw CommandException.io("cannot write the snapshot", e);
        }
    }
}
