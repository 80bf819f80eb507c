package dev.raftd.server.store.members;

import dev.raftd.api.Member;
import dev.raftd.api.Member.PendingRole;
import dev.raftd.api.MembersResponse;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.kv.PlannedRole;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The replica's published state. Immutable and replaced as a whole, so its parts are consistent.
///
/// @param reader      opens a view that is at least as new as `store`; the caller must close the view
/// @param conf        the configuration at the store's applied index
/// @param leader      0 for none
/// @param waitReasons for each member with a pending promotion, what it waits for; empty unless this member leads
public record MemberView(StoreState store, Supplier<StoreView> reader, ConfState conf, long leader, long term, StateType state,
        Map<Long, String> waitReasons) {
    public MemberView withStore(StoreState newStore, ConfState newConf) {
        return new MemberView(newStore, reader, newConf, leader, term, state, waitReasons);
    }

    public MemberView withLeader(long newLeader, long newTerm, StateType newState) {
        return new MemberView(store, reader, conf, newLeader, newTerm, newState, Map.of());
    }

    public MemberView withWaitReasons(Map<Long, String> newWaitReasons) {
        return new MemberView(store, reader, conf, leader, term, state, newWaitReasons);
    }

    public boolean leads() {
        return state == StateType.LEADER;
    }

    public boolean isLearner(long id) {
        return conf.learners().contains(id) || conf.learnersNext().contains(id);
    }

    public boolean isVoter(long id) {
        return conf.voters().contains(id) || conf.votersOutgoing().contains(id);
    }

    public boolean isMember(long id) {
        return isVoter(id) || isLearner(id);
    }

    /// The smallest id that a new member can get.
    public long unusedId() {
        long id = 1;
        while (isMember(id) || store.wasRemoved(id)) {
            id++;
        }
        return id;
    }

    public ServingRole servingRole(long self) {
        if (isVoter(self)) {
            return ServingRole.FULL;
        }
        MemberInfo info = store.members().get(self);
        if (info == null) {
            return ServingRole.CATCHING_UP;
        }
        if (!info.plannedRole().willBePromoted()) {
            return ServingRole.LEARNER;
        }
        return info.clientUrls() == null ? ServingRole.CATCHING_UP : ServingRole.FULL;
    }

    /// The members as an API response.
    public MembersResponse members(String clusterId) {
        return new MembersResponse(clusterId, store.appliedIndex(), members(), null);
    }

    public List<Member> members() {
        TreeSet<Long> ids = new TreeSet<>(Long::compareUnsigned);
        ids.addAll(conf.voters());
        ids.addAll(conf.votersOutgoing());
        ids.addAll(conf.learners());
        return ids.stream().map(this::member).toList();
    }

    private Member member(long id) {
        MemberInfo info = store.members().get(id);
        String peerUrl = info == null ? "" : info.peerUrl();
        return new Member(id, peerUrl, info == null ? null : info.clientUrl(), isLearner(id), leader == id,
                info == null ? null : pendingRole(info), info == null || info.name().isEmpty() ? null : info.name(),
                info == null ? List.of() : info.furtherClientUrls());
    }

    private @Nullable PendingRole pendingRole(MemberInfo info) {
        PlannedRole planned = info.plannedRole();
        if (planned.willBePromoted()) {
            return new PendingRole(PendingRole.VOTER, planned.member(), 0, waitReasons.get(info.id()));
        }
        PlannedRole replacement = PlannedRole.replaces(info.id());
        long replacedBy = store.members().values().stream().filter(m -> m.plannedRole().equals(replacement)).mapToLong(MemberInfo::id)
                .findFirst().orElse(0);
        boolean leaves = replacedBy != 0 || planned.equals(PlannedRole.LEAVES);
        return leaves ? new PendingRole(PendingRole.REMOVED, 0, replacedBy, null) : null;
    }

    @Nullable
    public String leaderPeerUrl() {
        MemberInfo info = store.members().get(leader);
        return info == null ? null : info.peerUrl();
    }

    /// The known client URLs of the members.
    public List<String> clientUrls() {
        return store.members().values().stream().map(MemberInfo::clientUrl).filter(Objects::nonNull).toList();
    }
}
