package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence.Election;
import dev.raftd.api.Evidence.RefusedVote;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.text.DurationText;
import dev.raftd.why.Cause.CauseOrder;
import dev.raftd.why.Diagnosis.VoterReason;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Why there is no leader.
final class ElectionReasons {
    /// These causes mean that a voter was started with the wrong options or without its data.
    /// They explain a lost quorum, so they are listed before it.
    private static final Set<CauseCode> SETUP_ERRORS = Set.of(CauseCode.PEERS_DIFFER, CauseCode.WRONG_CLUSTER, CauseCode.HANDSHAKE_REFUSED,
            CauseCode.LOST_DATA, CauseCode.REPAIR_WAITING);
    /// A silent member with one of these causes does not need to be started.
    private static final Set<CauseCode> SIGNS_OF_LIFE = Set.of(CauseCode.PEER_PORT_SILENT, CauseCode.SLOW_NETWORK, CauseCode.CPU_STARVED,
            CauseCode.MEMORY_SHORT, CauseCode.BEHIND, CauseCode.DESCRIPTORS_SHORT, CauseCode.LARGE_PACKETS_LOST);

    private final ClusterState state;
    private final MemberTrouble trouble;
    private final SortedMap<Long, Cause> troubles = new TreeMap<>(Long::compareUnsigned);

    ElectionReasons(ClusterState state, MemberTrouble trouble) {
        this.state = state;
        this.trouble = trouble;
        state.voters().forEach(id -> findTrouble(id).ifPresent(cause -> troubles.put(id, cause)));
    }

    private Optional<Cause> findTrouble(long id) {
        Evidence e = state.member(id);
        if (e != null) {
            return ProcessTrouble.of(e);
        }
        if (state.members().stream().anyMatch(observer -> trouble.isRunning(observer, id))) {
            // a slow voter delays the election, unless it is still the leader
            return state.members().stream().anyMatch(other -> other.lead() == id) ? Optional.empty() : trouble.shortage(id);
        }
        // use the report with the most specific cause
        return state.members().stream().map(observer -> trouble.observed(id, observer)).flatMap(Optional::stream)
                .min(CauseOrder.BY_URGENCY);
    }

    private boolean isHealthy(long id) {
        return !troubles.containsKey(id);
    }

    /// All causes, most urgent first; at least one.
    List<Cause> causes() {
        List<Cause> causes = new ArrayList<>(troubles.values().stream().sorted(CauseOrder.BY_URGENCY).toList());
        boolean hasOnlySetupErrors = troubles.values().stream().filter(c -> !isRunning(c.member()))
                .allMatch(c -> SETUP_ERRORS.contains(c.code()));
        lostQuorum().ifPresent(cause -> causes.add(hasOnlySetupErrors ? causes.size() : 0, cause));
        if (causes.isEmpty() || state.hasQuorum(this::isHealthy)) {
            List<Cause> elections = electionCauses();
            // problems in a minority of the voters do not prevent an election
            causes.addAll(0, elections);
        }
        return causes.stream().distinct().toList();
    }

    private Optional<Cause> lostQuorum() {
        List<Majority> failedHalves = state.halves().stream().filter(half -> !half.isReached(this::isRunning)).toList();
        if (failedHalves.isEmpty()) {
            return Optional.empty();
        }
        Majority half = failedHalves.getFirst();
        String arithmetic = half.arithmetic(this::isRunning);
        if (state.isJoint() && failedHalves.size() == 1) {
            return Optional.of(
                    Cause.of(CauseCode.JOINT_CONFIGURATION, 0, "a membership change is in progress, and one configuration has no majority: "
                            + arithmetic, "halves " + state.halves()));
        }
        return Optional.of(trouble.noMajorityCause(half, this::isRunning,
                troubles.values().stream().filter(c -> !isRunning(c.member())).flatMap(c -> c.evidence().stream()).toList()));
    }

    /// Whether the member is running, even if it has other problems.
    private boolean isRunning(long id) {
        Cause cause = troubles.get(id);
        return cause == null || state.member(id) != null || SIGNS_OF_LIFE.contains(cause.code());
    }

    private List<Cause> electionCauses() {
        List<Cause> measured = trouble.links().paths().amongVoters();
        List<Cause> causes = new ArrayList<>(measured);
        // a path that blocks or holds up large messages looks like a firewall
        partitioned().filter(cause -> measured.isEmpty() || cause.code() != CauseCode.ONE_WAY).ifPresent(causes::add);
        causes.addAll(delays());
        // the candidate with the newest log cannot win, however long the operator waits
        if (measured.stream().anyMatch(cause -> cause.code() == CauseCode.LARGE_PACKETS_LOST)) {
            return causes;
        }
        splitVote().ifPresent(causes::add);
        rejectedVotes().ifPresent(causes::add);
        changeUnapplied().ifPresent(causes::add);
        silentLeader().ifPresent(causes::add);
        if (causes.isEmpty()) {
            causes.add(Cause.of(CauseCode.ELECTION_RUNNING, 0, "an election is in progress, and nothing blocks it", memberLines()));
        }
        return causes;
    }

