package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.scenarios.CopyScene.propose;
import static dev.raftd.simulation.scenarios.CopyScene.status;
import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.api.Bytes;
import dev.raftd.api.ErrorCode;
import dev.raftd.api.FollowStatus;
import dev.raftd.server.base.reply.Failure;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.deployment.FullDaemon;
import dev.raftd.simulation.deployment.SimCopy;
import dev.raftd.simulation.deployment.SimSource;
import dev.raftd.simulation.deployment.SimSource.MemberCondition;
import dev.raftd.simulation.deployment.SourceHistory;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// Simulates three members with `--follow` and `--self-repair` from their import to their promotion. They crash, lose volumes and change
/// leaders in every state, while the source's members fail and, at last, the source loses its history.
///
/// | invariant | meaning |
/// |---|---|
/// | `ONE_IMPORT` | no member imports the source beside an existing copy |
/// | `SAME_KEYS`, `SAME_HISTORY` | at every step, a member has the keys of a revision of the source, and compacts only as the source did |
/// | `LEASE_OF_KEY` | the lease of every key exists |
/// | `FRESH_READ` | a linearizable read has every write that the source had completed, and no other |
/// | `KNOWN_USERS` | no revision and no linearizable read is newer than the copy's users, unless the source was open to all since |
/// | `TRUE_LAG` | the reported lag is not less than the real one, apart from the time to notice it |
/// | `NEEDLESS_STOP` | the copy stops only if the source no longer has its history |
/// | `STOPS` | in that case, it does stop |
/// | `OUTDATED` | a member reports its store as outdated exactly while the copy is stopped |
/// | `CATCHES_UP` | once the faults end, keys, compaction, leases and users are equal, and a verification says so |
/// | `ONE_WRITER` | a source that answers prevents the promotion |
/// | `PROMOTION` | a promoted copy is beyond all revisions of the source, accepts writes, and lets its leases expire |
public final class FollowSimulation {
    private final CopyScene scene;
    private final Deployment cluster;
    private final World world;
    private final SimCopy copy;
    private final SimSource source;
    private final SourceClients clients;
    private final SeededRandom random;
    private boolean isWriting = true;
    private boolean isPromoting;

    private FollowSimulation(CopyScene scene) {
        this.scene = scene;
        cluster = scene.cluster;
        world = scene.world;
        copy = scene.copy;
        source = scene.source;
        random = scene.random;
        clients = new SourceClients(world.random.fork("clients"));
    }

    public static SimulationResult run(long seed) {
        return CopyScene.run(seed, scene -> new FollowSimulation(scene)::play);
    }

    private void play() {
        write();
        scene.pass(random.between(0, 5 * SECOND));
        useCopy();
        scene.disturb();
        catchUp();
        if (random.percent(50)) {
            cluster.machines.get(random.percent(50) ? 0 : random.below(3)).replaceVolume(new SimDisk());
            world.coverage.hit("volume lost");
        }
        scene.disturb();
        catchUp();
        if (random.percent(75)) {
            loseHistory();
        }
        promote();
    }

    // the source's clients, and those of the copy

    private void write() {
        for (int left = isWriting ? 1 + random.below(4) : 0; left > 0; left--) {
            try (StoreView view = source.history().view()) {
                apply(clients.next(view, Math.max(1, copy.copiedRevision)));
            }
        }
        world.events.after(random.between(1, random.percent(3) ? 8 * SECOND : SECOND / 3), this::write);
    }

    private void apply(Command command) {
        source.history().apply(command, world.events.nowNanos());
    }

    private void useCopy() {
        List<SimProcess> running = cluster.running().stream().filter(member -> FullDaemon.driver(member).hasSource()).toList();
        cluster.running().stream().filter(member -> member.replica().recovered().isDone()).forEach(this::checkOutdated);
        if (!running.isEmpty() && !isPromoting) {
            SimProcess member = random.pick(running);
            if (random.percent(70)) {
                read(member);
            } else if (random.percent(90)) {
                try (StoreView view = member.replica().store()) {
                    propose(member, clients.next(view, view.revision()));
                }
            } else if (isWriting && source.condition(SimSource.URLS.get(1)) != MemberCondition.DAMAGED) {
                // not while the source rests, because it would hide what the polls and the watch overlook
                propose(member, new FollowCommand.RequestVerification());
            }
        }
        world.events.after(random.between(1, SECOND), this::useCopy);
    }

    /// The gate ends watches and fails the health checks for this reason.
    private void checkOutdated(SimProcess member) {
        FollowState follow = member.turns().store().follow();
        boolean isStopped = follow != null && follow.phase() == FollowState.Phase.STOPPED;
        Failure reason = member.replica().requests().outdatedReason();
        check(isStopped ? reason != null && reason.code() == ErrorCode.COPY_STOPPED : reason == null, "OUTDATED",
                member.node().name() + " has the state " + follow + ", but reports " + reason);
        if (isStopped) {
            world.coverage.hit("stopped copy is outdated");
        }
    }

    private void read(SimProcess member) {
        SourceHistory history = source.history();
        long completed = history.revision();
        SourceHistory.UserMark users = history.userMark();
        CopyScene.read(member, result -> {
            if (result instanceof Result.Ok<StoreView>(StoreView view)) {
                try (view) {
                    world.coverage.hit("read served");
                    check(isPromoting || !history.equals(source.history())
                            || (view.revision() >= completed && view.revision() <= history.revision()), "FRESH_READ",
                            "a read returns revision " + view.revision() + ", but the source went from " + completed + " to "
                                    + history.revision());
                    check(isPromoting || !history.equals(source.history()) || history.isProtectedBy(view, users), "KNOWN_USERS",
                            "a read is checked against the users of " + view.auth().revision() + ", but the source had " + users);
                }
            } else {
                world.coverage.hit("read refused");
            }
        });
    }

