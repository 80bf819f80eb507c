package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.api.Bytes;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.lifecycle.repair.CopyStatus;
import dev.raftd.server.lifecycle.repair.KeptCopies;
import dev.raftd.server.replica.requests.Requests;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.KeyWrite;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.StoreState;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.Write;
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.BrokenInvariant;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The writes, the random faults and the passing of time in a [RepairSimulation] or a [LifeCycleSimulation].
final class RepairScene {
    private static final long RECOVERY_NANOS = 120 * SECOND;
    private static final long STEP_NANOS = SECOND / 10;

    /// Whether [#write] sends its puts to the members.
    boolean isWriting = true;
    private final Deployment cluster;
    private final World world;
    private final SeededRandom random;
    private final List<Bytes> acknowledged = new ArrayList<>();
    private long writes;
    private Requester writer = Requester.ANONYMOUS;

    RepairScene(Deployment cluster, SeededRandom random) {
        this.cluster = cluster;
        world = cluster.world;
        this.random = random;
    }

    /// Injects random faults for a few seconds.
    ///
    /// @param unreliable machines that may lose their volume again
    void disturb(List<SimNode> unreliable) {
        for (int i = random.below(12); i > 0; i--) {
            SimNode machine = random.pick(cluster.machines);
            cluster.nemesis.strike(random);
            switch (random.below(8)) {
                case 0 -> machine.restart();
                case 1 -> machine.stop();
                case 2 -> world.net.isolate(machine);
                case 3 -> world.net.heal();
                case 4 -> unreliable.stream().filter(_ -> random.percent(50)).forEach(m -> m.replaceVolume(new SimDisk()));
                case 5 -> cluster.machines.stream().filter(m -> m.member() == null).forEach(m -> m.cutPowerAfter(random.scaled(1, 60)));
                default -> cluster.machines.forEach(SimNode::start);
            }
            cluster.machines.stream().filter(_ -> random.percent(50)).forEach(SimNode::start);
            pass(random.scaled(SECOND / 20, 2 * SECOND));
            cluster.machines.stream().filter(m -> m.member() == null).forEach(this::checkOnlyCopyIsKept);
        }
    }

    /// Ends all faults, waits until the cluster is whole, and checks that it has lost nothing.
    void recover() {
        endFaults();
        int count = acknowledged.size() + 1;
        await("all machines as voters with every acknowledged write",
                () -> acknowledged.size() >= count && cluster.isWhole()
                        && cluster.running().stream().allMatch(member -> hasWrites(member, count)));
    }

    /// Waits until a majority commits again.
    void awaitCommit() {
        long before = cluster.running().stream().mapToLong(member -> member.replica().revision()).max().orElse(0);
        await("a commit on every running member", () -> cluster.machines.stream().filter(machine -> machine.process() != null)
                .map(SimNode::member).allMatch(member -> member != null && member.replica().revision() > before));
    }

    /// Gives up the writes so far, because the members continue with other data.
    void forgetWrites() {
        acknowledged.clear();
    }

    /// Waits until a new write is acknowledged, and these machines have it and all earlier ones.
    void awaitWrites(List<SimNode> machines) {
        int count = acknowledged.size() + 1;
        check(passUntil(RECOVERY_NANOS, () -> acknowledged.size() >= count
                && machines.stream().map(SimNode::member).allMatch(member -> member != null && hasWrites(member, count))),
                "MAJORITY_SERVES", "the majority refuses writes, or has lost some");
    }

    void endFaults() {
        cluster.nemesis.healAll();
        cluster.skipAnHour();
        cluster.machines.forEach(SimNode::start);
    }

    private boolean hasWrites(SimProcess member, int count) {
        try (StoreView view = member.turns().openStore()) {
            return acknowledged.subList(0, count).stream().allMatch(key -> view.get(key) != null);
        }
    }

    void write() {
        List<SimProcess> running = cluster.running();
        Bytes key = Bytes.utf8("key-" + writes++);
        if (cluster.copy != null) {
            cluster.copy.source.history().apply(Write.put(key, key), world.events.nowNanos());
            acknowledged.add(key);
        } else if (isWriting && !running.isEmpty()) {
            SimProcess member = random.pick(running);
            member.run(() -> {
                member.replica().requests().write(writer, KeyWrite.put(key, key, KeyWrite.UNCONDITIONAL), null, result -> {
                    if (result instanceof Result.Ok<?>) {
                        acknowledged.add(key);
                    }
                });
            });
        }
        world.events.after(random.between(1, SECOND / 2), this::write);
    }

    /// Enables authentication. From then on, root writes.
    void enableUsers() {
        writer = new Requester.User(AuthState.ROOT, Long.MAX_VALUE);
        List<AuthCommand> steps = List.of(new AuthCommand.AddUser(AuthState.ROOT, new SecretHash(Bytes.EMPTY), true),
                new AuthCommand.GrantRole(AuthState.ROOT, AuthState.ROOT), new AuthCommand.Enable());
        repeatOnLeader("users", requests -> steps.forEach(step -> requests.write(writer, step, null, _ -> {})),
                store -> store.auth().isEnabled());
    }

    /// Repeats an operator's request until some members run, and all of those have applied it.
    void repeatOnLeader(String what, Consumer<Requests> request, Predicate<StoreState> isApplied) {
        await(what, () -> {
            if (!cluster.running().isEmpty() && cluster.running().stream().allMatch(member -> isApplied.test(member.turns().store()))) {
                return true;
            }
            cluster.running().stream().filter(member -> member.replica().view().leads()).forEach(leader -> leader.run(() -> {
                request.accept(leader.replica().requests());
            }));
            return false;
        });
    }

    /// Whether an operator can delete the first copy without accepting a loss.
    static boolean isCopyDisposable(SimDisk volume) {
        return CopyStatus.of(false, KeptCopies.surroundings(volume, "set-aside-1")).permitsDeletion(CopyStatus.Confirmed.DELETION);
    }

    private void checkOnlyCopyIsKept(SimNode machine) {
        SimDisk volume = machine.disk().copy();
        check(volume.list().stream().anyMatch(file -> file.name().equals("identity")) || !isCopyDisposable(volume), "SET_ASIDE",
                machine.name() + " lets an operator delete its only data");
    }

    List<SimNode> pick(int count) {
        List<SimNode> picked = new ArrayList<>(cluster.machines);
        while (picked.size() > count) {
            picked.remove(random.below(picked.size()));
        }
        return picked;
    }

    void pass(long nanos) {
        world.pass(nanos);
    }

    boolean passUntil(long nanos, BooleanSupplier condition) {
        long endNanos = world.events.nowNanos() + nanos;
        while (!condition.getAsBoolean() && world.events.nowNanos() < endNanos) {
            pass(random.between(1, STEP_NANOS));
        }
        return condition.getAsBoolean();
    }

    void await(String what, BooleanSupplier condition) {
        if (!passUntil(RECOVERY_NANOS, condition)) {
            throw new BrokenInvariant("RECOVERY", "the cluster does not get " + what);
        }
    }
}
