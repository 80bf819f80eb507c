package dev.raftd.recording;

import com.google.protobuf.CodedInputStream;
import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.CodecException;
import dev.raftd.raftpb.Entry;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.Message;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// Reads the output of a [ByteWriter]. Errors report the offset of the invalid input.
final class ByteReader {
    private static final EntryType[] ENTRY_TYPES = EntryType.values();

    private final byte[] array;
    private final CodedInputStream in;
    private final int from;
    private final int end;

    ByteReader(byte[] array, int from, int end) {
        this.array = array;
        this.in = CodedInputStream.newInstance(array, from, end - from);
        this.from = from;
        this.end = end;
    }

    ByteReader(byte[] array) {
        this(array, 0, array.length);
    }

    ByteReader copy() {
        return new ByteReader(array, offset(), end);
    }

    int offset() {
        return from + in.getTotalBytesRead();
    }

    int remaining() {
        return end - offset();
    }

    boolean atEnd() {
        return remaining() == 0;
    }

    RecordingException invalid(String message) {
        return new RecordingException(message, offset());
    }

    private <T> T read(Decoding<T> decoding) throws RecordingException {
        try {
            return decoding.read();
        } catch (IOException _) {
            throw invalid("a value is malformed or longer than the remaining data");
        }
    }

    int readByte() throws RecordingException {
        return Byte.toUnsignedInt(read(in::readRawByte));
    }

    boolean flag() throws RecordingException {
        int b = readByte();
        if (b > 1) {
            throw invalid("invalid boolean");
        }
        return b == 1;
    }

    long number() throws RecordingException {
        return read(in::readRawVarint64);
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
        return read(in::readFixed32);
    }

    byte[] bytes() throws RecordingException {
        return raw(count());
    }

    byte[] raw(int length) throws RecordingException {
        return read(() -> in.readRawBytes(length));
    }

    /// A reader for the next `length` bytes.
    ByteReader slice(int length) throws RecordingException {
        return read(() -> {
            in.skipRawBytes(length);
            return new ByteReader(array, offset() - length, offset());
        });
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
        try {
            return Codec.decodeMessage(bytes());
        } catch (CodecException e) {
            throw invalid(e.getMessage());
        }
    }

    Entry entry() throws RecordingException {
        EntryType type = constant(ENTRY_TYPES);
        return new Entry(number(), number(), type, bytes());
    }

    interface Decoding<T> {
        T read() throws IOException, RecordingException;
    }

    <T> List<T> list(Decoding<T> item) throws RecordingException {
        List<T> list = new ArrayList<>();
        for (int left = count(); left > 0; left--) {
            list.add(read(item));
        }
        return list;
    }
}
