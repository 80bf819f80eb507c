package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.server.store.members.MemberChange;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.deployment.SimBackup;
import dev.raftd.simulation.deployment.SimCopy;
import dev.raftd.simulation.deployment.SimService;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
import java.util.List;

/// Simulates the starts of three members amid power cuts. The seed's lowest three bits select `--self-repair`, `--follow` and an archive.
///
/// Without self-repair, a member with the wrong data must refuse to start (`REFUSES`), and an operator then follows its advice. After
/// each episode, every machine must be a voter with every acknowledged write (`RECOVERY`). Every eighth seed also runs a
/// [HistorySimulation].
///
/// | invariant | meaning |
/// |---|---|
/// | `KNOWS_ITS_PLACE`, `NO_REGROUPING` | a member reports its move; members that have all moved elect no leader before an operator agrees |
/// | `NOT_DISPLACED` | a clone is refused, and neither stops nor replaces its member |
/// | `OWN_DIRECTORY` | a second after its directory is lost, a member neither serves nor writes; it keeps running, and does not lead |
/// | `CONDITION_ENDS`, `HARMLESS` | a condition ends with its cause; a clean-up of files without data raises none |
/// | `OWN_FAULT`, `OWN_REASON` | etcd's API blames no healthy member; `why` shows a member's own fault before a guess about its network |
/// | `CRITICAL` | if no member serves, the severity is critical |
/// | `WAITS` | an empty member with a new token waits while the old cluster runs, and while it is only silent |
public final class LifeCycleSimulation {
    private static final int EPISODES = 3;
    private static final long FENCE = 42;

    private final Deployment cluster;
    private final World world;
    private final SeededRandom random;
    private final RepairScene scene;
    private final PlaceFaults places;
    private final boolean repairs;
    private long lastId = 100;

    private LifeCycleSimulation(Deployment cluster, boolean repairs) {
        this.cluster = cluster;
        world = cluster.world;
        this.repairs = repairs;
        random = world.random.fork("episodes");
        scene = new RepairScene(cluster, random);
        places = new PlaceFaults(cluster, scene, random);
        cluster.machines.forEach(machine -> SimService.of(machine).repairsItself = repairs);
    }

    public static SimulationResult run(long seed) {
        Deployment cluster = new Deployment(seed, List.of(3), 2 << 10);
        cluster.copy = (seed & 2) == 0 ? null : new SimCopy(cluster);
        cluster.backup = (seed & 4) == 0 ? null : new SimBackup(cluster);
        SimulationResult result = cluster.world.run(new LifeCycleSimulation(cluster, (seed & 1) != 0)::play);
        SimulationResult histories = result.violation() == null && (seed & 7) == 0 ? HistorySimulation.run(seed) : result;
        return histories.violation() == null ? result : histories;
    }

    private void play() {
        scene.write();
        if (!repairs && (cluster.copy != null || random.percent(30))) {
            cluster.rules.beginHistory(Deployment.foundedBy(1));
            SimService.of(cluster.machines.getFirst()).listed = 1;
            growFrom(cluster.machines.getFirst());
        }
        disturb();
        for (int i = 0; i < EPISODES; i++) {
            SimNode machine = random.pick(cluster.machines);
            switch (random.below(cluster.copy == null ? 8 : 7)) {
                case 0 -> loseVolume(machine);
                case 1 -> damageVolume(machine);
                case 2 -> attachOtherVolume(scene.pick(2));
                case 3 -> places.move();
                case 4 -> places.missAddresses();
                case 5 -> places.startClones();
                case 6 -> {
                    places.loseDirectory(machine);
                    loseVolume(machine);
                }
                default -> forceNewCluster(machine);
            }
            disturb();
        }
        places.awaitEndOfConditions();
        places.tidyUp();
        places.returnDirectories();
        scene.recover();
        places.awaitEndOfConditions();
        if (!repairs && cluster.copy == null) {
            FoundingFaults foundings = new FoundingFaults(cluster, scene, random);
            foundings.abandonRestore();
            disturb();
            if (cluster.backup == null) {
                foundings.replaceInPlace();
                disturb();
            }
        }
    }

