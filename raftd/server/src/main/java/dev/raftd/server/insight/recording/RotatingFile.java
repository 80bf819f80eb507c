package dev.raftd.server.insight.recording;

import dev.raftd.recording.RecordingFormat;
import dev.raftd.recording.RecordingSink.Piece;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.base.reply.Uncaught;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A member's recording files, such as `member-1-000007.rec`. Confined to one thread, except for [#lostEvents].
final class RotatingFile {
    private static final Logger LOG = LoggerFactory.getLogger(RotatingFile.class);
    private static final String SUFFIX = ".rec";
    /// The available space is divided into this many files. The oldest file is deleted first.
    private static final int FILES = 8;
    /// Limits the number of small files that repeated restarts create.
    private static final int FILES_MAX = 64;
    /// Keeps each file small enough to be replayed, even if the total limit is large.
    private static final long FILE_BYTES_MAX = 256 << 20;

    private final Disk directory;
    private final String prefix;
    private final long sizeBytesMax;
    private final long fileBytesMax;
    private final Deque<Disk.FileSize> oldFiles = new ArrayDeque<>();
    private long oldBytes;
    private long number;
    private @Nullable DiskFile file;
    private String name = "";
    private long fileBytes;
    private long fileEvents;
    private boolean directoryListed;
    private boolean failing;
    private volatile long lostEvents;

    RotatingFile(Disk directory, long member, long sizeBytesMax) {
        this.directory = directory;
        this.prefix = "member-" + Long.toUnsignedString(member) + "-";
        this.sizeBytesMax = sizeBytesMax;
        this.fileBytesMax = Math.min(sizeBytesMax / FILES, Math.max(FILE_BYTES_MAX, sizeBytesMax / FILES_MAX));
    }

    long lostEvents() {
        return lostEvents;
    }

    /// Writes a piece. After an error, drops all pieces until the next checkpoint.
    void write(Piece piece) {
        try {
            byte[] preamble = piece.preamble();
            if (preamble != null && (file == null || fileBytes >= fileBytesMax)) {
                startFile(preamble);
            }
            if (file == null) {
                lostEvents += piece.events();
                return;
            }
            append(RecordingFormat.frame(piece));
            fileEvents += piece.events();
            failing = false;
        } catch (IOException | RuntimeException | Error e) {
            Uncaught.haltIfBroken(e);
            lostEvents += piece.events();
            fail(e);
        }
    }

    private void fail(Throwable e) {
        if (!failing) {
            LOG.warn("cannot write the recording to {}: {}", directory.path(name), e.toString());
        }
        failing = true;
        closeFile();
    }

    private void startFile(byte[] preamble) throws IOException {
        findExistingFiles();
        close();
        makeRoom();
        number++;
        name = String.format(Locale.ROOT, "%s%06d%s", prefix, number, SUFFIX);
        fileBytes = 0;
        fileEvents = 0;
        file = directory.open(name, Disk.OpenMode.CREATE);
        try {
            append(preamble);
        } catch (IOException e) {
            abandon();
            throw e;
        }
    }

    /// Deletes the new file after an error. On a full disk, writing is retried repeatedly and would otherwise leave many incomplete files.
    private void abandon() throws IOException {
        DiskFile incomplete = file;
        file = null;
        number--;
        if (incomplete != null) {
            incomplete.close();
        }
        directory.delete(name);
    }

    /// Finds the files of previous runs.
    private void findExistingFiles() throws IOException {
        if (directoryListed) {
            return;
        }
        for (Disk.FileSize existing : directory.list()) {
            long existingNumber = number(existing.name());
            if (existingNumber > 0) {
                oldFiles.addLast(existing);
                oldBytes += existing.sizeBytes();
                number = Math.max(number, existingNumber);
            }
        }
        directoryListed = true;
    }

    /// The sequence number in a file name; 0 if the file is not a recording of this member.
    private long number(String existing) {
        if (!existing.startsWith(prefix) || !existing.endsWith(SUFFIX)) {
            return 0;
        }
        try {
            return Long.parseLong(existing.substring(prefix.length(), existing.length() - SUFFIX.length()));
        } catch (NumberFormatException other) {
            return 0;
        }
    }

    private void makeRoom() throws IOException {
        while (!oldFiles.isEmpty() && (oldBytes > sizeBytesMax - fileBytesMax || oldFiles.size() >= FILES_MAX)) {
            Disk.FileSize oldest = oldFiles.removeFirst();
            oldBytes -= oldest.sizeBytes();
            directory.delete(oldest.name());
        }
    }

    private void append(byte[] bytes) throws IOException {
        DiskFile to = file;
        for (ByteBuffer rest = ByteBuffer.wrap(bytes); to != null && rest.hasRemaining();) {
            fileBytes += to.write(rest, fileBytes);
        }
    }

    /// Writes the end frame, by which a reader tells a finished file from one that was cut.
    void close() {
        try {
            append(RecordingFormat.trailer(fileEvents));
        } catch (IOException | RuntimeException e) {
            fail(e);
        }
        closeFile();
    }

    private void closeFile() {
        DiskFile closed = file;
        file = null;
        if (closed == null) {
            return;
        }
        oldFiles.addLast(new Disk.FileSize(name, fileBytes));
        oldBytes += fileBytes;
        try {
            closed.close();
        } catch (IOException e) {
            LOG.warn("cannot close the recording {}: {}", directory.path(name), e.getMessage());
        }
    }
}