    /// A vote needs a round trip and a sync. If they take a large part of the election timeout, candidates give up before they have won.
    private List<Cause> delays() {
        List<Cause> causes = new ArrayList<>();
        for (Evidence e : state.members()) {
            if (state.voters().contains(e.id()) && isHealthy(e.id())) {
                ProcessTrouble.stallingDisk(e).or(() -> ProcessTrouble.slowDisk(e)).ifPresent(causes::add);
                e.links().stream().filter(link -> isHealthy(link.peer()) && state.voters().contains(link.peer()))
                        .filter(link -> LinkTrouble.isCongested(e, link.peer()))
                        .forEach(link -> trouble.links().slow(e, link.peer()).ifPresent(causes::add));
            }
        }
        return causes.stream().sorted(CauseOrder.BY_URGENCY).toList();
    }

    private List<String> memberLines() {
        return state.voters().stream().map(state::member).filter(e -> e != null).map(ElectionReasons::sentence).toList();
    }

    /// No voter can exchange messages with a quorum.
    private Optional<Cause> partitioned() {
        boolean connected = state.voters().stream()
                .anyMatch(one -> state.hasQuorum(other -> receives(one, other) && receives(other, one)));
        boolean justStarted = state.members().stream()
                .allMatch(e -> e.status() == null || e.status().uptimeMillis() < state.recentMillis(e));
        if (connected || justStarted) {
            return Optional.empty();
        }
        Optional<Cause> specific = allPortsRefuse().or(this::blockedConnection);
        if (specific.isPresent()) {
            return specific;
        }
        List<String> lines = new ArrayList<>();
        boolean oneWay = false;
        for (long one : state.voters()) {
            for (long other : state.voters()) {
                boolean heard = receives(one, other);
                oneWay |= heard && state.member(other) != null && !receives(other, one);
                Evidence e = state.member(one);
                if (!heard && e != null) {
                    lines.add(trouble.links().line(e, other));
                }
            }
        }
        return Optional.of(oneWay
                ? Cause.of(CauseCode.ONE_WAY, 0,
                        "no voter can exchange messages with a majority: some messages pass in one direction only",
                        lines)
                : Cause.of(CauseCode.PARTITION, 0, "a majority of the voters is running, but they cannot reach one another", lines));
    }

    /// A firewall rule or an option that all members share. Naming one member would hide that.
    private Optional<Cause> allPortsRefuse() {
        boolean allRefuse = state.voters().stream().map(state::member).allMatch(e -> e != null && !e.links().isEmpty())
                && state.members().stream()
                        .flatMap(e -> e.links().stream()).allMatch(link -> LinkTrouble.isRefused(link) && !LinkTrouble.isUnresolved(link));
        return allRefuse
                ? Optional.of(new Cause(CauseCode.PEER_PORT_SILENT, 0, "all voters are running, but refuse connections at their peer URLs",
                        "compare the peer URLs with each member's --listen-peer, and check the firewalls for these ports",
                        state.members().stream().flatMap(e -> e.links().stream().map(link -> trouble.links().line(e, link.peer())))
                                .toList(),
                        0))
                : Optional.empty();
    }

    /// A cause that names one member. It relies on the state of the connections, because members without a leader rarely send messages.
    private Optional<Cause> blockedConnection() {
        LinkTrouble links = trouble.links();
        return state.members().stream()
                .flatMap(one -> state.members().stream().filter(other -> other != one && links.between(one, other).isPresent())
                        .map(other -> links.disconnected(one, other)).flatMap(Optional::stream))
                .filter(c -> c.code() != CauseCode.PARTITION).min(CauseOrder.BY_URGENCY);
    }

    /// Whether `one` probably receives messages from `other`. Followers rarely send messages to each other, so an open connection is
    /// sufficient. If `one` did not answer, the other direction counts instead: a missing answer does not prove a partition.
    private boolean receives(long one, long other) {
        if (state.member(one) == null && state.member(other) != null) {
            return receives(other, one);
        }
        return state.hears(one, other) || LinkTrouble.isUp(ClusterState.link(state.member(one), other).orElse(null));
    }

    /// Several candidates share the votes of one term, and none has a quorum.
    private Optional<Cause> splitVote() {
        List<StatusResponse> statuses = state.voters().stream().map(state::member).filter(e -> e != null).map(Evidence::status)
                .filter(s -> s != null).toList();
        long term = statuses.stream().mapToLong(s -> s.raft().term()).max().orElse(0);
        SortedMap<Long, Set<Long>> byCandidate = new TreeMap<>(Long::compareUnsigned);
        statuses.stream().filter(s -> s.raft().term() == term && s.raft().vote() != 0)
                .forEach(s -> byCandidate.computeIfAbsent(s.raft().vote(), _ -> new TreeSet<>(Long::compareUnsigned)).add(s.self().id()));
        boolean decided = byCandidate.values().stream().anyMatch(voters -> state.hasQuorum(voters::contains));
        // the winner of this term may be down now
        boolean hadLeader = state.members().stream().anyMatch(e -> e.election() != null && e.election().lastTerm() == term);
        if (byCandidate.size() < 2 || decided || hadLeader) {
            return Optional.empty();
        }
        List<String> lines = byCandidate.entrySet().stream()
                .map(e -> MemberIds.member(e.getKey()) + " has the votes of " + MemberIds.list(e.getValue()) + " at term " + term).toList();
        return Optional
                .of(Cause.of(CauseCode.SPLIT_VOTE, 0, "the votes of term " + term + " are split, and no candidate has a majority", lines));
    }

