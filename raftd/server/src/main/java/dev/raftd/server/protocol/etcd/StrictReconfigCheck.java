package dev.raftd.server.protocol.etcd;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.quorum.MajorityConfig;
import dev.raftd.server.protocol.grpc.GrpcException;
import java.util.List;

/// etcd's `--strict-reconfig-check`: rejects membership changes unless enough voters have been connected to this member for five seconds.
final class StrictReconfigCheck {
    private static final long STABLE_MILLIS = 5_000;

    private final EtcdServices.LocalMember self;
    private final boolean enabled;

    StrictReconfigCheck(EtcdServices.LocalMember self, boolean enabled) {
        this.self = self;
        this.enabled = enabled;
    }

    static List<Long> voters(MembersResponse members) {
        return members.members().stream().filter(m -> !m.learner()).map(Member::id).toList();
    }

    /// The connected voters must be a quorum of the larger cluster. As in etcd, this also applies to a new learner, and a single voter
    /// can always grow.
    void checkAdd(MembersResponse members, boolean learner) throws GrpcException {
        List<Long> voters = voters(members);
        int quorum = MajorityConfig.quorum(voters.size() + 1);
        if (enabled && voters.size() > 1 && voters.stream().filter(this::isStable).count() < quorum) {
            throw EtcdErrors.exception(!learner && started(members, 0) < quorum ? EtcdErrors.NOT_ENOUGH_MEMBERS : EtcdErrors.UNHEALTHY);
        }
    }

    /// Removing a learner or a disconnected voter cannot break the quorum. The leader's own rules reject the removal of the only voter.
    void checkRemove(long id, MembersResponse members) throws GrpcException {
        List<Long> voters = voters(members);
        boolean isConnected = id == self.id() || self.connectedMillis().applyAsLong(id) >= 0;
        if (!enabled || !voters.contains(id) || !isConnected || voters.size() == 1) {
            return;
        }
        long remaining = voters.stream().filter(this::isStable).count() - 1;
        int quorum = (voters.size() - 1) / 2 + 1;
        if (remaining < quorum) {
            throw EtcdErrors.exception(started(members, id) < quorum ? EtcdErrors.NOT_ENOUGH_MEMBERS : EtcdErrors.UNHEALTHY);
        }
    }

    /// The number of voters that have run at least once.
    ///
    /// @param except a member that does not count, 0 for none
    private static long started(MembersResponse members, long except) {
        return members.members().stream().filter(m -> !m.learner() && m.clientUrl() != null && m.id() != except).count();
    }

    private boolean isStable(long id) {
        return id == self.id() || self.connectedMillis().applyAsLong(id) >= STABLE_MILLIS;
    }
}
