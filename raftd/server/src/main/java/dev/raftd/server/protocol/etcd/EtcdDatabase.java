package dev.raftd.server.protocol.etcd;

import com.google.protobuf.ByteString;
import dev.raftd.api.Bytes;
import dev.raftd.server.lifecycle.bolt.BoltWriter;
import dev.raftd.server.store.kv.Ancestry;
import dev.raftd.server.store.kv.Ancestry.StorePoint;
import dev.raftd.server.store.kv.AuthRole;
import dev.raftd.server.store.kv.AuthState;
import dev.raftd.server.store.kv.AuthUser;
import dev.raftd.server.store.kv.KeyPermission;
import dev.raftd.server.store.kv.KeyRange;
import dev.raftd.server.store.kv.Lease;
import dev.raftd.server.store.kv.LeaseCheckpoints;
import dev.raftd.server.store.kv.StoreImport;
import dev.raftd.server.store.kv.StoreView;
import dev.raftd.server.store.mvcc.KeyVersion;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The store as etcd's database file, for `etcdctl snapshot save`. etcd can restore it, and so can raftd.
///
///     key     revision   key-value           every version that is not compacted
///             revision   empty               the store's revision if a restore advanced it beyond all versions, as etcdutl writes it;
///                                            also the store's bump record
///     lease   id(8)      ID, TTL and the remaining TTL of its checkpoint
///     meta    name       the compacted revision and the applied index
///
/// The buckets `auth`, `authRoles` and `authUsers` hold whether authentication is enabled, the auth revision, and one message for each name.
public final class EtcdDatabase {
    private static final int CHUNK_BYTES = 64 << 10;

    private record BucketItem(byte[] key, byte[] value) {}

    private EtcdDatabase() {}

    /// The view must stay open until the last page is written.
    public static BoltWriter of(StoreView view) {
        BoltWriter file = new BoltWriter();
        // etcd expects all of its buckets
        file.add("alarm", new BucketItems(List.of()));
        AuthState auth = view.auth();
        file.add("auth", new BucketItems(settings(auth)));
        file.add("authRoles", new BucketItems(auth.roles().values().stream().map(EtcdDatabase::item).toList()));
        file.add("authUsers", new BucketItems(auth.users().values().stream().map(EtcdDatabase::item).toList()));
        file.add("cluster", new BucketItems(List.of()));
        file.add("key", VersionEntries.of(versions(view), view.bumpRecord(), view.revision()));
        LeaseCheckpoints checkpoints = view.leaseCheckpoints();
        file.add("lease", new BucketItems(view.leases().stream().map(lease -> item(lease, checkpoints)).toList()));
        file.add("members", new BucketItems(List.of()));
        file.add("members_removed", new BucketItems(List.of()));
        file.add("meta", new BucketItems(meta(view)));
        file.finish();
        return file;
    }

    /// Sends the pages in chunks, and then the SHA-256 that etcd's tools verify.
    ///
    /// @param pace   called before each chunk is copied, because a large value makes a large page
    /// @param chunks also receives the size of the pages that follow
    public static void send(BoltWriter file, Runnable pace, ObjLongConsumer<byte[]> chunks) {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
        for (long remaining = file.sizeBytes(); remaining > 0;) {
            pace.run();
            ByteArrayOutputStream pages = new ByteArrayOutputStream(2 * CHUNK_BYTES);
            for (byte[] page = file.next(); page != null; page = pages.size() < CHUNK_BYTES ? file.next() : null) {
                pages.writeBytes(page);
            }
            byte[] chunk = pages.toByteArray();
            digest.update(chunk);
            remaining -= chunk.length;
            chunks.accept(chunk, remaining);
        }
        chunks.accept(digest.digest(), 0);
    }

    private static List<KeyVersion> versions(StoreView view) {
        List<KeyVersion> versions = new ArrayList<>();
        view.versions(KeyRange.ALL, versions::add);
        versions.sort(HashKv.BY_REVISION);
        return versions;
    }

    private static BucketItem item(Lease lease, LeaseCheckpoints checkpoints) {
        return new BucketItem(number(lease.id()),
                EtcdApi.StoredLease.newBuilder().setID(lease.id()).setTTL(lease.ttlSeconds())
                        .setRemainingTTL(checkpoints.remainingSeconds(lease))
                        .build().toByteArray());
    }

