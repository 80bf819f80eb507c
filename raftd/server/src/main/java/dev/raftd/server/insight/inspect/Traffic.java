package dev.raftd.server.insight.inspect;

import dev.raftd.api.LiveFrame.LiveMessage;
import dev.raftd.api.LiveFrame.MessageTotal;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Counts the messages between this member and the others since the last call of [#take], by kind. While counting is off, a message costs
/// only one field access. Thread-safe.
public final class Traffic {
    private static final int KINDS_MAX = 256;

    /// The counted messages.
    ///
    /// @param omitted messages not counted by kind because there were too many kinds
    public record TrafficSample(List<LiveMessage> sent, List<LiveMessage> received, long omitted) {}

    private record MessageKind(MessageType type, long from, long to, long term, boolean reject) {
        static MessageKind of(Message m) {
            return new MessageKind(m.type(), m.from(), m.to(), m.term(), m.reject());
        }
    }

    private static final class Sum {
        private long index;
        private long entries;
        private long count;
    }

    private final Map<MessageKind, Sum> sent = new LinkedHashMap<>();
    private final Map<MessageKind, Sum> received = new LinkedHashMap<>();
    private long omitted;
    private boolean hasNonHeartbeats;
    private volatile boolean isCounting;

    /// Starts or stops counting.
    public synchronized void setCounting(boolean enabled) {
        isCounting = enabled;
        take();
    }

    public void sent(Message m) {
        if (isCounting) {
            add(sent, m);
        }
    }

    public void received(Message m) {
        if (isCounting) {
            add(received, m);
        }
    }

    private synchronized void add(Map<MessageKind, Sum> to, Message m) {
        hasNonHeartbeats |= m.type() != MessageType.MSG_HEARTBEAT && m.type() != MessageType.MSG_HEARTBEAT_RESP;
        MessageKind kind = MessageKind.of(m);
        Sum sum = to.get(kind);
        if (sum == null) {
            if (to.size() == KINDS_MAX) {
                omitted++;
                return;
            }
            sum = new Sum();
            to.put(kind, sum);
        }
        sum.index = m.index();
        sum.entries += m.entries().size();
        sum.count++;
    }

    /// Whether there were messages other than heartbeats since the last [#take].
    public synchronized boolean hasNonHeartbeats() {
        return hasNonHeartbeats;
    }

    public synchronized TrafficSample take() {
        TrafficSample sample = new TrafficSample(list(sent), list(received), omitted);
        sent.clear();
        received.clear();
        omitted = 0;
        hasNonHeartbeats = false;
        return sample;
    }

    private static List<LiveMessage> list(Map<MessageKind, Sum> sums) {
        List<LiveMessage> messages = new ArrayList<>(sums.size());
        sums.forEach((kind, sum) -> messages.add(
                new LiveMessage(kind.type.toString(), kind.from, kind.to, kind.term, kind.reject,
                        new MessageTotal(sum.index, sum.entries, sum.count))));
        return messages;
    }
}
