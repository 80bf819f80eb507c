package dev.raftd.server.replica.failover;

import dev.raftd.api.Ranking;
import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.RawNode;
import dev.raftd.raft.StateType;
import dev.raftd.raft.StepResult;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Message;
import dev.raftd.server.replica.host.ReplicaConfig;
import dev.raftd.server.replica.membership.Electorate;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Replaces a leader whose process has ended, without waiting for the election timeout.
///
///     following ── the leader's stream ends ──> suspecting ── its port refuses, or it announced its exit ──> forgotten: pre-votes in turns
///         ^                                         │                                                            │
///         └──── a new stream or term, a message from the leader, too few witnesses, or half an election timeout ──┘
///
/// 1. Neither sign is enough alone. A proxy that restarts refuses connections while the leader's stream continues, and any process can
///    send a notice.
/// 2. A member only forgets the leader and asks for pre-votes. Members that still hear the leader ignore it, so a majority must agree.
/// 3. The witnesses are the peers whose streams have been open since before the leader's ended. Unless they form a quorum with this
///    member, the fault is more likely in the network than in the leader.
/// 4. The longest log goes first, then the first in the [Ranking]. A member that knows a better candidate takes no turn, and drops the
///    requests of worse ones. Otherwise two members could grant each other's pre-votes and then split the vote.
/// 5. With five or more voters, requests that cross can still split it. A candidate that has neither won nor lost when all witnesses have
///    voted takes turns again in the new term. If a voter that is no witness would have decided the vote, this costs one more election.
///
/// Has no clock and does no I/O. Confined to the raft loop, except for [#admitsPreVote].
final class LeaderFailover {
    private static final long TURN_NANOS_MAX = 20_000_000;
    private static final int TURNS_PER_TICK_MIN = 5;
    private static final int PROBES_PER_TURN = 10;

    /// The member around the core. Called on the raft loop.
    interface Host {
        ConfState conf();

        /// Any thread.
        Ranking ranking();

        /// Whether this member is a voter and fit to lead.
        boolean mayLead();

        /// Ticks since the last message from a peer.
        long silentTicks(long peer);

        /// Connects to a peer's port. If the connection is refused, runs `refused` on the raft loop.
        void probe(long peer, Runnable refused);

        /// Called before the core forgets the leader.
        void leaderDown(String reason);
    }

    /// A request for pre-votes in `term`, by a member whose log ends at `logTerm` and `index`.
    private record Candidacy(long id, long term, long logTerm, long index) {
        static Candidacy of(Message request) {
            return new Candidacy(request.from(), request.term(), request.logTerm(), request.index());
        }

        boolean precedes(Candidacy other, Ranking ranking) {
            if (logTerm != other.logTerm) {
                return logTerm > other.logTerm;
            }
            return index != other.index ? index > other.index : ranking.compare(id, other.id) < 0;
        }
    }

    private record PreVoteRequest(Message message, long atNanos) {}

    /// The state since the end of the leader's stream. A probe marks the suspicion that started it, so a late result has no effect.
    private static final class Suspicion implements Runnable {
        final long leader;
        final Set<Long> witnesses;
        long term;
        long startNanos;
        long endNanos;
        /// The time of the next probe or turn, and the pause after it.
        long dueNanos;
        long pauseNanos;
        boolean isRefused;
        boolean isForgotten;
        /// Whether a worse candidate has asked for a pre-vote, and cannot win without this member.
        boolean isAwaited;
        /// The request of the best candidate, unless that is this member.
        @Nullable
        Message bestRequest;

        Suspicion(long leader, long term, Set<Long> witnesses) {
            this.leader = leader;
            this.term = term;
            this.witnesses = witnesses;
        }

        @Override
        public void run() {
            isRefused = true;
        }
    }

