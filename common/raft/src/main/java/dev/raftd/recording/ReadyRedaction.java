package dev.raftd.recording;

import dev.raftd.raftpb.Codec;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.MessageType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/// Copies an encoded Ready (see [ReadyCodec]), and gives each redacted entry the checksum of its zeroed data.
final class ReadyRedaction {
    private static final MessageType[] MESSAGE_TYPES = MessageType.values();
    private static final int SOFT_STATE = 1;
    private static final byte[] ZEROS = new byte[4096];

    private final ByteReader in;
    private final ByteWriter out;
    /// The entry lists read so far, redacted. The input refers to a repeated list by its position here, starting at 1.
    private final List<byte[]> inputLists = new ArrayList<>();
    /// The distinct lists written so far: lists that differ only in their data are equal once redacted.
    private final List<byte[]> outputLists = new ArrayList<>();

    private ReadyRedaction(ByteReader in, ByteWriter out) {
        this.in = in;
        this.out = out;
    }

    static void copy(ByteReader in, ByteWriter out) throws RecordingException {
        new ReadyRedaction(in, out).ready();
    }

    private void ready() throws RecordingException {
        int flags = copyByte();
        if ((flags & SOFT_STATE) != 0) {
            copyNumbers(1);
            copyByte();
        }
        copyNumbers(3); // term, vote, commit
        for (long reads = copyNumber(); reads > 0; reads--) {
            copyNumbers(1);
            out.bytes(in.bytes());
        }
        snapshot();
        entries(true);
        entries(true);
        messages(0);
    }

    private void messages(int depth) throws RecordingException {
        for (long count = copyNumber(); count > 0; count--) {
            message(depth);
        }
    }

    private void message(int depth) throws RecordingException {
        if (depth > Codec.RESPONSES_DEPTH_MAX) {
            throw in.invalid("responses are nested too deeply");
        }
        MessageType type = in.constant(MESSAGE_TYPES);
        out.put(type.ordinal());
        copyNumbers(5); // to, from, term, logTerm, index
        entries(RedactingWriter.mayContainKeys(type));
        copyNumbers(1);
        snapshot();
        copyByte();
        copyNumbers(1);
        out.bytes(in.bytes());
        copyNumbers(1);
        messages(depth + 1);
    }

    private void entries(boolean redact) throws RecordingException {
        int position = in.intNumber();
        if (position == 0) {
            out.put(0);
            return;
        }
        if (position > inputLists.size()) {
            inputLists.add(list(redact));
        }
        byte[] list = inputLists.get(Math.min(position, inputLists.size()) - 1);
        for (int i = 0; i < outputLists.size(); i++) {
            if (Arrays.equals(outputLists.get(i), list)) {
                out.number(i + 1);
                return;
            }
        }
        outputLists.add(list);
        out.number(outputLists.size());
        out.raw(list);
    }

    private byte[] list(boolean redact) throws RecordingException {
        ByteWriter list = new ByteWriter(64);
        int count = in.count();
        list.number(count);
        for (int i = 0; i < count; i++) {
            int type = in.readByte();
            list.put(type);
            list.number(in.number());
            list.number(in.number());
            int length = in.intNumber();
            list.number(length);
            int checksum = in.fixed32();
            list.fixed32(redact && type == EntryType.NORMAL.ordinal() && length > 0 ? checksumOfZeros(length) : checksum);
        }
        return list.toBytes();
    }

    /// The length comes from the file and may be damaged, so it must not size an array.
    private static int checksumOfZeros(int length) {
        CRC32C crc = new CRC32C();
        for (int left = length; left > 0; left -= ZEROS.length) {
            crc.update(ZEROS, 0, Math.min(left, ZEROS.length));
        }
        return (int) crc.getValue();
    }

    private void snapshot() throws RecordingException {
        boolean isPresent = in.flag();
        out.flag(isPresent);
        if (isPresent) {
            out.bytes(in.bytes());
        }
    }

    private int copyByte() throws RecordingException {
        int value = in.readByte();
        out.put(value);
        return value;
    }

    private long copyNumber() throws RecordingException {
        long value = in.number();
        out.number(value);
        return value;
    }

    private void copyNumbers(int count) throws RecordingException {
        for (int i = 0; i < count; i++) {
            copyNumber();
        }
    }
}
