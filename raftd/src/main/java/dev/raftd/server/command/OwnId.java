package dev.raftd.server.command;

import dev.raftd.api.Member;
import dev.raftd.server.process.UnavailableException;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.settings.Address;
import dev.raftd.server.settings.ClusterConfig;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.startup.ClusterEntry;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.transport.PeerDialer;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the id of a member without `--id`.
final class OwnId {
    private OwnId() {}

    /// The configuration with the id from the data directory, if that has one.
    static MemberConfig stored(MemberConfig config) throws UsageException {
        ClusterConfig cluster = config.cluster();
        if (cluster.named() == null) {
            return config;
        }
        Identity stored = identity(config);
        if (stored == null || cluster.repair() != null) {
            cluster.requireSelfInPeers();
        }
        if (stored != null) {
            boolean usesList = stored.memberId() == config.id() || cluster.repair() != null;
            return config.withMember(stored.memberId(), usesList ? cluster.peers() : Collections.emptySortedMap(), cluster.join());
        }
        if (cluster.repair() == null && cluster.peers().isEmpty() && cluster.join().isEmpty()) {
            throw new UsageException("--initial-cluster: contains no other member; list the members of the cluster to join");
        }
        return config;
    }

    /// Like [#stored], but a new member requests the id that the cluster assigned to it.
    static MemberConfig storedOrAssigned(MemberConfig config) throws UsageException, UnavailableException {
        ClusterConfig cluster = config.cluster();
        ClusterConfig.NamedMember named = cluster.named();
        if (named == null || cluster.join().isEmpty() || cluster.repair() != null || identity(config) != null) {
            return stored(config);
        }
        Address ownUrl = named.initial().requireOwnUrl(config.name(), named.advertised());
        Map<Address, Long> ids = new LinkedHashMap<>();
        for (Member member : new ClusterEntry(config, new PeerDialer(config.security().openTls().peer())).fetchMembers().members()) {
            ids.put(Address.parse("peer URL of member " + member.id(), member.peerUrl()), member.id());
        }
        // a name may resolve to the addresses of several members
        ids.keySet().retainAll(ids.containsKey(ownUrl) ? List.of(ownUrl) : ids.keySet().stream().filter(ownUrl::isSameAs).toList());
        if (ids.size() != 1) {
            throw new UnavailableException("not_a_member", "the cluster has no member with the peer URL " + ownUrl.url()
                    + "; add it first: etcdctl member add " + config.name() + " --peer-urls=" + ownUrl.url());
        }
        return config.withMember(ids.values().iterator().next(), cluster.peers(), cluster.join());
    }

    static @Nullable Identity identity(MemberConfig config) {
        if (!RealDisk.exists(config.storage().dataDir())) {
            return null;
        }
        Disk disk = RealDisk.openReadOnly(config.storage().dataDir());
        return config.cluster().repair() != null ? DataDir.identityUnlessDamaged(disk) : DataDir.identityOf(disk);
    }
}
