package dev.raftd.simulation.world;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The network, with separate faults, delays and bandwidths for each direction between two machines.
public final class SimNet {
    private static final long RETRY_NANOS = 20_000_000;
    private static final long NO_MACHINE = 0;
    /// Longer than any run.
    private static final long UNTIL_HEALED_NANOS = 86_400 * RunParameters.SECOND;

    /// What connects two sites. Each pair of machines has this bandwidth in each direction.
    ///
    /// @param latencyNanos      one way, in addition to the delay within a site
    /// @param socketBufferBytes how much a connection accepts from its sender before it has arrived
    public record Line(long latencyNanos, long bytesPerSecond, int socketBufferBytes) {}

    private record Blocked(long sinceNanos, Runnable arrival) {}

    /// One direction between two machines.
    public final class Path {
        private final long from;
        private final long to;
        final SeededRandom random;
        /// Keeps the traffic beside the streams from changing their delays.
        private final SeededRandom besideRandom;
        final Wire wire = new Wire(world.events);
        private @Nullable Line line;
        private long cutUntilNanos;
        private long clogUntilNanos;
        private long slowUntilNanos;
        private long refuseUntilNanos;
        private boolean corruptNext;
        private final List<Blocked> blocked = new ArrayList<>();

        Path(long from, long to) {
            this.from = from;
            this.to = to;
            random = world.random.fork("path", from << 20 | to);
            besideRandom = random.fork("beside");
        }

        /// Null within a site.
        public @Nullable Line line() {
            return line;
        }

        private void use(Line between) {
            line = between;
            wire.limit(between.bytesPerSecond);
        }

        public void cut(long nanos) {
            cutUntilNanos = Math.max(cutUntilNanos, world.events.nowNanos() + nanos);
        }

        public void clog(long nanos) {
            clogUntilNanos = Math.max(clogUntilNanos, world.events.nowNanos() + nanos);
        }

        public void slow(long nanos) {
            slowUntilNanos = Math.max(slowUntilNanos, world.events.nowNanos() + nanos);
        }

        /// Refuses new connections.
        public void refuse(long nanos) {
            refuseUntilNanos = Math.max(refuseUntilNanos, world.events.nowNanos() + nanos);
        }

        boolean isRefusing() {
            return refuseUntilNanos > world.events.nowNanos();
        }

        public void corruptNext() {
            corruptNext = true;
        }

        boolean takePendingCorruption() {
            boolean isDue = corruptNext;
            corruptNext = false;
            return isDue;
        }

        boolean isCut() {
            return cutUntilNanos > world.events.nowNanos();
        }

        private boolean isBlocked() {
            return isCut() || clogUntilNanos > world.events.nowNanos();
        }

        private long delayNanos(SeededRandom jitter) {
            long slow = slowUntilNanos > world.events.nowNanos() ? 20_000_000 : 0;
            return slow + latencyNanos() + jitter.exponential(world.parameters.network().jitterNanos());
        }

        /// The shortest delay.
        public long latencyNanos() {
            return world.parameters.network().delayNanos() + (line == null ? 0 : line.latencyNanos);
        }

        /// Runs an action at the other end after the delay, or later if a fault blocks this direction.
        void travel(Runnable arrival) {
            world.events.after(delayNanos(random), () -> arrive(arrival));
        }

        /// Like [#travel], for a small message on a connection of its own. It may be lost.
        void travelBeside(Runnable arrival) {
            if (!isAffectedBy(FaultKind.LOSS, besideRandom)) {
                world.events.after(wire.waitNanos() + delayNanos(besideRandom), () -> arrive(arrival));
            }
        }

        /// Like [#travel], for a single request whose sender soon gives up: a cut or a loss drops it.
        public void offer(Runnable arrival) {
            if (!isCut() && !isRefusing() && !isAffectedBy(FaultKind.LOSS)) {
                travel(arrival);
            }
        }

        private void arrive(Runnable arrival) {
            if (isBlocked()) {
                blocked.add(new Blocked(world.events.nowNanos(), arrival));
                if (blocked.size() == 1) {
                    retryWhenOpen();
                }
            } else {
                arrival.run();
            }
        }

