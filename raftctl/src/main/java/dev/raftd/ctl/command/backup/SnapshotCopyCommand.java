package dev.raftd.ctl.command.backup;

import dev.raftd.ctl.client.RequestException;
import dev.raftd.ctl.files.FileDownload;
import dev.raftd.ctl.files.SnapshotVerifier;
import dev.raftd.ctl.output.LineOutput;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.system.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "copy", description = {"Copies and verifies a saved snapshot, for example into or out of a container.",
        "Creates the file only when the snapshot is complete, verified and synced. Does not contact the cluster."})
final class SnapshotCopyCommand implements Callable<Integer> {
    private final Invocation invocation;

    @Parameters(index = "0", paramLabel = "FROM", description = "Snapshot saved by raftctl or etcdctl, or - for standard input.")
    private Path from = Path.of("");

    @Parameters(index = "1", paramLabel = "TO", description = "File to write, or - for standard output.")
    private Path to = Path.of("");

    @Option(names = "--force", description = "Replace an existing file.")
    private boolean force;

    record CopiedSnapshot(String file, long sizeBytes) {
        void print(LineOutput out) {
            out.line(file + ": size " + sizeBytes + "  verified");
        }
    }

    SnapshotCopyCommand(Invocation invocation) {
        this.invocation = invocation;
    }

    @Override
    public Integer call() throws CommandException, RequestException {
        long sizeBytes = FileArgument.isOutput(to)
                ? copy(FileArgument.binaryOutput(invocation.session()))
                : new FileDownload(invocation, to, force).create(this::copyToFile);
        return invocation.showSaved(to, new CopiedSnapshot(to.toString(), sizeBytes), CopiedSnapshot::print);
    }

    private long copyToFile(Path temporary) throws CommandException {
        try (FileChannel out = PrivateFiles.open(temporary, Set.of(StandardOpenOption.WRITE))) {
            long sizeBytes = copy(Channels.newOutputStream(out));
            out.force(true);
            return sizeBytes;
        } catch (IOException e) {
            throw CommandException.io("cannot write " + to, e);
        }
    }

    private long copy(OutputStream out) throws CommandException {
        try (InputStream in = FileArgument.open(invocation.session(), from); ProgressLine _ = ProgressLine.during(invocation, "copying")) {
            return new SnapshotVerifier(in, from, out).verifyEitherFormat();
        } catch (IOException e) {
            throw CommandException.io("cannot copy " + from + " to " + to, e);
        }
    }
}
