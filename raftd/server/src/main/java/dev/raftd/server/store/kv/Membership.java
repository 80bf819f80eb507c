package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.View;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/// The members of the cluster with their URLs, and the ids of removed ones, which are never reused. Immutable.
///
///     MEMBERS   id(8)   role(1) roleMember(8) quotaBytes(8) clientUrlSize(4; -1: not announced) clientUrl
///                       nameSize(4) name peerUrl
///     REMOVED   id(8)   index(8)
///     INDEX_LIMITS   id(8)   bytes(8)
public final class Membership {
    private static final PlannedRole.PlanKind[] ROLES = PlannedRole.PlanKind.values();
    private static final int FIXED_BYTES = 1 + 2 * Long.BYTES + 2 * Integer.BYTES;

    private final TreePMap<Long, MemberInfo> members;
    private final TreePMap<Long, Long> removed;
    private final TreePMap<Long, Long> indexLimits;
    private final long quotaBytes;
    private final long indexBytesMax;

    private Membership(TreePMap<Long, MemberInfo> members, TreePMap<Long, Long> removed, TreePMap<Long, Long> indexLimits) {
        this.indexLimits = indexLimits;
        indexBytesMax = indexLimits.values().stream().mapToLong(Long::longValue).min().orElse(0);
        this.members = members;
        this.removed = removed;
        quotaBytes = members.values().stream().mapToLong(MemberInfo::quotaBytes).filter(quota -> quota > 0).min().orElse(0);
    }

    /// Reads the membership from the rows of a view.
    static Membership of(View view) {
        return new Membership(read(view, SystemTable.MEMBERS, Membership::decode),
                read(view, SystemTable.REMOVED, (_, row) -> Contents.number(row)),
                read(view, SystemTable.INDEX_LIMITS, (_, row) -> Contents.number(row)));
    }

    private static <T> TreePMap<Long, T> read(View view, SystemTable table, BiFunction<Long, Bytes, T> decoder) {
        SortedMap<Long, T> all = new TreeMap<>(Long::compareUnsigned);
        view.rows(table, Bytes.EMPTY, row -> {
            all.put(Contents.number(row.id()), decoder.apply(Contents.number(row.id()), row.row()));
            return true;
        });
        return TreePMap.fromSortedMap(all);
    }

    /// The members by id.
    public SortedMap<Long, MemberInfo> members() {
        return members;
    }

    /// The index of the entry that removed each member, by id.
    public SortedMap<Long, Long> removed() {
        return removed;
    }

    /// The lowest storage limit of all members; 0 for no limit.
    public long quotaBytes() {
        return quotaBytes;
    }

    /// The lowest limit on the index that a member has announced; 0 for no limit.
    public long indexBytesMax() {
        return indexBytesMax;
    }

    /// The limits on the index that members have announced, by id.
    public SortedMap<Long, Long> indexLimits() {
        return indexLimits;
    }

    /// @param bytes 0 for no limit
    Membership withIndexLimit(Contents contents, long id, long bytes) {
        contents.set(SystemTable.INDEX_LIMITS, Contents.id(id), bytes <= 0 ? null : Contents.id(bytes));
        return new Membership(members, removed, bytes <= 0 ? indexLimits.minus(id) : indexLimits.plus(id, bytes));
    }

    @Nullable
    MemberInfo get(long id) {
        return members.get(id);
    }

    /// Adds or replaces a member.
    Membership with(Contents contents, MemberInfo member) {
        contents.set(SystemTable.MEMBERS, Contents.id(member.id()), encode(member));
        return new Membership(members.plus(member.id(), member), removed, indexLimits);
    }

    /// Removes a member.
    ///
    /// @param index index of the entry that removes it
    Membership without(Contents contents, long id, long index) {
        contents.set(SystemTable.MEMBERS, Contents.id(id), null);
        contents.set(SystemTable.REMOVED, Contents.id(id), Contents.id(index));
        return new Membership(members.minus(id), removed.plus(id, index), indexLimits).withIndexLimit(contents, id, 0);
    }

    static Bytes encode(MemberInfo member) {
        String clientUrl = member.clientUrls();
        byte[] client = clientUrl == null ? new byte[0] : clientUrl.getBytes(StandardCharsets.UTF_8);
        byte[] name = member.name().getBytes(StandardCharsets.UTF_8);
        byte[] peer = member.peerUrl().getBytes(StandardCharsets.UTF_8);
        return Bytes.of(ByteBuffer.allocate(FIXED_BYTES + client.length + name.length + peer.length)
                .put((byte) member.plannedRole().kind().ordinal())
                .putLong(member.plannedRole().member()).putLong(member.quotaBytes()).putInt(clientUrl == null ? -1 : client.length)
                .put(client)
                .putInt(name.length).put(name).put(peer).array());
    }

    private static MemberInfo decode(long id, Bytes row) {
        ByteBuffer in = ByteBuffer.wrap(row.array());
        PlannedRole role = new PlannedRole(ROLES[in.get()], in.getLong());
        long quota = in.getLong();
        int clientBytes = in.getInt();
        String clientUrl = clientBytes < 0 ? null : text(in, clientBytes);
        String name = text(in, in.getInt());
        return new MemberInfo(id, text(in, in.remaining()), clientUrl, role, quota, name);
    }

    private static String text(ByteBuffer in, int size) {
        if (size < 0 || size > in.remaining()) {
            throw new IllegalArgumentException("invalid string length " + size);
        }
        byte[] bytes = new byte[size];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
