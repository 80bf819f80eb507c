package dev.raftd.backup;

import java.util.Arrays;

/// Extracts the revision and the number of keys, users and roles from a stream of store content, without buffering it.
///
///     content = record*
///     record  = length (varint), kind (1 byte), fields
///     kind 1  = header: format (1 byte), revision (varint), applied index (varint)
///     kind 2  = row: table (1 byte), id, value; table 13 has the users, table 14 the roles
///     kind 3  = one key; kind 2 in format 2
public final class StoreTally {
    private static final int HEADER_RECORD = 1;
    private static final int ROW_RECORD = 2;
    private static final int USERS_TABLE = 13;
    private static final int ROLES_TABLE = 14;
    private static final int KEY_RECORD = 3;
    /// The snapshot format of level 1.
    private static final int OLDEST_FORMAT = 2;
    private static final int OLDEST_KEY_RECORD = 2;
    private static final int NEWEST_FORMAT = 10;
    private static final int HEADER_BYTES_MAX = 32;

    private final byte[] header = new byte[HEADER_BYTES_MAX];
    private int headerBytes;
    private boolean inHeader;
    private long length;
    private int lengthBits;
    /// Remaining bytes of the current record; -1 while its length is being read.
    private long remainingBytes = -1;
    private boolean expectsKind;
    private boolean expectsTable;
    private long keys;
    private long users;
    private long roles;

    /// Processes the next piece of the content.
    public void add(byte[] content) {
        for (int at = 0; at < content.length;) {
            if (remainingBytes < 0) {
                readLengthByte(content[at++]);
            } else if (expectsKind) {
                readKind(content[at++]);
            } else {
                at += readFields(content, at);
            }
        }
    }

    private void readLengthByte(byte b) {
        length |= (long) (b & 0x7f) << lengthBits;
        lengthBits += 7;
        if (b >= 0 || lengthBits > 56) {
            remainingBytes = length;
            expectsKind = length > 0;
            length = 0;
            lengthBits = 0;
            endRecordIfComplete();
        }
    }

    private void readKind(byte kind) {
        expectsKind = false;
        expectsTable = kind == ROW_RECORD && format() != OLDEST_FORMAT;
        inHeader = kind == HEADER_RECORD && headerBytes == 0;
        keys += kind == (format() == OLDEST_FORMAT ? OLDEST_KEY_RECORD : KEY_RECORD) ? 1 : 0;
        remainingBytes--;
        endRecordIfComplete();
    }

    private int readFields(byte[] content, int at) {
        int part = (int) Math.min(remainingBytes, content.length - at);
        if (expectsTable) {
            expectsTable = false;
            users += content[at] == USERS_TABLE ? 1 : 0;
            roles += content[at] == ROLES_TABLE ? 1 : 0;
        }
        if (inHeader) {
            int kept = Math.min(part, HEADER_BYTES_MAX - headerBytes);
            System.arraycopy(content, at, header, headerBytes, kept);
            headerBytes += kept;
        }
        remainingBytes -= part;
        endRecordIfComplete();
        return part;
    }

    private void endRecordIfComplete() {
        if (remainingBytes == 0) {
            remainingBytes = -1;
        }
    }

    private int format() {
        return header[0] & 0xff;
    }

    /// Checks that the numbers of this tally can be trusted. Call it after the last piece.
    ///
    /// @throws BackupException if a newer version wrote the content
    public void requireKnownFormat() throws BackupException {
        if (format() > NEWEST_FORMAT) {
            throw new BackupException(BackupException.BackupFault.NEWER_FORMAT, 0,
                    "its store has format " + format() + ", but this program supports formats up to " + NEWEST_FORMAT);
        }
    }

    /// Number of keys so far.
    public long keys() {
        return keys;
    }

    /// Number of users so far.
    public long users() {
        return users;
    }

    /// Number of roles so far.
    public long roles() {
        return roles;
    }

    /// The store's revision, 0 if there was no header record.
    public long revision() {
        return headerField(0);
    }

    /// The index of the last applied entry, 0 if there was no header record.
    public long appliedIndex() {
        return headerField(1);
    }

    /// The header's varint at this position, counting from 0 after the format byte.
    private long headerField(int position) {
        byte[] fields = Arrays.copyOf(header, headerBytes);
        int at = 1;
        long value = 0;
        for (int i = 0; i <= position; i++) {
            value = 0;
            int bits = 0;
            boolean more = true;
            for (; more && at < fields.length; at++, bits += 7) {
                value |= (long) (fields[at] & 0x7f) << bits;
                more = fields[at] < 0;
            }
        }
        return value;
    }
}
