package dev.raftd.simulation;

import static dev.raftd.simulation.RepairWorld.SECOND;
import static dev.raftd.simulation.RepairWorld.check;
import static java.util.Objects.requireNonNull;

import dev.raftd.server.lifecycle.incarnation.Occupant.Presence;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.store.log.AddressFiles;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.why.CauseCode;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/// The episodes of a [LifeCycleSimulation] in which machines are moved or cloned, or a running member loses its directory.
final class PlaceFaults {
    private final RepairWorld world;
    private final RepairScene scene;
    private final SeededRandom random;
    private final ConditionRules conditions;
    private long lastAddress = 10;

    PlaceFaults(RepairWorld world, RepairScene scene, SeededRandom random) {
        this.world = world;
        this.scene = scene;
        this.random = random;
        conditions = new ConditionRules(world);
        world.checksPlaces = true;
        world.unusedAddresses = random.pick(List.of(Presence.NO_MEMBER, Presence.SILENT));
    }

    /// Machines restart at new addresses, or at each other's.
    void move() {
        List<RepairMachine> moved = scene.pick(1 + random.below(3));
        List<Address> former = moved.stream().map(RepairMachine::address).toList();
        boolean rotates = moved.size() > 1 && random.percent(30);
        settle();
        for (int i = 0; i < moved.size(); i++) {
            moved.get(i).moveTo(rotates ? former.get((i + 1) % moved.size()) : newAddress());
        }
        moved.forEach(RepairMachine::start);
        scene.pass(5 * SECOND);
        check(moved.stream().allMatch(machine -> hasAlarm(machine, CauseCode.MEMBER_MOVED)), "KNOWS_ITS_PLACE", "a move is not reported");
        conditions.checkReports(moved);
        if (moved.size() == world.machines.size()) {
            check(leaders().isEmpty(), "NO_REGROUPING", "members that may be copies elect a leader");
        } else if (rotates || world.unusedAddresses == Presence.NO_MEMBER) {
            scene.awaitCommit();
        }
        moved.forEach(machine -> new AddressFiles(machine.disk()).confirmMove(
                machine.listed == 1 ? moved.stream().map(each -> each.url).toList() : List.of()));
        scene.disturb(List.of());
        scene.recover();
        scene.await("the new peer URLs", () -> moved.stream().allMatch(machine -> isStored(machine, machine.url)));
        world.coverage.hit("move of " + moved.size() + " confirmed");
    }

