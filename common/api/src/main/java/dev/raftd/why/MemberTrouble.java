package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence;
import dev.raftd.api.Evidence.Exit;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence.Shortage;
import dev.raftd.api.Member;
import dev.raftd.api.StatusResponse;
import dev.raftd.text.DurationText;
import dev.raftd.text.PrintedCommand;
import dev.raftd.why.ClusterEvidence.SilentMember;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Finds out why a member does not participate, from the evidence of the others.
final class MemberTrouble {
    /// An election or a few pauses cause fewer gaps in ten seconds.
    private static final int GAPS_MIN = 4;
    /// A member that is silent for longer may have stopped completely.
    private static final long STARVED_SILENCE_MILLIS_MAX = 5_000;
    /// The term of the entries that a member writes before its cluster has elected a leader.
    private static final long BOOTSTRAP_TERM = 1;

    private final ClusterState state;
    private final LinkTrouble links;

    MemberTrouble(ClusterState state) {
        this.state = state;
        links = new LinkTrouble(state);
    }

    LinkTrouble links() {
        return links;
    }

    /// Too few voters participate. Only failed connections prove that the others are down.
    Cause noMajorityCause(Majority half, LongPredicate isRunning, List<String> evidence) {
        String arithmetic = half.arithmetic(isRunning);
        if (ClusterEvidence.hasNeverHadLeader(state.members())) {
            // the id of a named member says nothing to an operator, and its name is not stored yet
            List<String> missing = state.members().stream().flatMap(e -> e.members().stream())
                    .filter(member -> half.voters().contains(member.id()) && !isRunning.test(member.id())).map(Member::peerUrl).distinct()
                    .sorted().toList();
            return new Cause(CauseCode.QUORUM_LOST, 0, "the cluster is new, and waits for a majority of its members: " + arithmetic,
                    "start the other members (" + String.join(", ", missing) + ")"
                            + " with the same list of members and token, or after the same restore; "
                            + "for a member that was started already, follow its cause below",
                    evidence, 0);
        }
        if (!half.isReached(id -> isRunning.test(id) || !isDown(id))) {
            // a firewall on this machine that rejects connections looks the same
            boolean isUnconfirmed = state.members().size() == 1 && half.voters().stream().noneMatch(this::hasGivenReason);
            return new Cause(CauseCode.QUORUM_LOST, 0,
                    "too few voters " + (isUnconfirmed ? "seem to be" : "are") + " running: " + arithmetic,
                    (isUnconfirmed ? "only one member answered, so confirm this on the other machines; then " : "")
                            + CauseCode.QUORUM_LOST.next(),
                    evidence, 0);
        }
        List<Long> unknown = half.voters().stream().filter(id -> !isRunning.test(id) && !isDown(id)).toList();
        if (!half.isReached(unknown::contains)) {
            return Cause.of(CauseCode.QUORUM_LOST, 0, "too few voters are running and reachable: " + arithmetic, evidence);
        }
        return Cause.of(CauseCode.ISOLATED, 0, "no majority is reachable from here: " + arithmetic + "; " + MemberIds.members(unknown)
                + " may be running with a leader of their own", evidence);
    }

    private boolean isDown(long id) {
        return state.isDown(id) || state.member(id) == null && hasGivenReason(id);
    }

    private boolean hasGivenReason(long id) {
        return state.exit(id).isPresent() || WaitingMembers.causeOf(state.silent(id)).isPresent();
    }

    /// Why a member waits or has failed, in its own words.
    private Optional<Cause> ownReason(long id, @Nullable Evidence observer, @Nullable Link link) {
        SilentMember silent = state.silent(id);
        if (silent == null || state.member(id) != null) {
            return Optional.empty();
        }
        // a process that accepts connections is newer than the exit
        boolean isGone = silent.how() != SilentMember.FailureKind.NO_ANSWER && LinkTrouble.isDown(link)
                && !LinkTrouble.acceptsWithoutResponse(link);
        List<String> lines = lines(silent, observer);
        return WaitingMembers.causeOf(silent).or(() -> state.exit(id).filter(exit -> isGone && exit.status() != 0)
                .map(exit -> new DescriptorTrouble(state).beforeExit(silent, link, lines).orElseGet(() -> exitCause(id, exit, lines))));
    }

