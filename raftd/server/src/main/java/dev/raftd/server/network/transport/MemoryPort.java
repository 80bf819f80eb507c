package dev.raftd.server.network.transport;

import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.Snapshot;
import dev.raftd.server.lifecycle.incarnation.KnownPeers;
import dev.raftd.server.lifecycle.incarnation.SenderRules;
import dev.raftd.server.network.transport.ActiveStreams.PeerStream;
import dev.raftd.server.network.transport.BadFrameException.FrameFault;
import dev.raftd.server.replica.host.Transport.MessageReceiver;
import dev.raftd.server.replica.host.Transport.Snapshots;
import dev.raftd.server.store.kv.FormatLevel;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import okio.Buffer;
import org.jspecify.annotations.Nullable;

/// A member's peer port without sockets and threads, for simulations. Uses the same handshake, frames, checks and stream order as
/// [HttpTransport]; the caller transfers the bytes. Confined to one thread.
public final class MemoryPort {
    /// The handshake of a connection.
    public static final class Hello {
        private final Handshake handshake;

        private Hello(Handshake handshake) {
            this.handshake = handshake;
        }

        public long from() {
            return handshake.from();
        }
    }

    /// The result of opening a connection.
    ///
    /// @param inbound null if it was rejected
    /// @param refusal the error code; empty if it was accepted
    public record OpenedConnection(@Nullable Inbound inbound, String refusal) {}

    private final TransportConfig config;
    private final KnownPeers knownPeers;
    private final MessageReceiver receiver;
    private final Snapshots files;
    private final ClusterView view;
    private final ActiveStreams streams = new ActiveStreams();
    private final ActiveStreams snapshotStreams = new ActiveStreams();
    private final FrameWriter writer = new FrameWriter();
    private final Buffer buffer = new Buffer();
    private final PeerDirectory directory;
    private final SenderAdmission admission;
    private long handshakes;

    /// @param addresses decides where a sender runs, and stores that in the directory
    public MemoryPort(TransportConfig config, KnownPeers knownPeers, MessageReceiver receiver, Snapshots files, ClusterView view,
            PeerDirectory directory, Function<SenderRules, SenderRules.Verdict> addresses) {
        this.config = config;
        this.knownPeers = knownPeers;
        this.receiver = receiver;
        this.files = files;
        this.view = view;
        this.directory = directory;
        admission = new SenderAdmission(config, knownPeers, view, directory, addresses, streams::isOpen, directory::addGuest);
    }

    /// Replaces the list of members.
    public void members(Map<Long, String> urls) {
        directory.configure(urls);
        PeerUrls peers = directory.peers();
        streams.retain(peers::isMember);
        snapshotStreams.retain(peers::isMember);
    }

    /// The members and the guests.
    public SortedSet<Long> peerIds() {
        return new TreeSet<>(directory.peers().urls().keySet());
    }

    /// Whether a peer is a member and no guest, so that its answer may stop this member.
    public boolean isConfigured(long peer) {
        return directory.peers().isConfigured(peer);
    }

    // sending

    public Hello hello(long peer) {
        return new Hello(new Handshake(Handshake.VERSION, config.clusterId(), config.id(), peer, knownPeers.self(), ++handshakes,
                knownPeers.of(peer), FormatLevel.NEWEST, view.address().announced(directory.peers().ownUrl()), view.lastIndexAtStart()));
    }

    /// Called when a peer has rejected a handshake of this member.
    public void rejected(long peer, String refusal) {
        if (isConfigured(peer)) {
            PeerRejection.notifyMember(view, peer, refusal);
        }
    }

    /// Encodes a message as a frame.
    public byte[] frame(Message m) {
        try {
            writer.message(m, buffer);
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory cannot fail", e);
        }
        return buffer.readByteArray();
    }

    /// The first frame of a snapshot, before its chunks.
    public byte[] snapshotFrame(Message m) {
        Snapshot snapshot = Objects.requireNonNull(m.snapshot(), "a MsgSnap has a snapshot");
        return frame(m.toBuilder().snapshot(new Snapshot(new byte[0], snapshot.metadata())).build());
    }

    public byte[] chunkFrame(ByteBuffer chunk) {
        byte[] frame = new byte[FrameReader.HEADER_BYTES + chunk.remaining()];
        chunk.get(frame, FrameReader.HEADER_BYTES, chunk.remaining());
        writer.completeFrame(frame);
        return frame;
    }

