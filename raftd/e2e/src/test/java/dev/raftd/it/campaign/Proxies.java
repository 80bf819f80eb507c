package dev.raftd.it.campaign;

import dev.raftd.it.Dist;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// A network on the loopback interface. Members reach each other through [Forwarder]s in this process.
///
///     member 2 ──> forwarder of 1 ── valve 2→1 ──> member 1
///              <── ............... ── valve 1→2 ──
final class Proxies implements Network {
    private static final long THROTTLED_MILLIS = 150;

    record Link(long from, long to) {}

    private final Map<Long, MemberLocation> locations = new HashMap<>();
    private final Map<Long, Forwarder> forwarders = new HashMap<>();
    private final Map<Link, Valve> valves = new ConcurrentHashMap<>();

    @Override
    public MemberLocation location(long id) {
        MemberLocation known = locations.get(id);
        if (known != null) {
            return known;
        }
        List<Integer> ports = Dist.freePorts(3);
        Forwarder forwarder = new Forwarder(id, ports.get(2), ports.get(0), this::valve);
        forwarders.put(id, forwarder);
        MemberLocation location = new MemberLocation(forwarder.url(), "http://127.0.0.1:" + ports.get(0),
                "http://127.0.0.1:" + ports.get(1), List.of(),
                List.of());
        locations.put(id, location);
        return location;
    }

    /// Opens the port only now, so that connections to a new member are refused until it starts.
    @Override
    public void memberStarts(long id) throws IOException {
        Forwarder forwarder = forwarders.get(id);
        if (forwarder != null) {
            forwarder.start();
        }
    }

    private Valve valve(Link link) {
        return valves.computeIfAbsent(link, l -> new Valve());
    }

    private Valve valve(long from, long to) {
        return valve(new Link(from, to));
    }

    @Override
    public void cut(long from, long to) {
        valve(from, to).drop(true);
    }

    @Override
    public void heal(long from, long to) {
        valve(from, to).drop(false);
    }

    @Override
    public void reset(long a, long b) {
        valve(a, b).truncateNext();
        valve(b, a).truncateNext();
    }

    @Override
    public void endReset(long a, long b) {
        valve(a, b).cancelTruncation();
        valve(b, a).cancelTruncation();
    }

    @Override
    public void throttle(long id) {
        for (long other : locations.keySet()) {
            valve(id, other).delay(THROTTLED_MILLIS);
        }
    }

    @Override
    public void unthrottle(long id) {
        for (long other : locations.keySet()) {
            valve(id, other).delay(0);
        }
    }

    /// Delays all messages until [#release].
    void hold(long from, long to) {
        valve(from, to).hold(true);
    }

    void release(long from, long to) {
        valve(from, to).hold(false);
    }

    @Override
    public void close() throws IOException {
        for (Forwarder forwarder : forwarders.values()) {
            forwarder.close();
        }
        valves.values().forEach(valve -> valve.hold(false));
    }

    @Override
    public String toString() {
        return "proxies";
    }
}
