package dev.raftd.recording;

import dev.raftd.raft.StateType;
import dev.raftd.raftpb.EntryType;
import dev.raftd.raftpb.MessageType;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Reads two [ReadyCodec] encodings side by side and finds the first field that differs.
final class ReadyDifference {
    private static final MessageType[] MESSAGE_TYPES = MessageType.values();

    private final ByteReader recorded;
    private final ByteReader replayed;

    private ReadyDifference(byte[] recorded, byte[] replayed) {
        this.recorded = new ByteReader(recorded);
        this.replayed = new ByteReader(replayed);
    }

    /// Carries the description of the difference out of the nested readers.
    private static final class DifferenceException extends Exception {
        private static final long serialVersionUID = 1;

        DifferenceException(String field, String recorded, String replayed) {
            super(field + ": recorded " + recorded + ", replayed " + replayed, null, false, false);
        }
    }

    /// A description such as `messages[2] MsgApp to 3: commit: recorded 17, replayed 18`; null if there is no difference.
    static @Nullable String first(byte[] recorded, byte[] replayed) {
        if (Arrays.equals(recorded, replayed)) {
            return null;
        }
        try {
            new ReadyDifference(recorded, replayed).ready();
        } catch (DifferenceException e) {
            return e.getMessage();
        } catch (RecordingException e) {
            return "the recorded Ready cannot be read: " + e.getMessage();
        }
        return "the Readys have different lengths";
    }

    private void ready() throws DifferenceException, RecordingException {
        int flags = requireEqual("softState, mustSync", recorded.readByte(), replayed.readByte());
        if ((flags & 1) != 0) {
            number("softState.lead");
            requireEqual("softState.state", StateType.values()[recorded.readByte() % 4], StateType.values()[replayed.readByte() % 4]);
        }
        number("hardState.term");
        number("hardState.vote");
        number("hardState.commit");
        long reads = number("readStates.size");
        for (int i = 0; i < reads; i++) {
            number("readStates[" + i + "].index");
            bytes("readStates[" + i + "].requestContext");
        }
        snapshot("snapshot");
        entries("entries");
        entries("committedEntries");
        messages("messages");
    }

    private void messages(String name) throws DifferenceException, RecordingException {
        long count = number(name + ".size");
        for (int i = 0; i < count; i++) {
            message(name + "[" + i + "]");
        }
    }

    private void message(String name) throws DifferenceException, RecordingException {
        MessageType type = requireEqual(name + ".type", MESSAGE_TYPES[recorded.readByte() % MESSAGE_TYPES.length],
                MESSAGE_TYPES[replayed.readByte() % MESSAGE_TYPES.length]);
        long to = number(name + " " + type + " to");
        String prefix = name + " " + type + " to " + Long.toUnsignedString(to) + ": ";
        number(prefix + "from");
        number(prefix + "term");
        number(prefix + "logTerm");
        number(prefix + "index");
        entries(prefix + "entries");
        number(prefix + "commit");
        snapshot(prefix + "snapshot");
        requireEqual(prefix + "reject", recorded.flag(), replayed.flag());
        number(prefix + "rejectHint");
        bytes(prefix + "context");
        number(prefix + "vote");
        messages(prefix + "responses");
    }

    private void entries(String name) throws DifferenceException, RecordingException {
        number(name + " (list position)");
        if (isNewList()) {
            long count = number(name + ".size");
            for (int i = 0; i < count; i++) {
                entry(name + "[" + i + "]");
            }
        }
    }

    /// Number of entry lists seen in full so far.
    private long listCount;
    /// The last number that was read. [#isNewList] uses it as the position of the list.
    private long lastNumber;

    /// Whether the last list was written in full rather than as a reference.
    private boolean isNewList() {
        boolean isNew = lastNumber > listCount;
        listCount = Math.max(listCount, lastNumber);
        return isNew;
    }

    private void entry(String name) throws DifferenceException, RecordingException {
        requireEqual(name + ".type", EntryType.values()[recorded.readByte() % 3], EntryType.values()[replayed.readByte() % 3]);
        number(name + ".term");
        number(name + ".index");
        number(name + ".data.length");
        requireEqual(name + ".data", describeChecksum(recorded.fixed32()), describeChecksum(replayed.fixed32()));
    }

    private static String describeChecksum(int checksum) {
        return String.format(Locale.ROOT, "with CRC32C %08x", checksum);
    }

    private void snapshot(String name) throws DifferenceException, RecordingException {
        if (requireEqual(name + " is present", recorded.flag(), replayed.flag())) {
            bytes(name);
        }
    }

    private long number(String name) throws DifferenceException, RecordingException {
        lastNumber = Long.parseUnsignedLong(
                requireEqual(name, Long.toUnsignedString(recorded.number()), Long.toUnsignedString(replayed.number())));
        return lastNumber;
    }

    private void bytes(String name) throws DifferenceException, RecordingException {
        byte[] a = recorded.bytes();
        byte[] b = replayed.bytes();
        if (!Arrays.equals(a, b)) {
            throw new DifferenceException(name, a.length + " bytes", b.length + " different bytes");
        }
    }

    private static <T> T requireEqual(String name, T a, T b) throws DifferenceException {
        if (!a.equals(b)) {
            throw new DifferenceException(name, a.toString(), b.toString());
        }
        return a;
    }
}