    /// One member is down while the others get new addresses through the log.
    void missAddresses() {
        RepairMachine absent = random.pick(world.machines);
        settle();
        absent.stop();
        List<RepairMachine> others = world.machines.stream().filter(machine -> !machine.equals(absent)).toList();
        for (RepairMachine machine : others) {
            Address next = newAddress();
            MemberChange change = new MemberChange.UpdatePeerUrl(requireNonNull(machine.member()).id, next.url());
            scene.await("a new peer URL for " + machine.name, () -> {
                leaders().forEach(leader -> leader.replica.requests().change(change, false, _ -> {}));
                return isStored(machine, next.url());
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
        List<RepairMember> originals = world.running();
        for (RepairMachine machine : scene.pick(1 + random.below(2))) {
            RepairMachine clone = machine.cloneAt(newAddress());
            if (!clone.repairsItself && random.percent(50)) {
                // without the note, only the peers can refuse it
                clone.disk().replace("address", new byte[0]);
            }
            world.clones.add(clone);
        }
        if (world.clones.size() == 1 && random.percent(40)) {
            world.machines.stream().filter(machine -> machine.name.equals(world.clones.getFirst().name)).forEach(world::separate);
        }
        scene.pass(random.scaled(1, SECOND));
        world.clones.forEach(RepairMachine::start);
        scene.pass(5 * SECOND);
        world.separated.clear();
        scene.pass(5 * SECOND);
        check(world.running().equals(originals), "NOT_DISPLACED", "a clone has stopped a member");
        check(world.clones.stream().allMatch(clone -> new AddressFiles(clone.disk()).duplicate() != null), "NOT_DISPLACED",
                "a clone is not refused");
        conditions.checkReports(List.of());
        // the clones keep restarting while their members do
        scene.disturb(List.of());
        scene.recover();
        check(originals.stream().allMatch(member -> requireNonNull(member.machine.member()).id == member.id), "NOT_DISPLACED",
                "a clone has made a member replace itself");
        world.clones.forEach(RepairMachine::stop);
        world.clones.clear();
        world.coverage.hit("clone refused");
    }

    /// Deletes the directory of a running member, or puts a copy in its place.
    void loseDirectory(RepairMachine machine) {
        RepairMember member = requireNonNull(machine.member());
        boolean isDeleted = random.percent(50);
        SimDisk replacement = isDeleted ? new SimDisk() : random.pick(world.machines).disk().copy();
        machine.disk().replaceAllWith(replacement);
        scene.pass(SECOND);
        check(member.replica.requests().notServingReason() != null, "OWN_DIRECTORY", machine.name + " serves without its directory");
        long operations = machine.disk().operations();
        scene.pass(4 * SECOND);
        check(member.equals(machine.member()) && !member.replica.view().leads(), "OWN_DIRECTORY", machine.name + " has exited, or leads");
        Map<String, byte[]> files = machine.disk().contents();
        check(machine.disk().operations() == operations && files.entrySet().stream()
                .allMatch(file -> Arrays.equals(file.getValue(), replacement.contents().get(file.getKey()))), "OWN_DIRECTORY",
                machine.name + " writes after the loss of its directory");
        conditions.checkReports(List.of(machine));
        if (machine.repairsItself && isDeleted) {
            scene.await("the exit of " + machine.name + " for its repair", () -> !member.equals(machine.member()));
        }
        world.coverage.hit("directory lost");
    }

    /// Takes the directories of some running members away, and puts them back.
    void returnDirectories() {
        List<RepairMachine> machines = scene.pick(1 + random.below(3));
        machines.forEach(machine -> machine.disk().moveAway(true));
        scene.pass(random.scaled(SECOND / 10, 5 * SECOND));
        conditions.checkReports(machines);
        machines.forEach(machine -> machine.disk().moveAway(false));
        scene.pass(SECOND);
        check(world.running().stream().noneMatch(member -> member.replica.refusesRequests()), "CONDITION_ENDS",
                "a member stays out of service, although its directory is back");
        world.coverage.hit(world.running().size() == world.machines.size() ? "directory returned in place" : "restart after a return");
    }

    /// Deletes the files that hold no data from the directories of all running members.
    void tidyUp() {
        List<RepairMember> members = world.running();
        for (RepairMachine machine : world.machines) {
            machine.disk().deleteAll(name -> name.endsWith(".spare") || List.of("reserve", "exit").contains(name));
        }
        scene.pass(5 * SECOND);
        check(world.running().equals(members) && conditions.haveEnded(), "HARMLESS", "a clean-up stops a member, or raises an alarm");
        world.coverage.hit("directories tidied up");
    }

    void awaitEndOfConditions() {
        check(scene.passUntil(10 * SECOND, conditions::haveEnded), "CONDITION_ENDS", "a condition outlasts its cause");
    }

    /// Gives each member the time to note its address.
    private void settle() {
        scene.pass(SECOND);
    }

    private boolean isStored(RepairMachine machine, String url) {
        RepairMember moved = machine.member();
        return moved != null && world.running().stream().allMatch(member -> member.replica.membersNow()
                .members().stream().anyMatch(listed -> listed.id() == moved.id && listed.peerUrl().equals(url)));
    }

    private static boolean hasAlarm(RepairMachine machine, CauseCode code) {
        RepairMember member = machine.member();
        return member != null && member.hasAlarm(code);
    }

    private List<RepairMember> leaders() {
        return world.running().stream().filter(member -> member.replica.view().leads()).toList();
    }

    private Address newAddress() {
        return RepairWorld.address(++lastAddress);
    }
}
