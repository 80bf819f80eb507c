package dev.raftd.why;

import dev.raftd.MemberIds;
import dev.raftd.api.Evidence.Link;
import dev.raftd.api.Evidence;
import dev.raftd.api.StatusResponse;
import dev.raftd.text.DurationText;
import dev.raftd.why.ClusterEvidence.SilentMember;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Why two members cannot exchange messages, even though both answer raftctl.
final class LinkTrouble {
    /// The longest pause before a member retries a connection.
    private static final long RETRY_MILLIS_MAX = 1_000;
    /// A new process responds slowly, so the others may need several attempts to connect to it.
    private static final long RECONNECT_MILLIS_MAX = 3_000;
    /// Packet loss does not explain a longer silence.
    private static final long LOSS_SILENCE_MILLIS_MAX = 10_000;
    /// A member closes a stuck connection within this time.
    private static final long NEW_LINK_MILLIS_MAX = 10_000;
    /// A single restart breaks a connection once or twice.
    private static final int BREAKS_MIN = 3;
    /// How the members of two clusters with one id reject each other.
    private static final Set<String> DISPUTES = Set.of("data_missing", "data_rolled_back", "receiver_lost_data", "member_removed");
    private static final String UPGRADE_ALL = "stop all members, and start the new release on each";

    private final ClusterState state;
    private final PathTrouble paths;

    LinkTrouble(ClusterState state) {
        this.state = state;
        paths = new PathTrouble(state);
    }

    PathTrouble paths() {
        return paths;
    }

    /// Like [#between], but if one of the two was paused recently, reports the pause as the cause.
    Optional<Cause> betweenOrPaused(Evidence one, Evidence other) {
        return paths.between(one.id(), other.id()).or(() -> inferred(one, other)).or(() -> paths.delayed(one.id(), other.id()));
    }

    /// What the silence between two members and their connection attempts suggest.
    private Optional<Cause> inferred(Evidence one, Evidence other) {
        Optional<Cause> between = between(one, other);
        // heavy packet loss looks like a partition or a closed port from time to time
        boolean isLossy = ClusterState.link(one, other.id()).filter(link -> losesPackets(one, link)).isPresent();
        return between.isEmpty() || isLossy || isCongested(one, other.id())
                ? slow(one, other.id())
                : ProcessTrouble.recentPause(other).or(() -> ProcessTrouble.recentPause(one)).or(() -> between);
    }

    /// Why messages between two members do not arrive; empty if they do.
    Optional<Cause> between(Evidence one, Evidence other) {
        long oneHeardAgo = state.heardAgoMillis(one, other.id()).orElse(ClusterState.NEVER_MILLIS);
        long otherHeardAgo = state.heardAgoMillis(other, one.id()).orElse(ClusterState.NEVER_MILLIS);
        Link out = ClusterState.link(one, other.id()).orElse(null);
        Link in = ClusterState.link(other, one.id()).orElse(null);
        boolean isDown = isDown(out) && oneHeardAgo > ClusterState.SILENT_TICKS * one.tickMillis();
        boolean oneHears = messagesArrive(oneHeardAgo, otherHeardAgo, one.electionMillis());
        boolean otherHears = messagesArrive(otherHeardAgo, oneHeardAgo, one.electionMillis());
        if (!isDown && oneHears && (otherHears || answeredBeforeElection(other, one))) {
            return Optional.empty();
        }
        List<String> lines = List.of(line(one, other.id()), line(other, one.id()));
        Optional<Cause> closedPort = portSilent(one, other, out, in, lines)
                .or(() -> otherHears ? Optional.empty() : closesConnections(one, out, in, lines))
                .or(() -> oneHears && !otherHears ? portSilentForThirdMember(one, other) : Optional.empty())
                .or(() -> oneHears || otherHears ? Optional.empty() : dropsLargePackets(one, other, lines));
        Cause cause = closedPort.orElseGet(() -> oneHears == otherHears || isCut(out) || isCut(in)
                ? Cause.of(CauseCode.PARTITION, other.id(), partitionSentence(one, other) + (isDown(out) ? since(out) : ""), lines)
                : oneWay(otherHears ? other : one, otherHears ? one : other, other.id(), lines));
        return Optional.of(unlessStarting(cause, one, other));
    }

