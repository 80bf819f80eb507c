package dev.raftd.server.replica.requests;

import dev.raftd.Invariant;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.MessageType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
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

    private final long self;
    private final long incarnation;
    private final Consumer<Message> transport;
    private final AtomicLong lastNumber = new AtomicLong();
    private final Map<Long, Consumer<byte[]>> waiting = new ConcurrentHashMap<>();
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
    /// @param receiver gets the response at most once; an empty one means that the member has not served the call
    /// @return a task that stops waiting, which the caller must run if there is no response
    public Runnable call(long member, byte[] request, Consumer<byte[]> receiver) {
        Invariant.check(request.length > 0, "a call to member %x has no payload", member);
        long number = lastNumber.incrementAndGet();
        waiting.put(number, receiver);
        byte[] id = ByteBuffer.allocate(ID_BYTES).putLong(incarnation).putLong(number).array();
        send(MessageType.MSG_READ_INDEX, member, List.of(Entry.proposal(EntryType.NORMAL, id)), request);
        return () -> waiting.remove(number);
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
        if (isRequest) {
            handler.accept(m.context(), response -> send(MessageType.MSG_READ_INDEX_RESP, m.from(), m.entries(), response));
            return true;
        }
        ByteBuffer id = ByteBuffer.wrap(m.entries().getFirst().data());
        Consumer<byte[]> receiver = id.getLong() == incarnation ? waiting.remove(id.getLong()) : null;
        if (receiver != null) {
            receiver.accept(m.context());
        }
        return true;
    }
}
