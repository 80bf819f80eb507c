package dev.raftd.server.sim;

import static dev.raftd.server.sim.RepairWorld.SECOND;
import static dev.raftd.server.sim.RepairWorld.check;

import dev.raftd.api.Bytes;
import dev.raftd.server.kv.KeyWrite;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.repair.CopyStatus;
import dev.raftd.server.repair.KeptCopies;
import dev.raftd.server.repair.StartStep.KeepWaiting;
import dev.raftd.server.reply.Result;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Simulates a cluster whose members run with `--self-repair`, under writes.
///
/// The members found a cluster. Then each episode harms volumes or adds machines, mostly amid power cuts, partitions and lost messages.
/// After an episode, every machine must be a voter again and have every acknowledged write. Finally, the majority loses its data, and the
/// members must wait. [RepairWorld] checks the invariants that hold at every step.
public final class RepairSimulation {
    private static final int EPISODES = 3;
    private static final long RECOVERY_NANOS = 120 * SECOND;
    private static final long STEP_NANOS = SECOND / 10;

    /// What happens to the other machines when the majority loses its data.
    private enum Fate {
        RUNNING,
        DOWN,
        DAMAGED
    }

    private final RepairWorld world;
    private final SeededRandom random;
    private final List<Bytes> acknowledged = new ArrayList<>();
    /// A copy of each founder's first volume, by name.
    private final Map<String, SimDisk> firstVolumes = new TreeMap<>();
    private long writes;

    private RepairSimulation(long seed) {
        world = new RepairWorld(seed, List.of(3, 3, 5), 16 << 10);
        random = world.random.fork("episodes");
    }

    public static SimulationResult run(long seed) {
        SimulationLogging.disable();
        RepairSimulation simulation = new RepairSimulation(seed);
        return simulation.world.run(simulation::play);
    }

    private void play() {
        write();
        world.machines.forEach(machine -> world.events.after(random.between(0, 2 * SECOND), machine::start));
        disturb(List.of());
        recover();
        world.machines.forEach(machine -> firstVolumes.put(machine.plan.name(), machine.disk().copy()));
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
        loseMajority();
    }

    private void loseVolumes() {
        List<RepairMachine> victims = minority();
        victims.forEach(victim -> victim.replaceVolume(new SimDisk()));
        disturb(victims);
        recover();
    }

    private void damageVolume() {
        RepairMachine victim = random.pick(world.machines);
        long oldId = idOf(victim);
        victim.stop();
        boolean isLog = random.percent(70);
        SimDisk directory = isLog ? victim.disk().subdirectory("wal") : victim.disk();
        String file = isLog ? directory.list().stream().map(f -> f.name()).filter(n -> n.endsWith(".wal")).toList().getLast() : "identity";
        byte[] damaged = directory.file(file).content();
        damaged[20] ^= 1;
        directory.replace(file, damaged);
        victim.trace("gets a wrong bit in " + file);
        disturb(List.of());
        recover();
        check(idOf(victim) != oldId, "REPLACED", victim.plan.name() + " runs on a damaged " + file);
        check(victim.disk().contents().entrySet().stream()
                .anyMatch(e -> e.getKey().startsWith("set-aside-") && Arrays.equals(e.getValue(), damaged)),
                "SET_ASIDE", victim.plan.name() + " has not kept its damaged " + file);
        check(isCopyDisposable(victim.disk().copy()), "SET_ASIDE", victim.plan.name() + " cannot delete its copy after the repair");
    }

    /// Whether an operator can delete the first copy without accepting a loss.
    private static boolean isCopyDisposable(SimDisk volume) {
        return CopyStatus.of(false, KeptCopies.surroundings(volume, "set-aside-1")).permitsDeletion(CopyStatus.Confirmed.DELETION);
    }

    private void checkOnlyCopyIsKept(RepairMachine machine) {
        SimDisk volume = machine.disk().copy();
        check(volume.list().stream().anyMatch(file -> file.name().equals("identity")) || !isCopyDisposable(volume), "SET_ASIDE",
                machine.plan.name() + " lets an operator delete its only data");
    }

    /// Restores copies from before the last start, or from before earlier repairs.
    private void rollBackVolumes() {
        List<RepairMachine> victims = minority();
        List<SimDisk> copies = victims.stream()
                .map(victim -> (random.percent(50) ? victim.disk() : Objects.requireNonNull(firstVolumes.get(victim.plan.name()))).copy())
                .toList();
        victims.forEach(RepairMachine::restart);
        recover();
        List<Long> oldIds = victims.stream().map(RepairSimulation::idOf).toList();
        for (int i = 0; i < victims.size(); i++) {
            victims.get(i).replaceVolume(copies.get(i));
        }
        disturb(List.of());
        recover();
        check(world.running().stream().noneMatch(member -> oldIds.contains(member.id)), "REPLACED", "a member runs on an old copy");
    }

    /// Only the leader can reveal this loss, so the episode has no other faults.
    private void rollBackWithinARun() {
        RepairMachine victim = random
                .pick(world.running().stream().filter(member -> member.replica.leader() != member.id).toList()).machine;
        long oldId = idOf(victim);
        SimDisk copy = victim.disk().copy();
        pass(2 * SECOND);
        victim.replaceVolume(copy);
        recover();
        check(idOf(victim) != oldId, "REPLACED", victim.plan.name() + " runs without entries that it has acknowledged");
    }

