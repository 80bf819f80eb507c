package dev.raftd.server.replica;

import dev.raftd.MemberIds;
import dev.raftd.api.Alarm;
import dev.raftd.api.StatusResponse;
import dev.raftd.server.inspect.Alarms;
import dev.raftd.server.kv.MemberInfo;
import dev.raftd.server.membership.MemberView;
import dev.raftd.server.recovery.PrintedCommand;
import dev.raftd.server.statecheck.HashRing;
import dev.raftd.server.statecheck.LocalState;
import dev.raftd.server.statecheck.StateDifference;
import dev.raftd.server.storage.StorageException;
import dev.raftd.server.storage.Verdicts;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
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
    private final Alarms alarms;
    private final Consumer<SortedSet<Long>> onWrong;
    private final Verdicts verdicts;
    /// How this member's store differs from the majority's; null unless it does.
    private volatile @Nullable String verdict;
    private volatile boolean isStored;
    private volatile boolean hasLoggedFailure;
    private volatile long agreedIndex;

    /// @param onWrong called with the members of the majority if this member's store has diverged; may be called repeatedly
    StateComparison(StatusResponse.MemberIdentity self, Supplier<MemberView> view, HashRing hashes, Alarms alarms, Verdicts verdicts,
            Consumer<SortedSet<Long>> onWrong) {
        this.self = self;
        this.view = view;
        this.hashes = hashes;
        this.alarms = alarms;
        this.onWrong = onWrong;
        this.verdicts = verdicts;
        verdict = verdicts.read(Verdicts.Kind.STATE_DIFFERS);
        isStored = verdict != null;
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
        return verdict != null;
    }

    @Override
    public void storesAgree(long index) {
        agreedIndex = index;
        alarms.clear(StateDifference.CODE);
    }

    @Override
    public void storesDiffer(StateDifference difference) {
        Alarm alarm = difference.alarm(this::stepsToReplace);
        if (difference.isWrong(self.id())) {
            verdict = alarm.detail();
            onWrong.accept(difference.majority());
            keepVerdict();
        } else {
            alarms.raise(alarm);
        }
    }

    /// If this member's store is wrong, stores that verdict unless it is stored, and updates the alarm. Blocks only to store it.
    void keepVerdict() {
        String detail = verdict;
        if (detail == null) {
            return;
        }
        if (!isStored) {
            store(detail);
        }
        alarms.raise(new Alarm(StateDifference.CODE, detail, stepsToReplace(self.id())));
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

    private String stepsToReplace(long id) {
        MemberView now = view.get();
        MemberInfo member = now.store().members().get(id);
        if (member == null) {
            return "run 'raftctl why'";
        }
        long newId = 1;
        while (now.isMember(newId) || now.store().wasRemoved(newId)) {
            newId++;
        }
        String command = PrintedCommand.join("raftctl", "members", "replace", Long.toUnsignedString(id), newId + "=" + member.peerUrl());
        return "stop " + MemberIds.member(id) + ", run '" + command + "', and start the new member with the printed command and an empty "
                + "data directory; a member with --self-repair replaces itself";
    }

    /// The last index at which the stores of all reachable members were equal.
    long agreedIndex() {
        return agreedIndex;
    }
}
