package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.server.start.startup.StartPlan;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.deployment.SimHost;
import dev.raftd.simulation.deployment.SimService;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Simulates a cluster whose members run with `--self-repair`, under writes.
///
/// The members found a cluster. Then each episode harms volumes or adds machines, mostly amid power cuts, partitions and lost messages.
/// After an episode, every machine must be a voter again and have every acknowledged write. Finally, the majority loses its data, and the
/// members must wait. [Deployment] checks the invariants that hold at every step.
public final class RepairSimulation {
    private static final int EPISODES = 3;
    private static final Pattern ADVISED_ID = Pattern.compile("raftctl members add (\\d+)=");

    /// What happens to the other machines when the majority loses its data.
    private enum Fate {
        RUNNING,
        DOWN,
        DAMAGED
    }

    private final Deployment cluster;
    private final World world;
    private final SeededRandom random;
    private final RepairScene scene;
    private final boolean getsUsers;
    /// A copy of each founder's first volume, by name.
    private final Map<String, SimDisk> firstVolumes = new TreeMap<>();

    private RepairSimulation(long seed) {
        cluster = new Deployment(seed, List.of(3, 3, 5), 16 << 10);
        world = cluster.world;
        random = world.random.fork("episodes");
        scene = new RepairScene(cluster, random);
        getsUsers = seed % 4 == 2;
    }

    public static SimulationResult run(long seed) {
        RepairSimulation simulation = new RepairSimulation(seed);
        return simulation.world.run(simulation::play);
    }

    private void play() {
        scene.write();
        cluster.machines.forEach(machine -> world.events.after(random.between(0, 2 * SECOND), machine::start));
        scene.disturb(List.of());
        scene.recover();
        cluster.machines.forEach(machine -> firstVolumes.put(machine.name(), machine.disk().copy()));
        for (int i = 0; i < EPISODES; i++) {
            switch (random.below(8)) {
                case 0, 1, 2 -> loseVolumes();
                case 3, 4 -> damageVolume();
                case 5 -> rollBackVolumes();
                case 6 -> rollBackWithinARun();
                default -> loseVolumeRepeatedly();
            }
        }
        if (random.percent(40)) {
            grow();
        }
        if (getsUsers) {
            scene.enableUsers();
            loseVolumes();
            joinWithUsers(random.percent(50) ? cluster.addMachine(cluster.machines.size() + 1) : removeAndEmpty());
        }
        loseMajority();
    }

    /// The machine stays in the lists of the others.
    private SimNode removeAndEmpty() {
        SimNode victim = random.pick(cluster.machines);
        long id = idOf(victim);
        victim.replaceVolume(new SimDisk());
        scene.repeatOnLeader("the removal of " + victim.name(), requests -> requests.change(new MemberChange.Remove(id), false, _ -> {}),
                store -> store.wasRemoved(id));
        return victim;
    }

    /// The machine knows only the token. It waits until it has a certificate, or root has run the command that it names.
    private void joinWithUsers(SimNode stranger) {
        cluster.rules.strangers.add(stranger.url());
        stranger.start();
        scene.disturb(List.of(stranger));
        scene.endFaults();
        scene.await("the advice for " + stranger.name(), () -> advisedId(stranger) != 0);
        world.coverage.hit("stranger refused");
        cluster.rules.strangers.clear();
        if (random.percent(50)) {
            SimService.of(stranger).hasCertificate = true;
        } else {
            MemberChange add = new MemberChange.Add(advisedId(stranger), stranger.url(), false);
            scene.repeatOnLeader("the addition of " + stranger.name(), requests -> requests.change(add, false, _ -> {}),
                    store -> store.members().containsKey(add.id()));
        }
        scene.recover();
        stranger.restart();
        scene.recover();
        cluster.updateLists();
    }

    private static long advisedId(SimNode machine) {
        StartPlan.Wait waiting = SimHost.waiting(machine);
        Matcher command = ADVISED_ID.matcher(waiting == null ? "" : waiting.detail());
        return command.find() ? Long.parseLong(command.group(1)) : 0;
    }

    private void loseVolumes() {
        List<SimNode> victims = minority();
        if (random.percent(30)) {
            // the volumes decay before they fail
            victims.forEach(victim -> cluster.nemesis.damage(victim, random));
            scene.disturb(List.of());
        }
        victims.forEach(victim -> victim.replaceVolume(new SimDisk()));
        scene.disturb(victims);
        scene.recover();
    }

