package dev.raftd.server.etcd;

import com.google.protobuf.ByteString;
import dev.raftd.api.Bytes;
import dev.raftd.server.bolt.BoltWriter;
import dev.raftd.server.kv.Ancestry;
import dev.raftd.server.kv.Ancestry.StorePoint;
import dev.raftd.server.kv.AuthRole;
import dev.raftd.server.kv.AuthState;
import dev.raftd.server.kv.AuthUser;
import dev.raftd.server.kv.KeyPermission;
import dev.raftd.server.kv.KeyRange;
import dev.raftd.server.kv.Lease;
import dev.raftd.server.kv.LeaseCheckpoints;
import dev.raftd.server.kv.StoreImport;
import dev.raftd.server.kv.StoreView;
import dev.raftd.server.mvcc.KeyVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// The store as etcd's database file, for `etcdctl snapshot save`. etcd can restore it, and so can raftd.
///
///     key     revision   key-value           every version that is not compacted
///             revision   empty               the store's revision if a restore advanced it beyond all versions, as etcdutl writes it
///     lease   id(8)      ID, TTL and the remaining TTL of its checkpoint
///     meta    name       the compacted revision and the applied index
///
/// The buckets `auth`, `authRoles` and `authUsers` hold whether authentication is enabled, the auth revision, and one message for each name.
final class EtcdDatabase {
    private static final int REVISION_BYTES = 17;

    private record BucketItem(byte[] key, byte[] value) {}

    private EtcdDatabase() {}

    /// The view must stay open until the last page is written.
    static BoltWriter of(StoreView view) {
        BoltWriter file = new BoltWriter();
        // etcd expects all of its buckets
        file.add("alarm", new BucketItems(List.of()));
        AuthState auth = view.auth();
        file.add("auth", new BucketItems(settings(auth)));
        file.add("authRoles", new BucketItems(auth.roles().values().stream().map(EtcdDatabase::item).toList()));
        file.add("authUsers", new BucketItems(auth.users().values().stream().map(EtcdDatabase::item).toList()));
        file.add("cluster", new BucketItems(List.of()));
        file.add("key", VersionEntries.of(versions(view), view.revision()));
        LeaseCheckpoints checkpoints = view.leaseCheckpoints();
        file.add("lease", new BucketItems(view.leases().stream().map(lease -> item(lease, checkpoints)).toList()));
        file.add("members", new BucketItems(List.of()));
        file.add("members_removed", new BucketItems(List.of()));
        file.add("meta", new BucketItems(meta(view)));
        file.finish();
        return file;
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
            byte[] revision = revision(view.compactedRevision());
            meta.add(new BucketItem(ascii("finishedCompactRev"), revision));
            meta.add(new BucketItem(ascii("scheduledCompactRev"), revision));
        }
        Ancestry ancestry = view.ancestry().inheritedAt(new StorePoint(view.appliedIndex(), view.revision()));
        if (!ancestry.equals(Ancestry.NONE)) {
            meta.add(new BucketItem(ascii(StoreImport.ANCESTRY_KEY), ancestry.encode()));
            meta.sort(Comparator.comparing(BucketItem::key, Arrays::compareUnsigned));
        }
        return meta;
    }

    private static byte[] revision(long main) {
        return ByteBuffer.allocate(REVISION_BYTES).putLong(main).put((byte) '_').array();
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
    /// @param advanced the revision of an empty record after the versions, 0 for none
    private record VersionEntries(List<KeyVersion> versions, long advanced) implements BoltWriter.BucketEntries {
        static VersionEntries of(List<KeyVersion> versions, long revision) {
            return new VersionEntries(versions, revision > (versions.isEmpty() ? 1 : versions.getLast().modRevision()) ? revision : 0);
        }

        @Override
        public int count() {
            return versions.size() + (advanced == 0 ? 0 : 1);
        }

        @Override
        public byte[] key(int index) {
            return index == versions.size() ? revision(advanced) : HashKv.storedKey(versions.get(index));
        }

        @Override
        public int valueSize(int index) {
            if (index == versions.size()) {
                return 0;
            }
            KeyVersion version = versions.get(index);
            return (version.isOnDisk() ? Messages.keyValueToMeasure(version, true) : HashKv.storedValue(version)).getSerializedSize();
        }

        @Override
        public byte[] value(int index) {
            return index == versions.size() ? new byte[0] : HashKv.storedValue(versions.get(index)).toByteArray();
        }
    }
}
