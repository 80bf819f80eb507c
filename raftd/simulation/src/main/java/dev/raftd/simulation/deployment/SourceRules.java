package dev.raftd.simulation.deployment;

import dev.raftd.server.lifecycle.follow.SourceChanges.SourceAnswer;
import dev.raftd.server.lifecycle.follow.SourceChanges.SourceEffect;
import dev.raftd.server.lifecycle.follow.SourceChanges.SourceRefusal;
import dev.raftd.server.lifecycle.follow.SourceMember.SourceLease;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.StoreRefusal;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.simulation.world.RunParameters;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The alarms and the lease clock of a simulated etcd 3.5, through which all its changes pass.
public final class SourceRules {
    private final Supplier<SourceHistory> history;
    private final LongSupplier nanos;
    private final Set<Long> alarms = new TreeSet<>();
    private final Map<Long, Long> deadlineNanos = new TreeMap<>();
    private boolean isFenced;

    SourceRules(Supplier<SourceHistory> history, LongSupplier nanos) {
        this.history = history;
        this.nanos = nanos;
    }

    public SourceAnswer apply(Command command) {
        if (isFenced) {
            return new SourceRefusal(StoreRefusal.CORRUPT);
        }
        long before = history.get().revision();
        WriteResult result = history.get().apply(command, nanos.getAsLong());
        if (result instanceof WriteResult.WriteRefused refused) {
            return new SourceRefusal(refused.refusal());
        }
        long seconds = 0;
        if (command instanceof Command.GrantLease grant) {
            deadlineNanos.remove(grant.id());
            seconds = renew(grant.id());
        }
        return new SourceEffect(result.revision(), result.revision() > before,
                !(result instanceof WriteResult.Applied applied) || applied.succeeded(), seconds);
    }

    /// The member ids of the CORRUPT alarms.
    public List<Long> alarms() {
        return List.copyOf(alarms);
    }

    /// Only the first alarm fences, and only clearing the last one lifts the fence.
    public void setAlarm(long id, boolean isRaised) {
        boolean wasEmpty = alarms.isEmpty();
        var _ = isRaised ? alarms.add(id) : alarms.remove(id);
        isFenced = !alarms.isEmpty() && (isFenced || wasEmpty);
    }

    public boolean isFenced() {
        return isFenced;
    }

    /// As a NOSPACE alarm that is raised and cleared does.
    public void breakFence() {
        isFenced = false;
    }

    SourceLease lease(long id) {
        try (StoreView view = history.get().view()) {
            Lease lease = view.lease(id);
            return lease == null
                    ? new SourceLease(0, -1)
                    : new SourceLease(lease.ttlSeconds(), (deadline(lease) - nanos.getAsLong()) / RunParameters.SECOND);
        }
    }

    private long deadline(Lease lease) {
        return deadlineNanos.computeIfAbsent(lease.id(), _ -> nanos.getAsLong() + lease.ttlSeconds() * RunParameters.SECOND);
    }

    /// Returns the time to live; 0 if the lease is overdue or does not exist. A fence does not prevent it.
    public long renew(long id) {
        try (StoreView view = history.get().view()) {
            Lease lease = view.lease(id);
            if (lease == null || deadline(lease) < nanos.getAsLong()) {
                return 0;
            }
            deadlineNanos.put(id, nanos.getAsLong() + lease.ttlSeconds() * RunParameters.SECOND);
            return lease.ttlSeconds();
        }
    }

    public void expire() {
        try (StoreView view = history.get().view()) {
            view.leases().stream().filter(lease -> deadline(lease) < nanos.getAsLong())
                    .forEach(lease -> apply(new Command.RevokeLease(lease.id())));
        }
    }
}
