package dev.raftd.simulation.rules;

import dev.raftd.raftpb.HardState;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.store.log.SegmentedLog;
import dev.raftd.simulation.disk.SimDisk;
import dev.raftd.simulation.world.Rule;
import dev.raftd.simulation.world.SimNode;
import dev.raftd.simulation.world.SimProcess;
import dev.raftd.simulation.world.StateText;
import dev.raftd.simulation.world.World;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks that votes and acknowledgements are durable when they are sent, and still present after a crash.
final class DurabilityRules {
    /// The data that a member's disk must still contain after a crash.
    private static final class Promises {
        long term;
        /// The highest index that the member has ever acknowledged.
        long acknowledgedIndex;
        long voteTerm;
        long vote;
        /// The last term in which the member's vote for itself was on disk.
        long ownVoteTerm;
        /// The last committed entry that was durable before the power failure.
        long durableCommitIndex;
        /// The disk's operation count when the log was last found durable; avoids repeating the check.
        long cleanSinceOperation = -1;
    }

    private final World world;
    private final LogRules logs;
    private final TreeMap<Long, Promises> promisesByMember = new TreeMap<>();
    private final Map<String, Long> votes = new HashMap<>();
    private final Set<String> readIndexIds = new HashSet<>();
    private final Set<String> returnedReadIndexIds = new HashSet<>();

    DurabilityRules(World world, LogRules logs) {
        this.world = world;
        this.logs = logs;
    }

    private Promises promises(long member) {
        return promisesByMember.computeIfAbsent(member, id -> new Promises());
    }

    private boolean isLogDurable(SimProcess process) {
        return unsyncedFile(process) == null;
    }

    private @Nullable String unsyncedFile(SimProcess process) {
        SimDisk disk = process.node().disk();
        Promises promises = promises(process.id());
        SimDisk wal = disk.subdirectory("wal");
        if (wal == null || promises.cleanSinceOperation == disk.operations()) {
            return null;
        }
        String dirty = wal.findDirtyFile(name -> name.endsWith(".wal"));
        promises.cleanSinceOperation = dirty == null ? disk.operations() : -1;
        return dirty;
    }

    void sending(SimProcess process, Message m) {
        switch (m.type()) {
            case MSG_VOTE_RESP -> {
                if (!m.reject()) {
                    checkVote(process, m);
                }
            }
            case MSG_APP_RESP -> {
                if (!m.reject()) {
                    checkAcknowledgement(process, m);
                }
            }
            case MSG_HEARTBEAT -> checkHeartbeat(process, m);
            case MSG_HEARTBEAT_RESP -> checkTerm(process, m);
            case MSG_READ_INDEX -> checkReadIndexId(process, m);
            default -> {}
        }
    }

    private void checkVote(SimProcess process, Message m) {
        Long known = votes.putIfAbsent(process.id() + " " + m.term(), m.to());
        world.check(known == null || known == m.to(), Rule.ONE_VOTE, "member %d votes for %d and %d in term %d", process.id(), known,
                m.to(),
                m.term());
        HardState state = process.log().initialState().hardState();
        boolean isDurable = isLogDurable(process) && (state.term() > m.term() || state.term() == m.term() && state.vote() == m.to());
        world.check(isDurable, Rule.PROMISE_DURABLE, "member %d votes for %d in term %d, but its disk contains %s; not synced: %s",
                process.id(), m.to(), m.term(), state, unsyncedFile(process));
        Promises promises = promises(process.id());
        promises.term = Math.max(promises.term, m.term());
        promises.voteTerm = m.term();
        promises.vote = m.to();
    }

    private void checkAcknowledgement(SimProcess process, Message m) {
        SegmentedLog log = process.log();
        HardState state = log.initialState().hardState();
        boolean isDurable = isLogDurable(process) && (state.term() > m.term() || state.term() == m.term() && log.lastIndex() >= m.index());
        if (!isDurable) {
            world.violated(Rule.PROMISE_DURABLE, "member " + process.id() + " acknowledges up to " + m.index() + " in term " + m.term()
                    + ", but its disk has entries up to " + log.lastIndex() + ", " + StateText.of(state) + "; not synced: "
                    + unsyncedFile(process));
        }
        Promises promises = promises(process.id());
        promises.term = Math.max(promises.term, m.term());
        promises.acknowledgedIndex = Math.max(promises.acknowledgedIndex, m.index());
        recordDurableLog(process);
    }

