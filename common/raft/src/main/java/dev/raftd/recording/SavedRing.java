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
    private final List<SavedChunk> chunks;
    private final byte[] trailer;

    SavedRing(byte[] preamble, List<SavedChunk> chunks, long events) {
        this.preamble = preamble;
        this.chunks = List.copyOf(chunks);
        this.trailer = RecordingFormat.trailer(events);
    }

    /// Size of the file.
    public long sizeBytes() {
        long size = (long) preamble.length + trailer.length;
        for (SavedChunk chunk : chunks) {
            size += chunk.end + (long) chunk.frames() * RecordingFormat.FRAME_HEADER_BYTES;
        }
        return size;
    }

    /// The file in pieces, each created on demand.
    public Iterator<byte[]> pieces() {
        return new Iterator<>() {
            private int next = -1;

            @Override
            public boolean hasNext() {
                return next <= chunks.size();
            }

            @Override
            public byte[] next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                int position = next++;
                return position < 0 ? preamble : position == chunks.size() ? trailer : bytes(chunks.get(position));
            }
        };
    }

    private static byte[] bytes(SavedChunk chunk) {
        byte[] checkpoint = RecordingFormat.frame(RecordingFormat.CHECKPOINT, Arrays.copyOfRange(chunk.array, 0, chunk.checkpointEnd));
        if (chunk.frames() == 1) {
            return checkpoint;
        }
        byte[] events = RecordingFormat.frame(RecordingFormat.EVENTS, Arrays.copyOfRange(chunk.array, chunk.checkpointEnd, chunk.end));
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