    // episodes

    private void catchUp() {
        scene.healSource();
        scene.healCopy();
        isWriting = false;
        scene.await("CATCHES_UP",
                () -> scene.all(this::equalsSource) && scene.leaders().anyMatch(leader -> !status(leader).needsAttention()));
        isWriting = true;
        // one damaged member of the source must not stop the copy
        if (random.percent(30)) {
            scene.await("CATCHES_UP", () -> scene.all(member -> !status(member).verifying()));
            source.set(SimSource.URLS.get(1), MemberCondition.DAMAGED);
        }
        check(verify().verdict().equals("equal"), "CATCHES_UP", "the verification does not find the copy equal");
        scene.await("CATCHES_UP", () -> scene.all(member -> !status(member).verifying()));
        scene.healSource();
    }

    private boolean equalsSource(SimProcess member) {
        try (StoreView own = member.replica().store(); StoreView original = source.history().view()) {
            // a compaction at revision 1 drops nothing, and no poll can see it
            return own.revision() == original.revision()
                    && Math.max(1, own.compactedRevision()) == Math.max(1, original.compactedRevision())
                    && leases(own).equals(leases(original)) && SourceHistory.users(own).equals(SourceHistory.users(original));
        }
    }

    private static List<Command.GrantLease> leases(StoreView view) {
        return view.leases().stream().map(lease -> new Command.GrantLease(lease.id(), lease.ttlSeconds())).toList();
    }

    private FollowStatus.VerifyResult verify() {
        SimProcess member = random.pick(cluster.running());
        long before = cluster.running().stream().mapToLong(each -> each.turns().store().appliedIndex()).max().orElseThrow();
        scene.request(member, new FollowCommand.RequestVerification(), "CATCHES_UP",
                () -> Stream.ofNullable(status(member).verification()).anyMatch(last -> last.request() > before));
        FollowStatus.VerifyResult result = Objects.requireNonNull(status(member).verification());
        world.coverage.hit("verdict: " + result.verdict());
        return result;
    }

    /// False if the hash proves nothing, because the source has no older keys.
    private boolean findsOtherHash() {
        SimSource.URLS.forEach(url -> source.set(url, MemberCondition.DAMAGED));
        FollowStatus.VerifyResult result = verify();
        boolean isFound = result.verdict().equals("different");
        check(isFound || result.detail().contains("an etcd without keys"), "STOPS", "the verification overlooks another hash");
        return isFound;
    }

    private void loseHistory() {
        copy.mayStop = true;
        if (!random.percent(15) || !findsOtherHash()) {
            SimSource.URLS.forEach(url -> source.set(url, MemberCondition.DOWN));
            isWriting = false;
            // the entries on their way are committed or lost by then
            scene.pass(10 * SECOND);
            breakHistory();
            scene.disturb();
        }
        scene.healSource();
        scene.healCopy();
        if (source.history().revision() == copy.copiedRevision) {
            // behind a watch that hangs, an idle source at the copy's revision looks unchanged
            apply(clients.uniquePut());
        }
        scene.await("STOPS", () -> scene.all(member -> status(member).state().equals(FollowStatus.STOPPED)));
        world.coverage.hit("stop: " + Objects.requireNonNull(status(cluster.running().getFirst()).problem()).replaceAll("\\d+|;.*", ""));
        scene.disturb();
        scene.healSource();
        scene.healCopy();
    }

    private void breakHistory() {
        long copied = copy.copiedRevision;
        long earlier = random.between(Math.max(1, copied - 5), copied - 1);
        long clusterId = source.history().clusterId;
        switch (random.below(4)) {
            case 0 -> source.restore(random.percent(50) ? copied : earlier, clusterId + 1);
            case 1 -> source.restore(earlier, clusterId);
            case 2 -> {
                source.restore(earlier, clusterId);
                putUpTo(copied + random.below(4));
            }
            default -> {
                putUpTo(copied + 1 + random.below(3));
                apply(new Command.Compact(source.history().revision()));
            }
        }
    }

    private void putUpTo(long revision) {
        while (source.history().revision() < revision) {
            apply(clients.uniquePut());
        }
    }

    private void promote() {
        boolean isSameCluster = source.history().clusterId == source.histories.getFirst().clusterId;
        check(objections() == (isSameCluster ? SimSource.URLS.size() : 0), "ONE_WRITER", "the check of the source is wrong");
        isWriting = false;
        SimSource.URLS.forEach(url -> source.set(url, MemberCondition.DOWN));
        check(objections() == 0, "PROMOTION", "a source that is down prevents the promotion");
        isPromoting = true;
        while (!scene.all(member -> status(member).state().equals(FollowStatus.PROMOTED))) {
            propose(random.pick(cluster.running()), new FollowCommand.Promote(FollowCommand.Promote.REVISIONS_DEFAULT));
            scene.pass(random.between(0, SECOND / 5));
            scene.disturbCopy();
            scene.pass(random.between(0, 3 * SECOND));
            scene.healNetwork();
            scene.healCopy();
        }
        // a driver that continued would find its source again
        scene.healSource();
        Bytes key = Bytes.utf8("promoted");
        scene.await("PROMOTION", () -> {
            cluster.running().forEach(member -> propose(member, Write.put(key, key)));
            return scene.all(member -> {
                try (StoreView view = member.replica().store()) {
                    return view.get(key) != null && view.compactedRevision() > source.history().revision()
                            && view.leases().stream().allMatch(Lease::isPlaceholder);
                }
            });
        });
    }

    private long objections() {
        SimProcess member = random.pick(cluster.running());
        return SimSource.URLS.stream().filter(url -> FullDaemon.driver(member).objectionToPromotion(url, false) != null).count();
    }
}
