package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.Evaluation.StoreChange;
import dev.raftd.server.store.mvcc.KeyVersion;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.View;
import dev.raftd.server.store.mvcc.View.TableRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Leases and the keys attached to them, as rows.
///
///     LEASES      id(8)       ttlSeconds(8) grantIndex(8)
///     LEASE_KEYS  id(8) key   empty
final class LeaseTable {
    private LeaseTable() {}

    private static Bytes id(long lease, Bytes key) {
        return Bytes.of(ByteBuffer.allocate(Long.BYTES + key.size()).putLong(lease).put(key.array()).array());
    }

    static boolean exists(View view, long lease) {
        return view.row(SystemTable.LEASES, Contents.id(lease)) != null;
    }

    static @Nullable Lease get(View view, long lease) {
        Bytes row = view.row(SystemTable.LEASES, Contents.id(lease));
        return row == null ? null : lease(lease, row);
    }

    static @Nullable Lease get(Contents contents, long lease) {
        Bytes row = contents.row(SystemTable.LEASES, Contents.id(lease));
        return row == null ? null : lease(lease, row);
    }

    static List<Lease> all(View view) {
        List<Lease> all = new ArrayList<>();
        view.rows(SystemTable.LEASES, Bytes.EMPTY, row -> all.add(lease(Contents.number(row.id()), row.row())));
        return all;
    }

    static long count(View view) {
        long[] count = {0};
        view.rows(SystemTable.LEASES, Bytes.EMPTY, _ -> {
            count[0]++;
            return true;
        });
        return count[0];
    }

    static long countWithKeys(View view) {
        long[] count = {0};
        // no lease has the id 0
        long[] previous = {0};
        view.rows(SystemTable.LEASE_KEYS, Bytes.EMPTY, row -> {
            long lease = ByteBuffer.wrap(row.id().array()).getLong();
            count[0] += lease == previous[0] ? 0 : 1;
            previous[0] = lease;
            return true;
        });
        return count[0];
    }

    private static Lease lease(long id, Bytes row) {
        ByteBuffer fields = ByteBuffer.wrap(row.array());
        return new Lease(id, fields.getLong(), fields.getLong());
    }

    /// The keys attached to a lease, sorted.
    static List<Bytes> keys(View view, long lease) {
        List<Bytes> keys = new ArrayList<>();
        view.rows(SystemTable.LEASE_KEYS, Contents.id(lease), row -> keys.add(key(row)));
        return keys;
    }

    static boolean hasKeys(View view, long lease) {
        return firstKey(view, lease, Bytes.EMPTY) != null;
    }

    /// Whether every key of the lease is in one of the user's ranges. Reads at most one key for each of these ranges, and one more.
    static boolean allKeysIn(View view, long lease, PermissionIndex granted, AuthUser user) {
        Bytes key = firstKey(view, lease, Bytes.EMPTY);
        while (key != null) {
            KeyRange range = granted.containing(user, key);
            if (range == null) {
                return false;
            }
            key = range.to().isEmpty() ? null : firstKey(view, lease, range.to());
        }
        return true;
    }

    /// The lowest key of the lease that is not below `from`; null if there is none.
    private static @Nullable Bytes firstKey(View view, long lease, Bytes from) {
        List<Bytes> found = new ArrayList<>(1);
        view.rows(SystemTable.LEASE_KEYS, Contents.id(lease), id(lease, from), row -> {
            found.add(key(row));
            return false;
        });
        return found.isEmpty() ? null : found.getFirst();
    }

    private static Bytes key(TableRow row) {
        return Bytes.of(Arrays.copyOfRange(row.id().array(), Long.BYTES, row.id().size()));
    }

    static TableRow row(Lease lease) {
        byte[] row = ByteBuffer.allocate(2 * Long.BYTES).putLong(lease.ttlSeconds()).putLong(lease.grantIndex()).array();
        return new TableRow(Contents.id(lease.id()), Bytes.of(row));
    }

    static void grant(Contents contents, Lease lease) {
        TableRow row = row(lease);
        contents.set(SystemTable.LEASES, row.id(), row.row());
    }

    /// Removes a lease after its keys were deleted.
    static void remove(Contents contents, long lease) {
        contents.set(SystemTable.LEASES, Contents.id(lease), null);
        LeaseCheckpoints.remove(contents, lease);
    }

    /// Attaches the key of a version to the version's lease.
    static void attach(Contents contents, KeyVersion version) {
        contents.set(SystemTable.LEASE_KEYS, id(version.lease(), version.key()), Bytes.EMPTY);
    }

    /// The size of the row that [#update] adds for a change, 0 if it adds none.
    static int addedBytes(StoreChange change) {
        KeyVersion before = change.before();
        long to = change.after().lease();
        return to == 0 || before != null && before.lease() == to ? 0 : new TableRow(id(to, change.after().key()), Bytes.EMPTY).size();
    }

    /// Updates the rows after a key has changed. The key may have been attached to another lease before.
    static void update(Contents contents, StoreChange change) {
        KeyVersion before = change.before();
        long from = before == null ? 0 : before.lease();
        long to = change.after().lease();
        if (from != to) {
            Bytes key = change.after().key();
            if (from != 0) {
                contents.set(SystemTable.LEASE_KEYS, id(from, key), null);
            }
            if (to != 0) {
                contents.set(SystemTable.LEASE_KEYS, id(to, key), Bytes.EMPTY);
            }
        }
    }
}