    private final long self;
    private final RawNode raft;
    private final Host host;
    private final int electionTicks;
    private final long tickNanos;
    private final long turnNanos;
    private final Set<Long> openStreams = new HashSet<>();
    /// The peers whose streams ended in this turn of the loop.
    private final Set<Long> endedStreams = new HashSet<>();
    private final Map<Long, Long> exitNanos = new HashMap<>();
    /// The last request of each peer that has not been considered yet.
    private final ConcurrentSkipListMap<Long, PreVoteRequest> requests = new ConcurrentSkipListMap<>();
    private @Nullable Suspicion suspicion;
    /// The best known candidate; null without a suspicion.
    private volatile @Nullable Candidacy best;

    LeaderFailover(long self, ReplicaConfig.ReplicaTiming timing, RawNode raft, Host host) {
        this.self = self;
        this.raft = raft;
        this.host = host;
        electionTicks = timing.electionTicks();
        tickNanos = timing.tickNanos();
        turnNanos = Math.min(TURN_NANOS_MAX, tickNanos / TURNS_PER_TICK_MIN);
    }

    void streamOpened(long peer) {
        openStreams.add(peer);
        endedStreams.remove(peer);
        exitNanos.remove(peer);
        if (suspicion != null) {
            suspicion.witnesses.remove(peer);
            if (suspicion.leader == peer) {
                endSuspicion();
            }
        }
    }

    boolean hasStream(long peer) {
        return openStreams.contains(peer);
    }

    void streamEnded(long peer) {
        openStreams.remove(peer);
        endedStreams.add(peer);
        if (suspicion != null) {
            suspicion.witnesses.remove(peer);
        }
    }

    void exitAnnounced(long peer, long nowNanos) {
        exitNanos.put(peer, nowNanos);
    }

    /// Notes a request for a pre-vote. Any thread; the caller must then wake the loop.
    ///
    /// @return false if the request must be dropped, because a better candidate is known
    boolean admitsPreVote(Message request, long nowNanos) {
        requests.put(request.from(), new PreVoteRequest(request, nowNanos));
        Candidacy known = best;
        return known == null || known.term != request.term() || !known.precedes(Candidacy.of(request), host.ranking());
    }

    /// The earlier of `nanos` and the time at which [#run] is due.
    long dueNanos(long nanos) {
        return suspicion != null && suspicion.dueNanos - nanos < 0 ? suspicion.dueNanos : nanos;
    }

    /// Call it after each turn of the loop. By then, the core has stepped the last messages of the streams that have ended.
    ///
    /// @return whether the core received an input
    boolean run(long nowNanos) {
        if (suspicion == null && endedStreams.isEmpty()) {
            return false;
        }
        BasicStatus status = raft.basicStatus();
        if (endedStreams.contains(status.lead())) {
            suspect(status, nowNanos);
        }
        endedStreams.clear();
        Suspicion current = suspicion;
        if (current != null && isCountingVotes(current, status, nowNanos)) {
            if (!haveAllVoted(current)) {
                current.dueNanos = current.endNanos;
                return false;
            }
            current.term = status.term();
            best = ownCandidacy(status);
            scheduleTurns(current, nowNanos);
        }
        if (current == null || !holds(current, status, nowNanos)) {
            endSuspicion();
            return false;
        }
        considerRequests(current);
        boolean forgets = !current.isForgotten && forgetIfDown(current, nowNanos);
        return (current.isForgotten && takeTurn(current, nowNanos)) || forgets;
    }

    private void suspect(BasicStatus status, long nowNanos) {
        Suspicion started = new Suspicion(status.lead(), status.term(), new HashSet<>(openStreams));
        started.startNanos = nowNanos;
        // ends well before the election timeout, so that it never drops the request of a member that has waited for that
        started.endNanos = nowNanos + (electionTicks - host.silentTicks(status.lead())) * tickNanos / 2;
        started.dueNanos = nowNanos;
        started.pauseNanos = turnNanos / PROBES_PER_TURN;
        suspicion = started;
        best = ownCandidacy(status);
    }

    private @Nullable Candidacy ownCandidacy(BasicStatus status) {
        long lastIndex = raft.logState().lastIndex();
        return host.mayLead() ? new Candidacy(self, status.term() + 1, raft.term(lastIndex), lastIndex) : null;
    }

