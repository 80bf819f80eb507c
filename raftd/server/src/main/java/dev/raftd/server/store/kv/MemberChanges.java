package dev.raftd.server.store.kv;

import dev.raftd.raftpb.ConfChangeI;
import dev.raftd.raftpb.ConfChangeSingle;
import dev.raftd.raftpb.ConfChangeV2;

/// Applies a change of the configuration to the rows of the members; see [KvStore#applyConfChange].
final class MemberChanges {
    private final Contents contents;
    private Membership membership;

    MemberChanges(Contents contents, Membership before) {
        this.contents = contents;
        membership = before;
    }

    /// Returns the membership after the entry at `index`.
    Membership apply(ConfChangeI change, long index) {
        ConfChangeV2 v2 = change.asV2();
        if (v2.isLeaveJoint()) {
            membership.members().values().stream().filter(m -> m.plannedRole().equals(PlannedRole.LEAVES)).map(MemberInfo::id).toList()
                    .forEach(id -> remove(id, index));
        } else {
            MemberContext context = MemberContext.decode(change.context());
            v2.changes().forEach(single -> apply(single, context, v2.isEnterJoint(), index));
        }
        return membership;
    }

    private void apply(ConfChangeSingle single, MemberContext context, boolean joint, long index) {
        long id = single.nodeId();
        // the core ignores id 0, too
        if (id == 0) {
            return;
        }
        switch (single.type()) {
            case ADD_NODE -> put(id, context.peerUrl(), PlannedRole.STAYS);
            case ADD_LEARNER_NODE -> put(id, context.peerUrl(), context.plannedRole());
            case UPDATE_NODE -> updatePeerUrl(id, context.peerUrl());
            case REMOVE_NODE -> {
                if (joint) {
                    markLeaving(id);
                } else {
                    remove(id, index);
                }
            }
        }
    }

    /// A promotion contains no URL; the member keeps its current one.
    private void put(long id, String url, PlannedRole plannedRole) {
        MemberInfo known = membership.get(id);
        membership = membership.with(contents, known == null
                ? new MemberInfo(id, url, null, plannedRole, 0, "")
                : new MemberInfo(id, url.isEmpty() ? known.peerUrl() : url, known.clientUrls(), plannedRole, known.quotaBytes(),
                        known.name()));
    }

    private void updatePeerUrl(long id, String url) {
        MemberInfo known = membership.get(id);
        put(id, url, known == null ? PlannedRole.STAYS : known.plannedRole());
    }

    private void markLeaving(long id) {
        MemberInfo known = membership.get(id);
        if (known != null) {
            membership = membership.with(contents, known.with(PlannedRole.LEAVES));
        }
    }

    private void remove(long id, long index) {
        if (membership.get(id) != null) {
            membership = membership.without(contents, id, index);
        }
    }
}
