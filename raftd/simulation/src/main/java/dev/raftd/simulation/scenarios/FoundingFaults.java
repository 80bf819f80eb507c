package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.deployment.SimHost;
import dev.raftd.simulation.deployment.SimService;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// The episodes of a [LifeCycleSimulation] in which members without self-repair could found an empty cluster in place of one with data.
final class FoundingFaults {
    private static final int COPY = 3;

    private final Deployment cluster;
    private final World world;
    private final RepairScene scene;
    private final SeededRandom random;

    FoundingFaults(Deployment cluster, RepairScene scene, SeededRandom random) {
        this.cluster = cluster;
        world = cluster.world;
        this.scene = scene;
        this.random = random;
    }

    /// An operator sets all data aside, starts the members without a restore, and then brings the data back.
    void abandonRestore() {
        scene.pass(3 * SECOND);
        cluster.machines.forEach(FoundingFaults::setAside);
        cluster.machines.forEach(SimNode::start);
        scene.pass(3 * SECOND);
        for (SimNode machine : cluster.machines) {
            String code = SimService.of(machine).lastExitCode();
            check(SimService.of(machine).joins || code.equals("set_aside"), "REFUSES", machine.name() + " does not exit with set_aside");
        }
        cluster.machines.forEach(SimNode::stop);
        cluster.machines.forEach(this::bringBack);
    }

    private static void setAside(SimNode machine) {
        machine.stop();
        try {
            var _ = KeptCopies.setAside(machine.disk(), _ -> false);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void bringBack(SimNode machine) {
        machine.cutPowerAfter(random.scaled(1, 300));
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
        SimNode first = random.pick(cluster.machines);
        List<SimNode> others = cluster.machines.stream().filter(machine -> !machine.equals(first)).toList();
        startAsSuccessor(first);
        expectWait(first);
        // the token may be a mistake, so a restart of the old members must change nothing
        others.forEach(SimNode::stop);
        expectWait(first);
        others.forEach(SimNode::start);
        scene.await("its old members", () -> cluster.running().size() == others.size());
        scene.pass(3 * SECOND);
        startAsSuccessor(others.getFirst());
        expectWait(others.getFirst());
        expectWait(first);

        others.getLast().stop();
        cluster.rules.beginHistory(DerivedIds.cluster(SimService.of(first).settings(first).cluster().peers(), SimService.of(first).token));
        scene.forgetWrites();
        if (random.percent(50)) {
            scene.await("a new cluster without the last member", () -> cluster.running().size() == 2);
        }
        startAsSuccessor(others.getLast());
        scene.recover();
        check(cluster.machines.stream().allMatch(machine -> machine.disk().file(KeptCopies.PERMISSION_FILE) == null), "REFUSES",
                "the permission for an empty cluster outlasts the founding");
        world.coverage.hit("cluster replaced in place");
    }

    private void startAsSuccessor(SimNode machine) {
        if (random.percent(50)) {
            machine.replaceVolume(new SimDisk());
        } else {
            setAside(machine);
            machine.disk().replace(KeptCopies.PERMISSION_FILE, new byte[0]);
        }
        SimService.of(machine).token = "another token";
        SimService.of(machine).id = cluster.machines.indexOf(machine) + 1L;
        SimService.of(machine).listed = cluster.machines.size();
        SimService.of(machine).joins = false;
        machine.start();
    }

    private void expectWait(SimNode machine) {
        scene.pass(3 * SECOND);
        check(SimHost.waiting(machine) != null, "WAITS", machine.name() + " does not wait for the old cluster");
    }
}
