package dev.raftd.server.startup;

import dev.raftd.api.Member;
import dev.raftd.api.MembersResponse;
import dev.raftd.raft.Storage;
import dev.raftd.raftpb.HardState;
import dev.raftd.server.kv.MemberInfo;
import dev.raftd.server.kv.StoreState;
import dev.raftd.server.process.LostDataException;
import dev.raftd.server.process.RemovedException;
import dev.raftd.server.process.UnavailableException;
import dev.raftd.server.process.UsageException;
import dev.raftd.server.recovery.PrintedCommand;
import dev.raftd.server.recovery.RecoveryException;
import dev.raftd.server.repair.ListRules;
import dev.raftd.server.replica.Bootstrap;
import dev.raftd.server.settings.Address;
import dev.raftd.server.settings.DerivedIds;
import dev.raftd.server.settings.MemberConfig;
import dev.raftd.server.storage.DataDir;
import dev.raftd.server.storage.DataDirRewrite;
import dev.raftd.server.storage.Disk;
import dev.raftd.server.storage.Identity;
import dev.raftd.server.storage.RealDisk;
import dev.raftd.server.storage.Recovery;
import dev.raftd.server.transport.ClusterClient;
import dev.raftd.server.transport.FanOut;
import dev.raftd.server.transport.PeerDialer;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out to which cluster a starting member belongs, and whether it founds, joins or continues it.
public record ClusterEntry(MemberConfig config, PeerDialer dialer) {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterEntry.class);
    private static final int CONNECT_MILLIS = 500;
    /// A member that accepts the connection is running, and must not count as absent because it or this process is slow.
    private static final int RESPONSE_MILLIS = 15_000;
    private static final int JOIN_TIMEOUT_MILLIS = 3_000;
    /// Also covers slow name servers.
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(30);

    /// Null at the first start.
    public @Nullable Identity storedIdentity() throws RemovedException, UsageException {
        Identity identity = RealDisk.exists(config.storage().dataDir())
                ? identityIn(RealDisk.openReadOnly(config.storage().dataDir()))
                : null;
        if (identity == null) {
            config.cluster().requireSelfInPeers();
        }
        return identity;
    }

    static boolean hasData(Path dir) {
        return RealDisk.exists(dir) && DataDirRewrite.hasData(RealDisk.openReadOnly(dir));
    }

    private @Nullable Identity identityIn(Disk disk) throws RemovedException {
        Identity identity = DataDir.identityOf(disk);
        if (identity == null) {
            DataDir.requireNothingStored(disk);
        }
        if (identity != null && identity.memberId() == config.id() && DataDir.isMarkedRemoved(disk)) {
            throw new RemovedException(config.id());
        }
        return identity;
    }

    /// The identity for an empty or missing data directory. The directory is created only after the identity is known.
    public Identity initialIdentity() throws UsageException, UnavailableException, LostDataException, InterruptedException {
        if (!config.cluster().join().isEmpty()) {
            MembersResponse members = fetchMembersToJoin();
            LostDataException.throwIfStartedBefore(config.id(), members, config.storage().dataDir());
            return new Identity(config.id(), Long.parseUnsignedLong(members.clusterId(), 16));
        }
        if (config.cluster().peers().isEmpty()) {
            throw new UsageException("--peers: the data directory " + config.storage().dataDir()
                    + " is empty; specify the members of a new cluster with --peers, or members of an existing cluster with --join");
        }
        Identity founder = new Identity(config.id(), DerivedIds.cluster(config.cluster().peers(), config.cluster().token()));
        ListRules list = askOthers(founder, config.cluster().otherPeerUrls());
        for (MembersResponse answer : list.answers().values()) {
            // in a new cluster, the others are not running yet or have no record of this member
            if (answer.clusterId().equals(Identity.hex(founder.clusterId()))) {
                LostDataException.throwIfStartedBefore(config.id(), answer, config.storage().dataDir());
            }
        }
        String objection = list.objectionToFounding(Objects.requireNonNull(config.cluster().peers().get(config.id())).url());
        if (objection != null) {
            throw new UnavailableException("wrong_cluster", objection + ", so this member does not found a second one; to keep that "
                    + "cluster, add this member with 'raftctl members add', and start it with --initial-cluster-state existing; "
                    + "otherwise stop that member, and run 'raftd recover set-aside' on its data directory");
        }
        return founder;
    }

    private ListRules askOthers(Identity identity, List<String> urls) throws InterruptedException {
        Map<String, MembersResponse> answers = new TreeMap<>();
        for (var answer : FanOut.ask(urls, LOOKUP_TIMEOUT, url -> ClusterClient.members(dialer, url, CONNECT_MILLIS, RESPONSE_MILLIS))) {
            if (answer.value() != null) {
                answers.put(answer.member(), answer.value());
            }
        }
        return new ListRules(identity.clusterId(), urls, answers);
    }

    /// Refuses the data of a cluster of one if the settings describe another cluster. Call it before the replica runs.
    public void requireListedCluster(Identity identity, StoreState store, Storage log) throws RecoveryException, InterruptedException {
        Path dir = config.storage().dataDir();
        List<String> others = config.cluster().otherListedUrls();
        // Data from etcd does not tell its former members, so restored data is left to requireNoSecondCluster.
        boolean isRestored = RealDisk.exists(dir.resolve(DataDirRewrite.REPORT));
        if (others.isEmpty() || isRestored || !ListRules.wasAlwaysAlone(config.id(), store, log)) {
            return;
        }
        String objection = askOthers(identity, others).objectionToRunningAlone(config.cluster().expectsOthersToJoin());
        if (objection != null) {
            throw refusal("has only ever had this member, but " + objection);
        }
    }

    /// The check for a member that is alone after a restore, a recovery or a removal. Call it after the replay, before clients are served.
    public void requireNoSecondCluster(Identity identity, StoreState store) throws RecoveryException, InterruptedException {
        MemberInfo self = store.members().get(config.id());
        List<String> others = config.cluster().otherListedUrls();
        if (self == null || store.members().size() > 1 || others.isEmpty()) {
            return;
        }
        String ownUrl = config.cluster().launch().listed().keySet().stream().filter(url -> !others.contains(url)).findFirst()
                .orElse(self.peerUrl());
        String objection = askOthers(identity, others).objectionToServingAlone(ownUrl);
        if (objection != null) {
            throw refusal("has only this member, but " + objection);
        }
    }

    private RecoveryException refusal(String finding) {
        Path dir = config.storage().dataDir();
        return RecoveryException.otherMembers(dir + " holds a cluster that " + finding
                + "; to keep the data, list only this member, and add the others with 'raftctl members add'; "
                + "to start in the listed cluster without this data, run: "
                + PrintedCommand.join("raftd", "recover", "set-aside", dir.toString()));
    }

    /// Warns if this member is alone although the settings list others, or if they list more members than the cluster has ever had.
    public void warnAboutList(StoreState store) {
        List<String> others = config.cluster().otherListedUrls();
        List<String> actual = store.members().values().stream().map(MemberInfo::peerUrl).toList();
        List<String> absent = others.stream().filter(url -> !actual.contains(url)).toList();
        boolean isLonger = others.size() >= actual.size() + store.membership().removed().size();
        if (store.members().containsKey(config.id()) && !absent.isEmpty() && (actual.size() == 1 || isLonger)) {
            LOG.warn("the settings list {}, but the cluster in {} consists only of {}; {}", String.join(", ", absent),
                    config.storage().dataDir(), String.join(", ", actual), config.cluster().repair() != null
                            ? "the others join when they start empty with --self-repair, and can reach these members"
                            : "add the others with 'raftctl members add' before they start, or remove them from the list");
        }
    }

    /// Fetches the member list from the `--join` addresses. The list must include this member.
    private MembersResponse fetchMembersToJoin() throws UnavailableException {
        MembersResponse members = fetchMembers();
        if (members.members().stream().mapToLong(Member::id).noneMatch(id -> id == config.id())) {
            throw new UnavailableException("not_a_member", "the cluster has no member " + config.id()
                    + "; add it first: raftctl members add " + config.id() + "=" + config.listeners().peers().getFirst().url());
        }
        return members;
    }

    /// How this member starts: it creates a cluster, joins one, or continues with the members in its log.
    public Bootstrap bootstrap(Identity identity, Recovery.Recovered recovered) throws UnavailableException, UsageException {
        HardState state = recovered.log().initialState().hardState();
        boolean empty = recovered.log().lastIndex() == 0 && state.isEmpty();
        if (!empty && !config.cluster().peers().isEmpty()) {
            LOG.info("--peers is ignored, because the log in {} already contains the members", config.storage().dataDir());
        }
        // a log without committed entries does not contain the members yet
        if (state.commit() == 0 && !config.cluster().join().isEmpty()) {
            return Bootstrap.joining(urls(fetchMembersToJoin()));
        }
        if (!empty) {
            return Bootstrap.joining(Map.of());
        }
        if (DerivedIds.cluster(config.cluster().peers(), config.cluster().token()) != identity.clusterId()) {
            throw new UsageException("--peers: " + config.storage().dataDir() + " belongs to cluster " + Identity.hex(identity.clusterId())
                    + ", which does not match these members and this --cluster-token; use the same options as for the first start, or --join");
        }
        SortedMap<Long, String> founders = new TreeMap<>();
        config.cluster().peers().forEach((id, address) -> founders.put(id, address.url()));
        return Bootstrap.founding(founders);
    }

    private static Map<Long, String> urls(MembersResponse members) {
        Map<Long, String> urls = new HashMap<>();
        for (Member member : members.members()) {
            urls.put(member.id(), member.peerUrl());
        }
        return urls;
    }

    /// Asks the members to join in turn, and returns the first response.
    public MembersResponse fetchMembers() throws UnavailableException {
        StringBuilder failures = new StringBuilder();
        for (Address peer : config.cluster().join()) {
            try {
                return ClusterClient.members(dialer, peer.url(), JOIN_TIMEOUT_MILLIS);
            } catch (IOException e) {
                failures.append(failures.isEmpty() ? "" : ", ").append(peer.url()).append(" (").append(e.getMessage()).append(')');
            }
        }
        throw new UnavailableException("no_member_answers",
                "no member answers at " + failures + "; start one of them, or specify other members");
    }
}
