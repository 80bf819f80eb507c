package dev.raftd.simulation.clients;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.CommandCodec.DecodedEntry;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.LimitCommand;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.RangeQuery;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.TimelineCommand;
import dev.raftd.server.store.kv.Write;
import dev.raftd.simulation.rules.ResponseRules;
import dev.raftd.simulation.rules.Rules;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Clients that own leases. Checks that a lease expires only after its time to live has passed without a renewal, that it always
/// expires eventually, and that it never lives again once a renewal has reported it gone.
public final class SimLeases implements ResponseRules {
    static final KeyRange KEYS = KeyRange.prefix(Bytes.utf8("leased/"));
    private static final int LEASES = 3;
    private static final int KEY_COUNT = 10;
    /// The last TTL is longer than any run.
    private static final List<Long> TTL_SECONDS = List.of(1L, 1L, 2L, 60L);
    private static final long LONG_SECONDS = 60;
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long ALIVE = Long.MAX_VALUE;

    /// A lease from its grant to its end, in virtual time.
    private static final class LeaseLifetime {
        final long id;
        final long ttlSeconds;
        final long grantIndex;
        final long grantedNanos;
        /// The time of the last renewal. The lease lasts at least its TTL from this time.
        long renewedNanos;
        long endedNanos = ALIVE;
        /// The clock rate of the leader that expired the lease; 0 if it has not expired.
        long leaderClockRate;
        /// When the lease ends on the checkpoints' clock; [#ALIVE] if it has no checkpoint.
        long checkpointEndMillis = ALIVE;

        LeaseLifetime(long id, long ttlSeconds, long grantIndex, long nowNanos) {
            this.id = id;
            this.grantIndex = grantIndex;
            this.ttlSeconds = ttlSeconds;
            grantedNanos = nowNanos;
            renewedNanos = nowNanos;
        }

        boolean isAlive() {
            return endedNanos == ALIVE;
        }
    }

    private final Rules rules;
    private final World world;
    private final SimRequests requests;
    private final SeededRandom random;
    /// The current lease for each id.
    private final TreeMap<Long, LeaseLifetime> current = new TreeMap<>();
    /// The previous lease for each id.
    private final TreeMap<Long, LeaseLifetime> previous = new TreeMap<>();
    private long checkpointClockMillis;

    SimLeases(World world, Rules rules, Requester root) {
        this.world = world;
        this.rules = rules;
        random = world.random.fork("leases");
        requests = new SimRequests(world, rules.stores, root, random);
    }

    void begin() {
        world.events.after(1 + random.exponential(Math.min(world.parameters.workload().thinkNanos(), SECOND_NANOS / 4)), this::act);
    }

    private void act() {
        if (world.haveFaultsEnded()) {
            return;
        }
        long id = 1 + random.below(LEASES);
        int kind = random.below(100);
        if (kind < 25) {
            requests.write(new Command.GrantLease(id, random.pick(TTL_SECONDS)), null, answer -> {});
        } else if (kind < 30) {
            requests.write(new Command.RevokeLease(id), null, answer -> world.coverage.hit("lease revoked"));
        } else if (kind < 65) {
            Bytes key = Bytes.utf8(KEYS.from() + "" + random.below(KEY_COUNT));
            Long lease = random.percent(10) ? (Long) 0L : (Long) id;
            List<Operation> operations = List.of(new Operation.Put(key, Bytes.EMPTY, lease, false), RangeQuery.of(KEYS).countOnly());
            requests.write(new Write(List.of(), operations, List.of()), null, answer -> {});
        } else {
            renewAnywhere(id);
        }
        begin();
    }

    /// Renews the lease at any member that believes it is the leader; there may be several.
    private void renewAnywhere(long id) {
        List<SimProcess> leaders = world.running().stream().filter(SimProcess::isLeader).toList();
        if (!leaders.isEmpty()) {
            renew(id, random.pick(leaders));
        }
    }

    /// Called when a leader appends an entry. If the entry expires a lease, sends a renewal that races with the commit.
    @Override
    public void proposed(SimProcess leader, Entry e) {
        if (e.type() == EntryType.NORMAL && !world.haveFaultsEnded()
                && CommandCodec.decode(e.data()) instanceof DecodedEntry.DecodedCommand d
                && d.proposal().command() instanceof Command.ExpireLease expire) {
            world.events.after(1_000, () -> renew(expire.id(), leader));
        }
    }

    private void renew(long id, SimProcess process) {
        if (!process.isServing()) {
            return;
        }
        if (process.node().isPaused()) {
            world.events.at(process.node().pausedUntilNanos(), () -> renew(id, process));
            return;
        }
        long sentNanos = world.events.nowNanos();
        process.requests().lease(id, true, (Result<@Nullable LeaseTime> answer) -> {
            if (answer instanceof Result.Ok<@Nullable LeaseTime> ok) {
                // check later, because the rules see newly committed entries only when this turn of the raft loop has ended
                boolean isRenewed = ok.value() != null;
                world.events.after(1_000, () -> checkRenewal(id, process, sentNanos, isRenewed));
            }
        });
        process.wakeLoop();
    }

    // checks

