package dev.raftd.ctl.command;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.backup.StoreTally;
import dev.raftd.ctl.view.SnapshotView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;

/// Verifies snapshot files.
final class SnapshotVerifier {
    /// An etcd snapshot is a bbolt database, which has this little-endian number after the first page header.
    private static final int BOLT_MAGIC = 0xED0CDAED;
    private static final int BOLT_MAGIC_OFFSET = 16;

    private SnapshotVerifier() {}

    /// Reads the whole file and checks it.
    ///
    /// @param name name to show to the user; the file itself may still have a temporary name
    static SnapshotView.SnapshotSummary verify(Path file, Path name, ProgressLine progress) throws CommandException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ); progress) {
            if (isEtcdSnapshot(channel)) {
                throw new CommandException(ExitCode.DAMAGED, "etcd_snapshot", name + " is in etcd's format, which raftctl cannot verify",
                        "restore it with 'raftd restore', or inspect it with 'etcdutl snapshot status'");
            }
            BackupReader reader = new BackupReader(channel::read, channel.size());
            StoreTally tally = new StoreTally();
            long bytes = 0;
            for (byte[] piece = reader.next(); piece != null; piece = reader.next()) {
                tally.add(piece);
                bytes += piece.length;
                progress.update(new ArchiveProgress("verifying", bytes, reader.sizeBytes()));
            }
            tally.requireKnownFormat();
            return new SnapshotView.SnapshotSummary(name.toString(), String.format(Locale.ROOT, "%016x", reader.clusterId()),
                    reader.metadata().index(),
                    reader.metadata().term(), tally.revision(), tally.keys(), reader.metadata().confState().voters(), reader.sizeBytes(),
                    Math.toIntExact(tally.users()), Math.toIntExact(tally.roles()));
        } catch (BackupException e) {
            throw damaged(name, e);
        } catch (IOException e) {
            throw FileDownload.ioError("cannot read " + name, e);
        }
    }

    private static boolean isEtcdSnapshot(FileChannel channel) throws IOException {
        ByteBuffer magic = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        return channel.read(magic, BOLT_MAGIC_OFFSET) == Integer.BYTES && magic.getInt(0) == BOLT_MAGIC;
    }

    private static CommandException damaged(Path name, BackupException e) {
        return switch (e.kind()) {
            case NOT_A_SNAPSHOT -> new CommandException(ExitCode.DAMAGED, "not_a_snapshot", name + ": " + e.getMessage(),
                    "use a file written by 'raftctl snapshot save'");
            case NEWER_FORMAT ->
                new CommandException(ExitCode.DAMAGED, "newer_format", name + ": " + e.getMessage(), "use a newer raftctl");
            case DAMAGED -> new CommandException(ExitCode.DAMAGED, "corrupt", name + " is " + e.sentence(), "save a new one");
        };
    }
}
