package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.scenarios.CopyScene.propose;
import static dev.raftd.simulation.scenarios.CopyScene.status;
import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.api.Bytes;
import dev.raftd.api.FollowStatus;
import dev.raftd.server.store.kv.AuthCommand;
import dev.raftd.server.store.kv.Command;
import dev.raftd.server.store.kv.FollowCommand;
import dev.raftd.server.store.kv.FollowState;
import dev.raftd.server.store.kv.SecretHash;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.kv.SwitchAttempt;
import dev.raftd.server.store.kv.SwitchAttempt.SwitchStep;
import dev.raftd.server.store.kv.Write;
import dev.raftd.simulation.deployment.FullDaemon;
import dev.raftd.simulation.deployment.SimSource;
import dev.raftd.simulation.deployment.SimSource.MemberCondition;
import dev.raftd.simulation.deployment.SourceHistory;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.SimulationResult;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Simulates the move of clients from a source to its copy: forwarding, switches that fail at any step, the one that succeeds, and the
/// source's end. The invariants of a [FollowSimulation] for each step hold too.
///
/// | invariant | meaning |
/// |---|---|
/// | `ONE_WRITER` | from the takeover on, the source is fenced, and by this copy alone |
/// | `COMPLETE` | at the takeover, the copy has the source's last revision, its leases, its compaction and its users |
/// | `NO_LOST_WRITE`, `AT_MOST_ONCE` | an acknowledged put exists once, at its revision, and a refused one does not exist |
/// | `NO_INTRUDER` | the copy forwards no write that the source's users had forbidden before it began |
/// | `LEASE_KEPT` | no lease ends while its client relies on it, even if that client has stayed on the source |
/// | `REFUSES` | another client of the source prevents a switch, unless the operator skips that check |
/// | `UNDONE` | once the faults end, a switch has succeeded, or the source accepts writes again |
/// | `SWITCHES` | without faults, a switch succeeds, and the inherited leases expire |
/// | `FENCED_AGAIN` | a lifted fence stands again, and the source's later writes are reported and never copied |
public final class SwitchSimulation {
    private static final long OTHER_FENCE = 42;
    private static final Bytes STRAY = Bytes.utf8("stray");

    private final CopyScene scene;
    private final SimSource source;
    private final SeededRandom random;
    private final MovingClients clients;
    /// The newest state that a member has had.
    private @Nullable FollowState newest;
    private long newestIndex;
    private boolean mayBeUnfenced;

    private SwitchSimulation(CopyScene scene) {
        this.scene = scene;
        source = scene.source;
        random = scene.random;
        clients = new MovingClients(scene);
        scene.copy.onStep = this::observe;
    }

    public static SimulationResult run(long seed) {
        return CopyScene.run(seed, scene -> new SwitchSimulation(scene)::play);
    }

    private void play() {
        clients.run();
        scene.healCopy();
        if (random.percent(85)) {
            forward(true);
            source.lossPercent = 5;
            scene.disturb();
            settle();
        }
        if (random.percent(20)) {
            forward(false);
        }
        boolean forgets = random.percent(50);
        clients.renewsOnSource = forgets;
        if (random.percent(30)) {
            attempt(false, () -> {});
            check(!hasSwitched(), "REFUSES", "the copy has switched while clients used the source");
        }
        clients.usesSource = forgets && random.percent(50);
        for (int left = random.below(6); left > 0 && !hasSwitched(); left--) {
            attempt(forgets, this::sabotage);
        }
        clients.usesSource = false;
        // a change of users or an election just before a switch undoes it
        for (int left = 3; !hasSwitched(); left--) {
            check(left > 0, "SWITCHES", "the switch fails without faults: " + newest);
            attempt(forgets, () -> {});
        }
        afterSwitch();
    }

    private void forward(boolean isOn) {
        scene.await("SWITCHES", () -> {
            scene.leaders().toList().forEach(leader -> propose(leader, new FollowCommand.SetForwarding(isOn)));
            return isIn(isOn ? FollowStatus.FORWARDING : FollowStatus.STANDBY);
        });
    }

