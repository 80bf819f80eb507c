package dev.raftd.server.archive;

import static dev.raftd.server.archive.ArchiveNames.hex;

import dev.raftd.raft.Storage;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.archive.ArchiveException.ArchiveFault;
import dev.raftd.server.archive.ArchiveTarget.StoredFile;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The proof that an archive belongs to this member's cluster. Nothing is written or deleted without one.
final class ArchiveClaim {
    private enum Agreement {
        SAME_ENTRIES,
        /// The log does not have the last chunk's entries, or the chunk cannot be read.
        UNKNOWN
    }

    /// The archive has the ids of this cluster, but contradicts its log.
    static final class OtherHistoryException extends IOException {
        private static final long serialVersionUID = 1L;

        OtherHistoryException(ArchiveException refusal) {
            super(refusal.getMessage(), refusal);
        }
    }

    private final ArchiveTarget target;
    private final ArchiveSource source;
    private final ArchiveOwner owner;
    private final ArchiveTail tail;
    private final List<CompletionMark> marks;
    /// Confined to the thread that writes chunks.
    private final Set<String> members;

    /// Checks an archive, or creates one if the target is empty.
    ///
    /// @throws ArchiveException OTHER_CLUSTER, DAMAGED, NEWER_FORMAT
    ArchiveClaim(ArchiveTarget target, ArchiveSource source) throws IOException {
        this.target = target;
        this.source = source;
        ArchiveOwner found = ArchiveOwner.read(target);
        if (found != null && found.clusterId() != source.clusterId()) {
            throw refusal("belongs to cluster " + hex(found.clusterId()) + ", but this is cluster " + hex(source.clusterId()));
        }
        members = new HashSet<>(ArchiveCatalog.list(target, ArchiveNames.MEMBERS, "", StoredFile::name));
        if (found != null && source.directoryIds().stream().noneMatch(id -> members.contains(memberName(found, id)))) {
            throw refusal("belongs to another cluster with the same id, which was founded or restored with the same options");
        }
        marks = ArchiveCatalog.list(target, ArchiveNames.COMPLETE, "", CompletionMark::parse);
        tail = ArchiveTail.read(target);
        if (found == null && tail.lastIndex() > 0) {
            requireOwnFiles();
        } else {
            compareWithLog();
        }
        owner = found != null ? found : new ArchiveOwner(source.clusterId(), new SecureRandom().nextLong());
        if (found == null) {
            target.createRoot();
        }
        // the members come first, so that a crash cannot leave an archive that no cluster may use
        registerMembers();
        if (found == null && !owner.create(target)) {
            throw new IOException("another member or cluster has just created the archive " + target.location());
        }
    }

    /// The file `owner` is missing, perhaps because the archive was emptied while a chunk was written.
    private void requireOwnFiles() throws IOException {
        boolean isKnown = source.directoryIds().stream().anyMatch(id -> members.stream().anyMatch(name -> name.endsWith("-" + hex(id))));
        if (compareWithLog() != Agreement.SAME_ENTRIES && !isKnown) {
            throw refusal("contains the files of an archive, but no file '" + ArchiveOwner.NAME + "'");
        }
    }

    /// Members that were all rolled back, or forced into a new cluster, have their old ids but write another history.
    private Agreement compareWithLog() throws IOException {
        long reached = Math.max(tail.lastIndex(), marks.isEmpty() ? 0 : marks.getLast().index());
        if (reached > source.applied().index() && !source.awaitCommitted()) {
            throw new IOException("cannot compare " + target.location() + " with the log, because no quorum answers; run 'raftctl why'");
        }
        if (reached > source.applied().index()) {
            throw otherHistory("reaches entry " + reached + ", but this cluster has only " + source.applied().index());
        }
        Storage log = source.log();
        ArchivedSnapshot snapshot = tail.newestSnapshot();
        if (snapshot != null && log.term(snapshot.index()) > 0 && log.term(snapshot.index()) != snapshot.term()) {
            throw otherHistory("has another entry " + snapshot.index() + " than this cluster");
        }
        ArchivedChunk chunk = tail.lastChunk();
        return chunk == null || chunk.lastIndex() < log.firstIndex() ? Agreement.UNKNOWN : compare(chunk, log);
    }

    private Agreement compare(ArchivedChunk chunk, Storage log) throws IOException {
        List<ArchivedEntry> archived;
        try {
            archived = ChunkFormat.read(target, source.clusterId(), chunk);
        } catch (ArchiveException damaged) {
            return Agreement.UNKNOWN;
        }
        long first = Math.max(chunk.firstIndex(), log.firstIndex());
        List<Entry> own = first > chunk.lastIndex() ? null : log.entries(first, chunk.lastIndex() + 1, chunk.sizeBytes());
        if (own == null) {
            return Agreement.UNKNOWN;
        }
        for (Entry entry : own) {
            if (!entry.equals(archived.get((int) (entry.index() - chunk.firstIndex())).entry())) {
                throw otherHistory("has another entry " + entry.index() + " than this cluster");
            }
        }
        return Agreement.SAME_ENTRIES;
    }

    private OtherHistoryException otherHistory(String difference) {
        return new OtherHistoryException(refusal(difference + ", which was rolled back or recovered from older data"));
    }

    private ArchiveException refusal(String reason) {
        return new ArchiveException(ArchiveFault.OTHER_CLUSTER,
                target.location() + " " + reason + "; it is left unchanged, so use another --backup-to, or move the archive away");
    }

    private static String memberName(ArchiveOwner owner, long directoryId) {
        return ArchiveNames.MEMBERS + "/" + hex(owner.archiveId()) + "-" + hex(directoryId);
    }

    /// Adds new members, so that the archive still knows the cluster when all the founders have been replaced.
    void registerMembers() throws IOException {
        for (long id : source.directoryIds()) {
            String name = memberName(owner, id);
            if (!members.contains(name)) {
                target.create(name, new byte[0]);
                members.add(name);
            }
        }
    }

    /// Whether the target still holds the archive that was checked. Thread-safe.
    boolean isValid() throws IOException {
        return owner.equals(ArchiveOwner.read(target));
    }

    /// The end of the archive when it was checked.
    ArchiveTail tail() {
        return tail;
    }

    /// The marks when the archive was checked, by index.
    List<CompletionMark> marks() {
        return marks;
    }

    /// The last mark that is not ahead of the files.
    @Nullable
    CompletionMark lastMark() {
        return marks.stream().filter(mark -> mark.index() <= tail.lastIndex()).reduce((_, later) -> later).orElse(null);
    }
}
