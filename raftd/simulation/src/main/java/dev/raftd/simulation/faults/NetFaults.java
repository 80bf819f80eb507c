package dev.raftd.simulation.faults;

import dev.raftd.simulation.world.FaultKind;
import dev.raftd.simulation.world.PlannedFault;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimConnection;
import dev.raftd.simulation.world.SimLink;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Injects network faults.
final class NetFaults {
    private final World world;

    NetFaults(World world) {
        this.world = world;
    }

    void inject(PlannedFault fault, SeededRandom random) {
        List<Long> ids = new ArrayList<>(world.nodes.keySet());
        if (ids.size() < 2) {
            return;
        }
        shuffle(ids, random);
        long a = ids.get(0);
        long b = ids.get(1);
        long nanos = fault.durationNanos();
        if (fault.kind() != FaultKind.PARTITION) {
            world.coverage.hit(fault.kind() + " " + world.node(a).role());
        }
        switch (fault.kind()) {
            case PARTITION -> partition(ids, nanos, random);
            case ONE_WAY -> oneWay(ids, nanos, random);
            case CLOG -> world.net.path(a, b).clog(nanos);
            case RESET -> reset(a, b);
            case CORRUPT_BYTE -> world.net.path(a, b).corruptNext();
            case REPLAY -> replay(a, b);
            case SLOW_RECEIVER -> world.net.path(a, b).slow(nanos);
            case PROXY_RESTART -> world.net.restartProxy(a, nanos / 8);
            default -> throw new IllegalArgumentException("not a network fault: " + fault);
        }
    }

    private static void shuffle(List<Long> ids, SeededRandom random) {
        for (int i = ids.size() - 1; i > 0; i--) {
            int j = random.below(i + 1);
            long id = ids.get(i);
            ids.set(i, ids.get(j));
            ids.set(j, id);
        }
    }

    private void partition(List<Long> ids, long nanos, SeededRandom random) {
        int mode = random.below(4);
        world.coverage.hit("PARTITION " + List.of("halves", "one", "leader", "bridge").get(mode));
        switch (mode) {
            case 0 -> split(ids, random.below(ids.size() + 1), nanos);
            case 1 -> world.net.isolate(ids.getFirst(), nanos);
            case 2 -> {
                SimProcess leader = world.leader();
                world.net.isolate(leader == null ? ids.getFirst() : leader.node().id(), nanos);
            }
            // two halves that are cut off from each other, and one member that reaches both
            default -> split(ids.subList(1, ids.size()), (ids.size() - 1) / 2, nanos);
        }
    }

    private void split(List<Long> ids, int at, long nanos) {
        for (long a : ids.subList(0, at)) {
            for (long b : ids.subList(at, ids.size())) {
                world.net.cut(a, b, nanos);
            }
        }
    }

    private void oneWay(List<Long> ids, long nanos, SeededRandom random) {
        long affected = ids.getFirst();
        boolean cutOutgoing = random.percent(50);
        int count = random.percent(50) ? ids.size() : 2;
        for (long other : ids.subList(1, count)) {
            (cutOutgoing ? world.net.path(affected, other) : world.net.path(other, affected)).cut(nanos);
        }
    }

    private @Nullable SimLink link(long from, long to) {
        SimProcess process = world.node(from).member();
        return process == null ? null : process.transport().linkTo(world.node(to));
    }

    private void reset(long from, long to) {
        SimLink link = link(from, to);
        if (link != null) {
            link.reset();
        }
    }

    /// Replays the handshake of an earlier connection to the same process.
    private void replay(long from, long to) {
        SimLink link = link(from, to);
        SimConnection previous = link == null ? null : link.previous();
        SimConnection current = link == null ? null : link.connection();
        if (previous == null || current == null || current.isBroken() || previous.to() != current.to() || !current.to().isAlive()) {
            return;
        }
        world.coverage.hit("connection replayed");
        SimProcess receiver = current.to();
        receiver.run(() -> receiver.transport().open(previous.hello(), -1, () -> {},
                opening -> world.check(opening.inbound() == null, Rule.BYTES, "member %d accepts a replayed connection from member %d", to,
                        from)));
    }
}