    private void loseVolumeRepeatedly() {
        RepairMachine victim = random.pick(world.machines);
        world.skipAnHour();
        Instant start = world.wallClock();
        for (int i = 0; i <= RepairWorld.POLICY.limit(); i++) {
            victim.replaceVolume(new SimDisk());
            victim.start();
            var _ = passUntil(8 * SECOND, () -> victim.member() != null);
            pass(random.scaled(1_000, SECOND / 2));
        }
        long count = world.admissionsSince(victim, start);
        check(count <= RepairWorld.POLICY.limit(), "LIMIT", victim.plan.name() + " got " + count + " new ids in an hour");
        recover();
    }

    /// Adds two machines at once, or one that fails while it joins and must not block the repair of another.
    private void grow() {
        int size = world.machines.size();
        if (random.percent(50)) {
            disturb(List.of(world.addMachine(size + 2), world.addMachine(size + 2)));
        } else {
            RepairMachine victim = random.pick(world.machines);
            RepairMachine added = world.addMachine(size + 1);
            added.start();
            await("a new learner", () -> world.admissionsSince(added, Instant.EPOCH) > 0);
            added.stop();
            victim.replaceVolume(new SimDisk());
            victim.start();
            await("a repair beside a dead learner", () -> victim.member() != null);
        }
        recover();
        world.updateLists();
    }

    private void loseMajority() {
        List<RepairMachine> lost = pick(world.machines.size() / 2 + 1);
        Fate fate = random.pick(List.of(Fate.values()));
        for (RepairMachine machine : world.machines) {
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
        pass(8 * SECOND);
        for (RepairMachine machine : lost) {
            KeepWaiting waiting = machine.waiting();
            // empty members beside silent ones could be at their first start
            check(waiting != null && (waiting.isMajorityLost() || fate == Fate.DOWN), "MAJORITY_WAITS",
                    "the majority is lost, but " + machine.plan.name() + " does not report that");
        }
    }

    /// Injects random faults for a few seconds.
    ///
    /// @param unreliable machines that may lose their volume again
    private void disturb(List<RepairMachine> unreliable) {
        world.loseMessages(random.pick(List.of(0, 0, 5, 20)));
        for (int i = random.below(12); i > 0; i--) {
            RepairMachine machine = random.pick(world.machines);
            switch (random.below(8)) {
                case 0 -> machine.restart();
                case 1 -> machine.stop();
                case 2 -> pick(1 + random.below(2)).forEach(world::separate);
                case 3 -> world.separated.clear();
                case 4 -> unreliable.stream().filter(_ -> random.percent(50)).forEach(m -> m.replaceVolume(new SimDisk()));
                case 5 -> world.machines.stream().filter(m -> m.member() == null)
                        .forEach(m -> m.disk().crashAt(m.disk().operations() + random.scaled(1, 60)));
                default -> world.machines.forEach(RepairMachine::start);
            }
            world.machines.stream().filter(_ -> random.percent(50)).forEach(RepairMachine::start);
            pass(random.scaled(SECOND / 20, 2 * SECOND));
            world.machines.stream().filter(m -> m.member() == null).forEach(this::checkOnlyCopyIsKept);
        }
    }

    /// Ends all faults, waits until the cluster is whole, and checks that it has lost nothing.
    private void recover() {
        world.loseMessages(0);
        world.separated.clear();
        world.skipAnHour();
        world.machines.forEach(machine -> machine.disk().crashAt(Long.MAX_VALUE));
        world.machines.forEach(RepairMachine::start);
        int count = acknowledged.size() + 1;
        await("all machines as voters with every acknowledged write",
                () -> acknowledged.size() >= count && world.isWhole()
                        && world.running().stream().allMatch(member -> hasWrites(member, count)));
    }

    private boolean hasWrites(RepairMember member, int count) {
        try (StoreView view = member.turns.openStore()) {
            return acknowledged.subList(0, count).stream().allMatch(key -> view.get(key) != null);
        }
    }

    private void write() {
        List<RepairMember> running = world.running();
        if (!running.isEmpty()) {
            RepairMember member = random.pick(running);
            Bytes key = Bytes.utf8("key-" + writes++);
            member.machine.run(() -> {
                member.replica.requests().write(KeyWrite.put(key, key, KeyWrite.UNCONDITIONAL), null, result -> {
                    if (result instanceof Result.Ok<?>) {
                        acknowledged.add(key);
                    }
                });
                member.work();
            });
        }
        world.events.after(random.between(1, SECOND / 2), this::write);
    }

    private static long idOf(RepairMachine machine) {
        return Objects.requireNonNull(machine.member()).id;
    }

    private List<RepairMachine> minority() {
        return pick((world.machines.size() - 1) / 2);
    }

    private List<RepairMachine> pick(int count) {
        List<RepairMachine> picked = new ArrayList<>(world.machines);
        while (picked.size() > count) {
            picked.remove(random.below(picked.size()));
        }
        return picked;
    }

    private void pass(long nanos) {
        world.events.run(world.events.nowNanos() + nanos, () -> true);
    }

    private boolean passUntil(long nanos, BooleanSupplier condition) {
        long endNanos = world.events.nowNanos() + nanos;
        while (!condition.getAsBoolean() && world.events.nowNanos() < endNanos) {
            pass(random.between(1, STEP_NANOS));
        }
        return condition.getAsBoolean();
    }

    private void await(String what, BooleanSupplier condition) {
        if (!passUntil(RECOVERY_NANOS, condition)) {
            throw new RepairWorld.BrokenInvariant("RECOVERY", "the cluster does not get " + what);
        }
    }
}
