package dev.raftd.recording;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Reads the output of a [ByteWriter]. Errors report the offset of the invalid input.
final class ByteReader {
    private static final EntryType[] ENTRY_TYPES = EntryType.values();

    private final byte[] array;
    private int offset;
    private final int end;

    ByteReader(byte[] array, int from, int end) {
        this.array = array;
        this.offset = from;
        this.end = end;
    }

    ByteReader(byte[] array) {
        this(array, 0, array.length);
    }

    ByteReader copy() {
        return new ByteReader(array, offset, end);
    }

    int offset() {
        return offset;
    }

    int remaining() {
        return end - offset;
    }

    boolean atEnd() {
        return offset == end;
    }

    RecordingException invalid(String message) {
        return new RecordingException(message, offset);
    }

    private void requireBytes(int count) throws RecordingException {
        if (count < 0 || end - offset < count) {
            throw invalid("the data ends in the middle of a value");
        }
    }

    int readByte() throws RecordingException {
        requireBytes(1);
        return array[offset++] & 0xff;
    }

    boolean flag() throws RecordingException {
        int b = readByte();
        if (b > 1) {
            throw invalid("invalid boolean");
        }
        return b == 1;
    }

    long number() throws RecordingException {
        long n = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int b = readByte();
            n |= (b & 0x7fL) << shift;
            if (b < 0x80) {
                return n;
            }
        }
        throw invalid("a number is too long");
    }

    /// Reads the length of a list. Each element takes at least one byte, so the length cannot exceed the remaining bytes.
    int count() throws RecordingException {
        long n = number();
        if (n < 0 || n > remaining()) {
            throw invalid("a list is longer than the remaining data");
        }
        return (int) n;
    }

    int intNumber() throws RecordingException {
        long n = number();
        if (n < 0 || n > Integer.MAX_VALUE) {
            throw invalid("a number is too large");
        }
        return (int) n;
    }

    int fixed32() throws RecordingException {
        requireBytes(Integer.BYTES);
        int n = 0;
        for (int i = 0; i < Integer.BYTES; i++) {
            n |= (array[offset++] & 0xff) << Byte.SIZE * i;
        }
        return n;
    }

    byte[] bytes() throws RecordingException {
        return raw(count());
    }

    byte[] raw(int length) throws RecordingException {
        requireBytes(length);
        offset += length;
        return Arrays.copyOfRange(array, offset - length, offset);
    }

    /// A reader for the next `length` bytes.
    ByteReader slice(int length) throws RecordingException {
        requireBytes(length);
        offset += length;
        return new ByteReader(array, offset - length, offset);
    }

    String text() throws RecordingException {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    <E extends Enum<E>> E constant(E[] constants) throws RecordingException {
        int n = readByte();
        if (n >= constants.length) {
            throw invalid("unknown enum value; the recording may be from a newer version");
        }
        return constants[n];
    }

    Message message() throws RecordingException {
        int length = count();
        requireBytes(length);
        try {
            Message m = Codec.decodeMessage(array, offset, length);
            offset += length;
            return m;
        } catch (CodecException e) {
            throw invalid(e.getMessage());
        }
    }

    Entry entry() throws RecordingException {
        EntryType type = constant(ENTRY_TYPES);
        return new Entry(number(), number(), type, bytes());
    }

    interface ItemReader<T> {
        T read() throws RecordingException;
    }

    <T> List<T> list(ItemReader<T> item) throws RecordingException {
        int count = count();
        List<T> list = new ArrayList<>(Math.min(count, 1024));
        for (int i = 0; i < count; i++) {
            list.add(item.read());
        }
        return list;
    }
}
