package dev.raftd.ctl.command.raft;

import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.client.service.InspectClient;
import dev.raftd.ctl.files.FileDownload;
import dev.raftd.ctl.files.RecordingFiles;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.view.RecordingView;
import dev.raftd.recording.Recording;
import dev.raftd.recording.RecordingException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "save", description = {"Saves the recent inputs and outputs of the connected member's Raft core.",
        "Creates the file only when the recording is complete, verified and synced. The file contains values written "
                + "by clients.",
        "'-o FILE' also works, unless FILE is 'table' or 'json'."})
final class RecordSaveCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "FILE", description = "File to write, or - for standard output.")
    private Path file = Path.of("");

    @Option(names = "--force", description = "Replace an existing file.")
    private boolean force;

    RecordSaveCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        Recording recording = FileArgument.isOutput(file)
                ? writeTo(FileArgument.binaryOutput(invocation.session()))
                : new FileDownload(invocation, file, force).save((cluster, _) -> new InspectClient(cluster).recording(),
                        RecordSaveCommand::verify);
        invocation.showSaved(file, RecordingView.of(recording, file), RecordingView::print);
        return RecordingFiles.reportMissingEvents(List.of(recording), invocation);
    }

    private static Recording verify(Path temporary, Path name) throws CommandException {
        try {
            return RecordingFiles.requireEnd(RecordingFiles.read(temporary, name));
        } catch (RecordingException e) {
            throw RecordingFiles.damaged(name.toString(), e);
        }
    }

    private Recording writeTo(OutputStream out) throws CommandException, RequestException {
        byte[] bytes = new InspectClient(invocation.member()).recordingBytes();
        try {
            Recording recording = RecordingFiles.requireEnd(Recording.parse(bytes));
            out.write(bytes);
            return recording;
        } catch (RecordingException e) {
            throw RecordingFiles.damaged("the recording", e);
        } catch (IOException e) {
            throw CommandException.io("cannot write the recording", e);
        }
    }
}