    /// The members do not answer at the same instant. One that still received heartbeats from the previous leader could not have heard from
    /// the new one yet.
    private boolean answeredBeforeElection(Evidence member, Evidence leader) {
        return leader == state.leader() && member.term() < leader.term() && member.lead() != 0
                && state.heardAgoMillis(member, member.lead()).filter(ago -> ago <= ClusterState.SILENT_TICKS * member.tickMillis())
                        .isPresent();
    }

    /// Another program, such as a proxy, accepts connections at the peer URL and closes them again.
    private Optional<Cause> closesConnections(Evidence caller, @Nullable Link out, @Nullable Link in, List<String> lines) {
        return out != null && out.cause().equals("connection_broken") && out.breaks() >= BREAKS_MIN && isReliable(in)
                ? Optional.of(portSilent(caller, out, lines))
                : Optional.empty();
    }

    /// The target receives no messages from the caller, and its port does not answer a third member either. So the port is at fault, even
    /// if a proxy keeps the caller's connection open.
    private Optional<Cause> portSilentForThirdMember(Evidence caller, Evidence target) {
        return state.members().stream().filter(third -> third != caller && third != target).map(third -> disconnected(third, target))
                .flatMap(Optional::stream).filter(cause -> cause.code() == CauseCode.PEER_PORT_SILENT && cause.member() == target.id())
                .findFirst();
    }

    /// Both members have just reconnected without trouble, so small packets pass in both directions. Then the network is not cut.
    private static Optional<Cause> dropsLargePackets(Evidence one, Evidence other, List<String> lines) {
        return isReconnecting(one, other) && isReconnecting(other, one)
                ? Optional.of(new Cause(CauseCode.ONE_WAY, other.id(),
                        MemberIds.members(List.of(one.id(), other.id())) + " can connect to each other, but their messages do not arrive",
                        "check the MTU of the network between them, and any proxy or firewall on the way", lines, 0))
                : Optional.empty();
    }

    private static boolean isReconnecting(Evidence caller, Evidence target) {
        return ClusterState.link(caller, target.id()).filter(link -> isFast(caller, link))
                .filter(link -> isWaitingForMessages(link)
                        || link.connected() && link.breaks() > 0 && link.sinceMillis() < NEW_LINK_MILLIS_MAX)
                .isPresent();
    }

    /// A member also ends a connection if it receives no messages from its peer. That says nothing about the peer's port.
    private static boolean isWaitingForMessages(Link link) {
        return link.cause().equals("silent") && ClusterState.canConnect(link);
    }

    private static boolean isCut(@Nullable Link link) {
        return link != null && isDown(link) && !isWaitingForMessages(link);
    }

    /// After a member has started, the others need a second or two to connect to it again. Until then, the network looks broken.
    private static Cause unlessStarting(Cause cause, Evidence one, Evidence other) {
        return starting(other).or(() -> starting(one)).orElse(cause);
    }

    private static Optional<Cause> starting(Evidence e) {
        StatusResponse status = e.status();
        return status == null || status.uptimeMillis() >= RECONNECT_MILLIS_MAX
                ? Optional.empty()
                : Optional.of(new Cause(CauseCode.BEHIND, e.id(),
                        MemberIds.member(e.id()) + " started " + DurationText.of(status.uptimeMillis()) + " ago and is still connecting",
                        "check again in a few seconds", List.of(), 0));
    }

    /// A member that does not answer raftctl and accepts no connection, but has sent a message since the connection to it failed.
    Optional<Cause> sendsOnly(Evidence observer, long id, List<String> lines) {
        long agoMillis = state.heardAgoMillis(observer, id).orElse(ClusterState.NEVER_MILLIS);
        return ClusterState.link(observer, id).filter(link -> isRefused(link) || isDown(link) && !ClusterState.canConnect(link))
                .filter(link -> ClusterState.isRecent(observer, agoMillis) && agoMillis + RECONNECT_MILLIS_MAX < link.sinceMillis())
                .map(link -> portSilent(observer, link, lines));
    }

