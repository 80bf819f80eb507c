package dev.raftd.ctl.files;

import dev.raftd.api.ArchiveProgress;
import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.backup.StoreTally;
import dev.raftd.ctl.session.CommandException;
import dev.raftd.ctl.session.ExitCode;
import dev.raftd.ctl.session.FileArgument;
import dev.raftd.ctl.session.Invocation;
import dev.raftd.ctl.session.ProgressLine;
import dev.raftd.ctl.view.SnapshotView;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Locale;
import java.util.function.LongConsumer;

/// Verifies a snapshot in one pass, and copies it meanwhile.
public final class SnapshotVerifier {
    /// An etcd snapshot is a bbolt database, which has this little-endian number after the first page header.
    private static final int BOLT_MAGIC = 0xED0CDAED;
    private static final int BOLT_MAGIC_OFFSET = 16;

    /// etcd appends a SHA-256 to the database, whose size is a multiple of this.
    private static final int BOLT_BLOCK_BYTES = 512;
    private static final int BUFFER_BYTES = 64 << 10;

    private final PushbackInputStream in;
    private final Path name;
    private final OutputStream copy;

    public SnapshotVerifier(InputStream in, Path name, OutputStream copy) {
        this.in = new PushbackInputStream(in, BOLT_MAGIC_OFFSET + Integer.BYTES);
        this.name = name;
        this.copy = copy;
    }

    /// Reads the whole file and checks it.
    ///
    /// @param name name to show to the user; the file itself may still have a temporary name
    public static SnapshotView.SnapshotSummary verify(Path file, Path name, Invocation invocation) throws CommandException {
        try (InputStream in = FileArgument.open(invocation.session(), file); ProgressLine progress = new ProgressLine(invocation)) {
            long sizeBytes = file.toFile().length();
            return new SnapshotVerifier(in, name, OutputStream.nullOutputStream())
                    .verify(bytes -> progress.update(new ArchiveProgress("verifying", bytes, sizeBytes)));
        } catch (IOException e) {
            throw CommandException.io("cannot read " + name, e);
        }
    }

    public SnapshotView.SnapshotSummary verify(LongConsumer progress) throws CommandException, IOException {
        try {
            if (isEtcdSnapshot()) {
                throw new CommandException(ExitCode.DAMAGED, "etcd_snapshot", name + " is in etcd's format, which raftctl cannot verify",
                        "restore it with 'raftd restore', or inspect it with 'etcdutl snapshot status'");
            }
            BackupReader reader = new BackupReader((buffer, _) -> read(buffer), BackupReader.UNKNOWN_SIZE);
            StoreTally tally = new StoreTally();
            long bytes = 0;
            for (byte[] piece = reader.next(); piece != null; piece = reader.next()) {
                tally.add(piece);
                bytes += piece.length;
                progress.accept(bytes);
            }
            tally.requireKnownFormat();
            return new SnapshotView.SnapshotSummary(name.toString(), String.format(Locale.ROOT, "%016x", reader.clusterId()),
                    reader.metadata().index(),
                    reader.metadata().term(), tally.revision(), tally.keys(), reader.metadata().confState().voters(), reader.sizeBytes(),
                    Math.toIntExact(tally.users()), Math.toIntExact(tally.roles()));
        } catch (BackupException e) {
            throw damaged(name, e);
        }
    }

    /// Also accepts etcd's format, whose hash it checks. Returns the size in bytes.
    public long verifyEitherFormat() throws CommandException, IOException {
        return isEtcdSnapshot() ? verifyEtcdHash() : verify(_ -> {}).sizeBytes();
    }

    private long verifyEtcdHash() throws CommandException, IOException {
        MessageDigest hash = sha256();
        long sizeBytes = 0;
        byte[] piece;
        int databaseBytes;
        do {
            piece = in.readNBytes(BUFFER_BYTES);
            copy.write(piece);
            sizeBytes += piece.length;
            databaseBytes = piece.length - piece.length % BOLT_BLOCK_BYTES;
            hash.update(piece, 0, databaseBytes);
        } while (piece.length == BUFFER_BYTES);
        if (!Arrays.equals(hash.digest(), Arrays.copyOfRange(piece, databaseBytes, piece.length))) {
            throw new CommandException(ExitCode.DAMAGED, "corrupt", name + " does not end with the hash of its content",
                    "use a complete file written by 'etcdctl snapshot save'");
        }
        return sizeBytes;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private int read(ByteBuffer buffer) throws IOException {
        byte[] bytes = in.readNBytes(buffer.remaining());
        copy.write(bytes);
        buffer.put(bytes);
        return bytes.length == 0 ? -1 : bytes.length;
    }

    private boolean isEtcdSnapshot() throws IOException {
        byte[] head = in.readNBytes(BOLT_MAGIC_OFFSET + Integer.BYTES);
        in.unread(head);
        return head.length == BOLT_MAGIC_OFFSET + Integer.BYTES
                && ByteBuffer.wrap(head).order(ByteOrder.LITTLE_ENDIAN).getInt(BOLT_MAGIC_OFFSET) == BOLT_MAGIC;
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
