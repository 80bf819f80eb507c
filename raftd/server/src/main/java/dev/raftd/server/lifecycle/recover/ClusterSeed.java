package dev.raftd.server.lifecycle.recover;

import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.lifecycle.recover.Founders.Founder;
import dev.raftd.server.store.kv.FoundingStore;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.log.Identity;
import java.util.ArrayList;
import java.util.List;

/// The contents of a founding member's data directory.
///
/// @param store the recovered store; its members are those of the new cluster
/// @param term  term of the last entry applied to the store; the new cluster's log starts after that entry
/// @param wasCopy whether the former cluster followed another one
record ClusterSeed(Identity identity, KvStore store, long term, boolean wasCopy) {
    private static final String DEFAULT_PEER_URL = "http://127.0.0.1:2380";
    private static final String ETCD_DEFAULT_PEER_URL = "http://localhost:2380";

    /// @param former the store of the former cluster
    static ClusterSeed of(KvStore former, long term, TargetDirectory target) {
        StoreState state = former.publish();
        List<MemberInfo> members = new ArrayList<>();
        for (Founder founder : target.founders().all()) {
            members.add(member(state, founder));
        }
        // Removed ids count towards the limit of repairs per hour, which would keep the other members out after a few restores.
        boolean keepsFormerIds = !target.founders().isSeed();
        KvStore store = FoundingStore.of(former, members, target.bump().revisions(), target.bump().markCompacted(), keepsFormerIds);
        return new ClusterSeed(new Identity(target.founders().self().id(), target.founders().clusterId().applyAsLong(store.hash())), store,
                term, state.isCopy());
    }

    private static MemberInfo member(StoreState former, Founder founder) {
        boolean isNamed = !founder.name().isEmpty();
        MemberInfo before = former.members().get(founder.id());
        String fallback = before != null ? before.peerUrl() : isNamed ? ETCD_DEFAULT_PEER_URL : DEFAULT_PEER_URL;
        return new MemberInfo(founder.id(), founder.peerUrl() != null ? founder.peerUrl() : fallback, null);
    }

    StoreState state() {
        return store.publish();
    }

    SnapshotMetadata metadata() {
        return new SnapshotMetadata(ConfState.of(List.copyOf(state().members().keySet())), store.appliedIndex(), term);
    }
}
