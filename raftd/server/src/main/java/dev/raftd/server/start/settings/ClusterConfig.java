package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;
import static dev.raftd.server.start.settings.SettingTable.*;

import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.lifecycle.recover.MemberLaunch;
import dev.raftd.server.store.log.Identity;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A member's identity, and the cluster to create or to join. After the first start, the log contains the members.
///
/// @param id     for a member without `--id`, the id that it has as a founder, or 0 if it is not listed
/// @param peers  members of a new cluster, by id; empty when joining
/// @param join   peer URLs of members of an existing cluster; empty otherwise
/// @param named  null with `--id`
/// @param repair null without `--self-repair`; with it, every start uses the listed members
public record ClusterConfig(long id, String name, SortedMap<Long, Address> peers, List<Address> join, @Nullable NamedMember named,
        @Nullable RepairSettings repair, MemberLaunch launch) {
    public static final String TOKEN_WITH_IDS = "raftd";

    /// A member that is identified as in etcd. It takes any id from its data directory, or from the cluster that it joins.
    ///
    /// @param advertised its peer URL, if that was given
    public record NamedMember(InitialCluster initial, @Nullable Address advertised) {}

    /// @param peerUrl the URL at which the others reach this member
    /// @param limit   maximum number of new ids for one member in an hour
    /// @param rejoins whether a removed member waits, and joins as a new member at its next start
    public record RepairSettings(Address peerUrl, int limit, boolean rejoins) {}

    static ClusterConfig of(Sources sources) throws UsageException {
        Long givenId = sources.find(ID);
        String name = sources.get(NAME, givenId == null ? "default" : "member-" + givenId);
        String token = sources.get(CLUSTER_TOKEN, givenId == null ? "etcd-cluster" : TOKEN_WITH_IDS);
        Address advertised = InitialCluster.advertised(sources.list(INITIAL_ADVERTISE_PEER_URLS));
        List<Address> join = ListenerConfig.addresses(sources, JOIN, false);
        SortedMap<Long, Address> members = new TreeMap<>();
        Map<String, String> keysByUrl = new HashMap<>();
        NamedMember named = null;
        long id;
        if (givenId == null) {
            InitialCluster initial = InitialCluster.parse(sources.list(PEERS), name, advertised, token);
            check(sources.dialect() == Dialect.ETCD
                    || (initial.isListed() ? sources.hasEtcdSpelling(PEERS) : advertised != null && !join.isEmpty()),
                    "Missing required option: '--id=ID'; add the flag, the variable RAFTD_ID, or the key 'id' of --config-file");
            check(initial.isListed() || !join.isEmpty() || sources.given(JOIN) == null,
                    "--join: is empty; list members of the cluster, or remove it to start a new one");
            initial.urls().forEach((each, url) -> members.put(initial.id(each), url));
            initial.urls().forEach((each, url) -> keysByUrl.put(url.url(), each));
            named = new NamedMember(initial, advertised);
            id = initial.id(name);
        } else {
            check(name.matches("[^\\p{C}\\p{Z},=]{1,253}"), "--name: must have 1 to 253 characters, and no spaces, commas or equals signs");
            id = givenId;
            members.putAll(byId(sources));
            members.forEach((each, url) -> keysByUrl.put(url.url(), each.toString()));
            check(advertised == null || members.getOrDefault(id, advertised).isSameAs(advertised),
                    InitialCluster.ADVERTISE + ": must be the URL of member " + id + " in --peers");
            check(!sources.get(SELF_REPAIR) || members.isEmpty() || members.containsKey(id),
                    "--id: " + id + " is not in --peers; with --self-repair, list every member, including this one");
        }
        RepairSettings repair = repair(sources, members.getOrDefault(id, advertised));
        check(join.isEmpty() || sources.list(PEERS).isEmpty(),
                "--join and --peers are mutually exclusive; use --join for an existing cluster and --peers for a new one");
        boolean isJoining = !join.isEmpty() || sources.get(INITIAL_CLUSTER_STATE).equals("existing");
        if (isJoining && join.isEmpty()) {
            members.remove(id);
            join = named == null ? List.copyOf(members.values()) : named.initial.others(name);
        }
        return new ClusterConfig(id, name, isJoining ? Collections.emptySortedMap() : Collections.unmodifiableSortedMap(members), join,
                named,
                repair,
                new MemberLaunch(named != null, named != null ? name : Long.toString(id), keysByUrl, token, BackupOptions.s3(sources)));
    }

    /// The listed members of a member with `--id`.
    static Map<Long, Address> byId(Sources sources) throws UsageException {
        Map<Long, Address> members = new HashMap<>();
        for (String peer : sources.list(PEERS)) {
            int equals = peer.indexOf('=');
            check(equals > 0, "--peers: '" + peer + "' is not of the form ID=URL");
            check(peer.matches("(?s)\\P{L}+=.*"), "--peers: '" + peer.substring(0, equals)
                    + "' is not a valid id; use whole numbers of 1 or more, or list names without --id");
            long member = OptionValues.id("--peers", peer.substring(0, equals));
            Address address = Address.parse("--peers", peer.substring(equals + 1));
            check(!members.containsValue(address), "--peers: " + address.url() + " occurs twice; each member needs its own URL");
            check(members.put(member, address) == null, "--peers: id " + member + " occurs twice; each member needs its own id");
        }
        return members;
    }

    private static @Nullable RepairSettings repair(Sources sources, @Nullable Address listed) throws UsageException {
        if (!sources.get(SELF_REPAIR)) {
            check(!sources.get(SELF_REPAIR_REJOIN), "--self-repair-rejoin needs --self-repair; set both or neither");
            return null;
        }
        Address url = listed != null ? listed : ListenerConfig.peerAddresses(sources).getFirst();
        check(!List.of("0.0.0.0", "[::]").contains(url.host()), "--self-repair: the other members cannot reach this one at " + url.url()
                + "; list all members with their peer URLs, including this one");
        return new RepairSettings(url, sources.get(SELF_REPAIR_LIMIT), sources.get(SELF_REPAIR_REJOIN));
    }

    /// Distinguishes clusters with the same members.
    public String token() {
        return launch.token();
    }

    String defaultDataDir() {
        return named == null ? "raftd-" + id : name + ".etcd";
    }

    /// The peer URLs of the other members in the settings.
    public List<String> otherPeerUrls() {
        Stream<Address> founders = peers.entrySet().stream().filter(e -> e.getKey() != id).map(Map.Entry::getValue);
        return Stream.concat(founders, join.stream()).map(Address::url).toList();
    }

    /// Like [#otherPeerUrls], but also for a member whose stored id is not the one that follows from the list.
    public List<String> otherListedUrls() {
        if (launch.listed().size() <= 1) {
            return join.stream().map(Address::url).toList();
        }
        return launch.listed().entrySet().stream().filter(e -> !e.getValue().equals(launch.key())).map(Map.Entry::getKey).sorted().toList();
    }

    /// This member's peer URL according to the settings; null if they give none.
    public @Nullable String ownUrl() {
        if (named != null && (named.advertised != null || !named.initial.isListed())) {
            return named.advertised == null ? null : named.advertised.url();
        }
        return launch.listed().entrySet().stream().filter(e -> e.getValue().equals(launch.key())).map(Map.Entry::getKey).findFirst()
                .orElse(repair == null ? null : repair.peerUrl.url());
    }

    /// Whether the other listed members join this one if they are empty: with self-repair, or with the state `existing`.
    public boolean expectsOthersToJoin() {
        return repair != null || (!join.isEmpty() && launch.listed().size() > 1);
    }

    /// Checks that the list of members has this one. Only the first start needs this; later, its peer URL may have changed.
    public void requireSelfInPeers() throws UsageException {
        if (named != null) {
            var _ = named.initial.requireOwnUrl(name, named.advertised);
        }
        check(peers.isEmpty() || peers.containsKey(id),
                "--id: " + id + " is not in --peers " + peers.keySet() + "; --peers must list every member, including this one");
    }

    /// Without `--self-repair`, nothing would keep each listed member from importing its own copy. Only the first start needs this.
    public void requireSoleImporter() throws UsageException {
        check(repair != null || peers.size() <= 1, "--follow: one member imports the source, but " + peers.size()
                + " are listed; add --self-repair on all of them, or list only this member, and add the others with 'raftctl members add'");
    }

    /// The peer URLs in the settings.
    public Stream<Address> addresses() {
        return Stream.concat(join.stream(),
                named == null
                        ? peers.values().stream()
                        : Stream.concat(named.initial.urls().values().stream(), Stream.ofNullable(named.advertised)))
                .distinct();
    }

    /// A copy with another id and other members.
    public ClusterConfig withMember(long newId, SortedMap<Long, Address> newPeers, List<Address> newJoin) {
        return new ClusterConfig(newId, name, newPeers, newJoin, named, repair, launch);
    }

    /// For a member without `--id`: a copy with the id from its data directory, if that has one.
    public ClusterConfig withStoredId(@Nullable Identity stored) throws UsageException {
        if (stored == null) {
            check(repair != null || !peers.isEmpty() || !join.isEmpty(),
                    "--initial-cluster: contains no other member; list the members of the cluster to join");
            return this;
        }
        return withMember(stored.memberId(), stored.memberId() == id || repair != null ? peers : Collections.emptySortedMap(), join);
    }
}