    private void checkRenewal(long id, SimProcess process, long sentNanos, boolean isRenewed) {
        LeaseLifetime currentLease = current.get(id);
        LeaseLifetime previousLease = previous.get(id);
        boolean currentWasAlive = currentLease != null && currentLease.endedNanos >= sentNanos;
        boolean previousWasAlive = previousLease != null && previousLease.endedNanos >= sentNanos;
        if (isRenewed) {
            world.coverage.hit("lease renewed");
            world.check(currentWasAlive || previousWasAlive, Rule.LEASE, "member %d renewed lease %d, which had ended", process.id(), id);
            if (currentLease != null && currentWasAlive && !previousWasAlive) {
                currentLease.renewedNanos = Math.max(currentLease.renewedNanos, sentNanos);
                requireFullTtl(currentLease);
                requireSafeCheckpoint(currentLease);
            }
        } else if (currentLease != null && currentLease.grantedNanos < sentNanos) {
            // until its end is committed, the next leader could renew the lease
            world.coverage.hit("lease reported gone");
            world.check(!currentLease.isAlive(), Rule.LEASE, "member %d reports lease %d as gone, but it has not ended", process.id(), id);
        }
    }

    private static boolean hasTtlElapsed(LeaseLifetime lifetime, long nowNanos, long clockRate) {
        return nowNanos - lifetime.renewedNanos >= lifetime.ttlSeconds * SECOND_NANOS / clockRate * 1000;
    }

    private void requireFullTtl(LeaseLifetime lifetime) {
        boolean endedByExpiry = !lifetime.isAlive() && lifetime.leaderClockRate > 0;
        world.check(!endedByExpiry || hasTtlElapsed(lifetime, lifetime.endedNanos, lifetime.leaderClockRate), Rule.LEASE,
                "lease %d with a TTL of %d s was renewed at %d ns, but expired at %d ns", lifetime.id, lifetime.ttlSeconds,
                lifetime.renewedNanos, lifetime.endedNanos);
    }

    @Override
    public void committed(Entry e, Command command) {
        switch (command) {
            case Command.GrantLease grant -> {
                LeaseLifetime replaced = current.put(grant.id(),
                        new LeaseLifetime(grant.id(), grant.ttlSeconds(), e.index(), world.events.nowNanos()));
                if (replaced != null) {
                    previous.put(grant.id(), replaced);
                }
            }
            case Command.RevokeLease revoke -> ended(revoke.id(), 0);
            case Command.ExpireLease expire -> {
                world.coverage.hit("lease expired");
                ended(expire.id(), world.node(rules.logs.leader(e.term())).clockRate());
            }
            case Command.CheckpointLeases checkpoint -> checkpointed(checkpoint);
            case AuthCommand _,LimitCommand _,TimelineCommand _,FollowCommand _ -> {}
            case Command.Compact c -> {}
            case Command.OpenSession s -> {}
            case Command.SetAlarm a -> {}
            case Command.Announce a -> {}
            case Write w -> {}
        }
    }

    private void checkpointed(Command.CheckpointLeases checkpoint) {
        checkpointClockMillis = checkpoint.clockMillis();
        for (LeaseLifetime lifetime : current.values()) {
            if (checkpoint.renewed().contains(lifetime.id)) {
                world.coverage.hit("lease checkpoint removed by a renewal");
                lifetime.checkpointEndMillis = ALIVE;
            }
            for (Command.CheckpointLeases.IdleLease idle : checkpoint.idle()) {
                if (idle.id() == lifetime.id && idle.grantIndex() == lifetime.grantIndex) {
                    world.coverage.hit("lease checkpoint written");
                    lifetime.checkpointEndMillis = idle.endMillis();
                }
            }
            requireSafeCheckpoint(lifetime);
        }
    }

    /// A leader that starts now must not let the lease expire early.
    private void requireSafeCheckpoint(LeaseLifetime lifetime) {
        if (lifetime.isAlive() && lifetime.checkpointEndMillis != ALIVE) {
            long rate = fastestClockRate();
            long remainingNanos = Math.max(0, lifetime.checkpointEndMillis - checkpointClockMillis) * RunParameters.MILLIS * 1_000 / rate;
            world.check(hasTtlElapsed(lifetime, world.events.nowNanos() + remainingNanos, rate), Rule.LEASE,
                    "lease %d with a TTL of %d s was renewed at %d ns, but its checkpoint leaves only %d ns", lifetime.id,
                    lifetime.ttlSeconds, lifetime.renewedNanos, remainingNanos);
        }
    }

    /// The time in a checkpoint may have been measured by any member.
    private long clockRate(LeaseLifetime lifetime, long leaderClockRate) {
        return lifetime.checkpointEndMillis == ALIVE ? leaderClockRate : fastestClockRate();
    }

    private long fastestClockRate() {
        return world.nodes.values().stream().mapToLong(SimNode::clockRate).max().orElseThrow();
    }

    private void ended(long id, long leaderClockRate) {
        LeaseLifetime lifetime = current.get(id);
        if (lifetime != null && lifetime.isAlive()) {
            lifetime.endedNanos = world.events.nowNanos();
            lifetime.leaderClockRate = leaderClockRate == 0 ? 0 : clockRate(lifetime, leaderClockRate);
            requireFullTtl(lifetime);
        }
    }

    /// Describes a lease that still exists although its clients have stopped; empty if there is none.
    public String findUnexpired() {
        Optional<LeaseLifetime> lifetime = current.values().stream().filter(l -> l.isAlive() && l.ttlSeconds < LONG_SECONDS).findFirst();
        return lifetime.map(l -> "lease " + l.id + " with a TTL of " + l.ttlSeconds + " s did not expire").orElse("");
    }

    /// Checks that a member's store has no keys attached to leases that have ended.
    @Override
    public void check(SimProcess process, StoreView store) {
        for (KeyValue kv : store.range(KEYS.from(), null, Integer.MAX_VALUE)) {
            world.check(kv.lease() == 0 || store.lease(kv.lease()) != null, Rule.LEASE,
                    "member %d has %s with lease %d, which has ended, at index %d", process.id(), kv.key(), kv.lease(),
                    store.appliedIndex());
        }
    }
}
