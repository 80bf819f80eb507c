package dev.raftd.it.campaign;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A network with one namespace for each member, connected by a bridge to which this process also has access. nftables drops or rejects
/// packets in the receiver's namespace. If a connection is cut in one direction, data still flows in the other until missing
/// acknowledgements stop it.
///
///     this process ── bridge 198.18.N.254 ──┬── member 1: 198.18.N.1, namespace ...-1
///                                           └── member 2: 198.18.N.2, namespace ...-2
final class Namespaces implements Network {
    static final int PEER_PORT = 2380;
    static final int CLIENT_PORT = 2379;
    /// The last part of the address of this process.
    static final int OWN_HOST = 254;
    private static final int SUBNETS = 256;
    private static final Path BAD_LINK_SOURCE = Path.of(System.getProperty("top.dir"), "raftd/e2e/src/test/c/badlink.c");

    enum Rule {
        DROP("drop"),
        RESET("meta l4proto tcp reject with tcp reset");

        private final String verdict;

        Rule(String verdict) {
            this.verdict = verdict;
        }
    }

    private final Workspace workspace;
    private final String bridge;
    private final String subnet;
    private final Map<Long, MemberLocation> locations = new HashMap<>();
    /// The rule for each receiver and sender.
    private final Map<Long, Map<Long, Rule>> rules = new HashMap<>();

    /// The rule for each receiver and port, for all senders.
    private final Map<Long, Map<Integer, Rule>> ports = new HashMap<>();

    /// Further rules by receiver.
    private final Map<Long, String> firewalls = new HashMap<>();

    Namespaces(Workspace workspace) throws IOException {
        this.workspace = workspace;
        bridge = workspace.shortName() + "b";
        synchronized (Namespaces.class) { // other threads look for a free subnet, too
            subnet = freeSubnet();
            ip("link", "add", bridge, "type", "bridge");
            ip("addr", "add", address(OWN_HOST) + "/24", "dev", bridge);
        }
        ip("link", "set", bridge, "up");
    }

    /// Tries to create a network. Returns why this machine does not support it; null if it does.
    static @Nullable String missing(Workspace workspace) {
        String missing = Machine.missing(true, "ip", "nft", "nsenter", "tc");
        if (missing != null) {
            return missing;
        }
        return Machine.failure(() -> {
            try (Namespaces network = new Namespaces(workspace)) {
                network.location(1);
                network.location(2);
                network.requireReachable();
                network.cut(1, 2);
                network.throttle(1);
                network.unthrottle(1);
            }
        });
    }

    private void requireReachable() throws IOException {
        List<String> connect = List.of("nsenter", "--net=" + file(1), "--", "timeout", "2", "bash", "-c",
                ": < /dev/tcp/" + address(2) + "/9");
        if (!Machine.execute("", connect).output().contains("refused")) {
            throw new IOException("packets do not pass between network namespaces");
        }
    }

    /// Returns a free subnet of 198.18.0.0/15, which is reserved for tests.
    private static String freeSubnet() throws IOException {
        String taken = Machine.run("ip", "-4", "-o", "addr");
        int first = (int) (ProcessHandle.current().pid() % SUBNETS);
        for (int i = 0; i < SUBNETS; i++) {
            String candidate = "198.18." + (first + i) % SUBNETS + ".";
            if (!taken.contains(candidate)) {
                return candidate;
            }
        }
        throw new IOException("no free subnet");
    }

    private static void ip(String... arguments) throws IOException {
        String[] command = new String[arguments.length + 1];
        command[0] = "ip";
        System.arraycopy(arguments, 0, command, 1, arguments.length);
        Machine.run(command);
    }

    /// The address of this process.
    String ownAddress() {
        return address(OWN_HOST);
    }

    String address(long id) {
        return subnet + id;
    }

    private String namespace(long id) {
        return workspace.name() + "-" + id;
    }

    private String file(long id) {
        return "/run/netns/" + namespace(id);
    }

    @Override
    public MemberLocation location(long id) throws IOException {
        MemberLocation known = locations.get(id);
        if (known != null) {
            return known;
        }
        createNamespace(id);
        String peer = "http://" + address(id) + ":" + PEER_PORT;
        // "ip netns exec" would keep a copy of every mount
        MemberLocation location = new MemberLocation(peer, peer, "http://" + address(id) + ":" + CLIENT_PORT,
                List.of("nsenter", "--net=" + file(id), "--"),
                List.of("--i-accept-plaintext"));
        locations.put(id, location);
        return location;
    }

    @Override
    public void memberStarts(long id) {
        // location() has created the namespace already
    }

    /// Whether a process in the member's namespace listens on a client port and a peer port, whatever its options are.
    boolean hasRunningMember(long id) throws IOException {
        return Machine.run("ip", "netns", "exec", namespace(id), "ss", "-ltnH").lines().count() >= 2;
    }

    /// The network interface outside the namespace.
    private String outside(long id) {
        return workspace.shortName() + "v" + id;
    }

    private void createNamespace(long id) throws IOException {
        String namespace = namespace(id);
        String outside = outside(id);
        ip("netns", "add", namespace);
        ip("link", "add", outside, "type", "veth", "peer", "name", "eth0", "netns", namespace);
        ip("link", "set", outside, "master", bridge, "up");
        ip("-n", namespace, "addr", "add", address(id) + "/24", "dev", "eth0");
        ip("-n", namespace, "link", "set", "eth0", "up");
        ip("-n", namespace, "link", "set", "lo", "up");
    }

    @Override
    public void cut(long from, long to) throws IOException {
        set(from, to, Rule.DROP);
    }

    @Override
    public void heal(long from, long to) throws IOException {
        set(from, to, null);
    }

