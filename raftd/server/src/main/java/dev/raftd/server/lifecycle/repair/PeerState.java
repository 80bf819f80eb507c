package dev.raftd.server.lifecycle.repair;

import dev.raftd.api.Member;
import dev.raftd.server.lifecycle.incarnation.Incarnation;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a member tells a starting member about itself.
///
/// @param clusterId the cluster that it runs in or would found; 0 for none
/// @param members   the members in its store; empty unless it runs
/// @param known     the latest incarnation of the starting member that it has seen, null for none
/// @param acknowledgedIndex the last committed entry that the starting member has acknowledged to it; 0 unless it leads
/// @param isRemoved whether it has applied the starting member's removal
/// @param site      null if it is not known yet
/// @param tokenHash identifies the token in its settings; 0 unless it runs
public record PeerState(Phase phase, long clusterId, List<Member> members, @Nullable Incarnation known, long acknowledgedIndex,
        boolean isRemoved, @Nullable MemberSite site, long tokenHash) {
    public enum Phase {
        /// It has no data, and has never seen a cluster.
        EMPTY,
        /// It has stored that it is a founder, and has not started yet.
        FOUNDING,
        /// It has no usable data, but knows that a cluster exists or existed.
        LOST,
        RUNNING
    }

    public PeerState {
        Objects.requireNonNull(phase);
        members = List.copyOf(members);
    }

    public PeerState(Phase phase, long clusterId, List<Member> members, @Nullable Incarnation known, long acknowledgedIndex) {
        this(phase, clusterId, members, known, acknowledgedIndex, false);
    }

    public PeerState(Phase phase, long clusterId, List<Member> members, @Nullable Incarnation known, long acknowledgedIndex,
            boolean isRemoved) {
        this(phase, clusterId, members, known, acknowledgedIndex, isRemoved, null);
    }

    public PeerState(Phase phase, long clusterId, List<Member> members, @Nullable Incarnation known, long acknowledgedIndex,
            boolean isRemoved, @Nullable MemberSite site) {
        this(phase, clusterId, members, known, acknowledgedIndex, isRemoved, site, 0);
    }

    public PeerState withSite(@Nullable MemberSite newSite) {
        return new PeerState(phase, clusterId, members, known, acknowledgedIndex, isRemoved, newSite, tokenHash);
    }

    public PeerState withTokenHash(long hash) {
        return new PeerState(phase, clusterId, members, known, acknowledgedIndex, isRemoved, site, hash);
    }

    /// The peer URL of the leader that this member knows, null for none.
    public @Nullable String leaderUrl() {
        return members.stream().filter(Member::leader).map(Member::peerUrl).findFirst().orElse(null);
    }
}