    // receiving

    /// Opens an incoming connection. May block on disk I/O.
    ///
    /// @param snapshotBytes size of the snapshot to be sent, -1 for a stream of messages
    /// @param close         called when a newer connection replaces this one, or the peer is not a member any more
    public OpenedConnection open(Hello hello, long snapshotBytes, Runnable close) {
        Handshake h = hello.handshake;
        String refusal = admit(hello);
        PeerStream stream = refusal.isEmpty() ? (snapshotBytes >= 0 ? snapshotStreams : streams).open(h, close) : null;
        if (stream == null) {
            return new OpenedConnection(null, refusal.isEmpty() ? PeerRejection.REPLAYED.code() : refusal);
        }
        if (snapshotBytes < 0) {
            receiver.streamOpened(h.from());
        }
        return new OpenedConnection(new Inbound(stream, snapshotBytes), "");
    }

    /// Answers a handshake without opening a stream. Returns the error code; empty if the sender is accepted.
    public String admit(Hello hello) {
        Handshake.HandshakeRefusal refusal = admission.admit(hello.handshake, directory.peers(), "");
        return refusal == null ? "" : refusal.code().code();
    }

    /// An accepted connection.
    public final class Inbound {
        private final PeerStream stream;
        private final FrameReader frames = new FrameReader(config.limits().frameBytesMax());
        private final long sizeBytes;
        private @Nullable Message snapshotMessage;
        private Snapshots.@Nullable Sink sink;
        private long receivedBytes;

        private Inbound(PeerStream stream, long sizeBytes) {
            this.stream = stream;
            this.sizeBytes = sizeBytes;
        }

        public long peer() {
            return stream.peer();
        }

        /// Handles received bytes.
        ///
        /// @return why the connection must be closed; null if it stays open
        public @Nullable String feed(byte[] bytes) {
            if (stream.isSuperseded()) {
                return "superseded";
            }
            ByteBuf in = Unpooled.wrappedBuffer(bytes);
            try {
                frames.feed(in, this::frame);
                return null;
            } catch (BadFrameException e) {
                abort();
                return String.valueOf(e.getMessage());
            } catch (UncheckedIOException e) {
                abort();
                return "cannot store the snapshot: " + e.getMessage();
            }
        }

        private void frame(byte[] array, int offset, int length) throws BadFrameException {
            if (stream.isSuperseded()) {
                return;
            }
            if (sizeBytes >= 0) {
                snapshotFrame(array, offset, length);
                return;
            }
            Message m = PeerMessageCheck.decode(array, offset, length);
            PeerMessageCheck.stream(m, stream.peer(), directory.peers());
            receiver.received(m);
        }

        private void snapshotFrame(byte[] array, int offset, int length) throws BadFrameException {
            if (snapshotMessage == null) {
                Message m = PeerMessageCheck.decode(array, offset, length);
                PeerMessageCheck.snapshot(m, stream.peer(), directory.peers());
                snapshotMessage = m;
                begin(m);
            } else {
                receivedBytes += length;
                if (receivedBytes > sizeBytes) {
                    throw new BadFrameException(FrameFault.SNAPSHOT_SIZE,
                            "a snapshot exceeds its announced size of " + sizeBytes + " bytes");
                }
                write(ByteBuffer.wrap(array, offset, length));
            }
        }

        private void begin(Message m) {
            try {
                sink = files.receive(Objects.requireNonNull(m.snapshot()).metadata(), sizeBytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private void write(ByteBuffer chunk) {
            try {
                Objects.requireNonNull(sink).write(chunk);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /// Called when the sender has sent its whole snapshot.
        ///
        /// @return whether it was accepted
        public boolean finish() {
            Snapshots.Sink to = sink;
            Message m = snapshotMessage;
            if (to == null || m == null || receivedBytes != sizeBytes || stream.isSuperseded()) {
                abort();
                return false;
            }
            sink = null;
            try (to) {
                to.complete();
            } catch (IOException e) {
                return false;
            }
            return receiver.received(m);
        }

        /// Called when the receiver notices that a stream of messages has ended.
        public void ended() {
            if (!stream.isSuperseded()) {
                stream.ended();
                receiver.streamEnded(stream.peer());
            }
        }

        /// Called when the connection was closed.
        public void abort() {
            Snapshots.Sink to = sink;
            sink = null;
            if (to != null) {
                try {
                    to.close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}