    /// A follower accepts the commit index of a heartbeat without comparing any entry.
    private void checkHeartbeat(SimProcess process, Message m) {
        world.check(m.commit() <= promises(m.to()).acknowledgedIndex, Rule.COMMITTED_STAYS,
                "leader %d tells member %d to commit entry %d, which it has not acknowledged", process.id(), m.to(), m.commit());
    }

    /// A member that has reported a term must not be in an older one after a crash.
    private void checkTerm(SimProcess process, Message m) {
        HardState state = process.log().initialState().hardState();
        world.check(state.term() >= m.term(), Rule.PROMISE_DURABLE, "member %d responds in term %d, but its disk contains %s", process.id(),
                m.term(),
                state);
        Promises promises = promises(process.id());
        promises.term = Math.max(promises.term, m.term());
    }

    private void checkReadIndexId(SimProcess process, Message m) {
        if (m.from() != 0 && m.from() != process.id() || m.entries().isEmpty()) {
            return;
        }
        String id = readIndexId(m);
        world.check(readIndexIds.add(id) || returnedReadIndexIds.contains(id), Rule.READ_ID,
                "member %d reuses the id of a read index request", process.id());
    }

    /// A former leader may relay a request back to the member that made it, which then relays it like any other.
    void received(SimProcess process, Message m) {
        if (m.type() == MessageType.MSG_READ_INDEX && m.from() == process.id() && !m.entries().isEmpty()) {
            returnedReadIndexIds.add(readIndexId(m));
        }
    }

    private static String readIndexId(Message m) {
        return new String(m.entries().getFirst().data(), StandardCharsets.ISO_8859_1);
    }

    void afterWriting(SimProcess process) {
        if (isLogDurable(process)) {
            HardState state = process.log().initialState().hardState();
            if (state.vote() == process.id()) {
                promises(process.id()).ownVoteTerm = state.term();
            }
            recordDurableLog(process);
        }
    }

    /// Whether a candidate's own vote is durable, so that it counts.
    boolean votedForItself(long member, long term) {
        return promises(member).ownVoteTerm == term;
    }

    /// Records that the whole log is durable.
    private void recordDurableLog(SimProcess process) {
        if (process.hasLostData()) {
            // keep the record from before the data loss: what the member has written since then is ignored
            return;
        }
        SegmentedLog log = process.log();
        ObservedLog durable = logs.durable(process.id());
        long base = log.firstIndex() - 1;
        long last = log.lastIndex();
        if (last == durable.last() && log.term(last) == durable.term(last)) {
            return;
        }
        if (base > durable.last() || base > durable.base() && log.term(base) != durable.term(base)) {
            durable.reset(base, log.term(base));
        }
        long from = Math.min(last, durable.last());
        while (from > Math.max(base, durable.base()) && durable.term(from) != log.term(from)) {
            from--;
        }
        durable.dropAbove(from);
        for (long i = durable.last() + 1; i <= last; i++) {
            durable.append(log.term(i));
        }
    }

    void powerCut(SimNode node) {
        ObservedLog durable = logs.durable(node.id());
        ObservedLog committed = logs.committed();
        long index = Math.min(durable.last(), committed.last());
        while (index > durable.base() && durable.term(index) != committed.term(index)) {
            index--;
        }
        Promises promises = promises(node.id());
        promises.durableCommitIndex = Math.max(promises.durableCommitIndex, index);
        promises.cleanSinceOperation = -1;
    }

    /// Checks that the disk contains everything that the member has promised.
    void recovered(SimProcess process) {
        if (process.hasLostData()) {
            return;
        }
        SegmentedLog log = process.log();
        Promises promises = promises(process.id());
        promises.cleanSinceOperation = -1;
        HardState state = log.initialState().hardState();
        world.check(state.term() >= promises.term, Rule.PROMISE_KEPT, "member %d was in term %d, but its disk contains %s", process.id(),
                promises.term,
                state);
        world.check(state.term() != promises.voteTerm || state.vote() == promises.vote, Rule.PROMISE_KEPT,
                "member %d voted for %d in term %d, but its disk contains %s", process.id(), promises.vote, promises.voteTerm, state);
        long index = promises.durableCommitIndex;
        long term = logs.committed().term(index);
        boolean isPresent = index < log.firstIndex() || log.lastIndex() >= index && log.term(index) == term;
        world.check(isPresent, Rule.PROMISE_KEPT, "member %d had the committed entry %d/%d, but its log now contains %d to %d",
                process.id(),
                term, index,
                log.firstIndex(), log.lastIndex());
        afterWriting(process);
    }
}
