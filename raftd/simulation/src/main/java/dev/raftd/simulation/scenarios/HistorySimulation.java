package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;
import static java.util.Objects.requireNonNull;

import dev.raftd.api.Bytes;
import dev.raftd.condition.Effects;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.start.process.ExitReason;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.server.store.members.MemberChange;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.deployment.SimService;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/// Simulates members whose data belongs to different histories of one cluster, without self-repair.
///
/// | invariant | meaning |
/// |---|---|
/// | `MAJORITY_SERVES` | one member's claim never stops a majority that has acknowledged writes |
/// | `KEPT_APART` | a member with the earlier history keeps running, keeps a store of that history, and follows no leader of the later one |
/// | `REPORTS_BOTH` | every member reports the second cluster, and no longer once that has stopped |
/// | `REFUSES` | a member that has lost data, and has not served writes since, exits or refuses requests |
/// | `VERDICT_STAYS` | a member that has founded a second cluster still refuses once its witness is silent, and after a restart |
/// | `RECOVERY` | after failed starts on a stale copy, the member runs on its original directory |
@NullMarked
final class HistorySimulation {
    /// Longer than a member remembers a witness.
    private static final long SILENCE_NANOS = 12 * SECOND;
    private static final Bytes ONLY_KEY = Bytes.utf8("only");

    private final Deployment cluster;
    private final World world;
    private final SeededRandom random;
    private final RepairScene scene;

    private HistorySimulation(long seed) {
        cluster = new Deployment(seed, List.of(3, 3, 5), 2 << 10);
        world = cluster.world;
        cluster.checksPlaces = true;
        cluster.machines.forEach(machine -> SimService.of(machine).repairsItself = false);
        random = world.random.fork("episodes");
        scene = new RepairScene(cluster, random);
    }

    static SimulationResult run(long seed) {
        HistorySimulation simulation = new HistorySimulation(seed);
        return simulation.world.run(simulation::play);
    }

    private void play() {
        switch (random.below(9)) {
            case 0 -> startStaleCopy();
            case 1, 2 -> foundAgain();
            case 3, 4, 5 -> rollBackMajority();
            case 6 -> foundAgainWithoutWrites();
            case 7 -> startEarlyCopyAfterRemoval();
            default -> foundAgainAlone();
        }
    }

    private void startStaleCopy() {
        scene.write();
        scene.recover();
        SimNode victim = random.pick(cluster.running().stream().filter(member -> !member.replica().view().leads()).toList()).node();
        SimDisk copy = victim.disk().copy();
        scene.pass(2 * SECOND);
        victim.stop();
        SimDisk original = victim.disk().copy();
        victim.replaceVolume(copy);
        for (int i = random.below(3); i >= 0; i--) {
            victim.start();
            scene.pass(3 * SECOND);
            check(SimService.of(victim).lastExitCode().equals("data_rolled_back"), "REFUSES",
                    "a stale copy runs");
            except(List.of(victim)).stream().filter(_ -> random.percent(50)).forEach(SimNode::restart);
        }
        victim.replaceVolume(original);
        scene.disturb(List.of());
        scene.recover();
        world.coverage.hit("original after a stale copy");
    }

    /// The copy is from the first election, so it has never seen the other voters run.
    private void startEarlyCopyAfterRemoval() {
        scene.write();
        cluster.machines.forEach(SimNode::start);
        world.pass(60 * SECOND,
                () -> cluster.running().stream().noneMatch(member -> member.replica().view().leads()));
        scene.pass(random.scaled(1, SECOND / 20));
        SimProcess victim = random.pick(cluster.running());
        SimDisk copy = victim.node().disk().copy();
        scene.recover();
        remove(victim.id(), except(List.of(victim.node())));
        victim.node().replaceVolume(copy);
        SimService.of(victim.node()).lastExit = null;
        victim.node().start();
        scene.pass(5 * SECOND);
        ExitReason exit = SimService.of(victim.node()).lastExit;
        check(exit != null && exit.code().equals("member_removed"), "REFUSES", "an early copy of a removed member runs");
        world.coverage.hit("early copy of a removed member");
    }

    private void foundAgain() {
        scene.write();
        scene.recover();
        List<SimNode> majority = leaveBehind(minority());
        majority.forEach(machine -> machine.replaceVolume(new SimDisk()));
        serve(majority);
        if (random.percent(50)) {
            // the leftovers start first
            majority.forEach(SimNode::stop);
        }
        meetLeftovers();
        world.coverage.hit("founded again");
    }