    private void disturb() {
        scene.disturb(List.of());
        scene.recover();
    }

    private void loseVolume(SimNode machine) {
        machine.replaceVolume(new SimDisk());
        if (!repairs) {
            cluster.rules.allowStartUnlessAnnounced(SimService.of(machine).id);
        }
        if (cluster.copy != null && SimService.of(machine).listed == 1) {
            // after a switch, the fence must stop the import even if no member can call
            world.net.isolate(machine);
            cluster.copy.source.rules.setAlarm(FENCE, true);
            expectRefusal("source_fenced", machine);
            cluster.copy.source.rules.setAlarm(FENCE, false);
            world.net.heal();
        }
        replaceAfter("data_missing", machine);
    }

    private void damageVolume(SimNode machine) {
        machine.stop();
        machine.disk().replace("identity", new byte[]{1});
        replaceAfter("corrupt", machine);
    }

    private void attachOtherVolume(List<SimNode> pair) {
        SimNode machine = pair.getFirst();
        machine.stop();
        SimDisk own = machine.disk().copy();
        machine.replaceVolume(pair.getLast().disk().copy());
        expectRefusal("other_member", machine);
        machine.replaceVolume(own);
    }

    private void forceNewCluster(SimNode survivor) {
        // the survivor takes part in every commit from here on, so its log has all acknowledged writes
        random.pick(othersThan(survivor)).stop();
        scene.pass(5 * SECOND);
        othersThan(survivor).forEach(lost -> lost.replaceVolume(new SimDisk()));
        survivor.stop();
        cluster.rules.beginHistory(random.between(1, Long.MAX_VALUE - 1));
        SimService.of(survivor).forcesNewCluster = true;
        growFrom(survivor);
    }

    private void growFrom(SimNode first) {
        first.cutPowerAfter(random.scaled(1, 200));
        first.start();
        scene.await("its first member", () -> first.member() != null);
        SimService.of(first).forcesNewCluster = false;
        if (!repairs) {
            othersThan(first).forEach(added -> admit(added, new MemberChange.Add(++lastId, added.url(), false)));

        }
    }

    private void replaceAfter(String code, SimNode machine) {
        if (!repairs) {
            expectRefusal(code, machine);
            machine.replaceVolume(new SimDisk());
            admit(machine, new MemberChange.Replace(SimService.of(machine).id, ++lastId, machine.url()));
        }
    }

    private void expectRefusal(String code, SimNode machine) {
        SimService.of(machine).lastExit = null;
        machine.start();
        scene.pass(3 * SECOND);
        check(SimService.of(machine).lastExitCode().equals(code), "REFUSES",
                machine.name() + " does not exit with " + code);
    }

    /// The new member is started before the change is committed, and exits until then.
    private void admit(SimNode machine, MemberChange change) {
        SimService.of(machine).id = lastId;
        SimService.of(machine).listed = cluster.machines.size();
        if (cluster.copy == null && random.percent(30)) {
            // a founder does not wait for silent members
            cluster.machines.forEach(SimNode::cancelPowerCut);
            scene.await("the addition of " + machine.name(), () -> {
                propose(change);
                return !cluster.running().isEmpty()
                        && cluster.running().stream().allMatch(member -> member.replica().view().isMember(SimService.of(machine).id));
            });
            SimService.of(machine).joins = false;
            expectRefusal("wrong_cluster", machine);
            machine.stop();
        }
        SimService.of(machine).joins = true;
        machine.cutPowerAfter(random.scaled(1, 100));
        machine.start();
        scene.await("the new member " + machine.name(), () -> {
            propose(change);
            return cluster.running().stream().anyMatch(member -> member.id() == SimService.of(machine).id && member.replica().isReady());
        });
    }

    private void propose(MemberChange change) {
        for (SimProcess member : cluster.running()) {
            if (member.replica().view().leads() && !member.replica().view().isMember(change.id())) {
                member.replica().requests().change(change, false, _ -> {});
            }
        }
    }

    private List<SimNode> othersThan(SimNode machine) {
        return cluster.machines.stream().filter(other -> !other.equals(machine)).toList();
    }
}