    private static Cause oneWay(Evidence from, Evidence to, long affected, List<String> lines) {
        return Cause.of(CauseCode.ONE_WAY, affected, "messages from " + MemberIds.member(from.id()) + " do not reach "
                + MemberIds.member(to.id()) + ", while messages in the other direction arrive", lines);
    }

    /// A connection needs packets in both directions. So if only one of the two members can connect, the network works, and
    /// either a port is closed or a URL is wrong.
    private Optional<Cause> portSilent(Evidence one, Evidence other, @Nullable Link out, @Nullable Link in, List<String> lines) {
        Optional<Cause> blocked = Optional.ofNullable(out).map(link -> refused(link, one))
                .or(() -> Optional.ofNullable(in).map(link -> refused(link, other)))
                .or(() -> blockedOutbound(one, other, lines)).or(() -> blockedOutbound(other, one, lines));
        if (blocked.isPresent()) {
            return blocked;
        }
        if (out != null && isFailing(out) && !isWaitingForMessages(out) && (isReliable(in) || isRefused(out))) {
            return Optional.of(portSilent(one, out, lines));
        }
        return in != null && isFailing(in) && !isWaitingForMessages(in) && (isReliable(out) || isRefused(in))
                ? Optional.of(portSilent(other, in, lines))
                : Optional.empty();
    }

    /// The peer port rejects the connection.
    @Nullable
    Cause refused(Link link, Evidence observer) {
        Cause tls = new TlsTrouble(state).of(link, observer);
        if (tls != null) {
            return tls;
        }
        String name = MemberIds.member(link.peer());
        String line = MemberIds.member(observer.id()) + ": " + name + " at " + link.url() + " rejected the connection: " + link.detail();
        if (link.cause().equals("unknown_member") && isReplaying(link.peer())) {
            return new Cause(CauseCode.BEHIND, link.peer(), name + " is starting, and does not know the other members yet",
                    "check again in a few seconds; if this persists, read that member's log", List.of(line), 0);
        }
        if (link.cause().equals("second_cluster") || (DISPUTES.contains(link.cause()) && SeparateClusters.seesSecond(observer))) {
            return Cause.of(CauseCode.SECOND_CLUSTER, link.peer(), name + " has another history than " + MemberIds.member(observer.id()),
                    line);
        }
        return switch (link.cause()) {
            case "wrong_cluster" ->
                Cause.of(CauseCode.WRONG_CLUSTER, link.peer(),
                        "a member of another cluster answers at " + name + "'s peer URL " + link.url(),
                        line);
            case "member_removed" ->
                Cause.of(CauseCode.REMOVED, observer.id(), name + " reports that " + MemberIds.member(observer.id()) + " was removed",
                        line);
            case "data_missing", "data_rolled_back" ->
                Cause.of(CauseCode.LOST_DATA, observer.id(), name + " reports that " + MemberIds.member(observer.id()) + " has lost data",
                        line);
            case "receiver_lost_data" -> Cause.of(CauseCode.LOST_DATA, link.peer(), name + " has lost data", line);
            case "unsupported_release" -> new Cause(CauseCode.HANDSHAKE_REFUSED, link.peer(),
                    name + " runs a release before 0.6.0, which allows no rolling upgrade", UPGRADE_ALL,
                    List.of(MemberIds.member(observer.id()) + " rejects the handshakes of " + name + " at " + link.url()), 0);
            case "malformed", "wrong_version" -> new Cause(CauseCode.HANDSHAKE_REFUSED, link.peer(),
                    name + " rejects the connection: " + link.cause() + "; it seems to run an incompatible release",
                    "compare the members' releases; if one is before 0.6.0, " + UPGRADE_ALL, List.of(line), 0);
            case "wrong_receiver", "own_id", "unknown_member" ->
                Cause.of(CauseCode.HANDSHAKE_REFUSED, link.peer(), name + " rejects the connection: " + link.cause(), line);
            default -> !link.cause().startsWith("http_4")
                    ? null
                    : Cause.of(CauseCode.HANDSHAKE_REFUSED, link.peer(),
                            "the server at " + name + "'s peer URL " + link.url() + " is not a member's peer port", line);
        };
    }

