package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.api.Evidence;
import dev.raftd.server.base.reply.Result;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import dev.raftd.why.ClusterEvidence;
import dev.raftd.why.Margin;
import dev.raftd.why.ClusterEvidence.SilentMember;
import dev.raftd.why.StopAnswer;
import java.util.ArrayList;
import java.util.List;

/// Impairs a minority of a [SitesSimulation], asks whether some members can stop, and stops them if so.
final class StopEpisode {
    private static final long NEVER_HEALS_NANOS = 3_600 * SECOND;
    private static final int BACKLOG_BYTES_MAX = 1_500 << 10;
    /// A fault is unknown to the leader for up to an election timeout.
    private static final int DETECTION_ELECTIONS = 2;

    private enum Impairment {
        NONE,
        DOWN,
        CUT_OFF,
        /// The members reach the leader, but no other follower.
        FOLLOWERS_APART,
        /// The members have just returned, and lack large entries.
        BEHIND
    }

    private final SitesScene scene;
    private final World world;
    private final SeededRandom random;
    private final Impairment impairment;
    private final List<SimNode> impaired;
    private final List<SimNode> healthy;

    StopEpisode(SitesScene scene, SeededRandom random) {
        this.scene = scene;
        world = scene.world;
        this.random = random;
        impairment = random.pick(List.of(Impairment.values()));
        SimNode leader = scene.leader().node();
        impaired = impairment == Impairment.NONE
                ? List.of()
                : pickMinority().stream().filter(machine -> machine != leader).toList();
        healthy = scene.machinesExcept(impaired);
    }

    void run() {
        world.trace.line(0, impairment + ": " + impaired.stream().map(SimNode::name).toList());
        impair();
        SteadyCalls calls = scene.call(healthy);
        world.pass(random.between(0, 3 * SECOND));
        List<SimNode> stopping = pickMinority();
        StopAnswer answer = Margin.of(survey()).canStop(stopping.stream().map(SimNode::id).toList());
        world.trace.line(0, answer.sentence());
        world.coverage.hit("can-stop with " + (impaired.isEmpty() ? Impairment.NONE : impairment) + ": " + answer.verdict());
        check(answer.allowsStop() || !impaired.isEmpty() || !scene.isReturnPrompt(), "MAY_STOP",
                "all members are healthy, but " + answer.sentence());
        if (answer.allowsStop()) {
            calls.mustSucceed();
            scene.stop(stopping);
            scene.passElections(3);
        }
        calls.verify("CAN_STOP", "although " + answer.sentence());
        scene.restore(BACKLOG_BYTES_MAX);
    }

    /// At least one machine.
    private List<SimNode> pickMinority() {
        List<SimNode> picked = new ArrayList<>(scene.machines());
        long count = random.between(1, (picked.size() - 1) / 2);
        while (picked.size() > count) {
            picked.remove(random.below(picked.size()));
        }
        return picked;
    }

    private void impair() {
        SimProcess leader = scene.leader();
        switch (impairment) {
            case NONE -> {}
            case DOWN -> impaired.forEach(SimNode::kill);
            case CUT_OFF -> {
                impaired.forEach(world.net::isolate);
                scene.passElections(DETECTION_ELECTIONS);
            }
            case FOLLOWERS_APART -> {
                for (SimNode machine : impaired) {
                    scene.machinesExcept(List.of(leader.node()))
                            .forEach(other -> world.net.cut(machine.id(), other.id(), NEVER_HEALS_NANOS));
                }
                // followers send each other only echo requests, which take longer to fail
                scene.passElections(8);
            }
            case BEHIND -> {
                impaired.forEach(SimNode::kill);
                scene.writeLarge(leader, BACKLOG_BYTES_MAX);
                scene.passElections(1);
                scene.await("LIVENESS", SitesScene.PROMPT + scene.transferElections(BACKLOG_BYTES_MAX), () -> scene.findLagging(healthy));
                impaired.forEach(SimNode::start);
            }
        }
    }

    /// Asks every machine as `raftctl` does, on a network that has no fault.
    private ClusterEvidence survey() {
        List<Evidence> answers = new ArrayList<>();
        List<SilentMember> silent = new ArrayList<>();
        for (SimNode machine : scene.machines()) {
            SimProcess member = machine.member();
            if (member == null) {
                silent.add(new SilentMember(machine.id(), "http://client" + machine.id(), SilentMember.FailureKind.REFUSED,
                        "connection refused"));
            } else {
                member.run(() -> member.replica().inspection().why(0, (Result<Evidence> answer) -> {
                    if (answer instanceof Result.Ok<Evidence>(Evidence evidence)) {
                        answers.add(evidence);
                    }
                }));
            }
        }
        world.pass(SECOND, () -> answers.size() + silent.size() < world.nodes.size());
        check(answers.size() + silent.size() == world.nodes.size(), "LIVENESS", "a member reports no evidence");
        return new ClusterEvidence(answers, silent);
    }
}
