package dev.raftd.simulation;

import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.simulation.disk.SimDisk;
import org.jspecify.annotations.Nullable;

/// Runs the checks at the right times; each group of invariants has its own class.
final class Rules {
    private final World world;
    final LogRules logs;
    final DurabilityRules durability;
    final StoreRules stores;
    /// The check that is running, if any.
    @Nullable
    CatchUpCheck catchUp;
    private final ElectionRules elections;
    private final LongMap leaderHeardNanos = new LongMap();

    Rules(World world) {
        this.world = world;
        logs = new LogRules(world);
        durability = new DurabilityRules(world, logs);
        stores = new StoreRules(world);
        elections = new ElectionRules(world, durability);
    }

    /// A process has read its disk, but cannot communicate yet.
    void recovered(SimProcess process) {
        durability.recovered(process);
    }

    /// A process has started.
    void started(SimProcess process) {
        logs.started(process);
        stores.check(process, true);
    }

    void afterLoop(SimProcess process) {
        logs.check(process);
        elections.check(process);
        stores.check(process, false);
        int queued = process.turns().queued();
        if (queued > 20_000) {
            world.violated(Rule.RESOURCES, "member " + process.id() + " has " + queued + " queued events");
        }
        // the check at the end of the run misses a leak in a process that crashes before then
        int views = process.turns().openViews();
        if (views > process.openViewsMax()) {
            world.violated(Rule.RESOURCES, "member " + process.id() + " has " + views + " open views of its store, but at most "
                    + process.openViewsMax() + " are in use");
        }
    }

    /// Called before each disk write, because one turn of the log writer may sync several times and report each sync to the loop.
    void beforeWriting(SimProcess process) {
        durability.afterWriting(process);
    }

    void afterWriting(SimProcess process) {
        durability.afterWriting(process);
        SimDisk disk = process.node().disk();
        // the log keeps all of its segments open, and a view also keeps released ones
        if (process.openViewsMax() == 0 && disk.openFiles() > process.log().stats().segments() + 50) {
            world.violated(Rule.RESOURCES, "member " + process.id() + " has " + disk.openFiles() + " files open");
        }
    }

    /// A process received a message.
    void received(SimProcess process, Message m) {
        elections.received(process, m.from());
        if (m.type() == MessageType.MSG_HEARTBEAT || m.type() == MessageType.MSG_APP) {
            leaderHeardNanos.put(process.id(), world.events.nowNanos());
        }
        durability.received(process, m);
    }

    /// When a member last received a heartbeat or entries.
    long leaderHeardNanos(long member) {
        return leaderHeardNanos.get(member, 0);
    }

    /// A process accepted a connection.
    void connected(SimProcess from, SimProcess to) {
        world.check(!from.hasLostData(), Rule.LOST_DATA, "member %d accepts a connection from member %d, which lost its data", to.id(),
                from.id());
    }

    void sending(SimProcess process, Message m) {
        durability.sending(process, m);
        elections.sending(process, m);
        if (catchUp != null) {
            catchUp.sending(m);
        }
    }

    void powerCut(SimNode node) {
        durability.powerCut(node);
    }
}
