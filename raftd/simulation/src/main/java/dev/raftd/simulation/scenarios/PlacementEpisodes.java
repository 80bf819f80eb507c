package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.MILLIS;
import static dev.raftd.simulation.world.RunParameters.SECOND;
import static java.util.Objects.requireNonNull;

import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.List;

/// The episodes of a [SitesSimulation] that move the leadership. Each begins and ends with all members, and with the best one as leader.
final class PlacementEpisodes {
    private static final long FLAPPING_NANOS = 90 * SECOND;
    /// Without a growing probation, a member would lead about 15 times.
    private static final int FLAPS_MAX = 6;
    private static final int DRAIN_ELECTIONS = 5;

    private final SitesScene scene;
    private final World world;
    private final SeededRandom random;

    PlacementEpisodes(SitesScene scene) {
        this.scene = scene;
        world = scene.world;
        random = scene.random;
    }

    /// Starts all founders within a few milliseconds.
    void found() {
        for (SimNode machine : scene.machines()) {
            machine.start();
            SimProcess member = requireNonNull(machine.member());
            member.run(member.replica()::advanceElectionTicks);
        }
        var _ = scene.awaitElection(scene.machines(), 0);
        requireBestLeader("FIRST_LEADER", "in the first election", List.of());
        scene.restore(0);
    }

    private void requireBestLeader(String invariant, String situation, List<SimNode> excluded) {
        String better = scene.findBetterLeader(excluded);
        check(better.isEmpty(), invariant, situation + ", " + better);
        world.coverage.hit("best leader " + situation);
    }

    /// The logs are equal, so no vote is refused. A near member may still be faster than a far one with a higher priority.
    void killLeader() {
        SimNode old = scene.leader().node();
        killAndAwaitSuccessor(old);
        if (!scene.geography.hasPriorities()) {
            requireBestLeader("SUCCESSOR", "after a kill", List.of());
        }
        bringBack(old);
    }

    private void killAndAwaitSuccessor(SimNode leader) {
        scene.await("LIVENESS", SitesScene.PROMPT, () -> scene.findLagging(scene.machines()));
        long term = scene.term();
        leader.kill();
        scene.leadersFailed(1);
        var _ = scene.awaitElection(scene.machines(), term);
    }

    void stopLeader() {
        SimNode old = scene.leader().node();
        long term = scene.term();
        SteadyCalls calls = scene.call(scene.machines()).mustSucceed();
        world.pass(random.between(0, SECOND));
        scene.leader().stop();
        var _ = scene.awaitElection(scene.machines(), term);
        requireBestLeader("SUCCESSOR", "after a stop", List.of(old));
        scene.stop(List.of(old));
        calls.verify("NO_FAILED_CALL", "while the leader stops");
        bringBack(old);
    }

    /// One follower alone has the last entries, so it wins however badly it is placed.
    void electAsLastResort() {
        SimProcess old = scene.leader();
        SimNode ahead = random.pick(scene.machinesExcept(List.of(old.node())));
        long term = scene.term();
        // the others would outvote it
        List<SimNode> spare = scene.machinesExcept(List.of(old.node(), ahead));
        List<SimNode> down = spare.subList(scene.machines().size() / 2, spare.size());
        down.forEach(SimNode::kill);
        spare.forEach(machine -> requireNonNull(old.transport().linkTo(machine)).dropMessages());
        scene.writeLarge(old, 1);
        world.pass(300 * MILLIS);
        old.node().kill();
        scene.leadersFailed(1);
        var _ = scene.awaitElection(scene.machines(), term);
        world.coverage.hit(scene.findBetterLeader(List.of()).isEmpty() ? "best leader as last resort" : "bad leader as last resort");
        scene.awaitBestLeader();
        scene.restore(0);
    }

    /// The member may get its leadership back, but no client may notice that.
    private void bringBack(SimNode machine) {
        List<SimNode> others = scene.machinesExcept(List.of(machine));
        scene.await("LIVENESS", SitesScene.PROMPT, () -> scene.findLagging(others));
        if (scene.isReturnPrompt()) {
            SteadyCalls calls = scene.call(others).mustSucceed();
            world.pass(random.between(0, 3 * SECOND));
            machine.start();
            scene.awaitBestLeader();
            calls.verify("NO_FAILED_CALL", "while " + machine.name() + " returns");
            world.coverage.hit(scene.leader().node() == machine ? "leadership returned under load" : "leadership stayed under load");
        }
        scene.restore(0);
    }

    /// The drained member must not lead, not even after its successor has left.
    void drainLeader() {
        SimProcess drained = scene.leader();
        SteadyCalls calls = scene.call(scene.machines()).mustSucceed();
        drained.node().trace("is drained");
        drained.run(() -> drained.replica().placements().setDrained(true));
        scene.await("DRAINED", DRAIN_ELECTIONS, () -> drained.isLeader() || world.leader() == null ? "no other member leads" : "");
        requireOtherLeader(drained);
        calls.verify("NO_FAILED_CALL", "while the leader is drained");

        SimNode successor = scene.leader().node();
        if (random.percent(50)) {
            killAndAwaitSuccessor(successor);
        } else {
            scene.leader().stop();
        }
        requireOtherLeader(drained);
        scene.stop(List.of(successor));
        drained.run(() -> drained.replica().placements().setDrained(false));
        world.coverage.hit("drained member stayed a follower");
        scene.restore(0);
    }

    private void requireOtherLeader(SimProcess drained) {
        world.pass(2 * DRAIN_ELECTIONS * world.parameters.electionNanos(), () -> !drained.isLeader());
        check(!drained.isLeader(), "DRAINED", drained.node().name() + " leads although it is drained");
    }

    /// The leader fails soon after each time that it gets the leadership, and is healthy again a moment later.
    void failRepeatedly() {
        SimNode flapping = scene.leader().node();
        long endNanos = world.events.nowNanos() + FLAPPING_NANOS;
        int flaps = 0;
        while (world.events.nowNanos() < endNanos && leads(flapping)) {
            check(++flaps <= FLAPS_MAX, "PROBATION", flapping.name() + " keeps failing, and leads " + flaps + " times");
            world.pass(random.scaled(MILLIS, 2 * SECOND));
            long term = scene.term();
            if (random.percent(70)) {
                flapping.kill();
            } else {
                world.net.isolate(flapping);
            }
            var _ = scene.awaitElection(scene.machinesExcept(List.of(flapping)), term);
            world.pass(random.between(0, SECOND));
            world.net.heal();
            flapping.start();
            world.pass(Math.max(0, endNanos - world.events.nowNanos()), () -> !leads(flapping));
        }
        world.coverage.hit("failing member led " + flaps + " times");
        scene.leadersFailed(flaps);
        scene.restore(0);
    }

    private boolean leads(SimNode machine) {
        SimProcess leader = world.leader();
        return leader != null && leader.node() == machine;
    }
}
