package dev.raftd.server.replica;

import dev.raftd.api.StatusResponse;
import dev.raftd.server.inspect.Alarms;
import dev.raftd.server.membership.MemberView;
import dev.raftd.server.statecheck.HashRing;
import dev.raftd.server.statecheck.LocalState;
import dev.raftd.server.statecheck.StateDifference;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Connects the replica to the periodic comparison of the members' stores, and holds the results. Thread-safe.
final class StateComparison implements LocalState {
    private final StatusResponse.MemberIdentity self;
    private final Supplier<MemberView> view;
    private final HashRing hashes;
    private final Alarms alarms;
    private final Consumer<SortedSet<Long>> onWrong;
    private volatile boolean wrong;
    private volatile long agreedIndex;

    /// @param onWrong called with the members of the majority if this member's store has diverged; may be called repeatedly
    StateComparison(StatusResponse.MemberIdentity self, Supplier<MemberView> view, HashRing hashes, Alarms alarms,
            Consumer<SortedSet<Long>> onWrong) {
        this.self = self;
        this.view = view;
        this.hashes = hashes;
        this.alarms = alarms;
        this.onWrong = onWrong;
    }

    @Override
    public ComparedGroup group() {
        MemberView now = view.get();
        TreeMap<Long, String> others = new TreeMap<>(Long::compareUnsigned);
        now.store().members().forEach((id, member) -> others.put(id, member.peerUrl()));
        others.remove(self.id());
        return new ComparedGroup(self.id(), self.clusterId(), now.conf().voters(), now.conf().votersOutgoing(), others);
    }

    @Override
    public HashRing hashes() {
        return hashes;
    }

    @Override
    public boolean isWrong() {
        return wrong;
    }

    @Override
    public void storesAgree(long index) {
        agreedIndex = index;
        alarms.clear(StateDifference.CODE);
    }

    @Override
    public void storesDiffer(StateDifference difference) {
        alarms.raise(difference.alarm());
        if (difference.isWrong(self.id())) {
            wrong = true;
            onWrong.accept(difference.majority());
        }
    }

    /// The last index at which the stores of all reachable members were equal.
    long agreedIndex() {
        return agreedIndex;
    }
}
