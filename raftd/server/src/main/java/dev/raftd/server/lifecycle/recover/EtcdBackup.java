package dev.raftd.server.lifecycle.recover;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import dev.raftd.api.Bytes;
import dev.raftd.api.KeyValue;
import dev.raftd.server.base.disk.DiskFile;
import dev.raftd.server.lifecycle.bolt.BoltException;
import dev.raftd.server.lifecycle.bolt.BoltReader;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.KvStore;
import dev.raftd.server.store.kv.StoreImport;
import dev.raftd.server.store.log.SourceFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/// Reads an etcd backup: a file written by `etcdctl snapshot save`, or `member/snap/db` of a stopped member.
///
/// @param store        keys with their history, leases, users and roles
/// @param appliedIndex index of the last entry of etcd's log that the file contains
record EtcdBackup(KvStore store, long appliedIndex) {
    private static final int BLOCK_BYTES = 512;
    private static final int HASH_BYTES = 32;
    private static final int REVISION_BYTES = 17;
    private static final int PIECE_BYTES = 1 << 20;

    static final class IndexTooLargeException extends IOException {
        private static final long serialVersionUID = 1L;
    }

    /// The store reads its large values from the file, which must stay open.
    ///
    /// @throws BoltException if the file is not an etcd database, or is damaged
    static EtcdBackup read(DiskFile file, String path) throws IOException {
        return read(file, path, false, _ -> false);
    }

    /// @param isCopy leaves out what is wrong for a copy: the remaining time of leases, which it does not see renewed, and the right to
    ///               continue the source's archive
    /// @throws IndexTooLargeException as soon as `isTooLarge` holds for the versions so far
    static EtcdBackup read(DiskFile file, String path, boolean isCopy, Predicate<StoreImport> isTooLarge) throws IOException {
        BoltReader database = new BoltReader(file::read, file.size());
        StoreImport store = new StoreImport(new SourceValues(SourceFile.plain(file, path)));
        Map<String, byte[]> meta = entries(database, "meta");
        try {
            database.visitPlaced("key", (revision, encoded, offset) -> {
                importVersion(revision, encoded, offset, store);
                if (isTooLarge.test(store)) {
                    throw new IndexTooLargeException();
                }
            });
            // raftd lists no members, and also writes an empty record that its own hash does not cover
            if (entries(database, "members").isEmpty()) {
                store.bumpRecord(number(meta, StoreImport.BUMP_RECORD_KEY));
            }
            database.visit("lease", (id, encoded) -> importLease(encoded, !isCopy, store));
            store.auth(EtcdUsers.read(database));
            if (!isCopy) {
                store.descendFrom(Ancestry.decode(meta.getOrDefault(StoreImport.ANCESTRY_KEY, Ancestry.NONE.encode())));
            }
            // etcd deletes old versions between scheduling a compaction and finishing it
            long compacted = Math.max(number(meta, "finishedCompactRev"), number(meta, "scheduledCompactRev"));
            return new EtcdBackup(store.finish(compacted), number(meta, "consistent_index"));
        } catch (InvalidProtocolBufferException e) {
            throw new BoltException("a key or a lease cannot be decoded");
        } catch (IllegalArgumentException e) {
            throw new BoltException("its versions contradict each other: " + e.getMessage());
        }
    }

    static Map<String, byte[]> entries(BoltReader database, String bucket) throws IOException {
        Map<String, byte[]> entries = new HashMap<>();
        database.visit(bucket, (name, value) -> entries.put(new String(name, StandardCharsets.US_ASCII), value));
        return entries;
    }

    static long number(Map<String, byte[]> meta, String name) throws BoltException {
        byte[] value = meta.getOrDefault(name, new byte[Long.BYTES]);
        if (value.length < Long.BYTES) {
            throw new BoltException(name + " has " + value.length + " bytes");
        }
        return ByteBuffer.wrap(value).getLong();
    }

    /// Whether the file consists of whole pages, like a member's database. `etcdctl` appends a hash to them.
    static boolean hasNoHash(DiskFile file) throws IOException {
        return file.size() % BLOCK_BYTES == 0;
    }

    /// Verifies the SHA-256 at the end of the file.
    static void verifyHash(DiskFile file) throws IOException {
        long size = file.size() - HASH_BYTES;
        if (size % BLOCK_BYTES != 0) {
            throw new BoltException("its " + file.size() + " bytes are not whole pages and a SHA-256, so it was truncated or extended");
        }
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
        for (long at = 0; at < size; at += PIECE_BYTES) {
            digest.update(read(file, at, (int) Math.min(PIECE_BYTES, size - at)));
        }
        if (!Arrays.equals(digest.digest(), read(file, size, HASH_BYTES))) {
            throw new BoltException("its SHA-256 does not match its content");
        }
    }

    static byte[] read(DiskFile file, long offset, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(bytes);
        while (buffer.hasRemaining()) {
            if (file.read(buffer, offset + buffer.position()) < 0) {
                throw new BoltException("the file is truncated");
            }
        }
        return buffer.array();
    }

    /// Imports one version. Its bbolt key is the revision: main(8) `_` sub(8), followed by `t` for a tombstone.
    private static void importVersion(byte[] revision, byte[] encoded, long offset, StoreImport store) throws IOException {
        if (revision.length < REVISION_BYTES) {
            throw new BoltException("a revision has " + revision.length + " bytes");
        }
        ByteBuffer numbers = ByteBuffer.wrap(revision);
        long main = numbers.getLong(0);
        int sub = (int) numbers.getLong(9);
        DecodedVersion decoded = decode(encoded);
        KeyValue kv = decoded.kv;
        if (kv.key().size() == 0) {
            // written by 'etcdutl snapshot restore --bump-revision'
            store.reach(main);
            store.bumpRecord(main);
        } else if (revision.length > REVISION_BYTES) {
            store.delete(kv.key(), main, sub);
        } else if (kv.version() < 1) {
            throw new BoltException("revision " + main + " is version " + kv.version() + " of a key");
        } else {
            store.put(kv, sub, SourceValues.FIRST, offset + decoded.valueOffset);
        }
    }

    /// @param valueOffset the position of the value in the encoded version
    private record DecodedVersion(KeyValue kv, int valueOffset) {}

    private static DecodedVersion decode(byte[] encoded) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        Bytes key = Bytes.EMPTY;
        Bytes value = Bytes.EMPTY;
        int valueOffset = 0;
        long[] numbers = new long[7];
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int field = WireFormat.getTagFieldNumber(tag);
            switch (field) {
                case 1 -> key = Bytes.of(in.readByteArray());
                case 5 -> {
                    value = Bytes.of(in.readByteArray());
                    valueOffset = in.getTotalBytesRead() - value.size();
                }
                case 2, 3, 4, 6 -> numbers[field] = in.readInt64();
                default -> in.skipField(tag);
            }
        }
        return new DecodedVersion(new KeyValue(key, value, numbers[2], numbers[3], numbers[4], numbers[6]), valueOffset);
    }

    private static void importLease(byte[] encoded, boolean keepsCheckpoint, StoreImport store) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        long id = 0;
        long ttlSeconds = 0;
        long remainingSeconds = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case 1 -> id = in.readInt64();
                case 2 -> ttlSeconds = in.readInt64();
                case 3 -> remainingSeconds = in.readInt64();
                default -> in.skipField(tag);
            }
        }
        store.lease(id, ttlSeconds, keepsCheckpoint ? remainingSeconds : 0);
    }
}
