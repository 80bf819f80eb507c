package dev.raftd.simulation.deployment;

import static dev.raftd.simulation.world.BrokenInvariant.check;

import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.lifecycle.follow.CopyClock;
import dev.raftd.server.lifecycle.follow.CopyDriver;
import dev.raftd.server.lifecycle.follow.CopySettings;
import dev.raftd.server.lifecycle.recover.CopyImport;
import dev.raftd.server.lifecycle.recover.Founders;
import dev.raftd.server.lifecycle.recover.RecoveryException;
import dev.raftd.server.lifecycle.recover.TargetDirectory;
import dev.raftd.server.protocol.etcd.HashKv;
import dev.raftd.server.replica.FollowingReplica;
import dev.raftd.server.start.startup.StartPlan;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.log.DataDirRewrite;
import dev.raftd.server.store.log.Identity;
import dev.raftd.server.store.log.Verdicts;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.function.Consumer;

/// The source of a `FollowSimulation` or a `SwitchSimulation`, the threads with which each member follows it, and the invariants that hold at every step.
public final class SimCopy implements CopyClock {
    private static final long ANSWER_NANOS = 10 * RunParameters.MILLIS;

    public final SimSource source;
    /// The highest revision that a member has had before a promotion.
    public long copiedRevision;
    /// Whether the source has done something after which the copy may stop.
    public boolean mayStop;
    /// Sees each state of each member.
    public Consumer<SimProcess> onStep = _ -> {};
    private final Deployment cluster;
    private final World world;
    private final CopySettings settings;

    public SimCopy(Deployment cluster) {
        this.cluster = cluster;
        world = cluster.world;
        source = new SimSource(world, world.fibers::sleep);
        settings = new CopySettings(SimSource.URLS, new CopySettings.MemberLimits(1 << 20, 128, 0, false), HashKv::of,
                world.random.percent(50) ? 100 : CopySettings.PART_BYTES);
    }

    @Override
    public long now() {
        return world.events.nowNanos() / RunParameters.MILLIS;
    }

    @Override
    public long wall() {
        return world.wallClock().toEpochMilli();
    }

    @Override
    public void sleep(long millis) {
        world.fibers.sleep(millis * RunParameters.MILLIS);
    }

    /// Takes the snapshot now, and creates the data directory later.
    void importInto(SimNode machine, StartPlan.Import plan) throws RecoveryException {
        check(cluster.machines.stream().noneMatch(other -> DataDirRewrite.hasData(other.disk().copy())), "ONE_IMPORT",
                machine.name() + " imports the source, although a copy exists");
        KvStore snapshot = source.history().snapshot();
        FollowState.Contact contact = new FollowState.Contact(source.history().clusterId, SimSource.URLS, wall(), snapshot.revision(),
                wall());
        world.fibers.sleep(world.random.between(0, 3 * RunParameters.SECOND));
        long clusterId = world.random.between(100, Long.MAX_VALUE - 1);
        cluster.rules.beginHistory(clusterId);
        copiedRevision = snapshot.revision();
        Founders founder = Founders.alone(new Identity(plan.id(), clusterId), plan.peerUrl()).asSeed(clusterId);
        CopyImport.found(snapshot, contact, new TargetDirectory("", machine::disk, founder, new TargetDirectory.RevisionBump(0, false), ""),
                _ -> {});
        world.coverage.hit("import");
    }

    CopyDriver start(SimProcess member, Verdicts verdicts) {
        FollowingReplica host = new FollowingReplica(member.replica(), verdicts, answer -> {
            member.wakeLoop();
            while (!answer.isDone()) {
                world.fibers.sleep(ANSWER_NANOS);
            }
        });
        CopyDriver driver = new CopyDriver(settings, host, source, this, _ -> {});
        world.fibers.repeat(member, driver.tasks(), driver::hasSource);
        return driver;
    }

    /// @param hasApplied whether the member's store has changed since the last call
    void observe(SimProcess member, boolean hasApplied) {
        onStep.accept(member);
        FollowState follow = member.turns().store().follow();
        if (!hasApplied || follow == null || !follow.isReadOnly()) {
            return;
        }
        try (StoreView view = member.replica().store()) {
            copiedRevision = Math.max(copiedRevision, view.revision());
            check(source.histories.stream().anyMatch(history -> history.contains(view)), "SAME_KEYS",
                    "the source never had the keys that the copy has at revision " + view.revision());
            check(source.histories.stream()
                    .anyMatch(history -> history.contains(view) && history.isProtectedBy(view, history.moment(view.revision()).users())),
                    "KNOWN_USERS", "the copy shows revision " + view.revision() + " with the older users of " + view.auth().revision());
            for (KeyValue kv : view.range(Bytes.EMPTY, null, Integer.MAX_VALUE)) {
                check(kv.lease() == 0 || view.lease(kv.lease()) != null, "LEASE_OF_KEY", "the lease of " + kv.key() + " is missing");
            }
            check(source.histories.stream().anyMatch(history -> history.compacted() >= view.compactedRevision()), "SAME_HISTORY",
                    "the copy is compacted at " + view.compactedRevision() + ", beyond the source");
        }
        check(follow.isFollowing() || mayStop, "NEEDLESS_STOP", "the copy has stopped: " + follow.stopReason());
    }
}