        /// Each arrival continues at its first retry after the fault. An event for every retry would be most of a run's work.
        private void retryWhenOpen() {
            if (!isBlocked()) {
                long now = world.events.nowNanos();
                blocked.forEach(
                        each -> world.events.after(RETRY_NANOS - (now - each.sinceNanos) % RETRY_NANOS, () -> arrive(each.arrival)));
                blocked.clear();
            } else if (!blocked.isEmpty()) {
                world.events.at(Math.max(cutUntilNanos, clogUntilNanos), this::retryWhenOpen);
            }
        }

        /// Whether a continuous fault affects the current frame.
        boolean isAffectedBy(FaultKind noise) {
            return isAffectedBy(noise, random);
        }

        private boolean isAffectedBy(FaultKind noise, SeededRandom dice) {
            // a line carries segments, which TCP neither loses nor reorders
            return !noiseEnded && line == null && world.parameters.has(noise) && dice.perMillion(world.parameters.network().noisePpm());
        }

        /// The member at the other end, if it serves and its machine still has the URL.
        @Nullable
        SimProcess receiverAt(String url) {
            SimProcess member = world.memberAt(url);
            return member != null && member.node().id() == to ? member : null;
        }

        /// Whether a connection that arrives now is refused.
        boolean findsPortClosed() {
            SimNode node = world.nodes.get(to);
            boolean isOpen = (node != null && node.member() != null) || portHeldUntilNanos.getOrDefault(to, 0L) > world.events.nowNanos();
            return !isOpen || isRefusing();
        }

        public Path back() {
            return path(to, from);
        }

        void heal() {
            cutUntilNanos = 0;
            clogUntilNanos = 0;
            slowUntilNanos = 0;
            refuseUntilNanos = 0;
            corruptNext = false;
            retryWhenOpen();
        }
    }

    private final World world;
    private final Map<Long, Path> paths = new LinkedHashMap<>();
    private final Map<Long, Long> portHeldUntilNanos = new HashMap<>();
    private boolean noiseEnded;

    SimNet(World world) {
        this.world = world;
    }

    public Path path(long from, long to) {
        return paths.computeIfAbsent(from << 20 | to, key -> new Path(from, to));
    }

    /// The path to the machine that has a URL now, or to none.
    public Path pathTo(SimNode from, String url) {
        SimNode to = world.at(url);
        return path(from.id(), to == null ? NO_MACHINE : to.id());
    }

    /// Puts a line between the machines of two sites, before they start.
    public void connectSites(List<Long> site, List<Long> otherSite, Line line) {
        for (long a : site) {
            for (long b : otherSite) {
                path(a, b).use(line);
                path(b, a).use(line);
            }
        }
    }

    public void cut(long a, long b, long nanos) {
        path(a, b).cut(nanos);
        path(b, a).cut(nanos);
    }

    /// Ends the connections to a member, and refuses new ones for a while. Its own connections continue.
    public void restartProxy(long id, long nanos) {
        for (SimNode other : world.nodes.values()) {
            path(other.id(), id).refuse(nanos);
            SimProcess process = other.member();
            SimLink link = process == null ? null : process.transport().linkTo(world.node(id));
            if (link != null) {
                link.reset();
            }
        }
    }

    /// Keeps a member's port open for a while, even if its process has ended.
    public void holdPort(long id, long nanos) {
        portHeldUntilNanos.merge(id, world.events.nowNanos() + nanos, Math::max);
    }

    /// Whether two machines can exchange a question and its answer now.
    public boolean isConnected(SimNode a, SimNode b) {
        return !path(a.id(), b.id()).isCut() && !path(b.id(), a.id()).isCut();
    }

    void resumeNoise() {
        noiseEnded = false;
    }

    /// Ends the loss, duplication and reordering of frames.
    public void endNoise() {
        noiseEnded = true;
    }

    public void heal() {
        paths.values().forEach(Path::heal);
    }

    /// Cuts a machine off until the network is healed.
    public void isolate(SimNode machine) {
        world.trace.line(0, machine.name() + " is cut off");
        isolate(machine.id(), UNTIL_HEALED_NANOS);
    }

    /// Blocks all messages to and from a machine.
    public void isolate(long id, long nanos) {
        for (long other : world.nodes.keySet()) {
            cut(id, other, nanos);
        }
    }
}
