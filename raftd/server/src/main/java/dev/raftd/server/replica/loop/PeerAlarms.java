package dev.raftd.server.replica.loop;

import dev.raftd.MemberIds;
import dev.raftd.condition.Conditions;
import dev.raftd.condition.Effects;
import dev.raftd.condition.MemberCondition;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.base.disk.StorageException;
import dev.raftd.server.replica.host.FatalHandler;
import dev.raftd.server.store.log.Verdicts;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;

/// Raises alarms for messages that reveal a fault in a peer or in this member. Such messages are rejected, but never halt this member.
/// Otherwise, an attacker who controls one member could stop all others.
///
/// An alarm is cleared once all the affected members have been removed. An alarm about a peer is also cleared if that peer is active
/// and has sent no such message for ten minutes. An alarm about data that this member lost persists, also across restarts.
/// Thread-safe.
public final class PeerAlarms {
    /// Even with one election per millisecond, it takes 34 years to get this many terms ahead.
    static final long TERM_JUMP_MAX = 1L << 40;
    static final long QUIET_MILLIS = 600_000;

    /// @param tick when the alarm was last raised
    private record PeerAlarm(MemberCondition condition, long tick) {}

    private final long self;
    private final long quietTicks;
    private final Conditions conditions;
    private final Verdicts verdicts;
    private final Executor background;
    private final FatalHandler fatal;
    private final AtomicBoolean isLossStored = new AtomicBoolean();
    /// The open alarms, by kind and then by affected member.
    private final Map<Effects, TreeMap<Long, PeerAlarm>> openAlarms = new TreeMap<>();

    public PeerAlarms(long self, long tickMillis, Conditions conditions, Verdicts verdicts, Executor background, FatalHandler fatal) {
        this.self = self;
        this.conditions = conditions;
        quietTicks = Math.ceilDiv(QUIET_MILLIS, tickMillis);
        this.verdicts = verdicts;
        this.background = background;
        this.fatal = fatal;
        String loss = verdicts.read(Verdicts.Kind.ENTRIES_MISSING);
        if (loss != null) {
            isLossStored.set(true);
            entriesMissing(loss, 0);
        }
    }

    /// Whether a message's term is too high to be the result of elections.
    static boolean isTermJump(Message m, long ownTerm) {
        return m.term() - ownTerm > TERM_JUMP_MAX;
    }

    void termJump(Message m, long ownTerm, long tick) {
        raise(m.from(), tick, new MemberCondition.TermJump(m.from(), m.type().toString(), m.term(), ownTerm));
    }

    /// The core rejected a message.
    ///
    /// @param lastIndex last index of this member's log
    void refused(Message m, String reason, long lastIndex, long tick) {
        // a leader's commit index never exceeds what this member has acknowledged in the same term, which must be durable
        if (m.type() == MessageType.MSG_HEARTBEAT && m.commit() > lastIndex) {
            entriesMissing(MemberIds.member(m.from()) + " is the leader of term "
                    + m.term() + " and has an acknowledgement for index " + m.commit() + " from " + MemberIds.member(self)
                    + ", whose log ends at " + lastIndex + "; durable entries were lost", tick);
        } else {
            raise(m.from(), tick, new MemberCondition.InvalidMessage(m.from(), m.type().toString(), reason,
                    m.type() == MessageType.MSG_APP_RESP && !m.reject() && m.index() > lastIndex));
        }
    }

    /// Only the current leader knows of the acknowledgement, so this member must remember the loss.
    private void entriesMissing(String detail, long tick) {
        raise(self, tick, new MemberCondition.EntriesMissing(detail));
        if (isLossStored.compareAndSet(false, true)) {
            background.execute(() -> storeLoss(detail));
        }
    }

    private void storeLoss(String detail) {
        try {
            verdicts.store(Verdicts.Kind.ENTRIES_MISSING, detail);
        } catch (StorageException e) {
            if (e.code() == StorageException.StorageFault.NO_SPACE) {
                isLossStored.set(false);
            } else {
                fatal.halt(e);
            }
        }
    }

    private synchronized void raise(long member, long tick, MemberCondition condition) {
        openAlarms.computeIfAbsent(Effects.of(condition), _ -> new TreeMap<>()).put(member, new PeerAlarm(condition, tick));
        conditions.raise(condition);
    }

    /// Clears outdated alarms.
    ///
    /// @param active whether a member was heard from recently
    synchronized void ticked(long tick, LongPredicate removed, LongPredicate active) {
        openAlarms.forEach((kind, members) -> {
            boolean anyRemoved = members.entrySet().removeIf(e -> removed.test(e.getKey())
                    || e.getKey() != self && tick - e.getValue().tick >= quietTicks && active.test(e.getKey()));
            if (anyRemoved) {
                update(kind, members.values());
            }
        });
        openAlarms.values().removeIf(TreeMap::isEmpty);
    }

    /// Clears the alarm of this kind, or makes it name one of the remaining members.
    private void update(Effects kind, Collection<PeerAlarm> remaining) {
        if (remaining.isEmpty()) {
            conditions.clear(kind);
        } else {
            conditions.raise(remaining.iterator().next().condition);
        }
    }
}
