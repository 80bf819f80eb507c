package dev.raftd.it.campaign;

import dev.raftd.it.campaign.Fault.Impact;
import dev.raftd.it.campaign.Fault.InjectedFault;
import java.util.List;
import java.util.random.RandomGenerator;

/// Faults of the connections between members.
final class NetworkFaults {
    static final Fault ISOLATE = new Fault("partition", Impact.LINKS, 500, 5000, host -> null, (cluster, host, random) -> {
        List<Host> others = others(cluster, host);
        for (Host other : others) {
            cluster.network().cut(host.id, other.id);
            cluster.network().cut(other.id, host.id);
        }
        return InjectedFault.of(() -> {
            for (Host other : others) {
                cluster.network().heal(host.id, other.id);
                cluster.network().heal(other.id, host.id);
            }
        });
    });

    /// Separates two members that may both still reach a third one.
    static final Fault CUT_PAIR = new Fault("partition between two members", Impact.LINKS, 500, 5000, host -> null,
            (cluster, host, random) -> {
                Host other = other(cluster, host, random);
                cluster.network().cut(host.id, other.id);
                cluster.network().cut(other.id, host.id);
                return new InjectedFault("from " + other, () -> {
                    cluster.network().heal(host.id, other.id);
                    cluster.network().heal(other.id, host.id);
                });
            });

    static final Fault NO_INCOMING = new Fault("one-way partition, receives no messages", Impact.LINKS, 500, 5000, host -> null,
            (cluster, host, random) -> {
                List<Host> others = others(cluster, host);
                for (Host other : others) {
                    cluster.network().cut(other.id, host.id);
                }
                return InjectedFault.of(() -> {
                    for (Host other : others) {
                        cluster.network().heal(other.id, host.id);
                    }
                });
            });

    static final Fault NO_OUTGOING = new Fault("one-way partition, its messages are lost", Impact.LINKS, 500, 5000, host -> null,
            (cluster, host, random) -> {
                List<Host> others = others(cluster, host);
                for (Host other : others) {
                    cluster.network().cut(host.id, other.id);
                }
                return InjectedFault.of(() -> {
                    for (Host other : others) {
                        cluster.network().heal(host.id, other.id);
                    }
                });
            });

    static final Fault CUT_LINK = new Fault("one-way partition between two members", Impact.LINKS, 500, 5000, host -> null,
            (cluster, host, random) -> {
                Host other = other(cluster, host, random);
                cluster.network().cut(host.id, other.id);
                return new InjectedFault("to " + other, () -> cluster.network().heal(host.id, other.id));
            });

    static final Fault RESET = new Fault("connection reset", Impact.NONE, 50, 300, host -> null, (cluster, host, random) -> {
        Host other = other(cluster, host, random);
        cluster.network().reset(host.id, other.id);
        return new InjectedFault("of the connection to " + other, () -> cluster.network().endReset(host.id, other.id));
    });

    static final Fault THROTTLE = new Fault("slow network", Impact.LINKS, 1000, 4000, host -> null, (cluster, host, random) -> {
        cluster.network().throttle(host.id);
        return InjectedFault.of(() -> cluster.network().unthrottle(host.id));
    });

    private NetworkFaults() {}

    private static List<Host> others(CampaignCluster cluster, Host host) {
        return cluster.hosts().stream().filter(h -> h != host).toList();
    }

    private static Host other(CampaignCluster cluster, Host host, RandomGenerator random) {
        List<Host> others = others(cluster, host);
        return others.get(random.nextInt(others.size()));
    }
}