    private List<String> lines(SilentMember silent, @Nullable Evidence observer) {
        long id = silent.id();
        return List.of(requestLine(id).orElse("no request was sent: " + silent.detail()),
                observer == null ? "no member that answered has heard from " + MemberIds.member(id) : links.line(observer, id));
    }

    /// A problem that other members observe: wrong cluster, rejected connections, a process that exited, or no response.
    ///
    /// @param observer the member whose observations are used
    Optional<Cause> observed(long id, @Nullable Evidence observer) {
        Evidence foreign = state.foreign(id);
        if (foreign != null) {
            return Optional.of(ifAdded(foreign(foreign, observer), observer, foreign.status()));
        }
        Link link = ClusterState.link(observer, id).orElse(null);
        Cause refused = observer == null || link == null ? null : links.refused(link, observer);
        if (refused != null) {
            return Optional.of(refused.code() == CauseCode.WRONG_CLUSTER ? ifAdded(refused, observer, null) : refused);
        }
        Optional<Cause> own = ownReason(id, observer, link);
        if (own.isPresent()) {
            return own;
        }
        if (observer != null && link != null && LinkTrouble.isDown(link) && wasAddedWithClientPort(observer, link)) {
            return Optional.of(new Cause(CauseCode.PEER_PORT_SILENT, id,
                    MemberIds.member(id) + " does not answer at its peer URL " + link.url()
                            + "; the other members use that port for clients",
                    "if that is its client URL, remove the member ('raftctl members remove " + MemberIds.text(id)
                            + "') and add it with its peer URL; otherwise start the member if it is not running",
                    List.of(links.line(observer, id)), 0));
        }
        return state.member(id) == null ? absent(id, observer, link) : Optional.empty();
    }

    /// A member that was added, and has founded a cluster instead of joining, keeps that cluster whatever its options say later.
    private static Cause ifAdded(Cause cause, @Nullable Evidence observer, @Nullable StatusResponse status) {
        if (observer == null
                || observer.members().stream().noneMatch(m -> m.id() == cause.member() && m.learner() && m.clientUrl() == null)) {
            return cause;
        }
        return new Cause(cause.code(), cause.member(), cause.sentence(),
                "if that is the added member, stop it, and run: raftd recover set-aside "
                        + (status == null ? "DIR" : PrintedCommand.quote(status.self().dataDir()))
                        + " ; it then joins with --initial-cluster-state existing, or with --join",
                cause.evidence(), 0);
    }

    /// Whether a learner that has never served clients has a peer URL with the port on which all other members serve their clients.
    private static boolean wasAddedWithClientPort(Evidence observer, Link link) {
        String port = port(link.url());
        List<Member> serving = observer.members().stream().filter(m -> m.clientUrl() != null).toList();
        // a voter may be needed for the quorum, and could then not be removed
        boolean isLearner = observer.members().stream().anyMatch(m -> m.id() == link.peer() && m.learner());
        return isLearner && !port.isEmpty() && !serving.isEmpty() && serving.stream().allMatch(
                m -> m.id() != link.peer() && port.equals(port(Objects.requireNonNull(m.clientUrl()))) && !port.equals(port(m.peerUrl())));
    }

    /// Empty if the URL has no port.
    private static String port(String url) {
        String last = url.substring(url.lastIndexOf(':') + 1).replace("/", "");
        return last.chars().allMatch(Character::isDigit) ? last : "";
    }

