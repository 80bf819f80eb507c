package dev.raftd.simulation.rules;

import dev.raftd.raft.BasicStatus;
import dev.raftd.raft.LogState;
import dev.raftd.raft.StateType;
import dev.raftd.raftpb.ConfState;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.server.replica.ReplicaTurns;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SeededRandom;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.StateText;
import dev.raftd.simulation.world.World;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Checks elections, logs and commits after each turn of a raft loop, using data from the whole run.
public final class LogRules {
    /// The last observed state of a process.
    private static final class ObservedProcess {
        final ObservedLog log = new ObservedLog();
        /// Uncommitted configuration changes.
        final Deque<Long> changes = new ArrayDeque<>();
        long term;
        long commit;
        long applied;
        boolean wasLeader;
        ConfState conf = ConfState.EMPTY;
    }

    private final World world;
    private final StoreRules stores;
    private final List<ResponseRules> clients;

    private final Map<SimProcess, ObservedProcess> processes = new HashMap<>();
    /// Each member's durable log, up to the last acknowledged entry.
    private final TreeMap<Long, ObservedLog> durable = new TreeMap<>();
    private final Map<Long, Long> leaders = new HashMap<>();
    /// The hash of the log up to an entry, by index and term.
    private final LongMap prefixHashes = new LongMap();
    private final ObservedLog committed;
    /// The last index that the leader of each term committed.
    private final TreeMap<Long, Long> commitsByTerm = new TreeMap<>(Map.of(0L, 0L));

    LogRules(World world, ObservedLog committed, StoreRules stores, List<ResponseRules> clients) {
        this.committed = committed;
        this.stores = stores;
        this.clients = clients;
        this.world = world;
        prefixHashes.put(key(0, 0), 1);
    }

    private static long key(long index, long term) {
        return term << 32 | index << 1 | 1;
    }

    /// The terms of all committed entries.
    public ObservedLog committed() {
        return committed;
    }

    ObservedLog durable(long member) {
        return durable.computeIfAbsent(member, id -> new ObservedLog());
    }

    void started(SimProcess process) {
        ObservedProcess observed = new ObservedProcess();
        observed.term = process.turns().status().term();
        observed.conf = process.turns().conf();
        LogState log = process.turns().log();
        long base = log.firstIndex() - 1;
        observed.log.reset(base, process.turns().term(base));
        observed.commit = base;
        observed.applied = process.turns().store().appliedIndex();
        processes.put(process, observed);
        check(process);
    }

    void check(SimProcess process) {
        ObservedProcess observed = processes.get(process);
        if (observed == null || !process.isAlive()) {
            return;
        }
        ReplicaTurns turns = process.turns();
        BasicStatus status = turns.status();
        LogState log = turns.log();
        checkMonotonic(process, observed, status, log);
        checkEntries(process, observed, turns, log);
        checkCommits(process, observed, status, log);
        checkLeadership(process, observed, status);
        observed.conf = turns.conf();
    }

    private void checkMonotonic(SimProcess process, ObservedProcess observed, BasicStatus status, LogState log) {
        boolean isMonotonic = status.term() >= observed.term && log.applied() >= observed.applied && log.committed() >= observed.commit;
        if (!isMonotonic) {
            world.violated(Rule.MONOTONIC,
                    "member " + process.id() + " went backwards: term " + observed.term + ", commit " + observed.commit + ", applied "
                            + observed.applied + " to " + StateText.of(process.turns()));
        }
        boolean isOrdered = log.applied() <= log.applying() && log.applying() <= log.committed()
                && (log.committed() <= log.lastIndex() || log.unstable().snapshotIndex() > 0);
        if (!isOrdered) {
            world.violated(Rule.COMMITTED_STAYS, "member " + process.id() + " has " + StateText.of(log) + ", applying " + log.applying());
        }
        if (status.term() != observed.term || (status.state() == StateType.LEADER) != observed.wasLeader) {
            world.events.note(status.term() << 8 | status.state().ordinal());
        }
        observed.term = status.term();
        observed.applied = log.applied();
    }

    /// Compares new and replaced entries with those of other members at the same position.
    private void checkEntries(SimProcess process, ObservedProcess observed, ReplicaTurns turns, LogState log) {
        long base = log.firstIndex() - 1;
        long last = log.lastIndex();
        long lastTerm = turns.term(last);
        if (last == observed.log.last() && lastTerm == observed.log.term(last)) {
            return;
        }
        if (base > observed.log.last() || base > observed.log.base() && turns.term(base) != observed.log.term(base)) {
            observed.log.reset(base, turns.term(base));
            observed.changes.clear();
        }
        long from = Math.min(last, observed.log.last());
        while (from > Math.max(base, observed.log.base()) && observed.log.term(from) != turns.term(from)) {
            from--;
        }
        observed.log.dropAbove(from);
        while (!observed.changes.isEmpty() && observed.changes.peekLast() > from) {
            observed.changes.removeLast();
        }
        List<Entry> added = from < last ? turns.entries(from + 1, last + 1) : List.of();
        if (added == null) {
            return;
        }
        for (Entry e : added) {
            add(process, observed, e);
        }
    }

