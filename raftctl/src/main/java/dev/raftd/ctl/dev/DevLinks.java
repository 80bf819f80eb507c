package dev.raftd.ctl.dev;

import dev.raftd.MemberIds;
import dev.raftd.api.DevProtocol;
import dev.raftd.system.OperatingSystem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The links between the members: a [Relay] for each ordered pair, the partition and the delays.
public final class DevLinks {
    /// Where all of 127.0.0.0/8 is local, a relay has its target's port at another address, so it needs no free port of its own.
    private static final String RELAY_NETWORK = "127.77.0.";

    private record Link(long from, long to) {}

    private final List<Integer> peerPorts;
    private final Map<Link, Relay> relays = new HashMap<>();
    private final SortedMap<Long, Duration> delays = new TreeMap<>();
    private List<SortedSet<Long>> groups = List.of();

    /// @param peerPorts ordered by id, starting at 1
    public DevLinks(List<Integer> peerPorts) {
        this.peerPorts = List.copyOf(peerPorts);
        for (long from = 1; from <= peerPorts.size(); from++) {
            for (long to = 1; to <= peerPorts.size(); to++) {
                if (from != to) {
                    InetSocketAddress target = address(to);
                    InetSocketAddress own = OperatingSystem.CURRENT.hasLoopbackNetwork()
                            ? new InetSocketAddress(RELAY_NETWORK + from, target.getPort())
                            : freeAddress();
                    relays.put(new Link(from, to), new Relay(own, target));
                }
            }
        }
    }

    private InetSocketAddress freeAddress() {
        while (true) {
            try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                int port = socket.getLocalPort();
                if (!peerPorts.contains(port) && relays.values().stream().noneMatch(relay -> relay.address().getPort() == port)) {
                    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
                }
            } catch (IOException e) {
                throw new UncheckedIOException("no port is free for a relay", e);
            }
        }
    }

    private InetSocketAddress address(long id) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), peerPorts.get((int) id - 1));
    }

    /// The option of the JVM that makes a member use the relays and obey raftctl.
    public String javaOption(long id) {
        return "-D" + DevProtocol.PROPERTY + "=" + (OperatingSystem.CURRENT.hasLoopbackNetwork() ? RELAY_NETWORK + id : "127.0.0.1")
                + relays.entrySet().stream().filter(entry -> entry.getKey().from == id)
                        .map(entry -> "," + address(entry.getKey().to).getPort() + ":" + entry.getValue().address().getPort())
                        .collect(Collectors.joining());
    }

    /// Opens the relays to a member if its peer port is open.
    ///
    /// @return false if it is not
    boolean tryOpen(long id) throws IOException {
        try (Socket probe = new Socket()) {
            probe.connect(address(id));
        } catch (ConnectException e) {
            return false;
        }
        for (Relay relay : relaysTo(id)) {
            relay.listen();
        }
        return true;
    }

    void refuse(long id) {
        relaysTo(id).forEach(Relay::refuse);
    }

    private List<Relay> relaysTo(long id) {
        return relays.entrySet().stream().filter(entry -> entry.getKey().to == id).map(Map.Entry::getValue).toList();
    }

    /// Replaces the partition.
    public synchronized void partition(List<SortedSet<Long>> parts) {
        groups = List.copyOf(parts);
        update();
    }

    /// Delays the data from and to a member.
    public synchronized void delay(long id, Duration delay) {
        delays.put(id, delay);
        delays.remove(id, Duration.ZERO);
        update();
    }

    public synchronized void heal() {
        delays.clear();
        partition(List.of());
    }

    private void update() {
        relays.forEach((link, relay) -> relay.set(isCut(link.from, link.to),
                delays.getOrDefault(link.from, Duration.ZERO).plus(delays.getOrDefault(link.to, Duration.ZERO))));
    }

    public synchronized boolean isCut(long one, long other) {
        return relays.containsKey(new Link(one, other)) && groups.stream().anyMatch(group -> group.contains(one) != group.contains(other));
    }

    /// For example, `partition 1|2,3` and `delay 2 200ms`.
    public synchronized List<String> faults() {
        List<String> faults = new ArrayList<>();
        if (!groups.isEmpty()) {
            faults.add(
                    "partition " + groups.stream().map(group -> MemberIds.list(group).replace(" ", "")).collect(Collectors.joining("|")));
        }
        delays.forEach((id, delay) -> faults.add("delay " + id + " " + delay.toMillis() + "ms"));
        return faults;
    }
}