    /// If the member has ever had a leader, it belongs to another cluster, and its data may matter. Otherwise, it was meant to join this
    /// cluster, but was started with the wrong options.
    private Cause foreign(Evidence foreign, @Nullable Evidence observer) {
        String name = MemberIds.member(foreign.id());
        String line = name + " belongs to cluster " + foreign.clusterId()
                + (observer == null
                        ? ""
                        : ", " + MemberIds.member(observer.id()) + " to "
                                + observer.clusterId());
        boolean mayHaveData = foreign.lead() != 0 || foreign.election() == null || foreign.election().lastTerm() > BOOTSTRAP_TERM;
        if (mayHaveData || observer == null) {
            return Cause.of(CauseCode.WRONG_CLUSTER, foreign.id(), "the endpoint of " + name + " belongs to another cluster", line);
        }
        List<String> lines = new ArrayList<>(differences(foreign, observer));
        String option = lines.isEmpty() ? "--cluster-token" : "--peers";
        lines.add(line);
        // a member announces its client URL through the log, so it has taken part
        if (observer.members().stream().anyMatch(m -> m.id() == foreign.id() && m.clientUrl() != null)) {
            return new Cause(CauseCode.PEERS_DIFFER, foreign.id(),
                    name + " has taken part in this cluster, but now runs with a new data directory and a different " + option,
                    "stop that member and start it with its original data directory; if that is lost, see 'raftctl why --explain lost_data'",
                    lines, 0);
        }
        return Cause.of(CauseCode.PEERS_DIFFER, foreign.id(),
                name + " was started with a different " + option + " than " + MemberIds.member(observer.id()),
                lines);
    }

    private static List<String> differences(Evidence foreign, Evidence observer) {
        List<String> lines = new ArrayList<>();
        for (Member member : observer.members()) {
            String other = peerUrl(foreign, member.id());
            if (!member.peerUrl().equals(other)) {
                lines.add(MemberIds.member(member.id()) + " is at " + member.peerUrl() + " according to " + MemberIds.member(observer.id())
                        + ", but " + (other == null ? "not a member" : "at " + other) + " according to " + MemberIds.member(foreign.id()));
            }
        }
        foreign.members().stream().filter(m -> peerUrl(observer, m.id()) == null).forEach(m -> lines
                .add(MemberIds.member(m.id()) + " is known only to " + MemberIds.member(foreign.id()) + ", at " + m.peerUrl()));
        return lines;
    }

    private static @Nullable String peerUrl(Evidence e, long id) {
        return e.members().stream().filter(m -> m.id() == id).map(Member::peerUrl).findFirst().orElse(null);
    }

    private Optional<Cause> absent(long id, @Nullable Evidence observer, @Nullable Link link) {
        SilentMember silent = state.silent(id);
        Optional<Cause> shortage = shortage(id);
        if (shortage.isPresent()) {
            return shortage;
        }
        // the answer to raftctl needs large packets, too
        Optional<Cause> path = observer == null ? Optional.empty() : links.paths().largePacketsLost(observer.id(), id);
        if (path.isPresent()) {
            return path;
        }
        // a slow network also delays the answer to raftctl
        boolean isHeard = observer != null && link != null && link.connected()
                && state.heardAgoMillis(observer, id).filter(ago -> ago <= state.recentMillis(observer)).isPresent();
        Optional<Cause> slow = observer != null && (isHeard || LinkTrouble.isCongested(observer, id))
                ? links.slow(observer, id)
                : Optional.empty();
        if (slow.isPresent()) {
            return slow;
        }
        if (silent == null || observer != null && isRunning(observer, id)) {
            return Optional.empty(); // only raftctl cannot reach it
        }
        List<String> lines = lines(silent, observer);
        return new DescriptorTrouble(state).beforeExit(silent, link, lines).or(() -> state.exit(id).map(exit -> exitCause(id, exit, lines)))
                .or(() -> links.heavyLoss(silent))
                .or(() -> observer == null ? Optional.empty() : links.sendsOnly(observer, id, lines))
                .or(() -> Optional.of(noResponse(silent, observer, link, lines)));
    }