    private void add(SimProcess process, ObservedProcess observed, Entry e) {
        long previousHash = prefixHashes.get(key(e.index() - 1, observed.log.term(e.index() - 1)), 0);
        long hash = SeededRandom.mix(SeededRandom.mix(previousHash, e.term() << 2 | e.type().ordinal()), Arrays.hashCode(e.data())) | 1;
        long known = prefixHashes.get(key(e.index(), e.term()), hash);
        if (previousHash == 0 || known != hash) {
            world.violated(Rule.LOG_MATCHING, "member " + process.id() + " has a different entry " + e.term() + "/" + e.index()
                    + " than other members, or a different one before it");
        }
        prefixHashes.put(key(e.index(), e.term()), hash);
        observed.log.append(e.term());
        if (e.term() == observed.term && process.isLeader()) {
            clients.forEach(client -> client.proposed(process, e));
        }
        if (e.type() != EntryType.NORMAL) {
            observed.changes.addLast(e.index());
        }
    }

    private void checkCommits(SimProcess process, ObservedProcess observed, BasicStatus status, LogState log) {
        long to = Math.min(log.committed(), log.lastIndex());
        if (to > committed.last()) {
            commitsByTerm.put(observed.log.term(to), to);
        }
        for (long i = Math.max(observed.commit + 1, log.firstIndex()); i <= to; i++) {
            checkCommit(process, observed, status, i);
        }
        observed.commit = Math.max(observed.commit, to);
        while (!observed.changes.isEmpty() && observed.changes.peekFirst() <= observed.commit) {
            observed.changes.removeFirst();
        }
    }

    private void checkCommit(SimProcess process, ObservedProcess observed, BasicStatus status, long index) {
        long term = observed.log.term(index);
        if (index <= committed.last()) {
            if (committed.term(index) != term) {
                world.violated(Rule.COMMITTED_STAYS, "member " + process.id() + " commits " + term + "/" + index + ", but "
                        + committed.term(index) + "/" + index + " was committed");
            }
            return;
        }
        if (index != committed.last() + 1) {
            world.violated(Rule.COMMITTED_STAYS, "member " + process.id() + " commits " + index + ", but no member committed "
                    + (committed.last() + 1));
            return;
        }
        committed.append(term);
        world.events.note(term << 32 ^ index);
        Entry entry = process.turns().entries(index, index + 1) instanceof List<Entry> entries && !entries.isEmpty()
                ? entries.getFirst()
                : null;
        if (entry != null) {
            stores.committed(entry);
        }
        if (status.state() == StateType.LEADER) {
            requireQuorum(process, observed, index, term);
        }
    }

    private void requireQuorum(SimProcess process, ObservedProcess observed, long index, long term) {
        ConfState now = process.turns().conf();
        if (!isQuorum(observed.conf, index, term) && !isQuorum(now, index, term)) {
            world.violated(Rule.COMMIT_QUORUM, "member " + process.id() + " commits " + term + "/" + index + ", but only "
                    + durable.entrySet().stream().filter(e -> e.getValue().holds(index, term)).map(Map.Entry::getKey).toList()
                    + " of " + StateText.of(now) + " have it on disk");
        }
    }

    private boolean isQuorum(ConfState conf, long index, long term) {
        return Quorums.isQuorum(conf, id -> durable(id).holds(index, term));
    }

    private void checkLeadership(SimProcess process, ObservedProcess observed, BasicStatus status) {
        boolean leads = status.state() == StateType.LEADER;
        if (leads) {
            Long known = leaders.putIfAbsent(status.term(), process.id());
            if (known == null) {
                elected(process, observed);
            } else if (known != process.id()) {
                world.violated(Rule.ELECTION_SAFETY,
                        "term " + status.term() + " has two leaders: member " + known + " and member " + process.id());
            }
            if (observed.changes.size() > 1) {
                world.violated(Rule.CONFIGURATION, "leader " + process.id() + " has uncommitted changes at " + observed.changes);
            }
        }
        observed.wasLeader = leads;
    }

    private void elected(SimProcess process, ObservedProcess observed) {
        world.coverage.hit("leader elected");
        world.trace.line(process.id(), "leads in term " + observed.term);
        // late votes can elect a member after a later term has committed entries; such a leader commits nothing
        long last = commitsByTerm.floorEntry(observed.term).getValue();
        if (!observed.log.holds(last, committed.term(last))) {
            world.violated(Rule.LEADER_COMPLETENESS, "leader " + process.id() + " of term " + observed.term + " lacks the committed entry "
                    + committed.term(last) + "/" + last);
        }
    }

    /// The leader of a term; 0 if there was none.
    public long leader(long term) {
        return leaders.getOrDefault(term, 0L);
    }
}
