package dev.raftd.simulation;

import static dev.raftd.simulation.RepairWorld.SECOND;
import static dev.raftd.simulation.RepairWorld.check;

import dev.raftd.api.FollowStatus;
import dev.raftd.server.base.reply.Reply;
import dev.raftd.server.base.reply.Result;
import dev.raftd.server.replica.pending.CommandResult;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.Requester;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.simulation.SimSource.MemberCondition;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Three members with `--follow` and `--self-repair`, their source, the faults of both, and the passing of time.
final class CopyScene {
    private static final long RECOVERY_NANOS = 120 * SECOND;
    /// The silence after which a leader stops trusting its last contact, and a tick.
    private static final long NOTICE_MILLIS = 3_100;

    final RepairWorld world;
    final SimCopy copy;
    final SimSource source;
    final SeededRandom random;
    private int healings;

    private CopyScene(RepairWorld world) {
        this.world = world;
        copy = new SimCopy(world);
        world.copy = copy;
        source = copy.source;
        random = world.random.fork("episodes");
        // so that one command can enable authentication
        source.history().apply(new AuthCommand.AddUser(AuthState.ROOT, SecretHash.NONE, true), 0);
        source.history().apply(new AuthCommand.GrantRole(AuthState.ROOT, AuthState.ROOT), 0);
    }

    static SimulationResult run(long seed, Function<CopyScene, Runnable> story) {
        SimulationLogging.disable();
        CopyScene scene = new CopyScene(new RepairWorld(seed, List.of(3), 2 << 10));
        try (SimFibers _ = scene.copy.fibers) {
            return scene.world.run(story.apply(scene));
        }
    }

    void disturb() {
        for (int left = 3 + random.below(8); left > 0; left--) {
            world.machines.forEach(RepairMachine::start);
            if (random.percent(60)) {
                disturbCopy();
            } else {
                disturbSource();
            }
            pass(random.between(0, 7 * SECOND));
            healNetwork();
            if (random.percent(60)) {
                healSource();
            }
        }
    }

    void disturbCopy() {
        RepairMachine machine = leaders().findFirst().map(leader -> leader.machine).orElse(random.pick(world.machines));
        switch (random.below(6)) {
            case 0, 1 -> machine.restart();
            case 2 -> world.machines.forEach(RepairMachine::restart);
            case 3 -> world.separate(machine);
            case 4 -> world.loseMessages(20);
            default -> machine.disk().crashAt(machine.disk().operations() + random.scaled(1, 60));
        }
    }

    void disturbSource() {
        switch (random.below(6)) {
            case 0 -> SimSource.URLS.forEach(url -> source.set(url, MemberCondition.DOWN));
            case 1 -> SimSource.URLS.forEach(url -> source.set(url, MemberCondition.SILENT));
            // never the last one, because the copy rightly stops if all URLs belong to another cluster
            case 2 -> {
                SimSource.URLS.stream().filter(_ -> random.percent(70)).forEach(url -> source.set(url, MemberCondition.DOWN));
                source.set(SimSource.URLS.get(random.below(2)), MemberCondition.FOREIGN);
            }
            case 3 -> source.deniesUsers = true;
            default -> source.set(random.pick(SimSource.URLS), random.percent(50) ? MemberCondition.DOWN : MemberCondition.SILENT);
        }
    }

    /// Cuts off the present leaders, unless the network is healed first.
    void separateLeadersAfter(long nanos) {
        List<RepairMachine> machines = leaders().map(leader -> leader.machine).toList();
        int healingsBefore = healings;
        world.events.after(nanos, () -> {
            if (healings == healingsBefore) {
                machines.forEach(world::separate);
            }
        });
    }

    void healNetwork() {
        healings++;
        world.separated.clear();
        world.loseMessages(0);
    }

    void healSource() {
        source.deniesUsers = false;
        SimSource.URLS.forEach(url -> source.set(url, MemberCondition.WELL));
    }

    void healCopy() {
        world.machines.forEach(machine -> machine.disk().crashAt(Long.MAX_VALUE));
        world.machines.forEach(RepairMachine::start);
        await("RECOVERY", world::isWhole);
    }

    /// A linearizable read as the gate does it: first the copy's own ReadIndex, then the source's revision.
    static void read(RepairMember member, Reply<StoreView> reply) {
        member.replica.requests().read(false, reply.after(view -> {
            view.close();
            member.driver().read(reply);
        }));
        member.machine.run(member::work);
    }

    static void propose(RepairMember member, Command command) {
        propose(member, command, _ -> {});
    }

    static void propose(RepairMember member, Command command, Reply<CommandResult> reply) {
        member.replica.requests().write(Requester.MEMBER, command, null, reply);
        member.machine.run(member::work);
    }

    /// Waits for the effect of a command. Like an operator, it repeats the command after an error, which an election can cause.
    void request(RepairMember member, Command command, String invariant, BooleanSupplier hasEffect) {
        boolean[] isDue = {true};
        await(invariant, () -> {
            if (isDue[0] && !hasEffect.getAsBoolean()) {
                isDue[0] = false;
                propose(member, command, result -> isDue[0] = result instanceof Result.Failed);
            }
            return hasEffect.getAsBoolean();
        });
    }

    boolean all(Predicate<RepairMember> condition) {
        return world.isWhole() && world.running().stream().allMatch(condition);
    }

    static FollowStatus status(RepairMember member) {
        return Objects.requireNonNull(member.driver().status());
    }

    Stream<RepairMember> leaders() {
        return world.running().stream().filter(member -> member.driver().hasSource() && status(member).leading());
    }

    void pass(long nanos) {
        long endNanos = world.events.nowNanos() + nanos;
        while (world.events.nowNanos() < endNanos) {
            world.events.run(Math.min(endNanos, world.events.nowNanos() + random.between(1, SECOND)), () -> true);
            leaders().forEach(this::checkLag);
        }
    }

    private void checkLag(RepairMember leader) {
        FollowStatus status = status(leader);
        long copied = Math.max(status.revision(), copy.copiedRevision);
        if (source.histories.size() == 1 && status.followsSource() && copied < source.history().revision()) {
            long realMillis = (world.events.nowNanos() - source.history().moment(copied + 1).nanos()) / RunParameters.MILLIS;
            check(status.lagMillis() >= realMillis - NOTICE_MILLIS, "TRUE_LAG",
                    "the lag is " + realMillis + " ms, but " + leader.machine.name + " reports " + status.lagMillis());
        }
    }

    void await(String invariant, BooleanSupplier condition) {
        long endNanos = world.events.nowNanos() + RECOVERY_NANOS;
        while (!condition.getAsBoolean()) {
            if (world.events.nowNanos() >= endNanos) {
                throw new RepairWorld.BrokenInvariant(invariant,
                        "the faults have ended, and the source is at revision " + source.history().revision() + ", but:"
                                + world.machines.stream().map(machine -> "\n" + machine.name + " " + describe(machine.member()))
                                        .collect(Collectors.joining()));
            }
            world.outwaitRepairLimit();
            pass(SECOND / 2);
        }
    }

    private static String describe(@Nullable RepairMember member) {
        FollowStatus status = member == null ? null : member.driver().status();
        if (status == null) {
            return "has no copy running";
        }
        return "is " + status.state() + " at revision " + status.revision() + (status.verifying() ? ", and verifies" : "")
                + (status.lastSwitch() == null ? "" : "; its switch is " + status.lastSwitch().step())
                + (status.problem() == null ? "" : "; " + status.problem());
    }
}