    private Cause noResponse(SilentMember silent, @Nullable Evidence observer, @Nullable Link link, List<String> lines) {
        long id = silent.id();
        String name = MemberIds.member(id);
        if (LinkTrouble.isUnresolved(link)) {
            return new Cause(CauseCode.UNREACHABLE, id, "the host name in " + name + "'s peer URL " + link.url() + " cannot be resolved",
                    "check that name in DNS; start the member if it is not running", lines, 0);
        }
        if (silent.how() == SilentMember.FailureKind.NOT_ASKED) {
            return new Cause(CauseCode.UNREACHABLE, id,
                    "the members that answered do not hear from " + name + ", and raftctl has not asked it",
                    "if you trust " + silent.url() + ", name it in --endpoints, and run 'why' again", lines, 0);
        }
        if (isNew(id) && !LinkTrouble.acceptsWithoutResponse(link)) {
            return newMember(silent, link, lines);
        }
        // raftctl cannot ask a member without a client URL, but the peer port shows whether it hangs
        boolean hangs = silent.how() == SilentMember.FailureKind.NO_URL
                ? LinkTrouble.acceptsWithoutResponse(link)
                : silent.how() == SilentMember.FailureKind.NO_ANSWER && !LinkTrouble.isRefused(link);
        if (hangs && stillSendsMessages(observer, link)) {
            return new Cause(CauseCode.CPU_STARVED, id,
                    name + " probably gets too little CPU: it does not respond in time, but occasionally sends a message",
                    "check its CPU limit and the load on its machine; if both are fine, check its open-file limit and any proxy", lines, 0);
        }
        if (hangs) {
            return Cause.of(CauseCode.PAUSED, id, name + " accepts connections, but does not respond" + lastHeard(observer, id), lines);
        }
        if (silent.how() == SilentMember.FailureKind.REFUSED && LinkTrouble.isRefused(link)) {
            return outOfMemory(id, link, lines).orElseGet(() -> new Cause(CauseCode.UNREACHABLE, id,
                    name + " has been down" + LinkTrouble.since(link) + ": no process listens on its ports",
                    "start the member; if it exits again, its log says why", lines, 0));
        }
        String outage = LinkTrouble.isDown(link) ? " has been unreachable" + LinkTrouble.since(link) : " is unreachable";
        return Cause.of(CauseCode.UNREACHABLE, id, name + outage, lines);
    }

    /// Whether the member sent a message well after it had stopped answering new connections. A paused process cannot do that.
    private boolean stillSendsMessages(@Nullable Evidence observer, @Nullable Link link) {
        return observer != null && link != null && LinkTrouble.isDown(link) && LinkTrouble.acceptsWithoutResponse(link)
                && state.heardAgoMillis(observer, link.peer()).filter(ago -> ago > ClusterState.SILENT_TICKS * observer.tickMillis())
                        .filter(ago -> ago <= STARVED_SILENCE_MILLIS_MAX && ago + observer.electionMillis() < link.sinceMillis())
                        .isPresent();
    }

    /// Whether the member has never sent a message or announced a client URL.
    private boolean isNew(long id) {
        return state.members().stream().allMatch(
                e -> state.heardAgoMillis(e, id).isEmpty() && e.members().stream().noneMatch(m -> m.id() == id && m.clientUrl() != null));
    }

    /// A machine refuses connections to a member that is not running. If they time out, the machine is down or a firewall drops them.
    private Cause newMember(SilentMember silent, @Nullable Link link, List<String> lines) {
        String name = MemberIds.member(silent.id());
        boolean timesOut = link != null && link.cause().equals("no_answer");
        boolean isMachineUp = silent.how() == SilentMember.FailureKind.REFUSED || silent.how() == SilentMember.FailureKind.NO_ANSWER;
        if (timesOut && isMachineUp) {
            return new Cause(CauseCode.PEER_PORT_SILENT, silent.id(),
                    name + "'s machine is up, but connections to its peer URL " + link.url() + " time out",
                    "open that port in the firewalls; then start the member if it is not running", lines, 0);
        }
        // a member opens its peer port before its client port
        if (silent.how() == SilentMember.FailureKind.NO_ANSWER && LinkTrouble.isRefused(link)) {
            return new Cause(CauseCode.PEER_PORT_SILENT, silent.id(),
                    name + " accepts connections at its client URL, but refuses them at its peer URL " + link.url(),
                    "if it has just started, check again in a few seconds; otherwise " + CauseCode.PEER_PORT_SILENT.next(), lines, 0);
        }
        String check = timesOut ? "check that its machine is up and that no firewall blocks its peer port; " : "";
        String otherwise = ClusterEvidence.hasNeverHadLeader(state.members())
                ? "; if it is, check its peer URL and the network"
                : ", or remove it: 'raftctl members remove " + MemberIds.text(silent.id()) + "'";
        return new Cause(CauseCode.UNREACHABLE, silent.id(), "no member has heard from " + name + " yet",
                check + "start the member if it is not running" + otherwise, lines, 0);
    }

