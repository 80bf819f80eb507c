package dev.raftd.why;

import dev.raftd.api.Evidence;
import dev.raftd.api.Placement;
import dev.raftd.api.StateName;
import dev.raftd.api.StatusResponse.ConfigStatus;
import dev.raftd.api.StatusResponse;
import dev.raftd.why.ClusterEvidence.SilentMember;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The state of the cluster derived from the evidence: leader, configuration, and which members hear from each other.
final class ClusterState {
    /// A peer sends an echo request every second.
    private static final long ECHO_GAP_MILLIS_MAX = 3_000;
    /// Events that are older than this number of election timeouts do not explain the current state.
    static final int RECENT_TIMEOUTS = 3;
    /// A leader or follower counts as silent after this many missed heartbeats.
    static final int SILENT_TICKS = 3;
    /// Link failures after a process exits: its connections break, and then its machine refuses new ones.
    private static final Set<String> EXIT_LINK_CAUSES = Set.of("connection_broken", "connection_refused");
    static final long NEVER_MILLIS = Long.MAX_VALUE / 4;

    private final SortedMap<Long, Evidence> members = new TreeMap<>(Long::compareUnsigned);
    private final SortedMap<Long, Evidence> foreign = new TreeMap<>(Long::compareUnsigned);
    private final SortedMap<Long, SilentMember> silent = new TreeMap<>(Long::compareUnsigned);
    private final @Nullable Evidence leader;
    private final ConfigStatus config;

    ClusterState(ClusterEvidence survey) {
        String cluster = mostCommonClusterId(survey.evidence());
        survey.evidence().forEach(e -> (e.clusterId().equals(cluster) ? members : foreign).put(e.id(), e));
        survey.silent().stream().filter(s -> s.id() != 0).forEach(s -> silent.put(s.id(), s));
        // another member has forwarded their evidence
        silent.values().removeIf(s -> s.how() == SilentMember.FailureKind.NOT_ASKED && members.containsKey(s.id()));
        config = newestConfig();
        leader = acceptedLeader();
    }

