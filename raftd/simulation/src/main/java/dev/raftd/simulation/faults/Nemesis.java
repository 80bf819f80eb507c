package dev.raftd.simulation.faults;

import dev.raftd.simulation.world.FaultKind;
import dev.raftd.simulation.world.PlannedFault;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Injects faults: those of a plan, or single ones for a scenario's script.
public final class Nemesis {
    private static final long MILLIS = RunParameters.MILLIS;

    private final World world;
    private final MembershipFaults membership;
    private final Consumer<SimProcess> reader;
    private final NetFaults net;
    private final DiskFaults disks;
    private final DataLosses losses;
    private final IndexFaults indexes;
    private int strikes;

    /// For a scenario that has clients and changes of membership of its own.
    public Nemesis(World world) {
        this(world, _ -> {}, _ -> {
            throw new IllegalStateException("this scenario adds its members itself");
        });
    }

    /// @param reader sends a read to a leader that is about to be paused
    public Nemesis(World world, Consumer<SimProcess> reader, MembershipFaults.Machines machines) {
        this.world = world;
        membership = new MembershipFaults(world, machines);
        this.reader = reader;
        net = new NetFaults(world);
        disks = new DiskFaults(world);
        losses = new DataLosses(world);
        indexes = new IndexFaults(world);
    }

    public void schedule(List<PlannedFault> plan) {
        plan.forEach(fault -> world.events.at(fault.atNanos(), () -> inject(fault)));
    }

    /// Allows faults, and injects one of the run's kinds within the next tick, so that it can meet a sync in progress.
    public void strike(SeededRandom random) {
        world.resumeFaults();
        List<FaultKind> kinds = world.parameters.faults().enabled().stream().filter(FaultKind::isEvent).toList();
        if (!kinds.isEmpty()) {
            long delayNanos = random.between(0, world.parameters.tickMillis() * MILLIS);
            PlannedFault fault = new PlannedFault(strikes++, world.events.nowNanos() + delayNanos, random.pick(kinds),
                    random.scaled(1, 40) * world.parameters.electionNanos() / 10, random.nextLong());
            world.faultAfter(delayNanos, () -> inject(fault));
        }
    }

    /// Corrupts durable data of a machine, whose member may stop for good.
    public void damage(SimNode node, SeededRandom random) {
        node.trace("gets a damaged sector");
        disks.damageSector(node, random);
    }

    /// Ends the faults and their effects, but starts no machine.
    public void healAll() {
        world.endFaults();
        world.net.endNoise();
        world.net.heal();
        world.nodes.values().forEach(Nemesis::repair);
    }

    /// Stops injecting faults, and halts members that lost their data.
    public void endFaults() {
        world.endFaults();
        world.nodes.values().stream().filter(SimNode::hasLostData).forEach(node -> node.halt("its data was lost"));
    }

    private void inject(PlannedFault fault) {
        if (world.haveFaultsEnded()) {
            return;
        }
        world.trace.line(0, "fault " + fault);
        world.events.note(fault.seed());
        SeededRandom random = fault.random();
        switch (fault.kind()) {
            case KILL -> kill(pickNode(random), fault);
            case POWER_CUT -> cutPower(pickNode(random), fault, random);
            case POWER_CUT_ALL -> List.copyOf(world.nodes.values()).forEach(node -> cutPower(node, fault, random));
            case RECOVERY_KILL -> killInRecovery(pickNode(random), fault, random);
            case RESTART_STORM -> restartStorm(fault, random);
            case PAUSE -> pause(pickNode(random), random.percent(50) ? fault.durationNanos() : random.between(1, 50) * MILLIS, random);
            case PARTITION, ONE_WAY, CLOG, RESET, CORRUPT_BYTE, REPLAY, SLOW_RECEIVER, PROXY_RESTART -> net.inject(fault, random);
            case DISK_SLOW, DISK_STALL, SYNC_ERROR, WRITE_ERROR, READ_ERROR, CORRUPT_READ, DISK_FULL, DAMAGE -> disks.inject(fault, random);
            case INDEX_FILE -> indexes.inject(fault, random);
            case DATA_LOST -> losses.inject(fault, random);
            case MEMBERS -> membership.change(random);
            case TRANSFER -> membership.transfer(random);
            case LOSS, DUPLICATE, REORDER, SHORT_WRITES, CLOCK_RATES -> throw new IllegalArgumentException("not an event: " + fault);
        }
    }

    private SimNode pickNode(SeededRandom random) {
        SimProcess leader = random.percent(40) ? world.leader() : null;
        return leader != null ? leader.node() : random.pick(List.copyOf(world.nodes.values()));
    }

    private void countFault(PlannedFault fault, SimNode node) {
        world.coverage.hit(fault.kind() + " " + node.role());
    }

    private void kill(SimNode node, PlannedFault fault) {
        countFault(fault, node);
        node.kill();
        node.startAfter(fault.durationNanos());
    }

    private void cutPower(SimNode node, PlannedFault fault, SeededRandom random) {
        countFault(fault, node);
        node.cutPower(random);
        node.startAfter(random.between(1, fault.durationNanos()));
    }

    private void killInRecovery(SimNode node, PlannedFault fault, SeededRandom random) {
        node.cutPower(random);
        node.startAfter(MILLIS);
        world.faultAfter(MILLIS + random.exponential(3 * world.parameters.disk().syncNanos()), () -> {
            countFault(fault, node);
            if (random.percent(50)) {
                node.kill();
            } else {
                node.cutPower(random);
            }
            node.startAfter(fault.durationNanos());
        });
    }

    private void restartStorm(PlannedFault fault, SeededRandom random) {
        int kills = (int) random.between(3, 8);
        for (int i = 0; i < kills; i++) {
            SimNode node = pickNode(random);
            world.faultAfter(random.between(0, fault.durationNanos()), () -> {
                countFault(fault, node);
                node.kill();
                node.startAfter(random.exponential(20 * MILLIS));
            });
        }
    }

    /// Suspends a process. A leader is usually sent a read first, so that it is suspended while it waits for responses.
    private void pause(SimNode node, long nanos, SeededRandom random) {
        world.coverage.hit("PAUSE " + node.role());
        SimProcess process = node.process();
        if (process != null && process.isServing() && process.isLeader() && random.percent(75)) {
            long election = world.parameters.electionNanos();
            long pauseNanos = random.percent(50) ? nanos : random.between(election, 5 * election / 2);
            reader.accept(process);
            world.faultAfter(random.between(0, 2 * (world.parameters.network().delayNanos() + world.parameters.network().jitterNanos())),
                    () -> node.pause(pauseNanos));
        } else if (process != null) {
            node.pause(nanos);
        }
    }

    /// Repairs these members' disks, resumes the paused members, and starts the stopped ones.
    public void heal(List<SimNode> nodes) {
        for (SimNode node : nodes) {
            repair(node);
            node.start();
        }
    }

    private static void repair(SimNode node) {
        node.resume();
        node.device().heal();
        node.bytesMax(Long.MAX_VALUE);
        node.cancelPowerCut();
    }

    public List<SimNode> activeNodes() {
        List<SimNode> active = new ArrayList<>();
        world.nodes.values().stream().filter(node -> node.state() != SimNode.MachineState.HALTED).forEach(active::add);
        return active;
    }
}