    /// A member learns the membership from its log, and answers clients only after it has replayed the log.
    private boolean isReplaying(long id) {
        Evidence e = state.member(id);
        SilentMember silent = state.silent(id);
        return e != null ? starting(e).isPresent() : silent != null && silent.how() == SilentMember.FailureKind.NO_ANSWER;
    }

    /// The caller cannot connect to any member, but a third member connects to the target. So the target's port is open.
    private Optional<Cause> blockedOutbound(Evidence caller, Evidence target, List<String> lines) {
        boolean isBlocked = caller.links().stream().allMatch(LinkTrouble::isBlocked);
        boolean isReached = isReliable(ClusterState.link(target, caller.id()).orElse(null)) || state.hears(caller.id(), target.id());
        return isBlocked && isReached && isReachedByAny(target.id())
                ? Optional.of(new Cause(CauseCode.ONE_WAY, caller.id(),
                        MemberIds.member(caller.id()) + " cannot connect to any other member, although they can connect to it",
                        "check that member's firewall rules for outgoing connections and their responses; "
                                + "then check the network settings of its machine, such as routes and free local ports",
                        lines, 0))
                : Optional.empty();
    }

    /// A firewall either drops or rejects connections.
    private static boolean isBlocked(Link link) {
        return isFailing(link) && !isUnresolved(link) && (isRefused(link) || !ClusterState.canConnect(link));
    }

    private boolean isReachedByAny(long id) {
        return state.members().stream().anyMatch(e -> isUp(ClusterState.link(e, id).orElse(null)));
    }

    /// Why two followers are disconnected. Uses only the state of their connections, because followers do not regularly send messages to
    /// each other.
    Optional<Cause> disconnected(Evidence one, Evidence other) {
        Link out = ClusterState.link(one, other.id()).orElse(null);
        Link in = ClusterState.link(other, one.id()).orElse(null);
        List<String> lines = List.of(line(one, other.id()), line(other, one.id()));
        boolean bothFail = isFailing(out) && hasFailures(in) || isFailing(in) && hasFailures(out);
        return paths.largePacketsLost(one.id(), other.id()).or(() -> portSilent(one, other, out, in, lines)).or(() -> bothFail
                ? Optional.of(Cause.of(CauseCode.PARTITION, other.id(), partitionSentence(one, other), lines))
                : Optional.empty()).map(cause -> unlessStarting(cause, one, other));
    }

    private static boolean isFailing(@Nullable Link link) {
        if (link == null) {
            return false;
        }
        boolean isReconnecting = link.cause().equals("connection_broken") && link.sinceMillis() < RETRY_MILLIS_MAX;
        return isDown(link) && !isReconnecting || link.connectMillis() >= Link.CONNECT_MILLIS_MAX;
    }

    /// The two sides may notice a partition a few seconds apart. A single timeout is the first sign.
    private static boolean hasFailures(@Nullable Link link) {
        return isFailing(link) || link != null && link.loss().timeouts() > 0;
    }

    private static boolean isReliable(@Nullable Link link) {
        return isUp(link) && !hasFailures(link);
    }

    /// Whether new connections succeed at once.
    static boolean isFast(Evidence observer, Link link) {
        return link.connectMillis() >= 0 && link.connectMillis() < observer.tickMillis() && link.loss().percent() == 0
                && link.loss().timeouts() == 0;
    }

    /// Packet loss that is so heavy that a member is silent for seconds and does not answer raftctl. Unlike after a failure of its machine,
    /// some connections to it succeed.
    Optional<Cause> heavyLoss(SilentMember silent) {
        return state.members().stream()
                .filter(e -> ClusterState.link(e, silent.id()).filter(link -> connectsSometimes(e, link, silent.how())).isPresent())
                .findFirst().map(e -> Cause.of(CauseCode.SLOW_NETWORK, silent.id(),
                        "the network to " + MemberIds.member(silent.id()) + " loses many packets: only some connections succeed",
                        line(e, silent.id()), "request to " + silent.url() + ": " + silent.detail()));
    }