    private static List<BucketItem> settings(AuthState auth) {
        if (!auth.isEnabled() && auth.revision() == AuthState.EMPTY.revision()) {
            return List.of();
        }
        return List.of(new BucketItem(ascii("authEnabled"), new byte[]{(byte) (auth.isEnabled() ? 1 : 0)}),
                new BucketItem(ascii("authRevision"), number(auth.revision())));
    }

    private static BucketItem item(AuthUser user) {
        return new BucketItem(Bytes.utf8(user.name()).array(),
                EtcdApi.StoredUser.newBuilder().setName(user.name()).setPassword(ByteString.copyFrom(user.password().bytes().array()))
                        .addAllRoles(user.roles()).setOptions(EtcdApi.UserAddOptions.newBuilder().setNoPassword(user.noPassword())).build()
                        .toByteArray());
    }

    private static BucketItem item(AuthRole role) {
        EtcdApi.StoredRole.Builder stored = EtcdApi.StoredRole.newBuilder().setName(role.name());
        for (KeyPermission permission : role.permissions()) {
            stored.addKeyPermissionBuilder().setPermTypeValue(permission.type().number())
                    .setKey(ByteString.copyFrom(permission.key().array())).setRangeEnd(ByteString.copyFrom(permission.rangeEnd().array()));
        }
        return new BucketItem(Bytes.utf8(role.name()).array(), stored.build().toByteArray());
    }

    private static List<BucketItem> meta(StoreView view) {
        List<BucketItem> meta = new ArrayList<>();
        meta.add(new BucketItem(ascii("consistent_index"), number(view.appliedIndex())));
        if (view.compactedRevision() > 0) {
            byte[] revision = HashKv.storedKey(view.compactedRevision());
            meta.add(new BucketItem(ascii("finishedCompactRev"), revision));
            meta.add(new BucketItem(ascii("scheduledCompactRev"), revision));
        }
        Ancestry ancestry = view.ancestry().inheritedAt(new StorePoint(view.appliedIndex(), view.revision()));
        if (!ancestry.equals(Ancestry.NONE)) {
            meta.add(new BucketItem(ascii(StoreImport.ANCESTRY_KEY), ancestry.encode()));
        }
        if (view.bumpRecord() != 0) {
            meta.add(new BucketItem(ascii(StoreImport.BUMP_RECORD_KEY), number(view.bumpRecord())));
        }
        meta.sort(Comparator.comparing(BucketItem::key, Arrays::compareUnsigned));
        return meta;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static byte[] number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private record BucketItems(List<BucketItem> items) implements BoltWriter.BucketEntries {
        @Override
        public int count() {
            return items.size();
        }

        @Override
        public byte[] key(int index) {
            return items.get(index).key;
        }

        @Override
        public int valueSize(int index) {
            return items.get(index).value.length;
        }

        @Override
        public byte[] value(int index) {
            return items.get(index).value;
        }
    }

    /// Encodes each version only when it is written, because encoding them all would take as much memory as the store.
    ///
    /// @param records      null stands for an empty record
    /// @param emptyRecords their revisions, by position
    private record VersionEntries(List<@Nullable KeyVersion> records, Map<Integer, Long> emptyRecords) implements BoltWriter.BucketEntries {
        static VersionEntries of(List<KeyVersion> versions, long bumpRecord, long revision) {
            List<@Nullable KeyVersion> records = new ArrayList<>(versions);
            Map<Integer, Long> emptyRecords = new TreeMap<>();
            if (bumpRecord != 0) {
                int position = HashKv.countBefore(versions, bumpRecord);
                records.add(position, null);
                emptyRecords.put(position, bumpRecord);
            }
            if (revision > Math.max(bumpRecord, versions.isEmpty() ? 1 : versions.getLast().modRevision())) {
                emptyRecords.put(records.size(), revision);
                records.add(null);
            }
            return new VersionEntries(records, emptyRecords);
        }

        @Override
        public int count() {
            return records.size();
        }

        @Override
        public byte[] key(int index) {
            KeyVersion version = records.get(index);
            return version == null ? HashKv.storedKey(Objects.requireNonNull(emptyRecords.get(index))) : HashKv.storedKey(version);
        }

        @Override
        public int valueSize(int index) {
            KeyVersion version = records.get(index);
            if (version == null) {
                return 0;
            }
            return (version.isOnDisk() ? Messages.keyValueToMeasure(version, true) : HashKv.storedValue(version)).getSerializedSize();
        }

        @Override
        public byte[] value(int index) {
            KeyVersion version = records.get(index);
            return version == null ? new byte[0] : HashKv.storedValue(version).toByteArray();
        }
    }
}
