package dev.raftd.ctl.output;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.raftd.api.ApiJson;

/// Prints records as JSON. This is a separate class so that commands without JSON output do not load the JSON library.
final class JsonOutput {
    private static final ObjectMapper MAPPER = ApiJson.lenient();

    private JsonOutput() {}

    static String of(Object value) {
        try {
            return Printable.json(MAPPER.writeValueAsString(value));
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot serialize an API record as JSON", e);
        }
    }
}
