package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;
import static java.util.Objects.requireNonNull;

import dev.raftd.server.lifecycle.incarnation.Occupant.Presence;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.deployment.FullDaemon;
import dev.raftd.simulation.deployment.SimService;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import dev.raftd.why.CauseCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// The episodes of a [LifeCycleSimulation] in which machines are moved or cloned, or a running member loses its directory.
final class PlaceFaults {
    private final Deployment cluster;
    private final World world;
    private final RepairScene scene;
    private final SeededRandom random;
    private final ConditionRules conditions;
    private long lastAddress = 10;

    PlaceFaults(Deployment cluster, RepairScene scene, SeededRandom random) {
        this.cluster = cluster;
        world = cluster.world;
        this.scene = scene;
        this.random = random;
        conditions = new ConditionRules(cluster);
        cluster.checksPlaces = true;
        cluster.unusedAddresses = random.pick(List.of(Presence.NO_MEMBER, Presence.SILENT));
    }

    /// Machines restart at new addresses, or at each other's.
    void move() {
        List<SimNode> moved = scene.pick(1 + random.below(3));
        List<String> former = moved.stream().map(SimNode::url).toList();
        boolean rotates = moved.size() > 1 && random.percent(30);
        settle();
        for (int i = 0; i < moved.size(); i++) {
            moved.get(i).moveTo(rotates ? former.get((i + 1) % moved.size()) : newAddress());
        }
        moved.forEach(SimNode::start);
        scene.pass(5 * SECOND);
        check(moved.stream().allMatch(machine -> hasAlarm(machine, CauseCode.MEMBER_MOVED)), "KNOWS_ITS_PLACE", "a move is not reported");
        conditions.checkReports(moved);
        if (moved.size() == cluster.machines.size()) {
            check(leaders().isEmpty(), "NO_REGROUPING", "members that may be copies elect a leader");
        } else if (rotates || cluster.unusedAddresses == Presence.NO_MEMBER) {
            scene.awaitCommit();
        }
        moved.forEach(machine -> machine.operate(() -> new AddressFiles(machine.disk())
                .confirmMove(SimService.of(machine).listed == 1 ? moved.stream().map(SimNode::url).toList() : List.of())));
        scene.disturb(List.of());
        scene.recover();
        scene.await("the new peer URLs", () -> moved.stream().allMatch(machine -> isStored(machine, machine.url())));
        world.coverage.hit("move of " + moved.size() + " confirmed");
    }

    /// One member is down while the others get new addresses through the log.
    void missAddresses() {
        SimNode absent = random.pick(cluster.machines);
        settle();
        absent.stop();
        List<SimNode> others = cluster.machines.stream().filter(machine -> !machine.equals(absent)).toList();
        for (SimNode machine : others) {
            String next = newAddress();
            MemberChange change = new MemberChange.UpdatePeerUrl(requireNonNull(machine.member()).id(), next);
            scene.await("a new peer URL for " + machine.name(), () -> {
                leaders().forEach(leader -> leader.replica().requests().change(change, false, _ -> {}));
                return isStored(machine, next);
            });
            machine.moveTo(next);
            machine.start();
            scene.awaitCommit();
        }
        random.pick(others).stop();
        absent.start();
        scene.awaitCommit();
        world.coverage.hit("addresses missed");
    }

    void startClones() {
        settle();
        List<SimProcess> originals = cluster.running();
        List<SimNode> cloned = scene.pick(1 + random.below(2));
        List<SimNode> clones = new ArrayList<>();
        for (SimNode machine : cloned) {
            SimNode clone = cluster.addClone(machine, newAddress());
            if (!SimService.of(clone).repairsItself && random.percent(50)) {
                // without the note, only the peers can refuse it
                clone.disk().replace("address", new byte[0]);
            }
            clones.add(clone);
        }
        if (clones.size() == 1 && random.percent(40)) {
            world.net.isolate(cloned.getFirst());
        }
        scene.pass(random.scaled(1, SECOND));
        clones.forEach(SimNode::start);
        scene.pass(5 * SECOND);
        world.net.heal();
        scene.pass(5 * SECOND);
        check(cluster.running().equals(originals), "NOT_DISPLACED", "a clone has stopped a member");
        check(clones.stream().allMatch(clone -> new AddressFiles(clone.disk()).duplicate() != null), "NOT_DISPLACED",
                "a clone is not refused");
        conditions.checkReports(List.of());
        // the clones keep restarting while their members do
        scene.disturb(List.of());
        scene.recover();
        check(originals.stream().allMatch(member -> requireNonNull(member.node().member()).id() == member.id()), "NOT_DISPLACED",
                "a clone has made a member replace itself");
        clones.forEach(world::remove);
        world.coverage.hit("clone refused");
    }

