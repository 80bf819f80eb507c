package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.RunParameters.MILLIS;

import dev.raftd.simulation.clients.SimClient;
import dev.raftd.simulation.clients.SimClients;
import dev.raftd.simulation.faults.Nemesis;
import dev.raftd.simulation.rules.FinalChecks;
import dev.raftd.simulation.world.FaultKind;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimOptions;
import dev.raftd.simulation.world.SimulationResult;
import dev.raftd.simulation.world.World;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Simulates a cluster in several sites, with random latencies, bandwidths and leader priorities, under all rules of the main scenario.
/// Episodes of planned work and single faults come first, and then the main scenario's clients and faults. Every fourth seed has only
/// the latter, in one site, but with the main scenario's timeouts, limits, clock rates and membership changes.
///
/// The best member is a voter with the highest priority that is not much further from a majority than another such voter.
///
/// | invariant | meaning |
/// |---|---|
/// | `FIRST_LEADER`, `SUCCESSOR` | the best member leads first, and follows a stopped leader; without priorities, a killed one too |
/// | `RETURNS`, `FEW_TRANSFERS` | once faults end, the best member leads, after no more transfers than there are members |
/// | `PROBATION` | a member that keeps failing gets the leadership only a few times |
/// | `DRAINED` | a drained member does not lead while another can |
/// | `NO_FAILED_CALL` | no call fails while the leader stops, is drained, or gives way to a better member |
/// | `KEEPS_TERM` | a line that carries bytes does not cost the leader its term, however large the entries are |
/// | `CAN_STOP`, `MAY_STOP` | no call fails during a stop that `can-stop` has allowed; it allows that of a minority of healthy members |
public final class SitesSimulation {
    private static final int EPISODES = 3;
    private static final int FAULT_ELECTIONS = 15;
    /// These can end a member for good.
    private static final SimOptions ONE_SITE = SimOptions.DEFAULT.withTrace(true).without(FaultKind.DAMAGE).without(FaultKind.DATA_LOST);
    /// The episodes need a fixed set of machines, and equal clocks. A far leader stays if an operator has chosen it.
    private static final SimOptions SEVERAL_SITES = ONE_SITE.without(FaultKind.MEMBERS).without(FaultKind.CLOCK_RATES)
            .without(FaultKind.TRANSFER);

    private final World world;
    private final SimClients workload;
    private final Nemesis nemesis;
    private final SitesScene scene;
    private final SeededRandom random;

    private SitesSimulation(World world, boolean hasPriorities) {
        this.world = world;
        workload = new SimClients(world);
        nemesis = BareDaemon.nemesis(workload);
        scene = new SitesScene(workload, new Geography(world, hasPriorities));
        random = scene.random;
        var _ = BareDaemon.addFounders(workload, LongStream.rangeClosed(1, world.parameters.members()));
    }

    public static SimulationResult run(long seed) {
        if ((seed & 3) == 0) {
            World world = new World(seed, ONE_SITE);
            return world.run(new SitesSimulation(world, true)::playInOneSite);
        }
        World world = new World(seed, SEVERAL_SITES, parameters(new SeededRandom(seed)));
        return world.run(new SitesSimulation(world, world.random.fork("priorities").percent(50))::play);
    }

    private static RunParameters parameters(SeededRandom seed) {
        SeededRandom random = seed.fork("sites");
        RunParameters usual = RunParameters.drawWithDefaults(seed, SEVERAL_SITES, random.pick(List.of(3, 3, 4, 5, 5, 5, 7)), 256 << 10);
        // within a site, the delay is small against that of a line
        RunParameters.NetworkParameters network = new RunParameters.NetworkParameters(random.scaled(50_000, MILLIS / 2),
                random.scaled(10_000, MILLIS / 4), usual.network().noisePpm(), usual.network().queueMessages(), 64 << 10);
        return new RunParameters(usual.members(), usual.tickMillis(), usual.electionTicks(), usual.limits(),
                new RunParameters.SimWorkload(3, 4, usual.electionNanos() / 4, true), usual.disk(), network, usual.faults());
    }

    private void play() {
        nemesis.healAll();
        scene.geography.spread(scene.machines());
        PlacementEpisodes placement = new PlacementEpisodes(scene);
        placement.found();
        sampleProgress();
        // independent of the run, so that a mutant's seed keeps its episodes when the daemon changes
        SeededRandom order = world.random.fork("order");
        boolean mayFlap = order.percent(50);
        for (int i = 0; i < EPISODES; i++) {
            switch (order.below(9)) {
                case 0 -> placement.killLeader();
                case 1 -> placement.stopLeader();
                case 2 -> placement.drainLeader();
                case 3 -> placement.electAsLastResort();
                case 4, 5 -> new SlowLineEpisode(scene).run();
                default -> new StopEpisode(scene, order.fork("stop", i)).run();
            }
        }
        if (mayFlap && scene.geography.hasHighestPriorityAlone(scene.leader().id())) {
            placement.failRepeatedly();
            return;
        }
        world.resumeFaults();
        List<SimClient> clients = beginClients();
        long endNanos = world.events.nowNanos() + FAULT_ELECTIONS * world.parameters.electionNanos();
        while (world.events.nowNanos() < endNanos) {
            nemesis.strike(random);
            world.pass(random.exponential(world.parameters.electionNanos()));
        }
        recover(clients);
    }

    /// Without these samples, `can-stop` would not know for how long a member has lagged.
    private void sampleProgress() {
        world.running().forEach(member -> member.after(0, member.turns()::sampleProgress));
        world.events.after(RunParameters.SECOND, this::sampleProgress);
    }

    private void playInOneSite() {
        scene.machines().forEach(machine -> machine.startAfter(machine.id() * 1_000));
        List<SimClient> clients = beginClients();
        nemesis.schedule(world.parameters.plan(world.random, world.options));
        world.pass(world.parameters.faultNanos(world.options));
        recover(clients);
    }

    private List<SimClient> beginClients() {
        List<SimClient> clients = IntStream.rangeClosed(1, world.parameters.workload().clients())
                .mapToObj(id -> new SimClient(workload, id)).toList();
        clients.forEach(SimClient::begin);
        workload.begin();
        return clients;
    }

    private void recover(List<SimClient> clients) {
        nemesis.healAll();
        clients.forEach(SimClient::retire);
        scene.leadersFailed(Short.MAX_VALUE);
        // a process that has met a fault may end only now
        for (int i = 0; i < 2; i++) {
            nemesis.activeNodes().forEach(SimNode::start);
            scene.passElections(5);
        }
        scene.await("LIVENESS", 10 * SitesScene.PROMPT, () -> scene.findLagging(scene.machines()));
        scene.awaitBestLeader();
        world.coverage.hit("best leader after faults");
        new FinalChecks(world, workload.rules).run(false);
    }
}
