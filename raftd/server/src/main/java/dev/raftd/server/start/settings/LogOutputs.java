package dev.raftd.server.start.settings;

import static dev.raftd.server.start.settings.OptionValues.check;
import static dev.raftd.server.start.settings.SettingTable.ENABLE_LOG_ROTATION;
import static dev.raftd.server.start.settings.SettingTable.LOG_OUTPUTS;
import static dev.raftd.server.start.settings.SettingTable.LOG_ROTATION_CONFIG_JSON;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.server.base.exit.UsageException;
import dev.raftd.server.start.process.RotatingLog.Rotation;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Where a member writes its log.
///
/// @param names    `default`, `stderr`, `stdout`, `systemd/journal` or files
/// @param rotation null if files grow without a limit
public record LogOutputs(List<String> names, @Nullable Rotation rotation) {
    private static final String FLAG = "--log-rotation-config-json";
    private static final long MEBIBYTES_DEFAULT = 100;

    public static LogOutputs of(Sources sources) throws UsageException {
        List<String> names = sources.get(LOG_OUTPUTS);
        if (!sources.get(ENABLE_LOG_ROTATION)) {
            return new LogOutputs(names, null);
        }
        if (names.stream().noneMatch(LogOutputs::isFile)) {
            sources.warn("--enable-log-rotation has no effect without a file in --log-outputs");
            return new LogOutputs(names, null);
        }
        Map<String, JsonNode> fields = fields(sources.get(LOG_ROTATION_CONFIG_JSON, "{}"));
        long mebibytes = takeNumber(fields, "maxsize");
        Rotation rotation = new Rotation((mebibytes == 0 ? MEBIBYTES_DEFAULT : mebibytes) << 20, takeNumber(fields, "maxage"),
                takeNumber(fields, "maxbackups"), takeSwitch(fields, "compress"),
                takeSwitch(fields, "localtime") ? Clock.system(ZoneId.systemDefault()) : Clock.systemUTC());
        fields.keySet().forEach(
                key -> sources.warn(FLAG + ": '" + key + "' has no effect; use maxsize, maxage, maxbackups, localtime or compress"));
        return new LogOutputs(names, rotation);
    }

    public static boolean isFile(String name) {
        return !List.of("stdout", "stderr", "default", "systemd/journal").contains(name);
    }

    /// As in Go, the case of a key does not matter, and null leaves the default.
    private static Map<String, JsonNode> fields(String json) throws UsageException {
        String fault = FLAG + ": '" + json + "' is not a JSON object; write it like {\"maxsize\": 100, \"maxbackups\": 5}";
        try {
            JsonNode object = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(json);
            check(object.isObject(), fault);
            Map<String, JsonNode> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            object.properties().forEach(field -> fields.put(field.getKey(), field.getValue()));
            fields.values().removeIf(JsonNode::isNull);
            return fields;
        } catch (JsonProcessingException e) {
            throw new UsageException(fault);
        }
    }

    private static int takeNumber(Map<String, JsonNode> fields, String key) throws UsageException {
        JsonNode value = fields.remove(key);
        check(value == null || (value.isInt() && value.intValue() >= 0),
                FLAG + ": " + key + " is " + value + "; use a whole number between 0 and " + Integer.MAX_VALUE);
        return value == null ? 0 : value.intValue();
    }

    private static boolean takeSwitch(Map<String, JsonNode> fields, String key) throws UsageException {
        JsonNode value = fields.remove(key);
        check(value == null || value.isBoolean(), FLAG + ": " + key + " is " + value + "; use true or false");
        return value != null && value.booleanValue();
    }
}
