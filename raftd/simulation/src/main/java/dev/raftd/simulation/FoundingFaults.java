package dev.raftd.simulation;

import static dev.raftd.simulation.RepairWorld.SECOND;
import static dev.raftd.simulation.RepairWorld.check;

import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.simulation.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;

/// The episodes of a [LifeCycleSimulation] in which members without self-repair could found an empty cluster in place of one with data.
final class FoundingFaults {
    private static final int COPY = 3;

    private final RepairWorld world;
    private final RepairScene scene;
    private final SeededRandom random;

    FoundingFaults(RepairWorld world, RepairScene scene, SeededRandom random) {
        this.world = world;
        this.scene = scene;
        this.random = random;
    }

    /// An operator sets all data aside, starts the members without a restore, and then brings the data back.
    void abandonRestore() {
        scene.pass(3 * SECOND);
        world.machines.forEach(FoundingFaults::setAside);
        world.machines.forEach(RepairMachine::start);
        scene.pass(3 * SECOND);
        for (RepairMachine machine : world.machines) {
            String code = Optional.ofNullable(machine.lastExit).map(ExitReason::code).orElse("");
            check(machine.joins || code.equals("set_aside"), "REFUSES", machine.name + " does not exit with set_aside");
        }
        world.machines.forEach(RepairMachine::stop);
        world.machines.forEach(this::bringBack);
    }

    private static void setAside(RepairMachine machine) {
        machine.stop();
        try {
            var _ = KeptCopies.setAside(machine.disk(), _ -> false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void bringBack(RepairMachine machine) {
        machine.disk().crashAt(machine.disk().operations() + random.scaled(1, 300));
        try {
            try {
                KeptCopies.bringBack(machine.disk(), COPY);
            } catch (SimDisk.Crash _) {
                world.coverage.hit("power cut while data is brought back");
                machine.stop();
                if (machine.disk().file("self-repair") != null) {
                    KeptCopies.bringBack(machine.disk(), COPY);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        machine.stop();
    }

    /// An operator replaces one member after another with an empty one that has a new token.
    void replaceInPlace() {
        RepairMachine first = random.pick(world.machines);
        List<RepairMachine> others = world.machines.stream().filter(machine -> !machine.equals(first)).toList();
        startAsSuccessor(first);
        expectWait(first);
        // the token may be a mistake, so a restart of the old members must change nothing
        others.forEach(RepairMachine::stop);
        expectWait(first);
        others.forEach(RepairMachine::start);
        scene.await("its old members", () -> world.running().size() == others.size());
        scene.pass(3 * SECOND);
        startAsSuccessor(others.getFirst());
        expectWait(others.getFirst());
        expectWait(first);

        others.getLast().stop();
        world.beginHistory(DerivedIds.cluster(first.settings().cluster().peers(), first.token));
        scene.forgetWrites();
        if (random.percent(50)) {
            scene.await("a new cluster without the last member", () -> world.running().size() == 2);
        }
        startAsSuccessor(others.getLast());
        scene.recover();
        check(world.machines.stream().allMatch(machine -> machine.disk().file(KeptCopies.PERMISSION_FILE) == null), "REFUSES",
                "the permission for an empty cluster outlasts the founding");
        world.coverage.hit("cluster replaced in place");
    }

    private void startAsSuccessor(RepairMachine machine) {
        if (random.percent(50)) {
            machine.replaceVolume(new SimDisk());
        } else {
            setAside(machine);
            machine.disk().replace(KeptCopies.PERMISSION_FILE, new byte[0]);
        }
        machine.token = "another token";
        machine.id = world.machines.indexOf(machine) + 1L;
        machine.listed = world.machines.size();
        machine.joins = false;
        machine.start();
    }

    private void expectWait(RepairMachine machine) {
        scene.pass(3 * SECOND);
        check(machine.waiting() != null, "WAITS", machine.name + " does not wait for the old cluster");
    }
}
