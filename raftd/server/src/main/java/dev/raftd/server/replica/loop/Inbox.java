package dev.raftd.server.replica.loop;

import dev.raftd.api.Evidence.LastHeard;
import dev.raftd.node.Event;
import dev.raftd.node.Node;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import dev.raftd.server.insight.inspect.Counters;
import dev.raftd.server.insight.journey.JourneyRecorder;
import dev.raftd.server.store.kv.CommandCodec;
import dev.raftd.server.store.kv.FormatLevel;
import dev.raftd.server.store.members.MemberView;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/// Filters peer messages before they reach the core, and records when each peer was last heard from. Thread-safe.
public final class Inbox {
    private final long self;
    private final int electionTicks;
    private final Counters counters;
    private final PeerAlarms alarms;
    private final JourneyRecorder journeys;
    private final ConcurrentHashMap<Long, Long> lastHeardTicks = new ConcurrentHashMap<>();
    /// The peers whose process has ended since their last message.
    private final Set<Long> down = ConcurrentHashMap.newKeySet();

    private volatile long transferTerm;

    public Inbox(long self, int electionTicks, Counters counters, PeerAlarms alarms, JourneyRecorder journeys) {
        this.self = self;
        this.electionTicks = electionTicks;
        this.counters = counters;
        this.alarms = alarms;
        this.journeys = journeys;
    }

    /// @return false if the mailbox is full
    public boolean received(Message message, MemberView view, long tick, Node node) {
        long term = view.term();
        if (PeerAlarms.isTermJump(message, term)) {
            counters.termJumps.increment();
            alarms.termJump(message, term, tick);
            return true;
        }
        if (!isRelayed(message.type())) {
            lastHeardTicks.put(message.from(), tick);
            down.remove(message.from());
        }
        if (message.type() == MessageType.MSG_TIMEOUT_NOW) {
            transferTerm = message.term() + 1;
        } else if (message.type() == MessageType.MSG_VOTE && message.context().length > 0) {
            transferTerm = message.term();
        }
        if (message.type() == MessageType.MSG_PROP && !isReadable(message.entries())) {
            counters.unreadableProposals.increment();
            return true;
        }
        return node.offer(new Event.Receive(message, journeys.now()));
    }

    /// A forwarded message does not prove that its original sender is still alive.
    private static boolean isRelayed(MessageType type) {
        return type == MessageType.MSG_PROP || type == MessageType.MSG_READ_INDEX || type == MessageType.MSG_TRANSFER_LEADER;
    }

    /// Forwarded proposals must be commands of a known format and kind. Otherwise this member could append an entry that it cannot apply.
    private static boolean isReadable(List<Entry> proposals) {
        return !proposals.isEmpty() && proposals.stream()
                .allMatch(e -> e.type() == EntryType.NORMAL && CommandCodec.isKnown(e.data()) && e.data()[0] != FormatLevel.LEGACY);
    }

    /// The core rejected a message that no correct member sends.
    void invalid(Message message, String reason, long lastIndex, long tick) {
        counters.invalidMessages.increment();
        alarms.refused(message, reason, lastIndex, tick);
    }

    /// Clears outdated alarms.
    void ticked(long tick, LongPredicate removed) {
        alarms.ticked(tick, removed, id -> isActive(id, tick));
    }

    /// When each member was last heard from.
    public List<LastHeard> heard(long tick, long tickMillis) {
        return new TreeMap<>(lastHeardTicks).entrySet().stream().map(e -> new LastHeard(e.getKey(), (tick - e.getValue()) * tickMillis))
                .toList();
    }

    /// The term of the last campaign that a leader requested, as far as this member knows.
    long transferTerm() {
        return transferTerm;
    }

    /// 0 if the member was never heard from.
    public long lastHeardTick(long id) {
        return lastHeardTicks.getOrDefault(id, 0L);
    }

    /// Counts a member as inactive until its next message, so that no membership change relies on it.
    public void markDown(long id) {
        down.add(id);
    }

    /// Whether a member was heard from within the last election timeout, and is not down; always true for this member.
    boolean isActive(long id, long tick) {
        Long heard = lastHeardTicks.get(id);
        return id == self || heard != null && tick - heard <= electionTicks && !down.contains(id);
    }
}
