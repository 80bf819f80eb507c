package dev.raftd.server.inspect;

import dev.raftd.api.Alarm;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The active alarms of this member, at most one per code. Thread-safe.
public final class Alarms {
    private static final Logger LOG = LoggerFactory.getLogger(Alarms.class);

    private final ConcurrentSkipListMap<String, Alarm> raised = new ConcurrentSkipListMap<>();

    /// Raises an alarm, or replaces one with the same code. Only new alarms are logged.
    public void raise(Alarm alarm) {
        if (raised.put(alarm.code(), alarm) == null) {
            LOG.error("alarm {}: {}; {}", alarm.code(), alarm.detail(), alarm.next());
        }
    }

    /// Clears an alarm.
    public void clear(String code) {
        Alarm before = raised.remove(code);
        if (before != null) {
            LOG.info("alarm {} cleared: {}", code, before.detail());
        }
    }

    /// The active alarms, sorted by code.
    public List<Alarm> list() {
        return List.copyOf(raised.values());
    }
}
