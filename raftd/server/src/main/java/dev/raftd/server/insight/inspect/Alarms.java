package dev.raftd.server.insight.inspect;

import dev.raftd.condition.Conditions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs the alarms of this member.
public final class Alarms {
    private static final Logger LOG = LoggerFactory.getLogger(Alarms.class);

    private Alarms() {}

    /// Conditions whose alarms are logged when they begin and end.
    public static Conditions logged(long self) {
        Conditions conditions = new Conditions(self);
        conditions.listen((_, alarm, isActive) -> {
            if (alarm != null && isActive) {
                LOG.error("alarm {}: {}; {}", alarm.code(), alarm.detail(), alarm.next());
            } else if (alarm != null) {
                LOG.info("alarm {} cleared: {}", alarm.code(), alarm.detail());
            }
        });
        return conditions;
    }
}
