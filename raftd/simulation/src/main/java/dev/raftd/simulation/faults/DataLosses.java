package dev.raftd.simulation.faults;

import dev.raftd.server.store.log.DataDir;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.PlannedFault;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Restarts a member with the same id, but with an empty data directory or an older copy of it.
///
/// Other members detect this only if they know the lost incarnation and did not lose data themselves. The fault is therefore limited to a
/// minority of the members, and occurs only when all others know the member's incarnation.
final class DataLosses {
    private final World world;
    /// Whether the run wipes a directory instead of restoring an old copy. Chosen once per run: a run has only one data loss, and an
    /// immediate wipe would always come before a delayed restore.
    private final boolean wipesDirectory;

    DataLosses(World world) {
        this.world = world;
        wipesDirectory = world.random.fork("data losses").percent(50);
    }

    void inject(PlannedFault fault, SeededRandom random) {
        List<SimNode> candidates = candidates();
        if (candidates.isEmpty()) {
            return;
        }
        SimNode node = random.pick(candidates);
        if (wipesDirectory) {
            replace(node, new SimDisk(), "emptied");
            return;
        }
        SimDisk copy = node.disk().copy().crash(random.splittable());
        SeededRandom startRandom = random.fork("starts", node.runs());
        int run = node.runs();
        node.kill();
        node.startAfter(RunParameters.MILLIS);
        world.faultAfter(fault.durationNanos() + 2 * world.parameters.electionNanos(), () -> {
            if (node.runs() > run && candidates().contains(node)) {
                int isolatedStarts = startRandom.below(4);
                startAlone(node, copy, isolatedStarts, startRandom);
                replace(node, copy, isolatedStarts == 0 ? "older" : "older, started alone");
            }
        });
    }

    /// Starts the copy several times without any peers, so that its start counter reaches or exceeds that of the directory it replaces.
    private static void startAlone(SimNode node, SimDisk copy, int times, SeededRandom random) {
        for (int i = 0; i < times; i++) {
            try (DataDir dir = DataDir.open(copy, Objects.requireNonNull(DataDir.identityOf(copy)))) {
                dir.start(random.nextLong(), random.nextLong());
            }
        }
    }

    private void replace(SimNode node, SimDisk disk, String description) {
        world.coverage.hit("DATA_LOST " + description + " " + node.role());
        node.replaceDisk(disk);
    }

    private List<SimNode> candidates() {
        int members = world.parameters.members();
        List<SimNode> candidates = new ArrayList<>();
        if (world.nodes.values().stream().noneMatch(SimNode::hasLostData)) {
            world.nodes.values().stream().filter(node -> node.id() > members - (members - 1) / 2 && node.id() <= members)
                    .filter(node -> !node.isDamaged() && isKnownToAll(node)).forEach(candidates::add);
        }
        return candidates;
    }

    private boolean isKnownToAll(SimNode node) {
        SimProcess process = node.process();
        return process != null && process.isServing() && world.nodes.values().stream().filter(other -> other != node).allMatch(other -> {
            SimProcess member = other.member();
            return member != null && member.knows(process);
        });
    }
}
