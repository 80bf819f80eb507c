package dev.raftd.server.store.kv;

import dev.raftd.Invariant;
import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.Ancestry.Tenure;
import dev.raftd.server.store.mvcc.Position;
import dev.raftd.server.store.mvcc.SnapshotLoader;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.Versions;
import dev.raftd.server.store.mvcc.View;
import java.util.EnumSet;
import java.util.List;

/// Derives the first store of a new cluster from a store of a former one. Equal arguments give equal stores, so each member of the new
/// cluster can do this by itself.
public final class FoundingStore {
    private FoundingStore() {}

    /// The former members count as removed, except those whose ids the founders keep.
    ///
    /// @param revisions     how far to advance the store's revision; the keys keep their revisions
    /// @param markCompacted whether to compact at the new revision, which ends every watch that resumes from an earlier one
    public static KvStore of(KvStore former, List<MemberInfo> founders, long revisions, boolean markCompacted) {
        return of(former, founders, revisions, markCompacted, true);
    }

    /// @param keepsFormerIds false to forget the former and the removed members
    public static KvStore of(KvStore former, List<MemberInfo> founders, long revisions, boolean markCompacted, boolean keepsFormerIds) {
        Invariant.check(revisions >= 0, "the revision must not be advanced by %d", revisions);
        Position before = former.publish().position();
        SnapshotLoader loader = new SnapshotLoader(before);
        try (StoreView store = former.view()) {
            copy(store.view(), loader);
        }
        Versions versions = loader.finish();
        replaceMembers(versions, founders, before.index(), keepsFormerIds);
        long revision = Math.addExact(before.revision(), revisions);
        long compacted = markCompacted ? revision : before.compacted();
        versions.compact(compacted, 0);
        KvStore unhashed = new KvStore(versions, new Position(before.index(), before.term(), revision, 0, compacted), loader.keysHash());
        unhashed.setAncestry(former.publish().ancestry().inheritedAt(new StorePoint(before.index(), before.revision())));
        long hash = StateHash.roll(before.hash(), before.index(), revision, unhashed.content(), 0);
        return new KvStore(versions, new Position(before.index(), before.term(), revision, hash, compacted), loader.keysHash())
                .attach(former.files());
    }

    /// Records that a store was replayed from a timeline of an archive. It must apply no further entries.
    public static void markReplayed(KvStore former, long timeline) {
        Tenure origin = new Tenure(timeline, 0, 0, new StorePoint(former.appliedIndex(), former.revision()), true);
        Ancestry known = former.publish().ancestry();
        former.setAncestry(new Ancestry(List.of(origin), known.losses(), known.archivedMillis()));
    }

    /// The new cluster is not a copy, even if the former one was.
    private static void copy(View view, SnapshotLoader loader) {
        for (SystemTable table : EnumSet.complementOf(EnumSet.of(SystemTable.FOLLOW, SystemTable.STAGED_EVENTS))) {
            view.rows(table, Bytes.EMPTY, row -> {
                loader.set(table, row.id(), row.row());
                return true;
            });
        }
        view.versions(Bytes.EMPTY, Bytes.EMPTY, version -> {
            loader.add(version);
            return true;
        });
    }

    private static void replaceMembers(Versions versions, List<MemberInfo> founders, long index, boolean keepsFormerIds) {
        Contents contents = new Contents(versions, 0);
        Membership membership;
        try (View view = versions.writerView()) {
            membership = Membership.of(view);
        }
        for (long id : List.copyOf(membership.members().keySet())) {
            membership = membership.without(contents, id, index);
        }
        if (!keepsFormerIds) {
            membership.removed().keySet().forEach(id -> contents.set(SystemTable.REMOVED, Contents.id(id), null));
        }
        for (MemberInfo founder : founders) {
            contents.set(SystemTable.REMOVED, Contents.id(founder.id()), null);
            membership = membership.with(contents, founder);
        }
    }
}