    /// The shortage of file descriptors, CPU or memory that a silent member reported to the others, or that its messages reveal. Such a
    /// member may answer raftctl too late.
    Optional<Cause> shortage(long id) {
        return new DescriptorTrouble(state).reported(id, requestLine(id).stream().toList()).or(() -> cpuOrMemoryShortage(id));
    }

    private Optional<Cause> cpuOrMemoryShortage(long id) {
        SilentMember silent = state.silent(id);
        if (silent == null || silent.how() != SilentMember.FailureKind.NO_ANSWER) {
            return Optional.empty();
        }
        return lastShortage(id).filter(last -> last.agoMillis() <= Shortage.VALID_MILLIS).map(last -> {
            boolean isMemory = last.code().equals(CauseCode.MEMORY_SHORT.toString());
            return Cause.of(isMemory ? CauseCode.MEMORY_SHORT : CauseCode.CPU_STARVED, id,
                    MemberIds.member(id) + (isMemory ? " is short of memory" : " gets too little CPU") + " and answers late",
                    MemberIds.member(id) + " reported " + DurationText.of(last.agoMillis()) + " ago: " + last.message(),
                    requestLine(id).orElse(silent.detail())).withDelay(lagMillis(id));
        }).or(() -> bursts(id));
    }

    private Optional<Shortage> lastShortage(long id) {
        return state.members().stream().map(e -> ClusterState.link(e, id)).flatMap(Optional::stream).map(Link::shortage)
                .filter(Objects::nonNull).min(Comparator.comparingLong(Shortage::agoMillis));
    }

    /// A member cannot report that it ran out of memory, but it reports a shortage just before.
    private Optional<Cause> outOfMemory(long id, Link link, List<String> lines) {
        String name = MemberIds.member(id);
        return lastShortage(id).filter(last -> last.code().equals(CauseCode.MEMORY_SHORT.toString()))
                .filter(last -> last.agoMillis() - link.sinceMillis() <= Shortage.VALID_MILLIS)
                .map(last -> new Cause(CauseCode.EXITED, id,
                        name + " has been down" + LinkTrouble.since(link) + " and probably ran out of memory; its last report: "
                                + last.message(),
                        "if its log confirms that, give it a larger heap (RAFTD_JAVA_OPTS=-Xmx...) before you start it again", lines, 0));
    }

    /// A member with very little CPU needs many seconds to report that. But it sends its messages in bursts, while a paused member sends
    /// none, and a member without free file descriptors sends them on time.
    private Optional<Cause> bursts(long id) {
        if (!state.members().stream().allMatch(e -> ClusterState.link(e, id).stream().allMatch(link -> LinkTrouble.isFast(e, link)))) {
            return Optional.empty();
        }
        String name = MemberIds.member(id);
        return state.members().stream().filter(e -> expectsHeartbeats(e, id))
                .flatMap(e -> ClusterState.link(e, id).filter(link -> link.loss().gaps() >= GAPS_MIN).stream()
                        .map(link -> Cause.of(CauseCode.CPU_STARVED, id,
                                name + " probably gets too little CPU: it answers late and sends its messages in bursts",
                                MemberIds.member(e.id()) + ": messages from " + name + " stopped " + link.loss().gaps()
                                        + " times in the last 10 s, although the network is fast",
                                requestLine(id).orElse(name + " did not answer")).withDelay(lagMillis(id))))
                .findFirst();
    }

    /// Whether the observer has recently exchanged heartbeats with the member, and would not see gaps if the member were healthy.
    private boolean expectsHeartbeats(Evidence observer, long id) {
        return (observer.lead() == id || observer.lead() == observer.id()) && 2 * observer.tickMillis() <= Link.GAP_MILLIS_MIN
                && ProcessTrouble.longestPauseMillis(observer) < observer.electionMillis() / 2 && ProcessTrouble.starved(observer).isEmpty()
                && state.heardAgoMillis(observer, id).filter(ago -> ago < Link.GAP_MILLIS_MAX).isPresent();
    }