    private static boolean isCountingVotes(Suspicion current, BasicStatus status, long nowNanos) {
        return current.isForgotten && status.state() == StateType.CANDIDATE && status.term() > current.term
                && nowNanos - current.endNanos < 0;
    }

    private boolean haveAllVoted(Suspicion current) {
        Set<Long> voted = raft.diagnostics().votes().keySet();
        ConfState conf = host.conf();
        return Stream.concat(conf.voters().stream(), conf.votersOutgoing().stream())
                .filter(voter -> voter == self || current.witnesses.contains(voter)).allMatch(voted::contains);
    }

    private void endSuspicion() {
        suspicion = null;
        best = null;
    }

    /// A new term means that an election is under way, which a further turn would interrupt.
    private boolean holds(Suspicion current, BasicStatus status, long nowNanos) {
        boolean isUnchanged = status.term() == current.term && status.lead() == (current.isForgotten ? 0 : current.leader);
        return isUnchanged && nowNanos - current.endNanos < 0 && isQuorum(current.witnesses, true);
    }

    private boolean isQuorum(Set<Long> peers, boolean withSelf) {
        return new Electorate("witnesses", host.conf(), voter -> voter == self ? withSelf : peers.contains(voter)).hasQuorum();
    }

    /// Events on different connections arrive in any order, so those of the last tick before the end of the stream count, too.
    private boolean isRecent(Suspicion current, long atNanos) {
        return current.startNanos - atNanos < tickNanos;
    }

    private void considerRequests(Suspicion current) {
        for (var entry = requests.pollFirstEntry(); entry != null; entry = requests.pollFirstEntry()) {
            Message request = entry.getValue().message;
            if (request.term() != current.term + 1 || !isRecent(current, entry.getValue().atNanos)
                    || !current.witnesses.contains(request.from())) {
                continue;
            }
            Candidacy known = best;
            if (known == null || !known.precedes(Candidacy.of(request), host.ranking())) {
                best = Candidacy.of(request);
                current.bestRequest = request;
            } else if (!isQuorum(current.witnesses, false)) {
                current.isAwaited = true;
            }
        }
    }

    private boolean forgetIfDown(Suspicion current, long nowNanos) {
        Long exit = exitNanos.get(current.leader);
        boolean hasExited = exit != null && isRecent(current, exit);
        if (!hasExited && !current.isRefused) {
            // a killed process closes its sockets in any order, so its port may still accept the first probe
            if (isDue(current, nowNanos)) {
                host.probe(current.leader, current);
            }
            return false;
        }
        host.leaderDown(hasExited ? "its process announced its exit" : "its connection ended and its peer port refuses new ones");
        raft.forgetLeader();
        current.isForgotten = true;
        scheduleTurns(current, nowNanos);
        if (current.bestRequest != null) {
            // the core ignored this request while it knew a leader
            raft.step(current.bestRequest);
        }
        return true;
    }

    private void scheduleTurns(Suspicion current, long nowNanos) {
        current.dueNanos = nowNanos + LeaderTimeout.rank(self, host.conf(), current.witnesses, host.ranking()) * turnNanos;
        current.pauseNanos = current.witnesses.size() * turnNanos + turnNanos;
    }

    private boolean takeTurn(Suspicion current, long nowNanos) {
        boolean isOwnTurn = isDue(current, nowNanos) || current.isAwaited;
        current.isAwaited = false;
        Candidacy known = best;
        if (!isOwnTurn || known == null || known.id != self) {
            return false;
        }
        if (raft.campaign() instanceof StepResult.Refused) {
            best = null;
        }
        return true;
    }

    /// Schedules the next probe or turn if one is due. The pauses double, so that slow disks and long round trips get their time.
    private static boolean isDue(Suspicion current, long nowNanos) {
        if (nowNanos - current.dueNanos < 0) {
            return false;
        }
        current.dueNanos = nowNanos + current.pauseNanos;
        current.pauseNanos *= 2;
        return true;
    }
}
