package dev.raftd.server.replica.requests;

import dev.raftd.Invariant;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/// Small calls between members, which travel with the Raft messages but never reach the core. Thread-safe; never blocks.
///
/// A call is a MsgReadIndex, and its response a MsgReadIndexResp. Their entry identifies the call, and their `context`, which Raft leaves
/// empty in these types, is the payload.
@NullMarked
public final class PeerCalls {
    /// The incarnation and a sequence number. The id of a read is longer; see `PendingReads`.
    private static final int ID_BYTES = 2 * Long.BYTES;
    /// Far more than the calls that can overtake one message on a slow link.
    private static final int SERVED_MAX = 4_096;

    private record WaitingCall(long member, Consumer<byte[]> receiver) {}

    private final long self;
    private final long incarnation;
    private final Consumer<Message> transport;
    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<Long, WaitingCall> waiting = new ConcurrentHashMap<>();
    /// The ids of the last requests, because a request can arrive twice. Guarded by itself.
    private final SequencedSet<ByteBuffer> served = new LinkedHashSet<>();
    private volatile BiConsumer<byte[], Consumer<byte[]>> handler = (_, respond) -> respond.accept(new byte[0]);

    public PeerCalls(long self, long incarnation, Consumer<Message> transport) {
        this.self = self;
        this.incarnation = incarnation;
        this.transport = transport;
    }

    /// @param next receives each request, and where its response goes; it runs on the transport's thread, which it must not block
    public void serve(BiConsumer<byte[], Consumer<byte[]>> next) {
        handler = next;
    }

    /// Like any message, a call or its response may be lost.
    ///
    /// @param receiver gets the response at most once; an empty one means that the member has not served the call, or
    ///                 that the call was lost
    /// @return a task that stops waiting, which the caller must run if there is no response
    public Runnable call(long member, byte[] request, Consumer<byte[]> receiver) {
        Invariant.check(request.length > 0, "a call to member %x has no payload", member);
        long number = lastNumber.incrementAndGet();
        waiting.put(number, new WaitingCall(member, receiver));
        byte[] id = ByteBuffer.allocate(ID_BYTES).putLong(incarnation).putLong(number).array();
        send(MessageType.MSG_READ_INDEX, member, List.of(Entry.proposal(EntryType.NORMAL, id)), request);
        return () -> waiting.remove(number);
    }

    /// Ends the calls to a member whose connection has failed, so that the callers need not wait for a timeout.
    public void unreachable(long member) {
        List<Long> lost = waiting.entrySet().stream().filter(call -> call.getValue().member == member).map(Map.Entry::getKey).toList();
        lost.forEach(number -> end(number, new byte[0]));
    }

    private void end(long number, byte[] response) {
        WaitingCall call = waiting.remove(number);
        if (call != null) {
            call.receiver.accept(response);
        }
    }

    private boolean isNew(ByteBuffer id) {
        synchronized (served) {
            if (served.size() == SERVED_MAX) {
                served.removeFirst();
            }
            return served.add(id);
        }
    }

    private void send(MessageType type, long to, List<Entry> id, byte[] payload) {
        transport.accept(Message.builder(type).from(self).to(to).entries(id).context(payload).build());
    }

    /// @return false if the message is for the core
    public boolean received(Message m) {
        boolean isRequest = m.type() == MessageType.MSG_READ_INDEX && m.context().length > 0;
        if ((!isRequest && m.type() != MessageType.MSG_READ_INDEX_RESP) || m.entries().size() != 1
                || m.entries().getFirst().data().length != ID_BYTES) {
            return false;
        }
        ByteBuffer id = ByteBuffer.wrap(m.entries().getFirst().data());
        if (isRequest && isNew(id)) {
            handler.accept(m.context(), response -> send(MessageType.MSG_READ_INDEX_RESP, m.from(), m.entries(), response));
        } else if (!isRequest && id.getLong() == incarnation) {
            end(id.getLong(), m.context());
        }
        return true;
    }
}