    private boolean isIn(String state) {
        return scene.all(member -> FullDaemon.driver(member).hasSource() && status(member).state().equals(state));
    }

    // the switch

    private void attempt(boolean skipsClients, Runnable faults) {
        long before = newestIndex;
        FollowCommand request = new FollowCommand.RequestSwitch(random.between(1L << 40, 1L << 50), false, skipsClients, 3_000);
        scene.leaders().toList().forEach(leader -> propose(leader, request));
        runUntil(() -> last() != null && Objects.requireNonNull(last()).request() > before);
        faults.run();
        settle();
        SwitchAttempt ended = last();
        scene.world.coverage.hit(ended == null ? "no switch" : ended.step() + ": " + ended.detail().replaceAll("\\d+|;.*", ""));
    }

    /// Strikes in the checks, or at any moment of the pause.
    private void sabotage() {
        source.lossPercent = random.percent(40) ? 30 : 0;
        if (random.percent(85)) {
            runUntil(() -> step() != SwitchStep.CHECKING);
        }
        if (step() == SwitchStep.PAUSING) {
            changeSource();
        }
        switch (random.below(15)) {
            case 0 -> source.onFence = () -> source.rules.setAlarm(OTHER_FENCE, true);
            case 1 -> source.onFence = source.rules::breakFence;
            case 2 -> source.set(SimSource.URLS.getLast(), MemberCondition.AHEAD);
            case 3, 4, 5 -> source.onLastAnswer = this::isolateLeaderSoon;
            case 6, 7 -> {
                scene.pass(random.scaled(1, SECOND / 2));
                scene.disturbSource();
            }
            default -> {
                scene.pass(random.scaled(1, SECOND / 2));
                scene.disturbCopy();
            }
        }
        runUntil(() -> step() != SwitchStep.PAUSING);
        if (random.percent(40)) {
            scene.pass(random.scaled(1, SECOND / 10));
            scene.disturbCopy();
        }
        scene.pass(random.between(0, 8 * SECOND));
    }

    /// Changes that make no event, in the last moment before the fence.
    private void changeSource() {
        source.rules.apply(new Command.GrantLease(-newestIndex, 5));
        source.rules.apply(new Command.Compact(scene.copy.copiedRevision));
        if (random.percent(10)) {
            source.rules.apply(new AuthCommand.AddUser("late-" + newestIndex, new SecretHash(STRAY), false));
        }
    }

    /// The takeover may then be committed without its leader knowing.
    private void isolateLeaderSoon() {
        source.onLastAnswer = () -> {};
        scene.separateLeadersAfter(random.scaled(100_000, 10 * RunParameters.MILLIS));
    }

    private void runUntil(BooleanSupplier condition) {
        scene.world.pass(10 * SECOND, () -> !condition.getAsBoolean());
    }

    /// Ends all faults, and waits for the calls that arrive late.
    private void settle() {
        boolean hasLateCalls = source.lossPercent > 0;
        source.lossPercent = 0;
        source.onFence = () -> {};
        source.onLastAnswer = () -> {};
        source.rules.setAlarm(OTHER_FENCE, false);
        scene.healNetwork();
        scene.healSource();
        scene.healCopy();
        scene.pass(hasLateCalls ? 11 * SECOND : 0);
        scene.await("UNDONE", () -> scene.leaders().count() == 1 && scene.all(member -> {
            FollowStatus status = status(member);
            FollowStatus.SwitchStatus last = status.lastSwitch();
            return (last == null || !last.inProgress()) && !status.state().equals(FollowStatus.SWITCHING)
                    && (hasSwitched() || (source.rules.alarms().isEmpty() && status.problem() == null));
        }));
    }

    private @Nullable SwitchAttempt last() {
        return newest == null ? null : newest.attempt();
    }

    private @Nullable SwitchStep step() {
        SwitchAttempt last = last();
        return last == null ? null : last.step();
    }

    private boolean hasSwitched() {
        return newest != null && !newest.isReadOnly();
    }

