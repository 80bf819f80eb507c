package dev.raftd.server.lifecycle.archive;

import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.Ancestry.Tenure;
import dev.raftd.server.store.kv.TimelineCommand;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The right of one leader to append to a timeline. Nothing is written there or deleted without one.
final class ArchiveClaim {
    /// The archive when it was checked.
    ///
    /// @param shared see [TenureMark#shared]
    record Proof(TimelineTree tree, ArchivedTimeline timeline, ArchiveTail tail, StorePoint shared) {}

    private final ArchiveTarget archive;
    private final ArchiveTarget files;
    private final ArchiveSource source;
    private final Proof proof;
    private final TimelineCommand.BeginTenure begin;
    /// Confined to the thread that writes chunks.
    private final Set<String> members;
    /// Null until [#register] has succeeded.
    private volatile @Nullable Tenure tenure;

    ArchiveClaim(ArchiveTarget archive, ArchiveSource source, Proof proof, TimelineCommand.BeginTenure begin) throws IOException {
        this.archive = archive;
        this.source = source;
        this.proof = proof;
        this.begin = begin;
        files = proof.timeline.filesIn(archive);
        members = new HashSet<>(proof.timeline.memberNames(archive));
        members.addAll(proof.timeline.placeNames(archive));
    }

    /// Must succeed before each round of writing. Begins the tenure, and adds new members, so that the
    /// archive still knows the cluster when all the founders have been replaced.
    void register(Set<String> placeNames) throws IOException {
        if (tenure == null) {
            tenure = beginTenure();
        }
        for (String name : Stream.concat(source.directoryIds().stream().map(proof.timeline::memberName), placeNames.stream()).toList()) {
            if (!members.contains(name)) {
                files.create(name, new byte[0]);
                members.add(name);
            }
        }
    }

    private Tenure beginTenure() throws IOException {
        if (source.ancestry().tenure(begin.timeline(), term()) == null) {
            source.commit(begin);
        }
        Tenure begun = source.ancestry().tenure(begin.timeline(), term());
        if (begun == null) {
            throw new IOException("the leader has changed");
        }
        if (TenureMark.since(files, term()).stream().noneMatch(mark -> mark.id() == begun.id())) {
            files.create(new TenureMark(term(), begun.id(), proof.shared).name(), new byte[0]);
        }
        return begun;
    }

    /// Tests the target by creating an empty file again. Call it after [#register].
    boolean targetReplacesFiles() throws IOException {
        return files.create(proof.timeline.memberName(Collections.min(source.directoryIds())), new byte[0]);
    }

    /// Whether the target still holds the archive that was checked, and no other leader has taken over. Thread-safe.
    boolean isValid() throws IOException {
        Tenure own = tenure;
        return Objects.equals(proof.tree.ownerText(), ArchiveOwner.text(archive))
                && (own == null
                        || TenureMark.since(files, term()).stream().map(TenureMark::id).distinct().toList().equals(List.of(own.id())));
    }

    void requireValid() throws IOException {
        if (!isValid()) {
            throw new IOException("the archive " + archive.location() + " was removed, replaced, or taken over by another leader");
        }
    }

    /// Whether the cluster had begun to write the timeline before this claim.
    boolean continuesTimeline() {
        return source.ancestry().tenuresIn(begin.timeline()).stream().anyMatch(earlier -> earlier.id() != begin.id());
    }

    long term() {
        return begin.term();
    }

    /// The files of the timeline.
    ArchiveTarget files() {
        return files;
    }

    Proof proof() {
        return proof;
    }
}