    @Override
    public void reset(long a, long b) throws IOException {
        set(a, b, Rule.RESET);
        set(b, a, Rule.RESET);
    }

    @Override
    public void endReset(long a, long b) throws IOException {
        heal(a, b);
        heal(b, a);
    }

    private void set(long from, long to, @Nullable Rule rule) throws IOException {
        Map<Long, Rule> receiverRules = rules.computeIfAbsent(to, receiver -> new TreeMap<>());
        if (rule == null) {
            receiverRules.remove(from);
        } else {
            receiverRules.put(from, rule);
        }
        write(to);
    }

    /// Simulates a firewall on the member's machine.
    ///
    /// @param rule null to open the port again
    void port(long id, int port, @Nullable Rule rule) throws IOException {
        Map<Integer, Rule> closed = ports.computeIfAbsent(id, receiver -> new TreeMap<>());
        if (rule == null) {
            closed.remove(port);
        } else {
            closed.put(port, rule);
        }
        write(id);
    }

    /// Adds a firewall rule of nftables for packets that arrive at a member; null removes it.
    void firewall(long id, @Nullable String rule) throws IOException {
        if (rule == null) {
            firewalls.remove(id);
        } else {
            firewalls.put(id, rule);
        }
        write(id);
    }

    /// Resets the connections that the other members have opened to a member's peer port.
    void resetPeerConnections(long id) throws IOException {
        Machine.run("nsenter", "--net=" + file(id), "--", "ss", "-K", "sport", "=", ":" + PEER_PORT);
    }

    /// Connects or disconnects a member's network interface.
    void setLinkUp(long id, boolean isPlugged) throws IOException {
        ip("-n", namespace(id), "link", "set", "eth0", isPlugged ? "up" : "down");
    }

    /// Limits the rate of packets to a member, in kilobits per second; 0 for no limit.
    void limitInboundRate(long id, int kilobits) throws IOException {
        if (kilobits == 0) {
            Machine.run("tc", "qdisc", "del", "dev", outside(id), "root");
        } else {
            Machine.run("tc", "qdisc", "replace", "dev", outside(id), "root", "tbf", "rate", kilobits + "kbit", "burst", "16kb", "latency",
                    "300ms");
        }
    }

    /// Limits the rate of packets of 1,024 bytes or more to a member, in kilobits per second. Smaller packets overtake them.
    Fault.ActiveFault shapeLargePackets(long id, int kilobits) throws IOException {
        String device = outside(id);
        Machine.runWithInput(String.join("\n", "qdisc replace dev " + device + " root handle 1: htb default 1",
                "class add dev " + device + " parent 1: classid 1:1 htb rate " + kilobits + "kbit",
                "class add dev " + device + " parent 1: classid 1:2 htb rate 1gbit",
                "filter add dev " + device + " parent 1: protocol ip u32 match u16 0 0xfc00 at 2 flowid 1:2", ""),
                List.of("tc", "-batch", "-"));
        return () -> limitInboundRate(id, 0);
    }

    /// Delays and drops packets of a member until the returned process is destroyed.
    Process degrade(long id, int delayMillis, int lossPercent) throws IOException {
        assumeTrue(Files.exists(Path.of("/dev/net/tun")), "the kernel has no tunnel devices");
        String program = workspace.dir().resolve(workspace.uniqueName("badlink")).toString();
        Machine.run("gcc", "-Wall", "-Wextra", "-Werror", "-O2", "-o", program, BAD_LINK_SOURCE.toString());
        Process link = new ProcessBuilder("nsenter", "--net=" + file(id), "--", program, "bad0", Integer.toString(delayMillis),
                Integer.toString(lossPercent)).redirectErrorStream(true).start();
        String line = link.inputReader().readLine();
        if (!"ready".equals(line)) {
            throw new IOException(line);
        }
        ip("-n", namespace(id), "link", "set", "bad0", "up");
        // two halves of the subnet take precedence over its route through eth0
        for (int half : new int[]{0, 128}) {
            ip("-n", namespace(id), "route", "add", address(half) + "/25", "dev", "bad0", "src", address(id));
        }
        return link;
    }

    private void write(long to) throws IOException {
        Map<Long, Rule> receiverRules = rules.getOrDefault(to, Map.of());
        StringBuilder table = new StringBuilder("flush ruleset\ntable inet campaign {\nchain arriving {\n");
        table.append("type filter hook input priority 0; policy accept;\n");
        receiverRules.forEach((sender, r) -> table.append("ip saddr ").append(address(sender)).append(' ').append(r.verdict).append('\n'));
        ports.getOrDefault(to, Map.of())
                .forEach((port, r) -> table.append("tcp dport ").append(port).append(' ').append(r.verdict).append('\n'));
        table.append(firewalls.getOrDefault(to, "")).append('\n');
        Machine.runWithInput(table.append("}\n}\n").toString(), List.of("nsenter", "--net=" + file(to), "--", "nft", "-f", "-"));
    }

    @Override
    public void throttle(long id) throws IOException {
        Machine.run("nsenter", "--net=" + file(id), "--", "tc", "qdisc", "replace", "dev", "eth0", "root", "tbf", "rate", "512kbit",
                "burst", "4kb",
                "latency", "300ms");
    }

    @Override
    public void unthrottle(long id) throws IOException {
        Machine.run("nsenter", "--net=" + file(id), "--", "tc", "qdisc", "replace", "dev", "eth0", "root", "pfifo_fast");
    }

    @Override
    public void close() throws IOException {
        for (long id : locations.keySet()) {
            ip("netns", "del", namespace(id));
        }
        ip("link", "del", bridge);
    }

    @Override
    public String toString() {
        return "network namespaces";
    }
}
