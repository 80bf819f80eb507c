package dev.raftd.server.etcd;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.server.http.GrpcException;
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

    /// As in etcd, this also applies to a new learner.
    void checkAdd(MembersResponse members) throws GrpcException {
        if (enabled && !voters(members).stream().allMatch(this::isStable)) {
            throw EtcdErrors.exception(EtcdErrors.UNHEALTHY);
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
            throw EtcdErrors.exception(EtcdErrors.UNHEALTHY);
        }
    }

    private boolean isStable(long id) {
        return id == self.id() || self.connectedMillis().applyAsLong(id) >= STABLE_MILLIS;
    }
}