    private Optional<Cause> rejectedVotes() {
        List<String> oldLogLines = new ArrayList<>();
        List<String> leaseLines = new ArrayList<>();
        for (Evidence e : state.members()) {
            Election election = e.election();
            if (election == null || !state.voters().contains(e.id())) {
                continue;
            }
            for (RefusedVote r : election.refusals()) {
                if (ClusterState.isRecent(e, r.agoMillis()) && state.voters().contains(r.candidate())) {
                    addRefusal(e, election, r, oldLogLines, leaseLines);
                }
            }
        }
        if (!oldLogLines.isEmpty()) {
            return Optional
                    .of(Cause.of(CauseCode.LOG_TOO_OLD, 0, "the candidates' logs are older than those of the voters they need",
                            oldLogLines));
        }
        return leaseLines.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        Cause.of(CauseCode.PRE_VOTE_REJECTED, 0, "voters that recently heard from a leader reject pre-votes", leaseLines));
    }

    private static void addRefusal(Evidence e, Election election, RefusedVote r, List<String> oldLogLines, List<String> leaseLines) {
        String prefix = MemberIds.member(e.id()) + " rejected " + MemberIds.member(r.candidate()) + (r.pre() ? "'s pre-vote" : "'s vote")
                + " request for term " + r.term() + " " + DurationText.of(r.agoMillis()) + " ago: ";
        StatusResponse s = e.status();
        if (r.reason().equals("log_older") && s != null) {
            oldLogLines.add(prefix + "the candidate's log ends at " + r.logTerm() + "/" + r.index() + ", the voter's log at "
                    + election.lastTerm() + "/" + s.log().lastIndex());
        } else if (r.reason().equals("lease")) {
            leaseLines.add(prefix + "it had heard from a leader within the last election timeout");
        }
    }

    private Optional<Cause> changeUnapplied() {
        List<Evidence> waiting = state.members().stream().filter(e -> e.election() != null && e.election().changeUnapplied()).toList();
        return waiting.isEmpty()
                ? Optional.empty()
                : Optional.of(Cause.of(CauseCode.CHANGE_UNAPPLIED, waiting.getFirst().id(), MemberIds.member(waiting.getFirst().id())
                        + " must apply a configuration change before it can campaign", memberLines()));
    }

    /// The members follow a leader that raftctl cannot reach.
    private Optional<Cause> silentLeader() {
        SortedMap<Long, Set<Long>> followers = new TreeMap<>(Long::compareUnsigned);
        state.members().stream().filter(e -> e.lead() != 0)
                .forEach(e -> followers.computeIfAbsent(e.lead(), _ -> new TreeSet<>(Long::compareUnsigned)).add(e.id()));
        return followers.entrySet().stream().filter(f -> state.member(f.getKey()) == null).findFirst()
                .map(f -> troubles.containsKey(f.getKey())
                        ? troubles.get(f.getKey())
                        : trouble.shortage(f.getKey()).orElseGet(() -> Cause.of(CauseCode.CLIENT_PORT_SILENT, f.getKey(), "members "
                                + MemberIds.list(f.getValue()) + " follow " + MemberIds.member(f.getKey()) + ", which does not answer",
                                memberLines())));
    }

    VoterReason voter(long id) {
        Cause cause = troubles.get(id);
        Evidence e = state.member(id);
        if (cause != null) {
            return new VoterReason(id, false, cause.code(), cause.sentence());
        }
        CauseCode code = e != null && e.election() != null && e.election().leaseHeld() ? CauseCode.LEASE_HELD : CauseCode.ELECTION_RUNNING;
        return e == null
                ? VoterReason.ofUnknown(id, CauseCode.UNREACHABLE, "it did not answer")
                : new VoterReason(id, false, code, sentence(e));
    }

    static String sentence(Evidence e) {
        StatusResponse s = e.status();
        Election election = e.election();
        return Phrases.role(e.role()) + " at term " + e.term() + ", " + vote(s) + log(s, election)
                + (election != null && election.leaseHeld() ? ", still trusts " + MemberIds.member(e.lead()) : "")
                + (election != null && !election.electable() ? ", cannot be elected" : "");
    }

    private static String vote(@Nullable StatusResponse s) {
        return s == null
                ? "no further details"
                : s.raft().vote() == 0 ? "has not voted" : "voted for " + Long.toUnsignedString(s.raft().vote());
    }

    private static String log(@Nullable StatusResponse s, @Nullable Election election) {
        return s == null || election == null ? "" : ", log ends at " + election.lastTerm() + "/" + s.log().lastIndex();
    }
}
