package dev.raftd.recording;

/// A checkpoint and the events after it: the unit that a replay can start from. Confined to the node's thread until it is saved.
final class CheckpointChunk {
    /// A chunk counts as full at three quarters of its size, so that the last event rarely makes the array grow.
    private static final int FULL_QUARTERS = 3;

    final ByteWriter out;
    private final int checkpointEnd;
    int events;
    /// End of the part that was flushed to the sink.
    int flushedBytes;
    int flushedEvents;
    /// Whether another thread may be reading the array. If so, the array must not be reused.
    boolean shared;

    /// @param out contains the checkpoint
    CheckpointChunk(ByteWriter out, int checkpointEnd) {
        this.out = out;
        this.checkpointEnd = checkpointEnd;
    }

    boolean isFull(int bytesMax, int eventsMax) {
        return out.size() - checkpointEnd >= bytesMax / 4 * FULL_QUARTERS || events >= eventsMax;
    }

    /// @param isCurrent whether this is the chunk that is still being written
    SavedRing.SavedChunk save(boolean isCurrent) {
        shared |= !isCurrent;
        byte[] array = isCurrent ? out.toBytes() : out.array();
        return new SavedRing.SavedChunk(array, checkpointEnd, out.size());
    }
}
