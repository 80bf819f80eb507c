package dev.raftd.simulation.rules;

import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Message;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.RunParameters;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.World;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Checks that candidates have the votes they need, and that a leader steps down when it loses its quorum.
final class ElectionRules {
    /// A leader checks its quorum once per election timeout, and each leadership transfer delays the check.
    private static final int SILENT_TIMEOUTS_MAX = 4;

    /// The observed state of a leader.
    private static final class LeadingProcess {
        final long term;
        final TreeMap<Long, Long> lastReceivedNanos = new TreeMap<>();
        ConfState conf;
        long commit;
        long transferee;
        /// Time that the process has run as the leader, measured by its own clock, excluding pauses.
        long activeNanos;
        long lastCheckNanos;
        long unchangedSinceNanos;

        LeadingProcess(long term, ConfState conf, long commit, long checkedNanos) {
            this.term = term;
            this.conf = conf;
            this.commit = commit;
            this.lastCheckNanos = checkedNanos;
        }
    }

    private record Candidacy(long candidate, long term) {}

    private final World world;
    private final DurabilityRules durability;
    private final Map<SimProcess, LeadingProcess> leading = new HashMap<>();
    private final Map<Candidacy, Set<Long>> preVotes = new HashMap<>();
    private final Map<Candidacy, Set<Long>> votes = new HashMap<>();
    private boolean hasElected;

    ElectionRules(World world, DurabilityRules durability) {
        this.world = world;
        this.durability = durability;
    }

    void sending(SimProcess process, Message m) {
        switch (m.type()) {
            case MSG_PRE_VOTE_RESP -> {
                if (!m.reject()) {
                    requireNotLeading(process, m);
                    preVotes.computeIfAbsent(new Candidacy(m.to(), m.term()), e -> new HashSet<>()).add(process.id());
                }
            }
            case MSG_VOTE_RESP -> {
                if (!m.reject()) {
                    votes.computeIfAbsent(new Candidacy(m.to(), m.term()), e -> new HashSet<>()).add(process.id());
                }
            }
            case MSG_VOTE -> {
                // a transfer skips the pre-vote, because the leader itself requested it
                if (m.context().length == 0) {
                    requirePreVotes(process, m.term());
                }
            }
            default -> {}
        }
    }

    /// Once a leader has applied an entry of its term, its log writer has sent all responses from before the election.
    private void requireNotLeading(SimProcess process, Message granted) {
        long term = process.turns().status().term();
        world.check(!process.isLeader() || process.turns().store().position().term() != term, Rule.UNDISTURBED,
                "member %d leads in term %d, but grants member %d a pre-vote", process.id(), term, granted.to());
    }

    private void requirePreVotes(SimProcess process, long term) {
        Set<Long> granted = new HashSet<>(preVotes.getOrDefault(new Candidacy(process.id(), term), Set.of()));
        // the core cannot distinguish a late pre-vote response for the previous term from a response for this term
        granted.addAll(preVotes.getOrDefault(new Candidacy(process.id(), term - 1), Set.of()));
        ConfState conf = process.turns().conf();
        world.check(Quorums.isQuorum(conf, id -> id == process.id() || granted.contains(id)), Rule.UNDISTURBED,
                "member %d requests votes in term %d, but only %s of %s granted a pre-vote", process.id(), term, granted, conf);
    }

    /// All votes were durable before they were sent, which another rule checks. If a candidate lost its own vote in a crash, the same votes
    /// could elect it twice in the same term.
    private void requireVotes(SimProcess process, long term) {
        Set<Long> granted = votes.getOrDefault(new Candidacy(process.id(), term), Set.of());
        boolean votedForItself = durability.votedForItself(process.id(), term);
        ConfState conf = process.turns().conf();
        world.check(votedForItself && Quorums.isQuorum(conf, id -> id == process.id() || granted.contains(id)), Rule.ELECTED,
                "member %d leads in term %d, but only %s%s of %s voted for it", process.id(), term, granted,
                votedForItself ? " and itself" : "", conf);
    }

    void received(SimProcess process, long from) {
        LeadingProcess leader = leading.get(process);
        if (leader != null) {
            leader.lastReceivedNanos.put(from, leader.activeNanos);
        }
    }

    void check(SimProcess process) {
        BasicStatus status = process.turns().status();
        if (!process.isAlive() || status.state() != StateType.LEADER) {
            leading.remove(process);
            return;
        }
        LeadingProcess leader = leading.get(process);
        if (leader == null || leader.term != status.term()) {
            requireVotes(process, status.term());
            if (hasElected && !world.haveFaultsEnded()) {
                world.coverage.hit("leader replaced during faults");
            }
            hasElected = true;
            leading.put(process, new LeadingProcess(status.term(), process.turns().conf(), status.commit(), process.localNanos()));
            return;
        }
        checkCommit(process, leader, status);
        checkContact(process, leader, status);
    }

    private void checkCommit(SimProcess process, LeadingProcess leader, BasicStatus status) {
        if (status.commit() > leader.commit) {
            long term = process.turns().term(status.commit());
            world.check(term == leader.term, Rule.OWN_TERM, "leader %d of term %d commits up to %d/%d", process.id(), leader.term, term,
                    status.commit());
            leader.commit = status.commit();
        }
    }

    private void checkContact(SimProcess process, LeadingProcess leader, BasicStatus status) {
        long now = process.localNanos();
        leader.activeNanos += Math.min(now - leader.lastCheckNanos, 2 * world.parameters.tickMillis() * RunParameters.MILLIS);
        leader.lastCheckNanos = now;
        ConfState conf = process.turns().conf();
        boolean isNewTransfer = status.leadTransferee() != 0 && status.leadTransferee() != leader.transferee;
        leader.transferee = status.leadTransferee();
        if (isNewTransfer || !conf.equals(leader.conf)) {
            leader.conf = conf;
            leader.unchangedSinceNanos = leader.activeNanos;
        }
        long silence = SILENT_TIMEOUTS_MAX * world.parameters.electionNanos();
        if (leader.activeNanos - leader.unchangedSinceNanos > silence) {
            boolean hasQuorum = Quorums.isQuorum(conf,
                    id -> id == process.id()
                            || leader.activeNanos - leader.lastReceivedNanos.getOrDefault(id, Long.MIN_VALUE / 2) <= silence);
            world.check(hasQuorum, Rule.STEPS_DOWN,
                    "member %d still leads in term %d without a quorum of %s; active ns at the last message from each member: %s",
                    process.id(),
                    leader.term, conf, leader.lastReceivedNanos);
        }
    }
}
