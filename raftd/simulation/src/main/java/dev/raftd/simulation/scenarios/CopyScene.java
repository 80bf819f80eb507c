package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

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
import dev.raftd.simulation.deployment.Deployment;
import dev.raftd.simulation.deployment.FullDaemon;
import dev.raftd.simulation.deployment.SimCopy;
import dev.raftd.simulation.deployment.SimSource;
import dev.raftd.simulation.deployment.SimSource.MemberCondition;
import dev.raftd.simulation.world.BrokenInvariant;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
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

    final Deployment cluster;
    final World world;
    final SimCopy copy;
    final SimSource source;
    final SeededRandom random;
    private int healings;

    private CopyScene(Deployment cluster) {
        this.cluster = cluster;
        world = cluster.world;
        copy = new SimCopy(cluster);
        cluster.copy = copy;
        source = copy.source;
        random = world.random.fork("episodes");
        // so that one command can enable authentication
        source.history().apply(new AuthCommand.AddUser(AuthState.ROOT, SecretHash.NONE, true), 0);
        source.history().apply(new AuthCommand.GrantRole(AuthState.ROOT, AuthState.ROOT), 0);
    }

    static SimulationResult run(long seed, Function<CopyScene, Runnable> story) {
        CopyScene scene = new CopyScene(new Deployment(seed, List.of(3), 2 << 10));
        return scene.world.run(story.apply(scene));
    }

    void disturb() {
        for (int left = 3 + random.below(8); left > 0; left--) {
            cluster.machines.forEach(SimNode::start);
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
        cluster.nemesis.strike(random);
        SimNode machine = leaders().findFirst().map(leader -> leader.node()).orElse(random.pick(cluster.machines));
        switch (random.below(6)) {
            case 0, 1 -> machine.restart();
            case 2 -> cluster.machines.forEach(SimNode::restart);
            case 3 -> world.net.isolate(machine);
            // a second fault beside the one above
            case 4 -> cluster.nemesis.strike(random);
            default -> machine.cutPowerAfter(random.scaled(1, 60));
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
        List<SimNode> machines = leaders().map(leader -> leader.node()).toList();
        int healingsBefore = healings;
        world.events.after(nanos, () -> {
            if (healings == healingsBefore) {
                machines.forEach(world.net::isolate);
            }
        });
    }

    /// Also ends the faults of the disks, but starts no machine.
    void healNetwork() {
        healings++;
        cluster.nemesis.healAll();
    }

    void healSource() {
        source.deniesUsers = false;
        SimSource.URLS.forEach(url -> source.set(url, MemberCondition.WELL));
    }

    void healCopy() {
        cluster.nemesis.healAll();
        cluster.machines.forEach(SimNode::start);
        await("RECOVERY", cluster::isWhole);
    }

    /// A linearizable read as the gate does it: first the copy's own ReadIndex, then the source's revision.
    static void read(SimProcess member, Reply<StoreView> reply) {
        member.replica().requests().read(false, reply.after(view -> {
            view.close();
            FullDaemon.driver(member).read(reply);
        }));
        member.wakeLoop();
    }

    static void propose(SimProcess member, Command command) {
        propose(member, command, _ -> {});
    }

    static void propose(SimProcess member, Command command, Reply<CommandResult> reply) {
        member.replica().requests().write(Requester.MEMBER, command, null, reply);
        member.wakeLoop();
    }

    /// Waits for the effect of a command. Like an operator, it repeats the command after an error, which an election can cause.
    void request(SimProcess member, Command command, String invariant, BooleanSupplier hasEffect) {
        boolean[] isDue = {true};
        await(invariant, () -> {
            if (isDue[0] && !hasEffect.getAsBoolean()) {
                isDue[0] = false;
                propose(member, command, result -> isDue[0] = result instanceof Result.Failed);
            }
            return hasEffect.getAsBoolean();
        });
    }

    boolean all(Predicate<SimProcess> condition) {
        return cluster.isWhole() && cluster.running().stream().allMatch(condition);
    }

    static FollowStatus status(SimProcess member) {
        return Objects.requireNonNull(FullDaemon.driver(member).status());
    }

    Stream<SimProcess> leaders() {
        return cluster.running().stream().filter(member -> FullDaemon.driver(member).hasSource() && status(member).leading());
    }

    void pass(long nanos) {
        long endNanos = world.events.nowNanos() + nanos;
        while (world.events.nowNanos() < endNanos) {
            world.pass(Math.min(endNanos - world.events.nowNanos(), random.between(1, SECOND)));
            leaders().forEach(this::checkLag);
        }
    }

    private void checkLag(SimProcess leader) {
        FollowStatus status = status(leader);
        long copied = Math.max(status.revision(), copy.copiedRevision);
        if (source.histories.size() == 1 && status.followsSource() && copied < source.history().revision()) {
            long realMillis = (world.events.nowNanos() - source.history().moment(copied + 1).nanos()) / RunParameters.MILLIS;
            check(status.lagMillis() >= realMillis - NOTICE_MILLIS, "TRUE_LAG",
                    "the lag is " + realMillis + " ms, but " + leader.node().name() + " reports " + status.lagMillis());
        }
    }

    void await(String invariant, BooleanSupplier condition) {
        long endNanos = world.events.nowNanos() + RECOVERY_NANOS;
        while (!condition.getAsBoolean()) {
            if (world.events.nowNanos() >= endNanos) {
                throw new BrokenInvariant(invariant,
                        "the faults have ended, and the source is at revision " + source.history().revision() + ", but:"
                                + cluster.machines.stream().map(machine -> "\n" + machine.name() + " " + describe(machine.member()))
                                        .collect(Collectors.joining()));
            }
            cluster.outwaitRepairLimit();
            pass(SECOND / 2);
        }
    }

    private static String describe(@Nullable SimProcess member) {
        FollowStatus status = member == null ? null : FullDaemon.driver(member).status();
        if (status == null) {
            return "has no copy running";
        }
        return "is " + status.state() + " at revision " + status.revision() + (status.verifying() ? ", and verifies" : "")
                + (status.lastSwitch() == null ? "" : "; its switch is " + status.lastSwitch().step())
                + (status.problem() == null ? "" : "; " + status.problem());
    }
}
