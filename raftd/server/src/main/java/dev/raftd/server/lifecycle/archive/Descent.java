package dev.raftd.server.lifecycle.archive;

import static dev.raftd.server.lifecycle.archive.ArchiveNames.hex;

import dev.raftd.raftpb.Entry;
import dev.raftd.server.lifecycle.archive.ArchiveException.ArchiveFault;
import dev.raftd.server.lifecycle.archive.ArchiveSource.AppliedState;
import dev.raftd.server.lifecycle.archive.TimelineRules.Agreement;
import dev.raftd.server.lifecycle.archive.TimelineTree.Ancestor;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.Ancestry.Tenure;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// How a running cluster relates to an archive. Gathers the facts on which the [TimelineRules] decide.
public final class Descent {
    private final ArchiveTarget target;
    private final ArchiveSource source;
    private final TimelineTree tree;
    private final ArchivedTimeline home;

    /// @throws ArchiveException OTHER_CLUSTER, if the cluster descends from no timeline
    public Descent(ArchiveTarget target, ArchiveSource source, TimelineTree tree) throws IOException {
        this.target = target;
        this.source = source;
        this.tree = tree;
        ArchivedTimeline found = rules().home(tree.timelines(), Set.of());
        found = found != null ? found : rules().home(tree.timelines(), registered());
        if (found == null) {
            throw refusal();
        }
        home = found;
    }

    TimelineRules rules() {
        return new TimelineRules(source.clusterId(), source.ancestry());
    }

    private Set<Long> registered() throws IOException {
        Set<Long> registered = new HashSet<>();
        for (ArchivedTimeline timeline : tree.timelines()) {
            List<String> members = timeline.memberNames(target);
            // emptying an archive while a chunk is being written leaves only that chunk
            boolean isRemnant = tree.ownerText() == null && timeline.isFirst() && members.isEmpty()
                    && agreement(target, ArchiveTail.read(target)) == Agreement.SAME;
            if (isRemnant || source.directoryIds().stream().map(timeline::memberName).anyMatch(members::contains)) {
                registered.add(timeline.id());
            }
        }
        return registered;
    }

    private ArchiveException refusal() {
        String owner = tree.timelines().stream().anyMatch(timeline -> timeline.clusterId() == source.clusterId())
                ? "another cluster with the same id, which was founded with the same options"
                : "cluster " + hex(tree.timelines().getLast().clusterId()) + ", but this is cluster " + hex(source.clusterId());
        return new ArchiveException(ArchiveFault.OTHER_CLUSTER, target.location() + " belongs to " + owner
                + "; to get its data back, use 'raftd restore', and otherwise use another --backup-to, or move the archive away");
    }

    /// The timeline that the cluster writes, or from which it must branch.
    public ArchivedTimeline home() {
        return home;
    }

    /// The part of the home timeline that is the cluster's own history. Needs a quorum.
    public Ancestor ownPast() throws IOException {
        TimelineRules.Verdict verdict = judge(ArchiveTail.read(home.filesIn(target)));
        return new Ancestor(home, verdict.branch() == null ? StorePoint.UNBOUNDED : verdict.shared());
    }

    /// The order matters: the marks then cover the tail, and the store has every entry and tenure of its own cluster that they show.
    TimelineRules.Verdict judge(ArchiveTail tail) throws IOException {
        ArchiveTarget files = home.filesIn(target);
        List<TenureMark> marks = TenureMark.since(files, oldestTerm(source.ancestry()));
        requireQuorum(target, source);
        TimelineRules rules = rules();
        marks.removeIf(mark -> mark.term() < oldestTerm(rules.ancestry()));
        StorePoint end = new StorePoint(tail.reachedIndex(), tail.last().revision());
        Agreement agreement = agreement(files, tail);
        StorePoint agreed = switch (agreement) {
            case SAME -> end;
            case DIFFERENT -> lastEqualHash(files, tail);
            case UNKNOWN -> StorePoint.ORIGIN;
        };
        return rules.judge(home, new TimelineRules.Findings(end, marks, agreement, agreed));
    }

    private long oldestTerm(Ancestry ancestry) {
        return ancestry.tenuresIn(home.id()).stream().mapToLong(Tenure::term).min().orElse(0);
    }

    static void requireQuorum(ArchiveTarget target, ArchiveSource source) throws IOException {
        if (!source.awaitCommitted()) {
            throw new IOException("cannot compare " + target.location() + " with the log, because no quorum answers; run 'raftctl why'");
        }
    }

    private Agreement agreement(ArchiveTarget files, ArchiveTail tail) throws IOException {
        AppliedState last = tail.last();
        if (tail.reachedIndex() > source.applied().index()) {
            return Agreement.DIFFERENT;
        }
        long hash = source.hashAt(last.index());
        if (last.index() == 0 || (hash != 0 && last.hash() != 0)) {
            return last.index() == 0 || hash == last.hash() ? Agreement.SAME : Agreement.DIFFERENT;
        }
        ArchivedChunk chunk = tail.lastChunk();
        return chunk == null ? Agreement.UNKNOWN : compareEntries(files, chunk);
    }

    private Agreement compareEntries(ArchiveTarget files, ArchivedChunk chunk) throws IOException {
        long first = Math.max(chunk.firstIndex(), source.log().firstIndex());
        List<Entry> own = first > chunk.lastIndex() ? null : source.log().entries(first, chunk.lastIndex() + 1, chunk.sizeBytes());
        if (own == null) {
            return Agreement.UNKNOWN;
        }
        try {
            List<ArchivedEntry> archived = ChunkFormat.read(files, source.clusterId(), chunk);
            boolean isSame = own.stream().allMatch(entry -> entry.equals(archived.get((int) (entry.index() - chunk.firstIndex())).entry()));
            return isSame && own.getLast().index() == chunk.lastIndex() ? Agreement.SAME : Agreement.DIFFERENT;
        } catch (ArchiveException damaged) {
            return Agreement.UNKNOWN;
        }
    }

    /// A hash covers all earlier states, so the histories are equal up to this point.
    private StorePoint lastEqualHash(ArchiveTarget files, ArchiveTail tail) throws IOException {
        StorePoint[] agreed = {StorePoint.ORIGIN};
        for (ArchivedSnapshot snapshot : tail.snapshots()) {
            if (snapshot.hash() != 0 && snapshot.hash() == source.hashAt(snapshot.index())) {
                agreed[0] = new StorePoint(snapshot.index(), snapshot.revision());
            }
        }
        long from = Math.max(agreed[0].index(), source.log().firstIndex() - 1);
        long applied = source.applied().index();
        ArchiveNames.visit(files, ArchiveNames.CHANGES, from, ArchivedChunk::parse, chunk -> {
            if (chunk.hash() != 0 && chunk.hash() == source.hashAt(chunk.lastIndex())) {
                agreed[0] = new StorePoint(chunk.lastIndex(), chunk.revision());
            }
            return chunk.lastIndex() < applied;
        });
        return agreed[0];
    }
}
