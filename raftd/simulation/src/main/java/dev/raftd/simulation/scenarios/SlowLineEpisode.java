package dev.raftd.simulation.scenarios;

import static dev.raftd.simulation.world.BrokenInvariant.check;
import static dev.raftd.simulation.world.RunParameters.SECOND;

import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.simulation.world.Observer;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import java.util.List;

/// Sends large entries over the lines of a [SitesSimulation], also to a member that returns and catches up.
final class SlowLineEpisode implements Observer {
    private static final int WRITES_MAX = 3;
    /// The largest request by default.
    private static final int ENTRY_BYTES_MAX = 1_500 << 10;

    private final SitesScene scene;
    private boolean hasTransferred;

    SlowLineEpisode(SitesScene scene) {
        this.scene = scene;
    }

    void run() {
        SimProcess leader = scene.leader();
        long term = scene.term();
        List<SimNode> absent = scene.random.percent(40)
                ? List.of(scene.random.pick(scene.machinesExcept(List.of(leader.node()))))
                : List.of();
        absent.forEach(SimNode::kill);
        scene.workload.rules.probe = this;
        SteadyCalls calls = scene.call(scene.machinesExcept(absent));
        long bytes = 0;
        for (long left = scene.random.between(1, WRITES_MAX); left > 0; left--) {
            int entryBytes = (int) scene.random.between(1, ENTRY_BYTES_MAX);
            scene.writeLarge(scene.random.pick(scene.world.running()), entryBytes);
            bytes += entryBytes;
            scene.world.pass(scene.random.between(0, SECOND));
        }
        // a follower's write crosses a line twice
        int elections = 2 * scene.transferElections(bytes);
        scene.world.pass(elections * scene.world.parameters.electionNanos(), () -> scene.term() == term);
        absent.forEach(SimNode::start);
        calls.end();
        scene.await("LIVENESS", SitesScene.PROMPT + 4 * elections, () -> leader.isLeader() ? scene.findLagging(scene.machines()) : "");
        scene.workload.rules.probe = Observer.NONE;
        // the end of another member's probation can coincide with this episode
        check(leader.isLeader() || (hasTransferred && !scene.isReturnPrompt()), "KEEPS_TERM",
                leader.node().name() + " loses term " + term + " because of " + bytes + " bytes of entries");
        scene.world.coverage.hit(elections > 4 ? "entries took longer than an election timeout" : "entries took little time");
        scene.restore(bytes);
    }

    @Override
    public void sending(SimProcess process, Message m) {
        hasTransferred |= m.type() == MessageType.MSG_TIMEOUT_NOW;
    }
}
