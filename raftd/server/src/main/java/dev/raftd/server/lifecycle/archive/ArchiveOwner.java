package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.hex;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.server.lifecycle.archive.ArchiveException.ArchiveFault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The content of the file `owner`.
///
/// @param archiveId random; it is also the id of the first timeline
public record ArchiveOwner(long clusterId, long archiveId) {
    public static final String NAME = "owner";
    private static final int FORMAT = 1;
    private static final int BYTES_MAX = 4096;
    private static final Pattern HEAD = Pattern.compile("raftd archive\nformat (\\d{1,9})\n");
    private static final Pattern BODY = ArchiveNames.pattern("cluster H\nid H\n");
    private static final Pattern MEMBER = ArchiveNames.pattern(ArchiveNames.MEMBERS + "/H-H");

    /// The content of the file; null if it does not exist.
    static @Nullable String text(ArchiveTarget target) throws IOException {
        try (InputStream in = target.read(NAME)) {
            return new String(in.readNBytes(BYTES_MAX), US_ASCII);
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    /// Returns null if the text is damaged.
    ///
    /// @throws ArchiveException NEWER_FORMAT
    static @Nullable ArchiveOwner parse(ArchiveTarget target, String text) throws ArchiveException {
        Matcher head = HEAD.matcher(text);
        if (!head.lookingAt()) {
            return null;
        }
        if (Integer.parseInt(head.group(1)) > FORMAT) {
            throw new ArchiveException(ArchiveFault.NEWER_FORMAT, "the archive " + target.location() + " has format " + head.group(1)
                    + ", but this raftd supports format " + FORMAT + "; use a newer raftd");
        }
        Matcher body = BODY.matcher(text.substring(head.end()));
        return body.matches() ? new ArchiveOwner(hex(body, 1), hex(body, 2)) : null;
    }

    /// Reconstructs the content from the other files. Returns null if the archive has no data. A number that no file shows is 0.
    ///
    /// @param branches the timelines after the first one, oldest first
    static @Nullable ArchiveOwner infer(ArchiveTarget target, List<ArchivedTimeline> branches) throws IOException {
        ArchiveTail tail = ArchiveTail.read(target);
        if (tail.last().index() == 0 && branches.isEmpty()) {
            return null;
        }
        List<Long> ids = ArchiveNames.list(target, ArchiveNames.MEMBERS, file -> {
            Matcher name = MEMBER.matcher(file.name());
            return name.matches() ? hex(name, 1) : null;
        });
        long archiveId = !branches.isEmpty() ? branches.getFirst().parent() : ids.isEmpty() ? 0 : ids.getFirst();
        return new ArchiveOwner(clusterId(target, tail), archiveId);
    }

    private static long clusterId(ArchiveTarget target, ArchiveTail tail) throws IOException {
        ArchivedSnapshot snapshot = tail.newestSnapshot();
        if (snapshot == null) {
            ArchivedChunk chunk = tail.lastChunk();
            return chunk == null ? 0 : ChunkFormat.clusterId(target, chunk);
        }
        try (InputStream in = target.read(snapshot.name())) {
            return new BackupReader(new StreamBytes(in), snapshot.sizeBytes()).clusterId();
        } catch (BackupException e) {
            throw ArchiveException.damaged(target, snapshot.name(), e.sentence() + "; move it out of the archive");
        }
    }

    /// Returns false if the archive has an owner already.
    public boolean create(ArchiveTarget target) throws IOException {
        return target.create(NAME, encode().getBytes(US_ASCII));
    }

    String encode() {
        return "raftd archive\nformat " + FORMAT + "\ncluster " + hex(clusterId) + "\nid " + hex(archiveId) + "\n";
    }
}
