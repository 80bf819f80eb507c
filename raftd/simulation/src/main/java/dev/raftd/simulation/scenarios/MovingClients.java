package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.scenarios.CopyScene.propose;
import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.api.Outcome;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.lease.LeaseClock.LeaseTime;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Operation;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.Requirement;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.kv.WriteResult;
import dev.raftd.simulation.deployment.FullDaemon;
import dev.raftd.simulation.deployment.SimSource;
import dev.raftd.simulation.deployment.SourceHistory;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The clients of a [SwitchSimulation], on the source and on the copy, and what they were promised.
final class MovingClients {
    /// The lease of a client that stays on the source. The clients of the copy use the ids above it.
    static final long FORGOTTEN_LEASE = 1L << 40;
    private static final long FORGOTTEN_SECONDS = 20;

    /// Whether some clients still write to the source.
    boolean usesSource = true;
    boolean usesCopy = true;
    boolean renewsOnSource;
    private final CopyScene scene;
    private final SeededRandom random;
    private final SourceClients direct;
    /// The revision of each acknowledged put, or 0 for one that was refused. No key is written twice.
    private final Map<Bytes, Long> answers = new TreeMap<>();
    /// The time until which a client relies on a lease.
    private final Map<Long, Long> promisedNanos = new TreeMap<>();
    /// The leases that the store has had, so that their absence means their end.
    private final Map<Long, Long> seenAtIndex = new TreeMap<>();
    private long acknowledgedRevision;
    private long serial;

    MovingClients(CopyScene scene) {
        this.scene = scene;
        random = scene.world.random.fork("moving");
        direct = new SourceClients(scene.world.random.fork("clients"));
    }

    private long now() {
        return scene.world.events.nowNanos();
    }

    void run() {
        scene.source.rules.expire();
        if (usesSource) {
            scene.source.otherCalls++;
            try (StoreView view = scene.source.history().view()) {
                Command command = direct.next(view, Math.max(1, scene.copy.copiedRevision));
                if (!(command instanceof Command.RevokeLease revoke && revoke.id() >= FORGOTTEN_LEASE)) {
                    scene.source.rules.apply(command);
                }
            }
        }
        if (renewsOnSource) {
            renewOnSource();
        }
        List<SimProcess> running = scene.cluster.running().stream().filter(member -> FullDaemon.driver(member).hasSource()).toList();
        if (usesCopy && !running.isEmpty()) {
            use(random.pick(running));
            intrude(random.pick(running));
        }
        scene.world.events.after(random.between(1, SECOND / 3), this::run);
    }

    private void renewOnSource() {
        if (SimSource.URLS.stream().anyMatch(url -> scene.source.condition(url) == SimSource.MemberCondition.WELL)) {
            scene.source.otherCalls++;
            if (!promisedNanos.containsKey(FORGOTTEN_LEASE)) {
                scene.source.rules.apply(new Command.GrantLease(FORGOTTEN_LEASE, FORGOTTEN_SECONDS));
            }
            promise(FORGOTTEN_LEASE, now(), scene.source.rules.renew(FORGOTTEN_LEASE));
        }
    }

    private void use(SimProcess member) {
        switch (random.below(12)) {
            case 0 -> grant(member);
            case 1, 2, 3 -> renew(member);
            case 4 -> read(member);
            // up to the source's revision, which the copy may lack
            case 5 -> propose(member, new Command.Compact(scene.source.history().revision() + 1 - random.below(3)));
            default -> put(member);
        }
    }

    /// Sends a write that the source forbids, if the copy's users still allow it.
    private void intrude(SimProcess member) {
        SourceHistory history = scene.source.history();
        SourceHistory.UserMark before = history.userMark();
        Write write = Write.put(Bytes.utf8("intruder-" + before.commands()), Bytes.EMPTY);
        try (StoreView own = member.replica().store(); StoreView original = history.view()) {
            String name = "user-" + random.below(2);
            Requester intruder = own.auth().isEnabled() ? new Requester.User(name, own.auth().revision()) : Requester.ANONYMOUS;
            if (!original.auth().isEnabled() || original.auth().isRoot(name) || own.authorize(intruder, Requirement.of(write)) != null) {
                return;
            }
            scene.world.coverage.hit("intruder");
            member.replica().requests().write(intruder, write, null, _ -> {
                try (StoreView after = history.view()) {
                    check(after.get(Bytes.utf8("intruder-" + before.commands())) == null
                            || !history.userMark().version().equals(before.version()), "NO_INTRUDER",
                            "the copy has forwarded a write of " + intruder + ", although the source had " + before);
                }
            });
        }
        member.wakeLoop();
    }