    private void damageVolume() {
        SimNode victim = random.pick(cluster.machines);
        long oldId = idOf(victim);
        victim.stop();
        boolean isLog = random.percent(70);
        SimDisk directory = isLog ? victim.disk().subdirectory("wal") : victim.disk();
        String file = isLog ? directory.list().stream().map(f -> f.name()).filter(n -> n.endsWith(".wal")).toList().getLast() : "identity";
        byte[] damaged = directory.file(file).content();
        damaged[20] ^= 1;
        directory.replace(file, damaged);
        victim.trace("gets a wrong bit in " + file);
        scene.disturb(List.of());
        scene.recover();
        check(idOf(victim) != oldId, "REPLACED", victim.name() + " runs on a damaged " + file);
        check(victim.disk().contents().entrySet().stream()
                .anyMatch(e -> e.getKey().startsWith("set-aside-") && Arrays.equals(e.getValue(), damaged)),
                "SET_ASIDE", victim.name() + " has not kept its damaged " + file);
        check(RepairScene.isCopyDisposable(victim.disk().copy()), "SET_ASIDE", victim.name() + " cannot delete its copy after the repair");
    }

    /// Restores copies from before the last start, or from before earlier repairs.
    private void rollBackVolumes() {
        List<SimNode> victims = minority();
        List<SimDisk> copies = victims.stream()
                .map(victim -> (random.percent(50) ? victim.disk() : Objects.requireNonNull(firstVolumes.get(victim.name()))).copy())
                .toList();
        victims.forEach(SimNode::restart);
        scene.recover();
        List<Long> oldIds = victims.stream().map(RepairSimulation::idOf).toList();
        for (int i = 0; i < victims.size(); i++) {
            victims.get(i).replaceVolume(copies.get(i));
        }
        scene.disturb(List.of());
        scene.recover();
        check(cluster.running().stream().noneMatch(member -> oldIds.contains(member.id())), "REPLACED", "a member runs on an old copy");
    }

    /// Only the leader can reveal this loss, so the episode has no other faults.
    private void rollBackWithinARun() {
        SimNode victim = random
                .pick(cluster.running().stream().filter(member -> member.replica().leader() != member.id()).toList()).node();
        long oldId = idOf(victim);
        SimDisk copy = victim.disk().copy();
        scene.pass(2 * SECOND);
        victim.replaceVolume(copy);
        scene.recover();
        check(idOf(victim) != oldId, "REPLACED", victim.name() + " runs without entries that it has acknowledged");
    }

    private void loseVolumeRepeatedly() {
        SimNode victim = random.pick(cluster.machines);
        cluster.skipAnHour();
        Instant start = world.wallClock();
        for (int i = 0; i <= Deployment.POLICY.limit(); i++) {
            victim.replaceVolume(new SimDisk());
            victim.start();
            var _ = scene.passUntil(8 * SECOND, () -> victim.member() != null);
            scene.pass(random.scaled(1_000, SECOND / 2));
        }
        long count = cluster.rules.admissionsSince(victim, start);
        check(count <= Deployment.POLICY.limit(), "LIMIT", victim.name() + " got " + count + " new ids in an hour");
        scene.recover();
    }

    /// Adds two machines at once, or one that fails while it joins and must not block the repair of another.
    private void grow() {
        int size = cluster.machines.size();
        if (random.percent(50)) {
            scene.disturb(List.of(cluster.addMachine(size + 2), cluster.addMachine(size + 2)));
        } else {
            SimNode victim = random.pick(cluster.machines);
            SimNode added = cluster.addMachine(size + 1);
            added.start();
            scene.await("a new learner", () -> cluster.rules.admissionsSince(added, Instant.EPOCH) > 0);
            added.stop();
            victim.replaceVolume(new SimDisk());
            victim.start();
            scene.await("a repair beside a dead learner", () -> victim.member() != null);
        }
        scene.recover();
        cluster.updateLists();
    }

    private void loseMajority() {
        List<SimNode> lost = scene.pick(cluster.machines.size() / 2 + 1);
        Fate fate = random.pick(List.of(Fate.values()));
        for (SimNode machine : cluster.machines) {
            if (lost.contains(machine)) {
                machine.replaceVolume(new SimDisk());
                machine.start();
            } else if (fate == Fate.DOWN) {
                machine.stop();
            } else if (fate == Fate.DAMAGED) {
                machine.stop();
                machine.disk().replace("identity", new byte[]{1});
                machine.start();
            }
        }
        scene.pass(8 * SECOND);
        for (SimNode machine : lost) {
            StartPlan.Wait waiting = SimHost.waiting(machine);
            // empty members beside silent ones could be at their first start
            check(waiting != null && (waiting.isMajorityLost() || fate == Fate.DOWN), "MAJORITY_WAITS",
                    "the majority is lost, but " + machine.name() + " does not report that");
        }
    }

    private static long idOf(SimNode machine) {
        return Objects.requireNonNull(machine.member()).id();
    }

    private List<SimNode> minority() {
        return scene.pick((cluster.machines.size() - 1) / 2);
    }
}