    private boolean connectsSometimes(Evidence observer, Link link, SilentMember.FailureKind request) {
        long silenceMillis = state.heardAgoMillis(observer, link.peer()).orElse(ClusterState.NEVER_MILLIS);
        if (silenceMillis > LOSS_SILENCE_MILLIS_MAX || isRefused(link) || wasPaused(observer)) {
            return false;
        }
        boolean hasReconnected = link.connected() && link.sinceMillis() < silenceMillis
                && ClusterState.isRecent(observer, link.sinceMillis());
        return switch (request) {
            case UNREACHABLE -> link.loss().percent() > 0 || hasReconnected || trickles(link, silenceMillis);
            case NO_ANSWER -> link.loss().percent() > 0 || link.loss().timeouts() > 0;
            case REFUSED, NO_URL, OTHER, TLS, NOT_ASKED -> false;
        };
    }

    /// Whether messages resumed after earlier gaps, or arrived while a connection attempt was failing. A failed machine falls silent once.
    private static boolean trickles(Link link, long silenceMillis) {
        boolean resumes = link.loss().gaps() > 1 && silenceMillis < Link.GAP_MILLIS_MAX;
        return link.connected() && (resumes || link.loss().timeouts() > 0 && silenceMillis < Link.CONNECT_MILLIS_MAX);
    }

    private static String partitionSentence(Evidence one, Evidence other) {
        return MemberIds.members(List.of(one.id(), other.id())) + " are running, but the network between them is cut";
    }

    private Cause portSilent(Evidence caller, Link link, List<String> lines) {
        if (isUnresolved(link)) {
            return new Cause(CauseCode.PEER_PORT_SILENT, isReachedByAny(link.peer()) ? caller.id() : link.peer(),
                    MemberIds.member(caller.id()) + " cannot resolve the host name in " + MemberIds.member(link.peer()) + "'s peer URL "
                            + link.url(),
                    "check that name in DNS, and the resolver of " + MemberIds.member(caller.id()) + "'s machine", lines, 0);
        }
        // the port is open if it accepts connections; the network probably drops large packets
        if (link.cause().equals("no_answer") && ClusterState.canConnect(link)) {
            return Cause.of(CauseCode.ONE_WAY, link.peer(), MemberIds.member(caller.id()) + " can connect to "
                    + MemberIds.member(link.peer()) + ", but its messages do not arrive", lines);
        }
        return Cause.of(CauseCode.PEER_PORT_SILENT, link.peer(),
                MemberIds.member(link.peer()) + " is running, but " + (isRefused(link) ? "refuses " : "does not answer ")
                        + MemberIds.member(caller.id())
                        + " at its peer URL " + link.url() + (isDown(link) ? since(link) : ""),
                lines);
    }

    static boolean isUp(@Nullable Link link) {
        return link != null && link.connected() && !isFailing(link);
    }

    static boolean isDown(@Nullable Link link) {
        return link != null && !link.connected() && !link.cause().equals("connecting");
    }

    static boolean acceptsWithoutResponse(@Nullable Link link) {
        return link != null && ClusterState.canConnect(link) && (link.cause().equals("no_answer") || link.cause().equals("silent"));
    }

    static boolean isRefused(@Nullable Link link) {
        return link != null && (link.cause().equals("connection_refused") || isUnresolved(link));
    }

    static boolean isUnresolved(@Nullable Link link) {
        return link != null && link.cause().equals("unknown_host");
    }

    /// The network works, but delays or loses packets.
    Optional<Cause> slow(Evidence one, long other) {
        Link link = ClusterState.link(one, other).filter(l -> isSlow(one, l)).orElse(null);
        // a member without enough CPU or memory also opens its connections slowly
        if (link == null || ProcessTrouble.starved(one).isPresent()) {
            return Optional.empty();
        }
        if (link.connectMillis() >= Link.CONNECT_MILLIS_MAX && !losesPackets(one, link) && keepsUp(one, other)) {
            return Optional.of(Cause.of(CauseCode.PEER_PORT_SILENT, other, MemberIds.member(other)
                    + " does not answer new connections at its peer URL " + link.url() + "; the existing connection still works",
                    line(one, other)));
        }
        String how = losesPackets(one, link)
                ? " lose about " + link.loss().percent() + " % of their packets"
                : " take " + DurationText.of(link.connectMillis()) + ", longer than a heartbeat interval of "
                        + DurationText.of(one.tickMillis());
        String next = losesPackets(one, link)
                ? "check the network to that member for faults, and whether its bandwidth is used up"
                : CauseCode.SLOW_NETWORK.next();
        Evidence peer = state.member(other);
        List<String> lines = peer == null ? List.of(line(one, other)) : List.of(line(one, other), line(peer, one.id()));
        return Optional.of(new Cause(CauseCode.SLOW_NETWORK, isOnlySlowMember(one) ? one.id() : other,
                "connections from " + MemberIds.member(one.id()) + " to " + MemberIds.member(other) + how, next, lines,
                link.connectMillis()));
    }