    /// Deletes the directory of a running member, or puts a copy in its place.
    void loseDirectory(SimNode machine) {
        SimProcess member = requireNonNull(machine.member());
        boolean isDeleted = random.percent(50);
        SimDisk replacement = isDeleted ? new SimDisk() : random.pick(cluster.machines).disk().copy();
        machine.disk().replaceAllWith(replacement);
        scene.pass(SECOND);
        check(member.replica().requests().notServingReason() != null, "OWN_DIRECTORY", machine.name() + " serves without its directory");
        long operations = machine.disk().operations();
        scene.pass(4 * SECOND);
        check(member.equals(machine.member()) && !member.replica().view().leads(), "OWN_DIRECTORY",
                machine.name() + " has exited, or leads");
        Map<String, byte[]> files = machine.disk().contents();
        check(machine.disk().operations() == operations && files.entrySet().stream()
                .allMatch(file -> Arrays.equals(file.getValue(), replacement.contents().get(file.getKey()))), "OWN_DIRECTORY",
                machine.name() + " writes after the loss of its directory");
        conditions.checkReports(List.of(machine));
        if (SimService.of(machine).repairsItself && isDeleted) {
            scene.await("the exit of " + machine.name() + " for its repair", () -> !member.equals(machine.member()));
        }
        world.coverage.hit("directory lost");
    }

    /// Takes the directories of some running members away, and puts them back.
    void returnDirectories() {
        List<SimNode> machines = scene.pick(1 + random.below(3));
        machines.forEach(machine -> machine.disk().moveAway(true));
        scene.pass(random.scaled(SECOND / 10, 5 * SECOND));
        conditions.checkReports(machines);
        machines.forEach(machine -> machine.disk().moveAway(false));
        scene.pass(SECOND);
        check(cluster.running().stream().noneMatch(member -> member.replica().refusesRequests()), "CONDITION_ENDS",
                "a member stays out of service, although its directory is back");
        world.coverage.hit(cluster.running().size() == cluster.machines.size() ? "directory returned in place" : "restart after a return");
    }

    /// Deletes the files that hold no data from the directories of all running members.
    void tidyUp() {
        List<SimProcess> members = cluster.running();
        for (SimNode machine : cluster.machines) {
            machine.disk().deleteAll(name -> name.endsWith(".spare") || List.of("reserve", "exit").contains(name));
        }
        scene.pass(5 * SECOND);
        check(cluster.running().equals(members) && conditions.haveEnded(), "HARMLESS", "a clean-up stops a member, or raises an alarm");
        world.coverage.hit("directories tidied up");
    }

    void awaitEndOfConditions() {
        check(scene.passUntil(10 * SECOND, conditions::haveEnded), "CONDITION_ENDS", "a condition outlasts its cause");
    }

    /// Gives each member the time to note its address.
    private void settle() {
        scene.pass(SECOND);
    }

    private boolean isStored(SimNode machine, String url) {
        SimProcess moved = machine.member();
        return moved != null && cluster.running().stream().allMatch(member -> member.replica().membersNow()
                .members().stream().anyMatch(listed -> listed.id() == moved.id() && listed.peerUrl().equals(url)));
    }

    private static boolean hasAlarm(SimNode machine, CauseCode code) {
        SimProcess member = machine.member();
        return member != null && FullDaemon.hasAlarm(member, code);
    }

    private List<SimProcess> leaders() {
        return cluster.running().stream().filter(member -> member.replica().view().leads()).toList();
    }

    private String newAddress() {
        return Deployment.url(++lastAddress);
    }
}
