package dev.raftd.server.store.log;

/// A byte position within the whole log.
///
/// @param sequence number of the segment
/// @param offset   position in the segment's file
record LogPosition(long sequence, long offset) implements Comparable<LogPosition> {
    @Override
    public int compareTo(LogPosition other) {
        int bySequence = Long.compare(sequence, other.sequence);
        return bySequence != 0 ? bySequence : Long.compare(offset, other.offset);
    }
}