    /// Whether the observer is the leader, and replicates to the other member without delay.
    private boolean keepsUp(Evidence observer, long other) {
        return observer.leading() != null && observer.leading().lags().stream().noneMatch(lag -> lag.peer() == other && lag.millis() > 0)
                && state.heardAgoMillis(observer, other).filter(ago -> ago <= ClusterState.SILENT_TICKS * observer.tickMillis())
                        .isPresent();
    }

    /// Whether new connections succeed, but slowly. Packets then pass in both directions, even if heartbeats are stuck behind large
    /// messages.
    static boolean isCongested(Evidence observer, long other) {
        return !wasPaused(observer) && ClusterState.link(observer, other)
                .filter(link -> !isRefused(link) && ClusterState.canConnect(link) && link.connectMillis() >= observer.tickMillis())
                .isPresent();
    }

    private static boolean isSlow(Evidence observer, Link link) {
        return link.connectMillis() >= observer.tickMillis() || losesPackets(observer, link);
    }

    private static boolean losesPackets(Evidence observer, Link link) {
        return link.loss().percent() > 0 && !wasPaused(observer);
    }

    /// If the observer was paused, its delayed connection attempts only look like a network problem.
    private static boolean wasPaused(Evidence observer) {
        return ProcessTrouble.longestPauseMillis(observer) >= observer.electionMillis() / 2;
    }

    /// Whether all connections of this member are slow, while two other members have a good connection to each other.
    private boolean isOnlySlowMember(Evidence member) {
        return member.links().stream().allMatch(link -> isSlowAtEitherEnd(member, link)) && state.members().stream()
                .filter(e -> e != member)
                .anyMatch(e -> e.links().stream()
                        .anyMatch(link -> link.peer() != member.id() && isUp(link) && link.connectMillis() >= 0 && !isSlow(e, link)));
    }

    /// Both ends measure packet loss by sampling, so one may notice it seconds before the other.
    private boolean isSlowAtEitherEnd(Evidence member, Link link) {
        Evidence peer = state.member(link.peer());
        return isSlow(member, link) || peer != null && ClusterState.link(peer, member.id()).filter(back -> isSlow(peer, back)).isPresent();
    }

    /// Describes a member's connection to another, such as `member 1: last heard 2 s ago`.
    String line(Evidence observer, long id) {
        Link link = ClusterState.link(observer, id).orElse(null);
        String heard = state.heardAgoMillis(observer, id).map(ago -> "last heard " + DurationText.of(ago) + " ago").orElse("never heard");
        String connection = link == null
                ? ""
                : " at " + link.url() + ": "
                        + (link.connected()
                                ? "connected" + since(link)
                                : "disconnected" + since(link) + " (" + link.cause()
                                        + (link.detail().isEmpty() ? "" : ": " + link.detail()) + ")");
        return MemberIds.member(observer.id()) + " to " + MemberIds.member(id) + connection + (link == null ? ": " : ", ") + heard;
    }

    static String since(@Nullable Link link) {
        return link == null ? "" : " for " + DurationText.of(link.sinceMillis());
    }

    /// Whether messages from one member to another arrive. A follower without a leader sends messages only when it campaigns, so a longer
    /// silence is accepted if the other direction has been silent for much longer.
    ///
    /// @param agoMillis  time since the last message arrived
    /// @param backMillis time since the last message arrived in the other direction
    private static boolean messagesArrive(long agoMillis, long backMillis, long electionMillis) {
        return agoMillis <= electionMillis
                || agoMillis <= ClusterState.RECENT_TIMEOUTS * electionMillis && agoMillis + electionMillis / 2 < backMillis;
    }
}
