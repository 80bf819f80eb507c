package dev.raftd.server.archive;

import static dev.raftd.server.archive.ArchiveNames.hex;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.raftd.server.archive.ArchiveException.ArchiveFault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The content of the file `owner`.
///
/// @param archiveId random, so that a writer notices if the archive is replaced by another one
public record ArchiveOwner(long clusterId, long archiveId) {
    public static final String NAME = "owner";
    private static final int FORMAT = 1;
    private static final int BYTES_MAX = 4096;
    private static final Pattern HEAD = Pattern.compile("raftd archive\nformat (\\d{1,9})\n");
    private static final Pattern BODY = ArchiveNames.pattern("cluster H\nid H\n");

    /// Returns null if there is no such file.
    ///
    /// @throws ArchiveException DAMAGED, NEWER_FORMAT
    public static @Nullable ArchiveOwner read(ArchiveTarget target) throws IOException {
        String text;
        try (InputStream in = target.read(NAME)) {
            text = new String(in.readNBytes(BYTES_MAX), US_ASCII);
        } catch (NoSuchFileException e) {
            return null;
        }
        Matcher head = HEAD.matcher(text);
        if (!head.lookingAt()) {
            throw ArchiveException.damaged(target, NAME, "it does not start with the line 'raftd archive' and a format");
        }
        if (Integer.parseInt(head.group(1)) > FORMAT) {
            throw new ArchiveException(ArchiveFault.NEWER_FORMAT, "the archive " + target.location() + " has format " + head.group(1)
                    + ", but this raftd supports format " + FORMAT + "; use a newer raftd");
        }
        Matcher body = BODY.matcher(text.substring(head.end()));
        if (!body.matches()) {
            throw ArchiveException.damaged(target, NAME, "it does not name a cluster and an id");
        }
        return new ArchiveOwner(hex(body, 1), hex(body, 2));
    }

    /// Returns false if the archive has an owner already.
    public boolean create(ArchiveTarget target) throws IOException {
        String text = "raftd archive\nformat " + FORMAT + "\ncluster " + hex(clusterId) + "\nid " + hex(archiveId) + "\n";
        return target.create(NAME, text.getBytes(US_ASCII));
    }
}
