package dev.raftd.simulation.scenarios;

import dev.raftd.raftpb.ConfState;
import dev.raftd.simulation.rules.Quorums;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.World;
import java.util.List;

/// A permanent or recurring fault on one member. It must not affect the healthy members.
final class MemberFault {
    enum MemberFaultKind {
        /// Each sync is slow.
        SLOW_DISK,
        /// All its messages are delayed.
        SLOW_LINKS,
        /// It receives no messages.
        DEAF,
        /// Its messages are lost.
        MUTE,
        /// The link to one other member fails repeatedly.
        FLAPPING_LINK,
        /// All its links fail repeatedly.
        FLAPPING_MEMBER,
        /// It is killed soon after every restart.
        RESTARTING
    }

    private static final List<MemberFaultKind> KINDS = List.of(MemberFaultKind.values());
    private static final long FOREVER = Long.MAX_VALUE / 4;

    private final World world;
    private final MemberFaultKind kind;
    private final SimNode node;
    /// The other end of the failing link.
    private final long other;
    private final SeededRandom random;
    private boolean ended;

    private MemberFault(World world, MemberFaultKind kind, SimNode node, long other, SeededRandom random) {
        this.world = world;
        this.kind = kind;
        this.node = node;
        this.other = other;
        this.random = random;
    }

    /// @param leader the current leader, which is the other end of a flapping link
    static MemberFault draw(World world, SimNode node, long leader, SeededRandom random) {
        // the leader gets no slow disk or slow links, because it could remain the leader and slow down the healthy members
        MemberFaultKind drawn = random.pick(node.id() == leader ? KINDS.subList(KINDS.indexOf(MemberFaultKind.DEAF), KINDS.size()) : KINDS);
        MemberFaultKind kind = drawn == MemberFaultKind.FLAPPING_LINK && node.id() == leader ? MemberFaultKind.FLAPPING_MEMBER : drawn;
        return new MemberFault(world, kind, node, leader, random);
    }

    /// Whether the healthy members form a quorum without `node`.
    static boolean isTolerable(ConfState conf, SimNode node, List<SimNode> healthy) {
        return Quorums.isQuorum(conf, id -> id != node.id() && healthy.stream().anyMatch(other -> other.id() == id));
    }

    SimNode node() {
        return node;
    }

    void begin() {
        world.coverage.hit("trouble " + kind + " " + node.role());
        world.trace.line(node.id(), "has the fault " + kind);
        switch (kind) {
            case SLOW_DISK -> node.device().slow(FOREVER);
            case SLOW_LINKS -> others().forEach(id -> {
                world.net.path(node.id(), id).slow(FOREVER);
                world.net.path(id, node.id()).slow(FOREVER);
            });
            case DEAF -> others().forEach(id -> world.net.path(id, node.id()).cut(FOREVER));
            case MUTE -> others().forEach(id -> world.net.path(node.id(), id).cut(FOREVER));
            case FLAPPING_LINK, FLAPPING_MEMBER, RESTARTING -> repeat();
        }
    }

    private List<Long> others() {
        return world.nodes.keySet().stream().filter(id -> id != node.id()).toList();
    }

    private void repeat() {
        if (ended) {
            return;
        }
        long nanos = random.between(world.parameters.electionNanos() / 8, 2 * world.parameters.electionNanos());
        switch (kind) {
            case FLAPPING_LINK -> world.net.cut(node.id(), other, nanos);
            case FLAPPING_MEMBER -> world.net.isolate(node.id(), nanos);
            case RESTARTING -> {
                node.kill();
                node.startAfter(nanos);
            }
            case SLOW_DISK, SLOW_LINKS, DEAF, MUTE -> throw new IllegalStateException(kind + " does not repeat");
        }
        world.events.after(nanos + random.between(world.parameters.electionNanos() / 8, 2 * world.parameters.electionNanos()),
                this::repeat);
    }

    void end() {
        ended = true;
    }

    @Override
    public String toString() {
        return kind + " of member " + node.id();
    }
}
