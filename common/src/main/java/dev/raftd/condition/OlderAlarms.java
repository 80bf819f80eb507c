package dev.raftd.condition;

import dev.raftd.api.Alarm;
import java.util.Map;

/// Reads the facts that `why` needs from the sentences of members of 0.5.0 and earlier, whose alarms have none.
final class OlderAlarms {
    private OlderAlarms() {}

    static Map<String, Object> facts(Alarm alarm) {
        if (alarm.code().equals(Effects.MOVED.code)) {
            String dataDir = alarm.next().replaceFirst("(?s).*?raftd recover move ", "").replaceFirst("(?s)^'(.*)'$", "$1");
            return Map.of("actualUrl", alarm.detail().replaceFirst(".* has moved: its peer URL (.+) differs from the stored one, .+", "$1"),
                    "dataDir", dataDir.replace("'\\''", "'"));
        }
        return alarm.next().contains("alarm disarm") ? Map.of("reason", "ALARM") : Map.of();
    }
}