    private void rollBackMajority() {
        scene.write();
        scene.recover();
        List<SimDisk> copies = cluster.machines.stream().map(machine -> machine.disk().copy()).toList();
        cluster.machines.forEach(SimNode::restart);
        scene.recover();
        List<SimNode> leftovers = minority();
        boolean undoesRemoval = random.percent(50);
        if (undoesRemoval) {
            remove(SimService.of(random.pick(except(leftovers))).id, leftovers);
        }
        List<SimNode> majority = leaveBehind(leftovers);
        majority.forEach(machine -> machine.replaceVolume(copies.get(cluster.machines.indexOf(machine))));
        switch (random.below(4)) {
            case 0 -> serveOnly("a lease grant", new Command.GrantLease(1, 3_600), view -> view.lease(1) != null, majority);
            case 1 -> serveOnly("a new user", new AuthCommand.AddUser("app", new SecretHash(Bytes.EMPTY), true),
                    view -> !view.auth().users().isEmpty(), majority);
            case 2 -> serveOnly("a put", Write.put(ONLY_KEY, ONLY_KEY), view -> view.get(ONLY_KEY) != null, majority);
            default -> serve(majority);
        }
        meetLeftovers();
        world.coverage.hit(undoesRemoval ? "removal rolled back" : "majority rolled back");
    }

    private void remove(long id, List<SimNode> witnesses) {
        scene.await("a removal", () -> {
            cluster.running().stream().filter(member -> member.replica().view().leads())
                    .forEach(leader -> leader.replica().requests().change(new MemberChange.Remove(id), false, _ -> {}));
            return witnesses.stream().map(SimNode::member).allMatch(member -> member != null && member.replica().isRemovedDurably(id));
        });
    }

    /// The leftovers have the only data, so the empty cluster must not serve.
    private void foundAgainWithoutWrites() {
        cluster.machines.forEach(SimNode::start);
        scene.await("all members", cluster::isWhole);
        List<SimNode> majority = leaveBehind(minority());
        majority.forEach(machine -> machine.replaceVolume(new SimDisk()));
        majority.forEach(SimNode::start);
        scene.pass(random.scaled(SECOND, 8 * SECOND));
        cluster.rules.leftovers.forEach(SimNode::start);
        check(scene.passUntil(5 * SECOND, () -> majority.stream().anyMatch(machine -> SimService.of(machine).lastExit != null)), "REFUSES",
                "an empty cluster ignores a member with the earlier data");
        world.coverage.hit("empty cluster stopped");
    }

    /// The first member of a grown cluster founds it again while the second is down.
    private void foundAgainAlone() {
        SimNode first = cluster.machines.getFirst();
        SimNode second = cluster.machines.get(1);
        cluster.rules.beginHistory(Deployment.foundedBy(1));
        SimService.of(first).listed = 1;
        first.start();
        scene.await("its first member", () -> isReady(first));
        requireNonNull(first.member()).replica().requests().change(new MemberChange.Add(SimService.of(second).id, second.url(), false),
                false, _ -> {});
        SimService.of(second).joins = true;
        second.start();
        scene.await("its second member", () -> isReady(second));
        leaveBehind(List.of(second));
        first.replaceVolume(new SimDisk());
        first.start();
        scene.await("its first member again", () -> isReady(first));
        if (random.percent(50)) {
            second.start();
            check(scene.passUntil(5 * SECOND, () -> has(first, Effects.FOUNDED_TWICE)), "REFUSES", "an empty second cluster serves");
            second.stop();
            scene.write();
            requireLastingVerdict(first);
            deleteVerdict(first);
            world.coverage.hit("empty single member refuses");
        } else {
            scene.write();
        }
        serve(List.of(first));
        meetLeftovers();
        world.coverage.hit("founded again alone");
    }

    private void requireLastingVerdict(SimNode machine) {
        long revision = requireNonNull(machine.member()).replica().revision();
        scene.pass(SILENCE_NANOS);
        check(refusesAt(revision, machine), "VERDICT_STAYS", "an empty second cluster serves once its witness is silent");
        machine.restart();
        scene.pass(SILENCE_NANOS);
        check(refusesAt(revision, machine), "VERDICT_STAYS", "an empty second cluster serves after a restart");
    }