    private void observe(SimProcess member) {
        FollowState follow = member.turns().store().follow();
        try (StoreView view = member.replica().store()) {
            if (follow != null && view.appliedIndex() > newestIndex) {
                boolean hadSwitched = hasSwitched();
                newest = follow;
                newestIndex = view.appliedIndex();
                if (!hadSwitched && hasSwitched()) {
                    checkTakeover(view, Objects.requireNonNull(follow.attempt()));
                }
            }
            if (follow != null && !follow.isReadOnly()) {
                check(mayBeUnfenced || source.rules.isFenced(), "ONE_WRITER", "both clusters accept writes");
                clients.checkLeases(view);
            }
        }
    }

    private void checkTakeover(StoreView view, SwitchAttempt attempt) {
        check(!source.rules.alarms().contains(OTHER_FENCE), "ONE_WRITER", "another copy may have taken over, too");
        check(source.condition(SimSource.URLS.getLast()) != MemberCondition.AHEAD, "COMPLETE", "a member of the source has more");
        try (StoreView original = source.history().view()) {
            check(attempt.takeover().revision() == original.revision(), "COMPLETE",
                    "the copy has taken over at " + attempt.takeover().revision() + ", but the source is at " + original.revision());
            check(original.leases().stream().allMatch(lease -> view.lease(lease.id()) != null
                    && Objects.requireNonNull(view.lease(lease.id())).ttlSeconds() == lease.ttlSeconds()), "COMPLETE", "a lease differs");
            check(Math.max(1, view.compactedRevision()) >= original.compactedRevision(), "COMPLETE", "a compaction is missing");
            check(SourceHistory.users(view).equals(SourceHistory.users(original)), "COMPLETE", "the users differ");
        }
    }

    // afterwards

    private void afterSwitch() {
        scene.disturb();
        settle();
        if (random.percent(50)) {
            liftFence();
        }
        scene.pass(random.between(0, 25 * SECOND));
        if (random.percent(40)) {
            clients.renewsOnSource = false;
            awaitExpiries();
        }
        MemberCondition end = random.percent(70) ? MemberCondition.DOWN : MemberCondition.SILENT;
        boolean finishesLate = end == MemberCondition.DOWN && random.percent(50);
        // the leader must have seen all members of the source
        scene.pass(finishesLate ? 20 * SECOND : 0);
        SimSource.URLS.forEach(url -> source.set(url, end));
        if (finishesLate) {
            awaitExpiries();
        }
        scene.await("SWITCHES", () -> {
            scene.leaders().toList().forEach(leader -> propose(leader, new FollowCommand.FinishSwitch()));
            return isIn(FollowStatus.PROMOTED);
        });
        scene.disturbCopy();
        scene.pass(random.between(0, 3 * SECOND));
        scene.healNetwork();
        scene.healCopy();
        awaitExpiries();
        for (SimProcess member : scene.cluster.running()) {
            try (StoreView view = member.replica().store()) {
                clients.checkWrites(view);
                check(view.get(STRAY) == null, "FENCED_AGAIN", "a write after the switch was copied");
            }
        }
    }

    private void liftFence() {
        mayBeUnfenced = true;
        boolean isWritten = random.percent(70);
        if (isWritten && random.percent(50)) {
            source.rules.breakFence();
        } else {
            source.rules.alarms().forEach(alarm -> source.rules.setAlarm(alarm, false));
        }
        if (isWritten) {
            source.rules.apply(Write.put(STRAY, STRAY));
        }
        scene.await("FENCED_AGAIN", () -> source.rules.isFenced() && (!isWritten || scene.all(member -> {
            FollowStatus status = status(member);
            return status.problem() != null && Objects.requireNonNull(status.lastSwitch()).strayKeys().contains("stray");
        })));
    }

    private void awaitExpiries() {
        clients.usesCopy = false;
        scene.await("SWITCHES", () -> scene.all(member -> member.turns().store().leaseCount() == 0)
                && scene.cluster.running().stream().map(member -> member.turns().store().revision()).distinct().count() == 1);
    }
}
