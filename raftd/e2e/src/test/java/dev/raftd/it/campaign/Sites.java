package dev.raftd.it.campaign;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.raftd.it.Dist;
import dev.raftd.it.Member;
import dev.raftd.it.RealCluster;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sites with a round trip and a bandwidth for each pair. A site is a network namespace with one address, and `badlink.c` delays the
/// packets that leave it. So every connection sees the delay, also in its handshake, and a closed port refuses after one round trip.
///
/// This process reaches all sites without a delay until [#enter]. Only one thread may use an instance, and a process may have one at a time.
public final class Sites implements AutoCloseable {
    public static final String EAST = "east";
    public static final String WEST = "west";
    public static final String FAR = "far";
    public static final Duration NEAR_ROUND_TRIP = Duration.ofMillis(2);
    public static final Duration FAR_ROUND_TRIP = Duration.ofMillis(40);

    /// @param kilobits per second in each direction; 0 for no limit
    private record Link(Duration roundTrip, int kilobits) {
        static final Link LOCAL = new Link(Duration.ZERO, 0);
    }

    private final List<String> names;
    private final Workspace workspace;
    private final Namespaces network;
    private final Map<String, Process> routers = new HashMap<>();
    private final Map<Set<String>, Link> links = new HashMap<>();
    private final Set<String> isolated = new HashSet<>();
    private @Nullable String ownSite;

    /// Creates sites without delays. Skips the test if this machine has no network namespaces.
    public Sites(String... names) throws IOException {
        String missing = Machine.missing(true, "ip", "nsenter", "gcc");
        assumeTrue(missing == null, missing);
        this.names = List.of(names);
        workspace = new Workspace();
        try {
            network = new Namespaces(workspace);
            for (String site : names) {
                network.location(number(site));
                routers.put(site, network.degrade(number(site), 0, 0));
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /// The data centres [#EAST] and [#WEST], and [#FAR], which is equally far from both.
    public static Sites twoNearOneFar() throws IOException {
        Sites sites = new Sites(EAST, WEST, FAR);
        sites.link(EAST, WEST, NEAR_ROUND_TRIP, 0);
        sites.link(EAST, FAR, FAR_ROUND_TRIP, 0);
        sites.link(WEST, FAR, FAR_ROUND_TRIP, 0);
        return sites;
    }

    private int number(String site) {
        if (!names.contains(site)) {
            throw new IllegalArgumentException("there is no site '" + site + "'; use one of " + names);
        }
        return names.indexOf(site) + 1;
    }

    public String address(String site) {
        return network.address(number(site));
    }

    /// Returns a command line that runs the given one in the site, under the same process id.
    public List<String> command(String site, List<String> command) throws IOException {
        return Stream.concat(network.location(number(site)).prefix().stream(), command.stream()).toList();
    }

    /// Changes the link between two sites, also for open connections.
    ///
    /// @param kilobits per second in each direction, shared by all connections between the two sites; 0 for no limit
    public void link(String a, String b, Duration roundTrip, int kilobits) throws IOException {
        links.put(Set.of(a, b), new Link(roundTrip, kilobits));
        apply();
    }

    /// Drops all packets between this site and the others, until [#reconnect].
    public void isolate(String site) throws IOException {
        isolated.add(site);
        apply();
    }

    public void reconnect(String site) throws IOException {
        isolated.remove(site);
        apply();
    }

    /// From now on, this process has the round trips of the site, and is isolated with it.
    public void enter(String site) throws IOException {
        ownSite = site;
        apply();
    }

    private void apply() throws IOException {
        for (String from : names) {
            for (String to : names) {
                send(from, to, number(to), 2);
            }
            // the packets of this process pass no router, so the responses take the whole round trip
            send(from, ownSite == null ? from : ownSite, Namespaces.OWN_HOST, 1);
        }
    }

    private void send(String from, String to, int host, int delaysPerRoundTrip) throws IOException {
        boolean isLocal = from.equals(to);
        Link link = isLocal ? Link.LOCAL : links.getOrDefault(Set.of(from, to), Link.LOCAL);
        int lossPercent = !isLocal && (isolated.contains(from) || isolated.contains(to)) ? 100 : 0;
        long delayMicros = link.roundTrip.toNanos() / 1_000 / delaysPerRoundTrip;
        Process router = routers.get(from);
        BufferedWriter input = router.outputWriter();
        input.write(host + " " + delayMicros + " " + link.kilobits + " " + lossPercent + "\n");
        input.flush();
        String answer = router.inputReader().readLine();
        if (!"ready".equals(answer)) {
            throw new IOException("the router of " + from + " answered: " + answer);
        }
    }

    /// Starts a cluster whose clients use clear text. Close it before the sites.
    ///
    /// @param memberSites the sites of the members 1, 2 and so on
    /// @param hasPeerTls  whether the members use TLS among themselves
    /// @param options     further options of `raftd start` for the member with this id
    public RealCluster cluster(Path dir, List<String> memberSites, boolean hasPeerTls, IntFunction<List<String>> options)
            throws IOException {
        int size = memberSites.size();
        List<Integer> ports = Dist.freePorts(2 * size);
        IntFunction<String> peerUrl = id -> (hasPeerTls ? "https://" : "http://") + address(memberSites.get(id - 1)) + ":"
                + ports.get(id - 1);
        String peers = IntStream.rangeClosed(1, size).mapToObj(id -> id + "=" + peerUrl.apply(id)).collect(Collectors.joining(","));
        List<Member> members = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            String site = memberSites.get(id - 1);
            String clientUrl = "http://" + address(site) + ":" + ports.get(size + id - 1);
            List<String> start = Dist.command("raftd", "start", "--id", Integer.toString(id), "--peers", peers, "--listen-peer",
                    peerUrl.apply(id), "--listen-client", clientUrl, "--data-dir", dir.resolve("node-" + id).toString(),
                    "--i-accept-plaintext", "--peer-auto-tls=" + hasPeerTls);
            start.addAll(options.apply(id));
            members.add(new Member(id, clientUrl, dir.resolve("raftd-" + id + ".log"), command(site, start),
                    Map.of(Workspace.OWNER_VARIABLE, workspace.owner())));
        }
        return new RealCluster(dir, members);
    }

    @Override
    public void close() {
        routers.values().forEach(Process::destroy);
        workspace.close();
    }
}