    /// The age of the oldest entry that a member lacks, according to the leader; 0 if unknown.
    private long lagMillis(long id) {
        Evidence leader = state.leader();
        Evidence.LeaderEvidence leading = leader == null ? null : leader.leading();
        return leading == null
                ? 0
                : leading.lags().stream().filter(lag -> lag.peer() == id).mapToLong(Evidence.Lag::millis).reduce(0, Math::max);
    }

    private static Cause exitCause(long id, Exit exit, List<String> lines) {
        String name = MemberIds.member(id);
        String ago = " " + DurationText.of(exit.agoMillis()) + " ago";
        if (exit.status() == 0) {
            return new Cause(CauseCode.EXITED, id, name + " was stopped on purpose" + ago,
                    "start the member if it is not running; a restart may take several seconds; if it fails, its log says why", lines, 0);
        }
        if (exit.code().equals(CauseCode.WRONG_CLUSTER.toString())) {
            return Cause.of(CauseCode.WRONG_CLUSTER, id, name + " exited" + ago + ": " + exit.message(), lines);
        }
        boolean hasLostData = exit.code().startsWith("data_");
        return new Cause(hasLostData ? CauseCode.LOST_DATA : CauseCode.EXITED, id,
                name + " exited" + ago + " with status " + exit.status() + " (" + exit.code() + "): " + exit.message(),
                hasLostData ? CauseCode.LOST_DATA.next() : stepAfter(exit), lines, 0);
    }

    private static String stepAfter(Exit exit) {
        return switch (exit.code()) {
            case "corrupt" -> "keep its files and check its disk; then replace the member: 'raftctl members replace ID NEW=URL'";
            case "io", "missing" -> "check its disk, its file system and its open-file limit; "
                    + "make sure that its original data directory is in place before you start it again";
            case "disk_stalled" -> "check its disk and its file system before you start it again";
            case "no_space" -> "free space on the file system of its data directory before you start it again";
            case "no_permission" -> "make its data directory writable for its user, and check its file system before you start it again";
            case "address_in_use" -> "stop the program that uses its port before you start it again";
            case "usage", "address_not_local" -> "correct its options before you start it again";
            case "other_member", "other_cluster" -> "correct its options, or give it its original data directory before you start it again";
            default -> CauseCode.EXITED.next();
        };
    }

    /// The request to a silent member and its result.
    Optional<String> requestLine(long id) {
        SilentMember silent = state.silent(id);
        return silent == null || silent.url() == null
                ? Optional.empty()
                : Optional.of("request to " + silent.url() + ": " + silent.detail());
    }

    /// The other members hear from this one, but raftctl gets no answer.
    Optional<Cause> clientPortSilent(long id) {
        SilentMember silent = state.silent(id);
        if (silent == null || silent.how() == SilentMember.FailureKind.NOT_ASKED) {
            return Optional.empty();
        }
        String url = silent.url() == null ? " but has not announced a client URL" : " but does not answer at " + silent.url();
        return Optional
                .of(Cause.of(CauseCode.CLIENT_PORT_SILENT, id, MemberIds.member(id) + " is running," + url,
                        requestLine(id).stream().toList()));
    }

    /// Whether a member that does not answer raftctl still communicates with the observer.
    boolean isRunning(Evidence observer, long id) {
        boolean isDown = ClusterState.link(observer, id).filter(link -> !link.connected()).isPresent();
        return !isDown && state.heardAgoMillis(observer, id).filter(ago -> ago <= longestSilenceMillis(observer, id)).isPresent();
    }

    /// Without a leader, members rarely send messages, so a longer silence is normal. If the member does not answer raftctl either, it is
    /// probably paused, and a silence of one election timeout is enough to count it as stopped.
    private long longestSilenceMillis(Evidence observer, long id) {
        if (observer == state.leader()) {
            return ClusterState.SILENT_TICKS * observer.tickMillis();
        }
        SilentMember silent = state.silent(id);
        return silent != null && silent.how() == SilentMember.FailureKind.NO_ANSWER
                ? observer.electionMillis()
                : state.recentMillis(observer);
    }

    private String lastHeard(@Nullable Evidence observer, long id) {
        return observer == null
                ? ""
                : state.heardAgoMillis(observer, id)
                        .map(ago -> "; " + MemberIds.member(observer.id()) + " last heard from it " + DurationText.of(ago) + " ago")
                        .orElse("");
    }
}