    private static boolean refusesAt(long revision, SimNode machine) {
        return has(machine, Effects.FOUNDED_TWICE) && requireNonNull(machine.member()).replica().revision() == revision;
    }

    /// Gives up the earlier data, as the alarm advises.
    private static void deleteVerdict(SimNode machine) {
        machine.stop();
        try {
            Disk wal = machine.disk().directory("wal");
            wal.delete("founded-twice");
            wal.sync();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Stops all machines, and returns those that begin another history.
    private List<SimNode> leaveBehind(List<SimNode> leftovers) {
        cluster.machines.forEach(SimNode::stop);
        cluster.rules.leftovers.addAll(leftovers);
        cluster.rules.beginHistory(cluster.rules.clusterId());
        scene.forgetWrites();
        return except(leftovers);
    }

    private void serve(List<SimNode> majority) {
        majority.forEach(SimNode::start);
        scene.awaitWrites(majority);
        cluster.rules.serving.addAll(majority);
    }

    /// The majority applies one change, and perhaps restarts. It gets no other write until the leftovers have made their claim.
    private void serveOnly(String what, Command change, Predicate<StoreView> isApplied, List<SimNode> majority) {
        scene.isWriting = false;
        majority.forEach(SimNode::start);
        scene.await("its majority", () -> majority.stream().allMatch(HistorySimulation::isReady));
        scene.repeatOnLeader(what, requests -> requests.write(change, null, _ -> {}),
                _ -> cluster.running().stream().allMatch(member -> holds(isApplied, member)));
        cluster.rules.serving.addAll(majority);
        boolean restarts = random.percent(50);
        if (restarts) {
            majority.forEach(SimNode::restart);
            scene.pass(random.between(0, 5 * SECOND));
        }
        cluster.rules.leftovers.forEach(SimNode::start);
        scene.pass(5 * SECOND);
        scene.isWriting = true;
        world.coverage.hit("only " + what + (restarts ? " and a restart" : ""));
    }

    private static boolean holds(Predicate<StoreView> condition, SimProcess member) {
        try (StoreView view = member.turns().openStore()) {
            return condition.test(view);
        }
    }

    private void meetLeftovers() {
        cluster.rules.leftovers.forEach(SimNode::start);
        scene.pass(2 * SECOND);
        List<SimProcess> leftovers = cluster.rules.leftovers.stream().map(machine -> requireNonNull(machine.member())).toList();
        List<Long> hashes = leftovers.stream().map(member -> member.turns().store().hash()).toList();
        for (int i = random.below(3); i >= 0; i--) {
            cluster.rules.serving.forEach(SimNode::start);
            scene.awaitWrites(cluster.rules.serving);
            scene.pass(3 * SECOND);
            check(cluster.running().stream().allMatch(member -> has(member.node(), Effects.SECOND_CLUSTER)), "REPORTS_BOTH",
                    "a member does not report the second cluster");
            cluster.rules.serving.stream().filter(_ -> random.percent(60)).forEach(SimNode::restart);
        }
        scene.awaitWrites(cluster.rules.serving);
        // a pre-vote carries the commit index, so one leftover may catch up with another
        check(cluster.running().containsAll(leftovers) && leftovers.stream()
                .allMatch(member -> member.replica().leader() == 0 && hashes.contains(member.turns().store().hash())), "KEPT_APART",
                "a member with the earlier history has exited, has a leader, or has another store");
        cluster.rules.leftovers.forEach(SimNode::stop);
        scene.pass(SILENCE_NANOS);
        check(cluster.rules.serving.stream().noneMatch(machine -> has(machine, Effects.SECOND_CLUSTER)), "REPORTS_BOTH",
                "the alarm outlasts its cause");
    }

    private List<SimNode> minority() {
        return scene.pick(1 + random.below((cluster.machines.size() - 1) / 2));
    }

    private List<SimNode> except(List<SimNode> machines) {
        return cluster.machines.stream().filter(machine -> !machines.contains(machine)).toList();
    }

    private static boolean isReady(SimNode machine) {
        SimProcess member = machine.member();
        return member != null && member.replica().isReady();
    }

    private static boolean has(SimNode machine, Effects effects) {
        SimProcess member = machine.member();
        return member != null && member.replica().conditions().has(effects);
    }
}
