package dev.raftd.server.replica;

import dev.raftd.api.StatusResponse;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition.Diverged;
import dev.raftd.condition.MemberCondition.Replacement;
import dev.raftd.condition.MemberCondition.StoresDiffer;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.replica.statecheck.HashRing;
import dev.raftd.server.replica.statecheck.LocalState;
import dev.raftd.server.replica.statecheck.StateDifference;
import dev.raftd.server.store.kv.MemberInfo;
import dev.raftd.server.store.log.Verdicts;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connects the replica to the periodic comparison of the members' stores, and holds the results. Thread-safe.
final class StateComparison implements LocalState {
    private static final Logger LOG = LoggerFactory.getLogger(StateComparison.class);

    private final StatusResponse.MemberIdentity self;
    private final Supplier<MemberView> view;
    private final HashRing hashes;
    private final Conditions conditions;
    private final Verdicts verdicts;
    private volatile boolean isStored;
    private volatile boolean hasLoggedFailure;
    private volatile long agreedIndex;

    StateComparison(StatusResponse.MemberIdentity self, Supplier<MemberView> view, HashRing hashes, Conditions conditions,
            Verdicts verdicts) {
        this.self = self;
        this.view = view;
        this.hashes = hashes;
        this.conditions = conditions;
        this.verdicts = verdicts;
        String finding = verdicts.read(Verdicts.Kind.STATE_DIFFERS);
        if (finding != null) {
            isStored = true;
            conditions.raise(new Diverged(finding, List.of(), replacement(self.id())));
        }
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
        return conditions.has(Effects.DIVERGED);
    }

    @Override
    public void storesAgree(long index) {
        agreedIndex = index;
        conditions.clear(Effects.STORES_DIFFER);
    }

    @Override
    public void storesDiffer(StateDifference difference) {
        if (difference.isWrong(self.id())) {
            conditions.raise(new Diverged(difference.sentence(), List.copyOf(difference.majority()), replacement(self.id())));
            keepVerdict();
        } else {
            List<Long> minority = List.copyOf(difference.minority());
            conditions
                    .raise(new StoresDiffer(difference.sentence(), minority, minority.isEmpty() ? null : replacement(minority.getFirst())));
        }
    }

    /// If this member's store is wrong, stores that verdict unless it is stored, and updates the alarm. Blocks only to store it.
    void keepVerdict() {
        if (conditions.first(Effects.DIVERGED::equals) instanceof Diverged verdict) {
            if (!isStored) {
                store(verdict.finding());
            }
            conditions.raise(new Diverged(verdict.finding(), verdict.majority(), replacement(self.id())));
        }
    }

    /// A failure does not halt the member, because the next process would serve the wrong store.
    private void store(String detail) {
        try {
            verdicts.store(Verdicts.Kind.STATE_DIFFERS, detail);
            isStored = true;
        } catch (StorageException e) {
            if (!hasLoggedFailure) {
                hasLoggedFailure = true;
                LOG.error("{}; do not restart this member, because it could forget that its store differs", e.getMessage());
            }
        }
    }

    boolean isStored() {
        return isStored;
    }

    private @Nullable Replacement replacement(long id) {
        MemberView now = view.get();
        MemberInfo member = now.store().members().get(id);
        if (member == null) {
            return null;
        }
        return new Replacement(id, now.unusedId(), member.peerUrl());
    }

    /// The last index at which the stores of all reachable members were equal.
    long agreedIndex() {
        return agreedIndex;
    }
}
