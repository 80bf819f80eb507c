package dev.raftd.server.lifecycle.restore;

import dev.raftd.api.PastChange;
import dev.raftd.api.PastChange.MissingRevisions;
import dev.raftd.raftpb.Entry;
import dev.raftd.server.lifecycle.archive.ArchivedSnapshot;
import dev.raftd.server.lifecycle.archive.ChunkCursor;
import dev.raftd.server.lifecycle.archive.CommitTime;
import dev.raftd.server.lifecycle.archive.RestorableRange;
import dev.raftd.server.lifecycle.archive.TimelineTree.Ancestor;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.ChangeQuery;
import dev.raftd.server.store.kv.ChangeQuery.ChangePosition;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry.DecodedCommand;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreObserver;
import dev.raftd.server.store.kv.StoreView;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Lists the changes between two revisions in one pass over an archive, along a timeline and its ancestors. It replays the entries, and
/// reads the replayed store's history after each chunk and before each compaction. Used once.
public final class ArchivedChanges {
    /// Receives the changes and the gaps between them, oldest first.
    public interface ChangeSink {
        void add(PastChange change);

        void lack(MissingRevisions missing);
    }

    /// The entry that has created the revisions up to one.
    private static final class CommittedEntry {
        private final CommitTime time;
        private @Nullable Entry entry;
        private @Nullable String user;

        CommittedEntry(@Nullable Entry entry, CommitTime time) {
            this.entry = entry;
            this.time = time;
        }

        /// Decodes the entry once, and only if one of its changes is listed.
        @Nullable
        String user() {
            if (entry != null && CommandCodec.decode(entry.data()) instanceof DecodedCommand command
                    && command.proposal().requester() instanceof Requester.User requester) {
                user = requester.name();
            }
            entry = null;
            return user;
        }
    }

    private final ChangeQuery query;
    private final long until;
    private final ChangeSink sink;
    /// By revision, for those that are applied but not listed.
    private final NavigableMap<Long, CommittedEntry> entries = new TreeMap<>();
    /// All changes up to this revision are listed or reported as missing; 0 until the oldest one is found.
    private long listed;

    /// @param since the revision after which the list starts; 0 for the oldest change in the archive
    public ArchivedChanges(ChangeQuery query, long since, long until, ChangeSink sink) {
        this.query = query;
        this.until = until;
        this.sink = sink;
        listed = since;
    }

    long until() {
        return until;
    }

    void read(ArchiveReader archive) throws RecoveryException {
        for (Ancestor ancestor : archive.lineage().reversed()) {
            TimelineReader timeline = archive.reader(ancestor.timeline());
            StorePoint limit = ancestor.limit().min(new StorePoint(Long.MAX_VALUE, until));
            for (RestorableRange range : timeline.catalog().ranges()) {
                long last = range.mayReachFurther() ? limit.revision() : Math.min(limit.revision(), range.lastRevision());
                if (last > listed && range.firstIndex() <= limit.index()) {
                    read(timeline, range, limit.min(new StorePoint(range.lastIndex(), Long.MAX_VALUE)));
                }
            }
        }
        skipTo(until);
    }

    private void read(TimelineReader timeline, RestorableRange range, StorePoint end) throws RecoveryException {
        ArchivedSnapshot base = TimelineReader.base(range, snapshot -> snapshot.revision() <= listed && snapshot.index() <= end.index());
        StorePoint branch = timeline.files().timeline().branch();
        if (listed > 0 && listed >= branch.revision() && base.index() == branch.index()) {
            // no entry lies between the parent's end and this snapshot, so a restore has skipped the revisions
            listed = Math.max(listed, Math.min(base.revision(), end.revision()));
        }
        while (base != null) {
            timeline.files().begin("loading revision " + base.revision(), base.sizeBytes());
            try (ArchiveReplay replay = timeline.load(base)) {
                base = replay(replay, timeline.files(), range.snapshots(), end);
            }
        }
    }

    /// The temporary file of a replay grows with every large value. So the replay ends at a later snapshot once loading that costs less
    /// than what was replayed.
    ///
    /// @return the snapshot from which to continue; null at the end
    private @Nullable ArchivedSnapshot replay(ArchiveReplay replay, ArchiveFiles files, List<ArchivedSnapshot> snapshots, StorePoint end)
            throws RecoveryException {
        follow(replay, end.revision());
        ChunkCursor chunks = files.chunks(replay.index(), end.index());
        files.begin("replaying from revision " + replay.revision(),
                ArchiveFiles.call(() -> chunks.bytesAhead(chunk -> chunk.revision() <= until)));
        long replayedBytes = 0;
        while (chunks.hasNext() && replay.revision() <= end.revision()) {
            ChunkCursor.ChunkContent content = files.read(chunks);
            replayedBytes += content.chunk().sizeBytes();
            ArchivedSnapshot next = nextBase(snapshots, replay.index(), replayedBytes);
            long lastIndex = next == null ? end.index() : Math.min(end.index(), next.index());
            replay.apply(content, () -> replay.index() >= lastIndex || replay.revision() > end.revision());
            // a copy of another cluster can add to its newest revision with the next entry
            list(replay.store().view(), Math.min(end.revision(), replay.revision() - 1));
            if (next != null && next.index() == replay.index() && replay.index() < end.index() && replay.revision() <= end.revision()) {
                return next;
            }
        }
        list(replay.store().view(), Math.min(end.revision(), replay.revision()));
        return null;
    }

    private static @Nullable ArchivedSnapshot nextBase(List<ArchivedSnapshot> snapshots, long afterIndex, long replayedBytes) {
        return snapshots.stream().filter(snapshot -> snapshot.index() > afterIndex).findFirst()
                .filter(snapshot -> snapshot.sizeBytes() < replayedBytes).orElse(null);
    }

    private void follow(ArchiveReplay replay, long lastRevision) {
        try (StoreView view = replay.store().view()) {
            skipTo(Math.min(view.compactedRevision(), lastRevision));
        }
        // a snapshot has the history since its last compaction, but not its times
        entries.putIfAbsent(replay.revision(), new CommittedEntry(null, CommitTime.NONE));
        replay.observe(entry -> entries.putIfAbsent(replay.revision(), new CommittedEntry(entry, replay.time())));
        replay.store().observe(new StoreObserver() {
            @Override
            public void compacting(StoreView before, long revision) {
                list(before, Math.min(revision, lastRevision));
            }

            @Override
            public void leaseGranted(Lease lease) {}

            @Override
            public void leaseEnded(long lease) {}
        });
    }

    /// Lists the changes up to a revision, and closes the view.
    private void list(StoreView view, long last) {
        try (view) {
            if (last <= listed) {
                return;
            }
            query.scan(view, ChangePosition.after(listed), last, version -> {
                Map.Entry<Long, CommittedEntry> found = entries.ceilingEntry(version.modRevision());
                sink.add(found == null
                        ? query.change(view, version, null, null)
                        : query.change(view, version, found.getValue().time.approximateMillis(), found.getValue().user()));
                return true;
            });
            listed = last;
            entries.headMap(last, true).clear();
        }
    }

    /// Whole steps of revisions have no changes, also if the archive lacks the snapshot of the restore that has skipped them.
    private void skipTo(long revision) {
        if (listed == 0 || revision <= listed) {
            return;
        }
        if ((revision - listed) % Ancestry.REVISION_STEP != 0) {
            sink.lack(new MissingRevisions(listed, revision));
        }
        listed = revision;
    }
}
