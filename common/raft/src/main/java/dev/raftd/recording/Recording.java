package dev.raftd.recording;

import dev.raftd.MemberIds;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A recording file. All checksums and record lengths are verified when it is parsed; events are decoded on demand.
///
/// A file that ends in the middle of a frame, as after a crash, is valid up to that frame. Any other damage is rejected.
public final class Recording {
    /// A checkpoint and the events after it.
    ///
    /// @param previousSeq sequence number of the event just before this section
    /// @param events      the byte ranges of the event records in the file
    /// @param bounds      the storage's first and last index at the checkpoint
    record Section(long previousSeq, long timeMillis, StorageBounds bounds, int imageOffset, int imageEnd, List<ByteRange> events,
            int count) {}

    record StorageBounds(long firstIndex, long lastIndex) {}

    /// A range of bytes in the file.
    record ByteRange(int from, int to) {}

    private final byte[] bytes;
    private final RecordingFormat.Header header;
    private final List<Section> sections;
    /// The byte range of the frames between the header and the end frame.
    private final ByteRange content;
    private final int tornBytes;
    private final boolean isComplete;

    private Recording(byte[] bytes, RecordingFormat.Header header, List<Section> sections, ByteRange content, int tornBytes,
            boolean isComplete) {
        this.bytes = bytes;
        this.header = header;
        this.sections = sections;
        this.content = content;
        this.tornBytes = tornBytes;
        this.isComplete = isComplete;
    }

    /// @throws RecordingException if the bytes are not a recording or are damaged
    public static Recording parse(byte[] bytes) throws RecordingException {
        return new RecordingParser(bytes).parse();
    }

    /// Joins several files from the same run of one member.
    ///
    /// @throws IllegalArgumentException if the files are from different members or runs
    public static Recording join(List<Recording> files) throws RecordingException {
        List<Recording> ordered = files.stream().sorted(Comparator.comparingLong(Recording::firstSeq)).toList();
        Recording first = ordered.getFirst();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(first.bytes, 0, first.content.from);
        long last = -1;
        boolean isWhole = ordered.getLast().isComplete;
        for (Recording file : ordered) {
            if (!file.header.equals(first.header) || file.firstSeq() <= last) {
                throw new IllegalArgumentException(
                        "two recordings of " + MemberIds.member(file.origin().node())
                                + " are from different runs or overlap");
            }
            // a file that the next one continues needs no end frame
            isWhole &= last < 0 || file.firstSeq() == last + 1;
            last = file.lastSeq();
            all.write(file.bytes, file.content.from, file.content.to - file.content.from);
        }
        if (isWhole) {
            all.writeBytes(RecordingFormat.trailer(ordered.stream().mapToLong(Recording::eventCount).sum()));
        }
        return ordered.size() == 1 ? first : parse(all.toByteArray());
    }

    /// The recorded member.
    public RecorderConfig.Origin origin() {
        return header.origin();
    }

    RecordingFormat.RecordedConfig settings() {
        return header.settings();
    }

    List<Section> sections() {
        return sections;
    }

    byte[] bytes() {
        return bytes;
    }

    /// Size of the magic number and the header.
    int preambleBytes() {
        return content.from;
    }

    /// Returns a copy without keys and values, which can be replayed like the original.
    ///
    /// @throws RecordingException if the content of a record is invalid
    public byte[] redacted() throws RecordingException {
        return RecordingRedaction.copy(this);
    }

    public long sizeBytes() {
        return bytes.length;
    }

    /// Number of bytes after the last complete frame.
    public int tornBytes() {
        return tornBytes;
    }

    /// Whether the file has its end frame, which shows that it was not truncated.
    public boolean isComplete() {
        return isComplete;
    }

    /// Whether events between the first and the last one are missing.
    public boolean hasGap() {
        return lastSeq() - firstSeq() + 1 != eventCount();
    }

    public long eventCount() {
        return sections.stream().mapToLong(Section::count).sum();
    }

    /// The sequence number of the first event.
    public long firstSeq() {
        return sections.getFirst().previousSeq + 1;
    }

    /// The sequence number of the last event.
    public long lastSeq() {
        return sections.getLast().previousSeq + sections.getLast().count;
    }

    private static final class RecordingParser {
        private final byte[] bytes;
        private final List<Section> sections = new ArrayList<>();
        private final List<ByteRange> ranges = new ArrayList<>();
        private int at;
        private int count;
        private int imageFrom;
        private int imageEnd;
        private boolean inSection;
        private boolean isComplete;

