package dev.raftd.server.lifecycle.archive;

import dev.raftd.Invariant;
import dev.raftd.backup.BackupException;
import dev.raftd.backup.BackupReader;
import dev.raftd.server.lifecycle.archive.ArchiveTarget.StoredFile;
import dev.raftd.server.lifecycle.archive.TimelineTree.Ancestor;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Deletes the files that the retention period no longer needs. Confined to one thread.
final class ExpiredFiles {
    private static final int BATCH_FILES = 10_000;

    private final ArchiveTarget archive;
    private final ArchiveClaim claim;
    private final RetentionRules rules;
    private final DamagedFiles damaged;
    private RetentionRules.@Nullable Expiry completed;

    ExpiredFiles(ArchiveTarget archive, ArchiveClaim claim, RetentionRules rules, DamagedFiles damaged) {
        this.archive = archive;
        this.claim = claim;
        this.rules = rules;
        this.damaged = damaged;
    }

    /// The parameters are those of [RetentionRules#expiry].
    ///
    /// @throws ArchiveException DAMAGED, if a snapshot cannot replace the older files
    void delete(long reachedMillis, long ownIndex) throws IOException {
        ArchivedTimeline own = claim.proof().timeline();
        RetentionRules.Expiry expiry = rules.expiry(ArchiveNames.list(claim.files(), ArchiveNames.SNAPSHOTS, ArchivedSnapshot::parse),
                reachedMillis, ownIndex);
        if (expiry == null || expiry.equals(completed)) {
            return;
        }
        ArchivedSnapshot kept = expiry.kept();
        Invariant.check(
                kept != null && kept.index() == expiry.index()
                        && kept.time().latestMillis() <= reachedMillis - rules.retention().toMillis(),
                "the files up to entry %d expire without an old enough snapshot", expiry.index());
        checkOwnPast(expiry, ownIndex);
        Map<ArchivedTimeline, RetentionRules.Expiry> ancestors = expiredAncestors(own);
        if (!ancestors.isEmpty() || hasExpiredData(claim.files(), expiry)) {
            verify(own, expiry.kept());
        }
        deleteUpTo(claim.files(), expiry);
        for (Map.Entry<ArchivedTimeline, RetentionRules.Expiry> each : ancestors.entrySet()) {
            verify(each.getKey(), each.getValue().kept());
            deleteUpTo(each.getKey().filesIn(archive), each.getValue());
        }
        completed = expiry;
    }

    private Map<ArchivedTimeline, RetentionRules.Expiry> expiredAncestors(ArchivedTimeline own) throws IOException {
        Map<ArchivedTimeline, RetentionRules.Expiry> expired = new LinkedHashMap<>();
        List<Ancestor> lineage = claim.proof().tree().lineage(own, StorePoint.UNBOUNDED);
        for (int i = 1; i < lineage.size(); i++) {
            Ancestor ancestor = lineage.get(i);
            ArchiveTarget files = ancestor.timeline().filesIn(archive);
            RetentionRules.Expiry expiry = RetentionRules.ancestorExpiry(ArchiveTail.read(files), ancestor.limit(),
                    lineage.get(i - 1).timeline().startedMillis());
            if (expiry != null && hasExpiredData(files, expiry)) {
                checkOwnPast(expiry, ancestor.limit().index());
                expired.put(ancestor.timeline(), expiry);
            }
        }
        return expired;
    }

    private static void checkOwnPast(RetentionRules.Expiry expiry, long ownIndex) {
        Invariant.check(expiry.index() <= ownIndex, "the files up to entry %d expire, but the cluster's own past ends at %d",
                expiry.index(),
                ownIndex);
    }

    private static long lastSnapshotIndex(RetentionRules.Expiry expiry) {
        return expiry.kept() == null ? expiry.index() : expiry.index() - 1;
    }

    private static boolean hasExpiredData(ArchiveTarget files, RetentionRules.Expiry expiry) throws IOException {
        return !batch(files, ArchiveNames.SNAPSHOTS, ArchivedSnapshot::parse, each -> each.index() <= lastSnapshotIndex(expiry)).isEmpty()
                || !batch(files, ArchiveNames.CHANGES, ArchivedChunk::parse, each -> each.lastIndex() <= expiry.index()).isEmpty();
    }

    private void deleteUpTo(ArchiveTarget files, RetentionRules.Expiry expiry) throws IOException {
        // Snapshots go first. Otherwise an interruption would leave a snapshot whose chunks seem to be missing.
        deleteIn(files, ArchiveNames.SNAPSHOTS, ArchivedSnapshot::parse, each -> each.index() <= lastSnapshotIndex(expiry));
        deleteIn(files, ArchiveNames.CHANGES, ArchivedChunk::parse, each -> each.lastIndex() <= expiry.index());
        deleteIn(files, ArchiveNames.COMPLETE, CompletionMark::parse, each -> each.index() <= lastSnapshotIndex(expiry));
        deleteIn(files, ArchiveNames.GAPS, ArchiveGap::parse, each -> each.lastIndex() <= expiry.index());
    }

    private <T> void deleteIn(ArchiveTarget files, String folder, Function<StoredFile, @Nullable T> parser, Predicate<T> isExpired)
            throws IOException {
        List<String> names;
        do {
            names = batch(files, folder, parser, isExpired);
            claim.requireValid();
            TargetCall.deleteAll(files, names);
        } while (names.size() == BATCH_FILES);
        files.deleteUnfinished(folder);
    }

    /// The next expired files. Files with other names are not the archive's, and stay.
    private static <T> List<String> batch(ArchiveTarget files, String folder, Function<StoredFile, @Nullable T> parser,
            Predicate<T> isExpired) throws IOException {
        List<String> names = new ArrayList<>();
        files.list(folder, "", file -> {
            T parsed = parser.apply(file);
            return parsed == null || (isExpired.test(parsed) && names.add(file.name()) && names.size() < BATCH_FILES);
        });
        return names;
    }

    private void verify(ArchivedTimeline timeline, @Nullable ArchivedSnapshot snapshot) throws IOException {
        if (snapshot == null) {
            return;
        }
        damaged.requireAbsent(snapshot.name());
        String fault = faultOf(timeline, snapshot);
        if (fault != null) {
            ArchiveException damage = ArchiveException.damaged(archive, timeline.path(snapshot.name()),
                    fault + "; older files are kept until a later snapshot replaces them, or until you move this one away");
            damaged.add(snapshot.name(), damage);
            throw damage;
        }
    }

    private @Nullable String faultOf(ArchivedTimeline timeline, ArchivedSnapshot snapshot) throws IOException {
        try (InputStream in = archive.read(timeline.path(snapshot.name()))) {
            BackupReader reader = new BackupReader(new StreamBytes(in), snapshot.sizeBytes());
            while (reader.next() != null) {
                // reading verifies the checksums
            }
            return reader.clusterId() == timeline.clusterId() && reader.metadata().index() == snapshot.index()
                    ? null
                    : "it is not the snapshot in its name";
        } catch (BackupException e) {
            return e.sentence();
        }
    }
}
