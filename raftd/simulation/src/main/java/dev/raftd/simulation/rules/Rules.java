package dev.raftd.simulation.rules;

import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.Observer;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Runs the checks at the right times; each group of invariants has its own class.
public final class Rules implements Observer {
    private final World world;
    public final LogRules logs;
    final DurabilityRules durability;
    public final StoreRules stores;
    public final ClientRecords records;
    public final List<ResponseRules> clients = new ArrayList<>();
    /// Sees the turns and the sent messages, while one more check runs.
    public Observer probe = Observer.NONE;
    private final ElectionRules elections;
    private final LongMap leaderHeardNanos = new LongMap();

    public Rules(World world) {
        this.world = world;
        ObservedLog committed = new ObservedLog();
        records = new ClientRecords(world, committed);
        stores = new StoreRules(world, committed, records, clients);
        logs = new LogRules(world, committed, stores, clients);
        durability = new DurabilityRules(world, logs);
        elections = new ElectionRules(world, durability);
    }

    /// A process has read its disk, but cannot communicate yet.
    public void recovered(SimProcess process) {
        durability.recovered(process);
    }

    @Override
    public void started(SimProcess process) {
        logs.started(process);
        stores.check(process, true);
    }

    @Override
    public void committed(SimProcess process, long index) {
        if (index > logs.committed().last()) {
            process.observe(() -> logs.check(process));
        }
    }

    @Override
    public boolean turn(SimProcess process, BooleanSupplier loop) {
        return probe.turn(process, loop);
    }

    @Override
    public void inspected() {
        new HealthRules(world).check();
    }

    @Override
    public void afterLoop(SimProcess process) {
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

    @Override
    public void beforeWriting(SimProcess process) {
        durability.afterWriting(process);
    }

    @Override
    public void afterWriting(SimProcess process) {
        durability.afterWriting(process);
        SimDisk disk = process.node().disk();
        // the log keeps all of its segments open, and a view also keeps released ones
        if (process.openViewsMax() == 0 && disk.openFiles() > process.log().stats().segments() + 50) {
            world.violated(Rule.RESOURCES, "member " + process.id() + " has " + disk.openFiles() + " files open");
        }
    }

    @Override
    public void received(SimProcess process, Message m) {
        elections.received(process, m.from());
        if (m.type() == MessageType.MSG_HEARTBEAT || m.type() == MessageType.MSG_APP) {
            leaderHeardNanos.put(process.id(), world.events.nowNanos());
        }
        durability.received(process, m);
    }

    /// When a member last received a heartbeat or entries.
    public long leaderHeardNanos(long member) {
        return leaderHeardNanos.get(member, 0);
    }

    @Override
    public void connected(SimProcess from, SimProcess to) {
        world.check(!from.hasLostData(), Rule.LOST_DATA, "member %d accepts a connection from member %d, which lost its data", to.id(),
                from.id());
    }

    @Override
    public void sending(SimProcess process, Message m) {
        durability.sending(process, m);
        elections.sending(process, m);
        probe.sending(process, m);
    }

    @Override
    public void powerCut(SimNode node) {
        durability.powerCut(node);
    }
}
