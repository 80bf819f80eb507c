package dev.raftd.recording;

import org.jspecify.annotations.Nullable;

/// Receives a copy of the data that a recorder writes to its ring buffer. Runs on the node's thread and must not block.
@FunctionalInterface
public interface RecordingSink {
    /// A piece of a recording. Pieces arrive in order.
    ///
    /// @param preamble the file header if this piece is a checkpoint, otherwise null; a new file can only begin at a checkpoint
    /// @param body     a copy, to be framed by [RecordingFormat#frame]
    record Piece(byte @Nullable [] preamble, byte[] body, int events) {
        public boolean isCheckpoint() {
            return preamble != null;
        }
    }

    /// @return false if the piece was dropped; later pieces are then useless until the next checkpoint
    boolean offer(Piece piece);

    /// Number of events that were accepted but later lost. Thread-safe.
    default long lostEvents() {
        return 0;
    }

    /// Called when the node has failed; no more pieces follow. Only this method may block, to flush the accepted pieces.
    default void crashed() {}
}
