package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.View;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Client sessions (Raft thesis, section 6.3). Each session remembers its last [#COMMANDS_KEPT] commands.
///
///     table            id (bytes)   row (bytes)
///     SESSIONS         session(8)   lastUse(8) [sequence(8) result]*, in the order of the sequence numbers
///     SESSION_OWNERS   session(8)   name in UTF-8; only if a user opened the session
///
/// A full session drops the result with the lowest sequence number. It rejects a new command whose sequence number is lower than every
/// stored one. If there are too many sessions, the least recently used one is evicted.
public final class Sessions {
    /// Number of results kept per session. This also limits how many commands a client can have in flight.
    public static final int COMMANDS_KEPT = 32;
    public static final int SESSIONS_MAX = 10_000;

    private static final int ENTRY_BYTES = Long.BYTES + RememberedResult.BYTES;

    private final Contents contents;
    // index of the last use -> session
    private final TreeMap<Long, Long> byLastUse = new TreeMap<>();

    Sessions(Contents contents, View view) {
        this.contents = contents;
        view.rows(SystemTable.SESSIONS, Bytes.EMPTY, row -> {
            byLastUse.put(Contents.number(row.row()), Contents.number(row.id()));
            return true;
        });
    }

    /// Opens a session whose id is the index of the current entry.
    void open(long index, Requester requester) {
        if (byLastUse.size() >= SESSIONS_MAX) {
            Map.Entry<Long, Long> oldest = byLastUse.pollFirstEntry();
            contents.set(SystemTable.SESSIONS, Contents.id(oldest.getValue()), null);
            contents.set(SystemTable.SESSION_OWNERS, Contents.id(oldest.getValue()), null);
        }
        if (requester instanceof Requester.User user) {
            contents.set(SystemTable.SESSION_OWNERS, Contents.id(index), Bytes.utf8(user.name()));
        }
        store(index, ByteBuffer.allocate(Long.BYTES).putLong(index));
    }

    /// Whether a user other than the requester opened the session.
    boolean belongsToAnother(long session, Requester requester) {
        Bytes owner = contents.row(SystemTable.SESSION_OWNERS, Contents.id(session));
        return owner != null && !(requester instanceof Requester.User user && owner.equals(Bytes.utf8(user.name())));
    }

    private void store(long session, ByteBuffer row) {
        byLastUse.put(row.getLong(0), session);
        contents.set(SystemTable.SESSIONS, Contents.id(session), Bytes.of(row.array()));
    }

    /// Why the session rejects a command that [#find] did not find; null if the command may be applied.
    @Nullable
    StoreRefusal refusal(RequestId.SessionRequestId request) {
        Bytes row = contents.row(SystemTable.SESSIONS, Contents.id(request.session()));
        if (row == null) {
            return StoreRefusal.SESSION_EXPIRED;
        }
        boolean full = row.size() >= Long.BYTES + COMMANDS_KEPT * ENTRY_BYTES;
        return full && request.sequence() < ByteBuffer.wrap(row.array()).getLong(Long.BYTES) ? StoreRefusal.SEQUENCE_TOO_OLD : null;
    }

    /// The remembered result of a command, null if there is none.
    @Nullable
    RememberedResult find(RequestId.SessionRequestId request) {
        Bytes row = contents.row(SystemTable.SESSIONS, Contents.id(request.session()));
        for (int at = Long.BYTES; row != null && at < row.size(); at += ENTRY_BYTES) {
            ByteBuffer entry = ByteBuffer.wrap(row.array(), at, ENTRY_BYTES);
            if (entry.getLong() == request.sequence()) {
                return RememberedResult.read(entry);
            }
        }
        return null;
    }

    /// Remembers a command that was applied.
    void add(RequestId.SessionRequestId request, RememberedResult result) {
        byte[] before = contents.row(SystemTable.SESSIONS, Contents.id(request.session())).array();
        byLastUse.remove(ByteBuffer.wrap(before).getLong());
        int at = Long.BYTES;
        while (at < before.length && ByteBuffer.wrap(before).getLong(at) < request.sequence()) {
            at += ENTRY_BYTES;
        }
        int from = before.length >= Long.BYTES + COMMANDS_KEPT * ENTRY_BYTES ? Long.BYTES + ENTRY_BYTES : Long.BYTES;
        ByteBuffer after = ByteBuffer.allocate(Long.BYTES + before.length - from + ENTRY_BYTES);
        after.putLong(result.index()).put(before, from, at - from).putLong(request.sequence());
        result.write(after);
        store(request.session(), after.put(before, at, before.length - at));
    }
}