    static String mostCommonClusterId(List<Evidence> all) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        all.forEach(e -> counts.merge(e.clusterId(), 1, Integer::sum));
        int maxCount = counts.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        return all.stream().map(Evidence::clusterId).filter(id -> Objects.equals(counts.get(id), maxCount)).findFirst().orElse("");
    }

    private ConfigStatus newestConfig() {
        return statuses().max(Comparator.comparingLong(s -> s.log().applied())).map(StatusResponse::config)
                .orElseGet(this::configFromMemberLists);
    }

    /// Fallback if no raft loop answers: the last published configuration.
    private ConfigStatus configFromMemberLists() {
        TreeSet<Long> voters = new TreeSet<>(Long::compareUnsigned);
        TreeSet<Long> learners = new TreeSet<>(Long::compareUnsigned);
        members.values().stream().flatMap(e -> e.members().stream()).forEach(m -> (m.learner() ? learners : voters).add(m.id()));
        return new ConfigStatus(List.copyOf(voters), List.of(), List.copyOf(learners), List.of(), false);
    }

    private Stream<StatusResponse> statuses() {
        return members.values().stream().map(Evidence::status).filter(Objects::nonNull);
    }

    /// The leader with the highest term, unless a quorum has moved on to a later term.
    private @Nullable Evidence acceptedLeader() {
        Evidence highest = leaders().max(Comparator.comparingLong(Evidence::term)).orElse(null);
        if (highest == null) {
            return null;
        }
        boolean isDeposed = hasQuorum(id -> {
            Evidence e = members.get(id);
            return e != null && e.term() > highest.term();
        });
        return isDeposed ? null : highest;
    }

    /// A leader that did not answer but still sends heartbeats. If there are several, the one with the highest term.
    Optional<ReportedLeader> reportedLeader() {
        List<Evidence> followers = members.values().stream().filter(this::followsSilentLeader).toList();
        return followers.stream().max(Comparator.comparingLong(Evidence::term)).map(newest -> {
            SilentMember silentLeader = silent.get(newest.lead());
            List<Long> agreeing = followers.stream().filter(e -> e.lead() == newest.lead() && e.term() == newest.term()).map(Evidence::id)
                    .toList();
            return new ReportedLeader(newest.lead(), newest.term(), agreeing, silentLeader == null ? null : silentLeader.url());
        });
    }

    /// A leader without a quorum steps down, so one follower that still receives its heartbeats proves that it is the leader.
    private boolean followsSilentLeader(Evidence e) {
        boolean holdsLease = e.election() != null && e.election().leaseHeld() && e.lead() != 0;
        return holdsLease && !members.containsKey(e.lead())
                && heardAgoMillis(e, e.lead()).filter(ago -> ago <= e.electionMillis() / 2).isPresent()
                && link(e, e.lead()).filter(Evidence.Link::connected).isPresent();
    }

    /// Whether a silent member is down, and not merely unreachable from the members and machines that tried.
    boolean isDown(long id) {
        SilentMember member = silent.get(id);
        if (member == null) {
            return false;
        }
        return switch (member.how()) {
            // A broken network looks the same, so at least one other member must be able to connect to the machine.
            case NO_ANSWER -> members.values().stream().map(e -> link(e, id)).flatMap(Optional::stream)
                    .anyMatch(link -> link.connected() || canConnect(link));
            // The port must also be closed for the member's peers; otherwise the request went to the wrong machine.
            case REFUSED -> members.values().stream().map(e -> link(e, id)).flatMap(Optional::stream)
                    .allMatch(link -> link.connected() || EXIT_LINK_CAUSES.contains(link.cause()));
            case UNREACHABLE, NO_URL, OTHER, TLS, NOT_ASKED -> false;
        };
    }

    /// How a member's process exited, as reported by the other members.
    Optional<Evidence.Exit> exit(long id) {
        return members.values().stream().map(e -> link(e, id)).flatMap(Optional::stream).map(Evidence.Link::exit).filter(Objects::nonNull)
                .min(Comparator.comparingLong(Evidence.Exit::agoMillis));
    }

    /// Whether the cause is a member that was stopped on purpose.
    boolean isPlannedStop(Cause cause) {
        return cause.code() == CauseCode.EXITED && exit(cause.member()).filter(exit -> exit.status() == 0).isPresent();
    }

    /// An idle stream, as between two followers, stays open although its packets are dropped. So the probes beside it must work, too.
    static boolean isAlive(Evidence.Link link) {
        Evidence.DescriptorsReport lastEcho = link.path().descriptors();
        return link.connected() && link.loss().timeouts() == 0
                && (lastEcho == null || lastEcho.agoMillis() < ECHO_GAP_MILLIS_MAX + 3 * link.roundTripMillis());
    }

    static boolean canConnect(Evidence.Link link) {
        return link.connectMillis() >= 0 && link.connectMillis() < Evidence.Link.CONNECT_MILLIS_MAX;
    }

    private Stream<Evidence> leaders() {
        return members.values().stream().filter(e -> e.role().equals(StateName.LEADER));
    }

    /// Members that still claim to be the leader in an old term.
    List<Evidence> formerLeaders() {
        return leaders().filter(e -> e != leader).toList();
    }

    Collection<Evidence> members() {
        return members.values();
    }

    @Nullable
    Evidence member(long id) {
        return members.get(id);
    }

    /// Null if the member did not answer, or its raft loop did not.
    @Nullable
    StatusResponse status(long id) {
        Evidence e = members.get(id);
        return e == null ? null : e.status();
    }

    @Nullable
    Evidence foreign(long id) {
        return members.containsKey(id) ? null : foreign.get(id);
    }

    @Nullable
    SilentMember silent(long id) {
        return silent.get(id);
    }

    @Nullable
    Evidence leader() {
        return leader;
    }

    ConfigStatus config() {
        return config;
    }

    boolean isJoint() {
        return !config.votersOutgoing().isEmpty();
    }

    /// The voters of either half.
    SortedSet<Long> voters() {
        TreeSet<Long> ids = new TreeSet<>(Long::compareUnsigned);
        ids.addAll(config.voters());
        ids.addAll(config.votersOutgoing());
        return ids;
    }

    /// Voters and learners.
    SortedSet<Long> allIds() {
        SortedSet<Long> ids = voters();
        ids.addAll(config.learners());
        ids.addAll(config.learnersNext());
        return ids;
    }

    /// The sets of voters that must each reach a majority: one, or two in a joint configuration.
    List<Majority> halves() {
        Majority incoming = new Majority(sorted(config.voters()));
        return isJoint() ? List.of(incoming, new Majority(sorted(config.votersOutgoing()))) : List.of(incoming);
    }

    static SortedSet<Long> sorted(Collection<Long> ids) {
        TreeSet<Long> sorted = new TreeSet<>(Long::compareUnsigned);
        sorted.addAll(ids);
        return sorted;
    }

    boolean hasQuorum(LongPredicate has) {
        return halves().stream().allMatch(half -> half.isReached(has));
    }

    /// What a member reports itself, or else what it last announced to the leader or to another member.
    Optional<Placement> placement(long id) {
        Stream<StatusResponse> sources = Stream.concat(Stream.ofNullable(leader).map(Evidence::status).filter(Objects::nonNull),
                statuses());
        StatusResponse own = status(id);
        return (own == null ? sources : Stream.of(own)).flatMap(status -> status.placements().stream()).filter(p -> p.id() == id)
                .findFirst();
    }

    /// Empty if the member has none, or if it is unknown.
    String zone(long id) {
        return placement(id).map(Placement::zone).orElse("");
    }

    /// See [Majority#spare].
    int spare(LongPredicate counts) {
        return Majority.spare(config.voters(), config.votersOutgoing(), counts);
    }

    /// Whether `one` heard from `other` recently. A member always hears itself.
    boolean hears(long one, long other) {
        Evidence e = members.get(one);
        return one == other || e != null && heardAgoMillis(e, other).filter(ago -> ago <= recentMillis(e)).isPresent();
    }

    Optional<Long> heardAgoMillis(Evidence e, long other) {
        return e.heard().stream().filter(h -> h.peer() == other).map(Evidence.LastHeard::agoMillis).findFirst();
    }

    /// A leader hears from its followers at each heartbeat; a candidate hears from the voters once per campaign.
    long recentMillis(Evidence e) {
        return leader == null ? RECENT_TIMEOUTS * e.electionMillis() : e.electionMillis();
    }

    static boolean isRecent(Evidence e, long agoMillis) {
        return agoMillis >= 0 && agoMillis <= RECENT_TIMEOUTS * e.electionMillis();
    }

    /// The connection from one member to another, as the first one sees it.
    static Optional<Evidence.Link> link(@Nullable Evidence from, long to) {
        return from == null ? Optional.empty() : from.links().stream().filter(l -> l.peer() == to).findFirst();
    }
}
