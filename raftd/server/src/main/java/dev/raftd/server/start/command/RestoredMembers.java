package dev.raftd.server.start.command;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.recover.EtcdDataDir;
import dev.raftd.server.lifecycle.recover.Founders;
import dev.raftd.server.lifecycle.recover.Founders.Founder;
import dev.raftd.server.start.settings.Address;
import dev.raftd.server.start.settings.DerivedIds;
import dev.raftd.server.start.settings.InitialCluster;
import dev.raftd.server.start.settings.OptionValues;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options of `raftd restore` and `raftd recover apply` that describe the new cluster, with the names of `raftd start` and of
/// `etcdutl snapshot restore`.
final class RestoredMembers {
    private static final String ID = "[1-9]\\d{0,17}";

    @Option(names = "--id", paramLabel = "ID", description = {
            "Id of this member, for 'raftd start'; use its usual --id, even if self-repair has given it another one."})
    private @Nullable String id;

    @Option(names = "--name", paramLabel = "NAME", description = "Name of this member, for 'raftd etcd' (default: default).")
    private @Nullable String name;

    @Option(names = {"--initial-cluster", "--peers"}, paramLabel = "NAME=URL", split = ",", description = {
            "All members of the new cluster, by name or by id; must be the same on every member (default: only this member)."})
    private List<String> members = new ArrayList<>();

    @Option(names = {"--initial-advertise-peer-urls", "--peer-url"}, paramLabel = "URL", split = ",", description = {
            "Peer URL of this member (default: the one in --initial-cluster, else the previous URL of this id, else port 2380 on this "
                    + "machine)."})
    private List<String> peerUrls = new ArrayList<>();

    @Option(names = {"--initial-cluster-token", "--cluster-token"}, paramLabel = "TEXT", defaultValue = "etcd-cluster", description = {
            "Token to distinguish new clusters with the same members (default: ${DEFAULT-VALUE})."})
    private String token = "";

    boolean hasId() {
        return id != null;
    }

    boolean namesMember() {
        return id != null || name != null;
    }

    /// The default of `raftd start` or `raftd etcd`.
    String defaultDataDir() throws UsageException {
        return id != null ? "raftd-" + ownName() : ownName() + ".etcd";
    }

    private String ownName() throws UsageException {
        if (id != null && name != null) {
            throw new UsageException("--id and --name are mutually exclusive; use --id for 'raftd start' and --name for 'raftd etcd'");
        }
        return id != null ? Long.toString(OptionValues.id("--id", id)) : name == null || name.isEmpty() ? "default" : name;
    }

    /// These options again, for a printed command.
    EtcdDataDir.RestoreOptions options() throws UsageException {
        List<String> words = new ArrayList<>(List.of(id != null ? "--id" : "--name", ownName()));
        if (!members.isEmpty()) {
            words.addAll(List.of("--initial-cluster", String.join(",", members), "--initial-cluster-token=" + token));
        } else if (!peerUrls.isEmpty()) {
            words.addAll(List.of(InitialCluster.ADVERTISE, peerUrls.getFirst()));
        }
        return new EtcdDataDir.RestoreOptions(words, Math.max(1, members.size()));
    }

    Founders founders() throws UsageException {
        String self = ownName();
        Address advertised = InitialCluster.advertised(peerUrls);
        InitialCluster initial = InitialCluster.parse(members, self, advertised, token);
        if (id != null && !initial.urls().containsKey(self)) {
            throw new UsageException("--id: " + self + " is not in --peers; --peers must list every member as ID=URL, including this one");
        }
        initial.requireOwnUrl(self, advertised);
        // members that are named by numbers get those ids, so that 'raftd start --peers' takes the same list
        boolean byId = id != null || (initial.isListed() && initial.urls().keySet().stream().allMatch(each -> each.matches(ID)));
        List<Founder> all = new ArrayList<>();
        SortedMap<Long, Address> peers = new TreeMap<>();
        for (Map.Entry<String, Address> member : initial.urls().entrySet()) {
            long memberId = byId ? OptionValues.id("--peers", member.getKey()) : initial.id(member.getKey());
            if (peers.put(memberId, member.getValue()) != null) {
                throw new UsageException("--peers: id " + memberId + " occurs twice; each member needs its own id");
            }
            all.add(new Founder(memberId, id != null ? "" : member.getKey(),
                    initial.isListed() || advertised != null ? member.getValue().url() : null));
        }
        Founder own = all.get(List.copyOf(initial.urls().keySet()).indexOf(self));
        all.sort(Comparator.comparingLong(Founder::id));
        long random = Founders.newClusterId();
        return new Founders(own, all, storeHash -> all.size() == 1 ? random : DerivedIds.restoredCluster(peers, token, storeHash));
    }
}
