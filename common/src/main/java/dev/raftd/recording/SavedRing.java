package dev.raftd.recording;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/// The contents of a recorder's ring at one moment. Immutable: any thread may write it to a file.
public final class SavedRing {
    /// A chunk: a checkpoint followed by events.
    record SavedChunk(byte[] array, int checkpointEnd, int end) {
        int frames() {
            return end > checkpointEnd ? 2 : 1;
        }
    }

    private final byte[] preamble;
    private final List<SavedChunk> parts;
    private final byte[] trailer;

    SavedRing(byte[] preamble, List<SavedChunk> parts, long events) {
        this.preamble = preamble;
        this.parts = List.copyOf(parts);
        this.trailer = RecordingFormat.trailer(events);
    }

    /// Size of the file.
    public long sizeBytes() {
        long size = (long) preamble.length + trailer.length;
        for (SavedChunk part : parts) {
            size += part.end + (long) part.frames() * RecordingFormat.FRAME_HEADER_BYTES;
        }
        return size;
    }

    /// The file in pieces, each created on demand.
    public Iterator<byte[]> pieces() {
        return new Iterator<>() {
            private int next = -1;

            @Override
            public boolean hasNext() {
                return next <= parts.size();
            }

            @Override
            public byte[] next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                int position = next++;
                return position < 0 ? preamble : position == parts.size() ? trailer : bytes(parts.get(position));
            }
        };
    }

    private static byte[] bytes(SavedChunk part) {
        byte[] checkpoint = RecordingFormat.frame(RecordingFormat.CHECKPOINT, Arrays.copyOfRange(part.array, 0, part.checkpointEnd));
        if (part.frames() == 1) {
            return checkpoint;
        }
        byte[] events = RecordingFormat.frame(RecordingFormat.EVENTS, Arrays.copyOfRange(part.array, part.checkpointEnd, part.end));
        byte[] both = Arrays.copyOf(checkpoint, checkpoint.length + events.length);
        System.arraycopy(events, 0, both, checkpoint.length, events.length);
        return both;
    }

    /// The complete recording file.
    public byte[] toBytes() {
        ByteWriter out = new ByteWriter((int) sizeBytes());
        pieces().forEachRemaining(out::raw);
        return out.toBytes();
    }
}
