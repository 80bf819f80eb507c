package dev.raftd.server.replica.host;

import dev.raftd.api.Evidence;
import dev.raftd.api.Placement;
import dev.raftd.raftpb.Message;
import dev.raftd.raftpb.SnapshotMetadata;
import dev.raftd.server.store.kv.FormatLevel;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Sends messages to the other members. Implemented over HTTP by the transport package, and in a single thread by tests.
///
/// May drop and delay messages and, across connections, repeat them: Raft tolerates all of this. Never blocks its caller.
public interface Transport {
    /// Sets the current members and their URLs. Called at startup and after each applied change. Connections to former members are
    /// closed.
    void members(Map<Long, String> peerUrls);

    /// Queues a message to a member. If the queue is full or the member unknown, the message is dropped and reported as unreachable. A
    /// MsgSnap is sent on a separate connection, together with the snapshot file that its metadata identifies.
    void send(Message message);

    /// Whether so much is queued for a member that entries which can wait should not be sent yet.
    default boolean isBusy(long peer) {
        return false;
    }

    /// Opens a connection to a member's peer port and closes it again. Runs `refused`, on any thread, only if the port is closed.
    default void probe(long peer, Runnable refused) {}

    /// Restarts the timers that close a connection to a silent peer. Requests for pre-votes that a peer has ignored must not cost the
    /// connection just when an election needs it.
    default void restartSilenceTimers() {}

    /// The shortest recent round trip to a member's process; -1 if the member does not respond, or has not been measured yet.
    default long roundTripMillis(long peer) {
        return -1;
    }

    /// Sends [MessageReceiver#placement] to the other members now. The transport also repeats it about once a second. Any thread.
    default void announce() {}

    /// The state of the connections to the other members; empty if there are none. Any thread.
    List<Evidence.Link> links();

    /// Receives the transport's events. All methods may be called on any thread and do not block.
    interface MessageReceiver {
        /// Handles a message from a member. The transport has verified that it is for this member and cluster.
        ///
        /// @return false if the mailbox is full and the message was dropped
        boolean received(Message message);

        /// Messages to the member were dropped, or its connection failed.
        void unreachable(long peer);

        /// The result of sending a snapshot.
        void snapshotSent(long peer, boolean ok);

        /// The highest [FormatLevel] that this member announces to its peers.
        default int supportedLevel() {
            return FormatLevel.WRITTEN_MIN;
        }

        /// A member has connected and announced the highest [FormatLevel] that it supports. Called before the connection's first message.
        default void peerSupports(long peer, int level) {}

        /// A member has opened its stream of messages, which replaces any earlier one. Called before the stream's first message.
        default void streamOpened(long peer) {}

        /// What this member announces to its peers; null for nothing.
        default @Nullable Placement placement() {
            return null;
        }

        /// A member has announced its placement: right after [#streamOpened], and again later.
        default void peerAnnounced(Placement placement) {}

        /// [Transport#roundTripMillis] has become known for a member.
        default void peerMeasured() {}

        /// A member's newest stream of messages has ended. Called after the stream's last message.
        default void streamEnded(long peer) {}

        /// A process claims to be this peer and to be exiting. The claim is not authenticated.
        default void exitAnnounced(long peer) {}
    }

    /// The snapshot files, for sending and receiving. Called on the transport's own threads, because the methods may block.
    interface Snapshots {
        /// Opens the file of a snapshot, or returns null if it has been deleted.
        @Nullable
        SnapshotBytes openToSend(SnapshotMetadata metadata) throws IOException;

        /// Creates a file for a snapshot from a leader. Several may be received concurrently.
        Sink receive(SnapshotMetadata metadata, long sizeBytes) throws IOException;

        interface SnapshotBytes extends Closeable {
            long sizeBytes();

            /// The verified checksum of the whole file. Equal for identical files.
            int checksum();

            /// Fills the buffer from `offset`; returns false at the end.
            boolean read(ByteBuffer buffer, long offset) throws IOException;
        }

        interface Sink extends Closeable {
            void write(ByteBuffer chunk) throws IOException;

            /// Makes the complete file durable and verifies its checksums; throws if they are wrong. Only then may the MsgSnap be passed to
            /// [MessageReceiver#received]. Closing without this call deletes the file.
            void complete() throws IOException;
        }
    }
}