        RecordingParser(byte[] bytes) {
            this.bytes = bytes;
        }

        Recording parse() throws RecordingException {
            if (!Arrays.equals(bytes, 0, Math.min(bytes.length, RecordingFormat.MAGIC.length), RecordingFormat.MAGIC, 0,
                    RecordingFormat.MAGIC.length)) {
                throw new RecordingException("not a raftd recording", 0);
            }
            at = RecordingFormat.MAGIC.length;
            ByteReader first = nextFrame();
            if (first == null || first.readByte() != RecordingFormat.HEADER) {
                throw new RecordingException("the header is incomplete", at);
            }
            RecordingFormat.Header header = RecordingFormat.header(first);
            int from = at;
            int to = at;
            while (!isComplete) {
                ByteReader frame = nextFrame();
                if (frame == null) {
                    break;
                }
                readFrame(frame);
                to = isComplete ? to : at;
            }
            closeSection();
            if (sections.isEmpty()) {
                throw new RecordingException("the recording contains no complete checkpoint", at);
            }
            if (isComplete && at < bytes.length) {
                throw new RecordingException("unexpected data after the end of the recording", at);
            }
            return new Recording(bytes, header, List.copyOf(sections), new ByteRange(from, to), bytes.length - at, isComplete);
        }

        /// The type and body of the next frame; null if the file ends within it.
        private @Nullable ByteReader nextFrame() throws RecordingException {
            int start = at;
            if (bytes.length - start < RecordingFormat.FRAME_HEADER_BYTES) {
                return null;
            }
            ByteReader in = new ByteReader(bytes, start, bytes.length);
            int length = in.fixed32();
            int checksum = in.fixed32();
            if (length < 0) {
                throw new RecordingException("invalid frame length", start);
            }
            if (length > in.remaining() - 1) {
                return null;
            }
            int typeAt = in.offset();
            if (RecordingFormat.checksum(bytes[typeAt], bytes, typeAt + 1, length) != checksum) {
                if (isZeroToEnd(start)) {
                    return null; // after a power failure, a file may be longer than the data written to it
                }
                throw new RecordingException("a frame has a wrong checksum", start);
            }
            at = typeAt + 1 + length;
            return new ByteReader(bytes, typeAt, at);
        }

        private boolean isZeroToEnd(int from) {
            for (int i = from; i < bytes.length; i++) {
                if (bytes[i] != 0) {
                    return false;
                }
            }
            return true;
        }

        private void readFrame(ByteReader frame) throws RecordingException {
            switch (frame.readByte()) {
                case RecordingFormat.CHECKPOINT -> {
                    closeSection();
                    inSection = true;
                    imageFrom = frame.offset();
                    imageEnd = at;
                }
                case RecordingFormat.EVENTS -> {
                    if (!inSection) {
                        throw frame.invalid("events without a preceding checkpoint");
                    }
                    ranges.add(new ByteRange(frame.offset(), at));
                    count += countInputs(frame);
                }
                case RecordingFormat.END -> {
                    closeSection();
                    isComplete = true;
                    long events = frame.number();
                    if (events != sections.stream().mapToLong(Section::count).sum()) {
                        throw frame.invalid("events are missing: the end frame counts " + events);
                    }
                }
                default -> throw frame.invalid("unknown frame type; the recording may be from a newer version");
            }
        }

        private static int countInputs(ByteReader frame) throws RecordingException {
            int inputs = 0;
            while (!frame.atEnd()) {
                ByteReader record = frame.slice(frame.fixed32());
                RecordKind kind = RecordKind.of(record.readByte());
                if (kind == null) {
                    throw record.invalid("unknown record type; the recording may be from a newer version");
                }
                inputs += kind.isInput() ? 1 : 0;
            }
            return inputs;
        }

        private void closeSection() throws RecordingException {
            if (inSection) {
                ByteReader in = new ByteReader(bytes, imageFrom, imageEnd);
                long previousSeq = in.number();
                long timeMillis = in.number();
                StorageBounds bounds = new StorageBounds(in.number(), in.number());
                sections.add(new Section(previousSeq, timeMillis, bounds, in.offset(), imageEnd, List.copyOf(ranges), count));
            }
            inSection = false;
            ranges.clear();
            count = 0;
        }
    }
}