    private void put(SimProcess member) {
        Bytes key = Bytes.utf8("acknowledged-" + ++serial);
        Write write = new Write(List.of(),
                List.of(new Operation.Put(key, key), new Operation.Delete(KeyRange.of(Bytes.utf8("key-a")), true)), List.of());
        propose(member, write, result -> {
            switch (result) {
                case Result.Ok<CommandResult>(CommandResult done) -> acknowledge(member, key, done.result());
                case Result.Failed<CommandResult>(Failure failure) -> {
                    scene.world.coverage.hit("write: " + failure.code() + ", " + failure.outcome());
                    if (failure.outcome() == Outcome.NOT_APPLIED) {
                        answers.put(key, 0L);
                    }
                }
            }
        });
    }

    private void acknowledge(SimProcess member, Bytes key, WriteResult result) {
        long revision = result instanceof WriteResult.WriteRefused ? 0 : result.revision();
        answers.put(key, revision);
        acknowledgedRevision = Math.max(acknowledgedRevision, revision);
        scene.world.coverage.hit("write acknowledged: " + CopyScene.status(member).state());
        try (StoreView view = member.replica().store()) {
            checkAnswer(view, key, revision);
        }
    }

    private static void checkAnswer(StoreView view, Bytes key, long revision) {
        KeyValue kv = view.get(key);
        check((kv == null ? 0 : kv.modRevision()) == revision, "NO_LOST_WRITE",
                "the put of " + key + " was answered with revision " + revision + ", but the store has " + kv);
    }

    private void grant(SimProcess member) {
        Command.GrantLease grant = new Command.GrantLease(FORGOTTEN_LEASE + ++serial, 3 + random.below(8));
        long sentNanos = now();
        propose(member, grant, result -> {
            if (result instanceof Result.Ok<CommandResult>(CommandResult done) && done.result() instanceof WriteResult.Applied) {
                promise(grant.id(), sentNanos, grant.ttlSeconds());
            }
        });
    }

    @SuppressWarnings("NullAway") // it does not see that the type argument is nullable
    private void renew(SimProcess member) {
        List<Long> alive = promisedNanos.keySet().stream().filter(id -> id != FORGOTTEN_LEASE && isPromised(id)).limit(3).toList();
        if (alive.isEmpty()) {
            return;
        }
        long id = random.pick(alive);
        long sentNanos = now();
        SimProcess leader = scene.leaders().findFirst().orElse(member);
        leader.replica().requests().lease(id, true, result -> {
            if (result instanceof Result.Ok<LeaseTime>(LeaseTime time)) {
                check(time != null || !isPromised(id), "LEASE_KEPT", "lease " + id + " cannot be renewed");
                promise(id, sentNanos, time == null ? 0 : time.grantedSeconds());
            }
        });
        leader.wakeLoop();
    }

    private void promise(long lease, long sinceNanos, long seconds) {
        if (seconds > 0) {
            promisedNanos.merge(lease, sinceNanos + seconds * SECOND, Math::max);
        }
    }

    private boolean isPromised(long lease) {
        return promisedNanos.getOrDefault(lease, 0L) > now();
    }

    private void read(SimProcess member) {
        long completed = acknowledgedRevision;
        CopyScene.read(member, result -> {
            if (result instanceof Result.Ok<StoreView>(StoreView current)) {
                try (current) {
                    check(current.revision() >= completed, "FRESH_READ", "a read misses revision " + completed);
                }
            }
        });
    }

    /// Call it with the state of any member that has switched.
    void checkLeases(StoreView view) {
        for (long id : promisedNanos.keySet()) {
            if (view.lease(id) != null) {
                seenAtIndex.merge(id, view.appliedIndex(), Math::min);
            } else {
                check(!isPromised(id) || view.appliedIndex() < seenAtIndex.getOrDefault(id, Long.MAX_VALUE), "LEASE_KEPT",
                        "lease " + id + " has ended while its client relies on it");
            }
        }
    }

    /// Call it with a state that has everything.
    void checkWrites(StoreView view) {
        answers.forEach((key, revision) -> checkAnswer(view, key, revision));
        view.range(Bytes.utf8("acknowledged-"), null, Integer.MAX_VALUE)
                .forEach(kv -> check(kv.version() == 1, "AT_MOST_ONCE", "the put of " + kv.key() + " was applied twice"));
    }
}
