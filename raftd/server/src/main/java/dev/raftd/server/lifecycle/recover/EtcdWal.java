package dev.raftd.server.lifecycle.recover;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.raftd.server.base.disk.Disk;
import dev.raftd.server.base.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Reads just enough of etcd's write-ahead log to find out whether the member's database file is complete. etcd acknowledges a write once
/// it is in the log, and saves the database up to 100 ms later.
///
///     file     SEQUENCE-FIRSTINDEX.wal: frames, then zeros
///     frame    length(7) padding(1), little-endian; a record; padding to 8 bytes
///     record   1: type (1 metadata, 2 entry)  3: data
///     entry    1: type  3: index  4: request
///     request  4: put  5: delete  6: transaction  100: header  1000 and above: calls on users and roles
public final class EtcdWal {
    private static final Pattern NAME = Pattern.compile("[0-9a-f]{16}-[0-9a-f]{16}\\.wal");
    private static final int METADATA = 1;
    private static final int ENTRY = 2;
    /// The fields of the requests that change keys, enable or disable authentication, change users, and change roles.
    private static final List<Integer> CHANGES = List.of(4, 5, 6, 1000, 1011, 1100, 1101, 1103, 1104, 1105, 1200, 1201, 1203, 1204);

    /// Receives the records in order. Returns whether to continue.
    private interface RecordVisitor {
        boolean visit(long type, ByteString data) throws InvalidProtocolBufferException;
    }

    private final Disk directory;
    private final List<String> files;

    public EtcdWal(Disk directory) throws IOException {
        this.directory = directory;
        files = directory.list().stream().map(Disk.FileSize::name).filter(EtcdWal::isFileName).toList();
    }

    public static boolean isFileName(String name) {
        return NAME.matcher(name).matches();
    }

    /// Whether etcd is running on this log. It keeps the newest file locked.
    public boolean isInUse() throws IOException {
        if (files.isEmpty()) {
            return false;
        }
        try (Closeable lock = directory.lock(files.getLast())) {
            return lock == null;
        }
    }

    /// etcd's id of the member, 0 if it is unknown.
    public long memberId() throws IOException {
        long[] id = {0};
        if (!files.isEmpty()) {
            visit(files.getLast(), (type, data) -> {
                id[0] = type == METADATA ? number(UnknownFieldSet.parseFrom(data), 1) : 0;
                return type != METADATA;
            });
        }
        return id[0];
    }

    /// The number of puts, deletes, transactions and changes of users or roles after the index.
    int writesAfter(long index) throws IOException {
        NavigableSet<Long> writes = new TreeSet<>();
        for (int i = 0; i < files.size(); i++) {
            boolean isCovered = i + 1 < files.size() && Long.parseUnsignedLong(files.get(i + 1).substring(17, 33), 16) <= index;
            if (!isCovered) {
                visit(files.get(i), (type, data) -> {
                    if (type == ENTRY) {
                        add(UnknownFieldSet.parseFrom(data), index, writes);
                    }
                    return true;
                });
            }
        }
        return writes.size();
    }

    private static void add(UnknownFieldSet entry, long after, NavigableSet<Long> writes) throws InvalidProtocolBufferException {
        long index = number(entry, 3);
        // an entry replaces those that an earlier leader wrote from its index on
        writes.tailSet(index).clear();
        if (index > after && number(entry, 1) == 0) {
            UnknownFieldSet request = UnknownFieldSet.parseFrom(bytes(entry, 4));
            if (request.hasField(100) && CHANGES.stream().anyMatch(request::hasField)) {
                writes.add(index);
            }
        }
    }

    private void visit(String name, RecordVisitor visitor) throws IOException {
        try (DiskFile file = directory.open(name, Disk.OpenMode.READ)) {
            long size = file.size();
            for (long at = 0; at + Long.BYTES <= size;) {
                long frame = ByteBuffer.wrap(EtcdBackup.read(file, at, Long.BYTES)).order(ByteOrder.LITTLE_ENDIAN).getLong();
                long length = frame & 0x00ff_ffff_ffff_ffffL;
                if (length == 0 || length > Math.min(size - at - Long.BYTES, Integer.MAX_VALUE)) {
                    return;
                }
                UnknownFieldSet fields = UnknownFieldSet.parseFrom(EtcdBackup.read(file, at + Long.BYTES, (int) length));
                if (!visitor.visit(number(fields, 1), bytes(fields, 3))) {
                    return;
                }
                at += Long.BYTES + length + (frame < 0 ? (frame >>> 56) & 7 : 0);
            }
        } catch (InvalidProtocolBufferException e) {
            // a crash left the last record incomplete, so it was never acknowledged
        }
    }

    static long number(UnknownFieldSet fields, int field) {
        List<Long> values = fields.getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.getLast();
    }

    static ByteString bytes(UnknownFieldSet fields, int field) {
        List<ByteString> values = fields.getField(field).getLengthDelimitedList();
        return values.isEmpty() ? ByteString.EMPTY : values.getLast();
    }
}
