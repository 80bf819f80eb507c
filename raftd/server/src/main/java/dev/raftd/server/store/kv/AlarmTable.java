package dev.raftd.server.store.kv;

import dev.raftd.api.Bytes;
import dev.raftd.server.store.kv.StoreAlarm.AlarmCause;
import dev.raftd.server.store.mvcc.SystemTable;
import dev.raftd.server.store.mvcc.View;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Stores the cluster's active alarms, one row per alarm. Sizes are in bytes:
///
///     table    row id               value
///     ALARMS   member(8) cause(1)   empty
final class AlarmTable {
    /// Maximum number of alarms with the same cause. The limit is per cause, so that one cause cannot crowd out another.
    static final int ALARMS_MAX = 256;

    private static final AlarmCause[] CAUSES = AlarmCause.values();

    private AlarmTable() {}

    static List<StoreAlarm> all(View view) {
        List<StoreAlarm> all = new ArrayList<>();
        view.rows(SystemTable.ALARMS, Bytes.EMPTY, row -> {
            ByteBuffer id = ByteBuffer.wrap(row.id().array());
            return all.add(new StoreAlarm(id.getLong(), CAUSES[id.get()]));
        });
        return all;
    }

    /// Whether the alarm is already active or can be added.
    static boolean accepts(View view, StoreAlarm alarm) {
        List<StoreAlarm> all = all(view);
        return all.contains(alarm) || all.stream().filter(other -> other.cause() == alarm.cause()).count() < ALARMS_MAX;
    }

    static void set(Contents contents, StoreAlarm alarm, boolean active) {
        byte[] id = ByteBuffer.allocate(Long.BYTES + 1).putLong(alarm.member()).put((byte) alarm.cause().ordinal()).array();
        contents.set(SystemTable.ALARMS, Bytes.of(id), active ? Bytes.EMPTY : null);
    }
}
